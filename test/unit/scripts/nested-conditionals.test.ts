import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';

const root = path.resolve(import.meta.dirname, '../../..');
const list = 'scripts/nested-conditionals.jsonc';

test('each file that may nest conditional expressions still has a nested one', () => {
  const json = readFileSync(path.join(root, list), 'utf8').replaceAll(/^\/\/.*/gmu, '');
  const files: readonly string[] = JSON.parse(json).overrides[0].includes;
  const flags = ['--only=style/noNestedTernary', '--reporter=github', '--max-diagnostics=none'];
  const { stdout } = spawnSync(path.join(root, 'node_modules/.bin/biome'), ['lint', ...flags, ...files], {
    cwd: root,
    encoding: 'utf8',
  });
  const reported = stdout.split('\n').filter((line) => line.includes('noNestedTernary'));
  const stale = files.filter((file) => !reported.some((line) => line.includes(`${file},`)));
  assert.deepEqual(stale, [], `Remove these files from ${list}: ${stale.join(', ')}`);
});
