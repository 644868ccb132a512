import assert from 'node:assert/strict';
import { cpSync, readdirSync, rmSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../support/network/free-ports.js';
import { bundle } from '../support/program/bundle.js';
import { openCommand } from '../support/program/terminal.js';

/** The parts of the program that a start reads before the first frame (see `scripts/build/parts.mjs`). */
const firstParts = ['cli', 'inspector', 'shared'];

/** Text of these parts in bytes. Each 100 kB add about 2 ms to every start. */
const firstPartsMax = 1_150_000;

const folder = path.join(path.dirname(bundle), 'parts');
const isFirst = (file: string): boolean => firstParts.includes(file.split('-')[0] ?? '');

test('the inspector shows its first frame without the other parts of the program', async (t) => {
  const copy = await mkdtemp(path.join(tmpdir(), 'etcdscope-first-frame-'));
  t.after(() => rm(copy, { recursive: true, force: true }));
  cpSync(path.dirname(bundle), copy, { recursive: true });
  for (const file of readdirSync(path.join(copy, 'parts'))) {
    if (!isFirst(file)) {
      rmSync(path.join(copy, 'parts', file));
    }
  }
  const [unused] = await freePorts(1);
  const program = path.join(copy, path.basename(bundle));
  const terminal = openCommand(process.execPath, [program, '--endpoints', `127.0.0.1:${unused}`]);
  await terminal.exited;
  assert.match(terminal.written(), /Keys.*Watch.*Members.*help/su);
});

test('the parts for the first frame stay small', () => {
  const texts = readdirSync(folder).filter((file) => isFirst(file) && file.endsWith('.cjs'));
  const size = texts.reduce((sum, file) => sum + statSync(path.join(folder, file)).size, 0);
  assert.equal(texts.length, firstParts.length);
  assert.ok(
    size <= firstPartsMax,
    `${size} bytes: list what the first frame does not need in scripts/build/late-modules.mjs`,
  );
});
