import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { loadCommands } from '../../source/commands/registry.js';
import { emptyFolder } from '../support/empty-folder.js';
import { bundle } from '../support/program/bundle.js';

test('the built program completes commands and flags without the code of any other command', async (t) => {
  const copy = await emptyFolder(t);
  cpSync(path.dirname(bundle), copy, {
    recursive: true,
    filter: (file) =>
      path.basename(path.dirname(file)) !== 'parts' || /^(cli|commands-program)-/u.test(path.basename(file)),
  });
  const complete = async (line: string): Promise<readonly string[]> => {
    const words = [path.join(copy, path.basename(bundle)), 'completion', 'fish'];
    const env = { HOME: copy, ETCDSCOPE_TYPED_LINE: line };
    return (await promisify(execFile)(process.execPath, words, { env })).stdout.split('\n');
  };
  const offered = await complete('etcdscope ');
  for (const { name, summary } of await loadCommands()) {
    assert.ok(offered.includes(`${name}\t${summary}`), name);
  }
  const flags = { 'get --': '--prefix', 'rename --': '--endpoints', 'node --': '--data-dir' };
  for (const [typed, flag] of Object.entries(flags)) {
    const lines = await complete(`etcdscope ${typed}`);
    assert.ok(
      lines.some((line) => line.startsWith(`${flag}\t`)),
      `${typed} offers ${flag}`,
    );
  }
});
