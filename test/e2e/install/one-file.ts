/** Tests what `npm run release` has made. It takes a minute to make, so `.ci/run` runs this, and `npm test` does not. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { copyFile, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { openCommand } from '../../support/program/terminal.js';
import { checkWholeProgram, emptyFolder } from '../../support/program/whole-program.js';

const release = fileURLToPath(new URL('../../../release', import.meta.url));
const own = `etcdscope-linux-${process.arch}`;

/** The numbers of ELF's `e_machine`. */
const machines = { 'etcdscope-linux-x64': 0x3e, 'etcdscope-linux-arm64': 0xb7 };

test('a copy of the one file in an empty folder, without Node, is the whole program', async (t) => {
  const program = path.join(await emptyFolder(t), 'etcdscope');
  await copyFile(path.join(release, own), program);
  await checkWholeProgram(t, program, '');
});

test('the one file opens the demo, and leaves nothing in its home', async (t) => {
  const home = await emptyFolder(t);
  const env = { HOME: home, PATH: '', XDG_CACHE_HOME: '' };
  const terminal = openCommand(path.join(release, own), ['local', '--demo'], { env });
  await terminal.see('/registry/');
  terminal.type('q');
  assert.equal(await terminal.exited, 0);
  // V8 accepts the code that the release holds: else this start would have kept its own.
  assert.deepEqual(await readdir(home), []);
});

test('there is one file for each processor, with its sum and the licences', async () => {
  const sums = await readFile(path.join(release, 'SHA256SUMS'), 'utf8');
  for (const [name, machine] of Object.entries(machines)) {
    const contents = await readFile(path.join(release, name));
    assert.equal(contents.readUInt16LE(18), machine, name);
    assert.ok(sums.includes(`${createHash('sha256').update(contents).digest('hex')}  ${name}\n`), sums);
  }
  const notices = await readFile(path.join(release, 'THIRD-PARTY-NOTICES'), 'utf8');
  for (const name of ['react 19', 'LMDB', 'LZ4', 'Node.js', 'OpenSSL']) {
    assert.ok(notices.includes(name), name);
  }
});
