/** Tests what `npm run release` has made. It takes a minute to make, so `.ci/run` runs this, and `npm test` does not. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFile, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { emptyFolder } from '../../support/empty-folder.js';
import { openCommand } from '../../support/program/terminal.js';
import { checkWholeProgram } from '../../support/program/whole-program.js';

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

const run = (program: string, ...args: readonly string[]): string[] =>
  execFileSync(program, args, { cwd: release, encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } })
    .trimEnd()
    .split('\n');

test('sha256sum accepts each executable and each archive', () => {
  const names = Object.keys(machines).flatMap((name) => [name, `${name}.tar.gz`]);
  assert.deepEqual(
    run('sha256sum', '-c', 'SHA256SUMS'),
    names.map((name) => `${name}: OK`),
  );
});

test('tar unpacks the executable and the licences from each archive, and root owns them', async (t) => {
  for (const name of Object.keys(machines)) {
    const folder = await emptyFolder(t);
    const listed = run('tar', '-xzvvf', `${name}.tar.gz`, '--numeric-owner', '-C', folder);
    assert.deepEqual(
      listed.map((line) => line.replace(/ +\d+ \S+ \S+ /u, ' ')),
      ['-rwxr-xr-x 0/0 etcdscope', '-rw-r--r-- 0/0 LICENSE', '-rw-r--r-- 0/0 THIRD-PARTY-NOTICES'],
    );
    const originals = {
      etcdscope: name,
      LICENSE: '../LICENSE',
      'THIRD-PARTY-NOTICES': 'THIRD-PARTY-NOTICES',
    };
    for (const [unpacked, original] of Object.entries(originals)) {
      const contents = await readFile(path.join(folder, unpacked));
      assert.ok(contents.equals(await readFile(path.join(release, original))), `${unpacked} of ${name}`);
    }
  }
});

test('the release has each file that the Containerfile copies', async () => {
  const text = await readFile(path.join(release, '../scripts/Containerfile'), 'utf8');
  const copied = [...text.matchAll(/^COPY (.+) \S+$/gmu)].flatMap(([, names = '']) => names.split(' '));
  const arch = /^ARG ARCH=(\w+)$/mu.exec(text)?.[1] ?? '';
  const files = await readdir(release);
  assert.ok(copied.length > 0);
  assert.deepEqual(
    copied.filter((name) => !files.includes(name.replace(/\$\{ARCH\}/u, arch))),
    [],
  );
});

test('there is one file for each processor, and the licences of what it contains', async () => {
  for (const [name, machine] of Object.entries(machines)) {
    const contents = await readFile(path.join(release, name));
    assert.equal(contents.readUInt16LE(18), machine, name);
  }
  const notices = await readFile(path.join(release, 'THIRD-PARTY-NOTICES'), 'utf8');
  for (const name of ['react 19', 'LMDB', 'LZ4', 'Node.js', 'OpenSSL']) {
    assert.ok(notices.includes(name), name);
  }
});
