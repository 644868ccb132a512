import assert from 'node:assert/strict';
import { cpSync, readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { emptyFolder } from '../support/empty-folder.js';
import { freePorts } from '../support/network/free-ports.js';
import { bundle } from '../support/program/bundle.js';
import { openCommand } from '../support/program/terminal.js';

/** Text in bytes of the parts that a start reads before the first frame. Each 100 kB add about 2 ms to every start. */
const firstPartsMax = 1_870_000;

const folder = path.join(path.dirname(bundle), 'parts');

/** See `scripts/build/parts.mjs`. */
const isFirst = (file: string): boolean => /^(cli|first)-/u.test(file);

test('the inspector shows its first frame without the other parts of the program, and without a segmenter', async (t) => {
  const copy = await emptyFolder(t);
  cpSync(path.dirname(bundle), copy, { recursive: true });
  for (const file of readdirSync(path.join(copy, 'parts'))) {
    if (!isFirst(file)) {
      rmSync(path.join(copy, 'parts', file));
    }
  }
  const [unused] = await freePorts(1);
  const program = path.join(copy, path.basename(bundle));
  // The first segmenter takes 15 ms to load its tables.
  const noSegmenter = '--import=data:text/javascript,delete Intl.Segmenter';
  const terminal = openCommand(
    process.execPath,
    [noSegmenter, program, '--endpoints', `127.0.0.1:${unused}`],
    {
      env: { ETCDSCOPE_FIRST_PANE: '' },
    },
  );
  await terminal.exited;
  assert.match(terminal.written(), /Overview.*Members.*Space.*Changes.*help/su);
});

test('the parts for the first frame stay small', () => {
  const texts = readdirSync(folder).filter((file) => isFirst(file) && file.endsWith('.cjs'));
  const size = texts.reduce((sum, file) => sum + statSync(path.join(folder, file)).size, 0);
  assert.ok(texts.length > 1, `${texts}`);
  assert.ok(size <= firstPartsMax, `${size} bytes: import dynamically what the first frame does not need`);
});
