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

test('sha256sum accepts each executable, archive and SBOM', () => {
  const names = Object.keys(machines).flatMap((name) => [name, `${name}.tar.gz`, `${name}.cdx.json`]);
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

interface Component {
  readonly name: string;
  readonly version: string;
  readonly purl: string;
  readonly licenses?: unknown;
  readonly hashes?: unknown;
  readonly components?: readonly Component[];
}

interface Sbom {
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
}

const readSbom = async (): Promise<Sbom> =>
  JSON.parse(await readFile(path.join(release, `${own}.cdx.json`), 'utf8'));

test('the SBOM has the checksum of the executable, and the versions that the executable reports', async (t) => {
  const { metadata, components } = await readSbom();
  const [content] = run('sha256sum', own).join('').split(' ');
  assert.deepEqual(metadata.component.hashes, [{ alg: 'SHA-256', content }]);
  const log = path.join(await emptyFolder(t), 'debug.log');
  const [printed] = run('env', `ETCDSCOPE_DEBUG=${log}`, `./${own}`, '--version');
  assert.ok(printed?.includes(metadata.component.version), printed);
  const node = /\bnode=(\S+)/u.exec(await readFile(log, 'utf8'))?.[1];
  assert.ok(components.some(({ name, version }) => name === 'node' && version === node));
});

test('the SBOM describes each package as npm does, and has the bundled packages but no build tool', async () => {
  const { components } = await readSbom();
  const locked: Sbom = JSON.parse(
    run('npm', 'sbom', '--prefix=..', '--sbom-format=cyclonedx', '--package-lock-only').join(''),
  );
  for (const { name, version, purl, licenses } of components.filter((each) => each.name !== 'node')) {
    const expected = locked.components.find((each) => each.purl === purl);
    // npm does not read the outdated field `licenses`, which is all that fuzzy has.
    const expectedLicenses = name === 'fuzzy' ? [{ license: { id: 'MIT' } }] : expected?.licenses;
    assert.deepEqual([name, version, licenses], [expected?.name, expected?.version, expectedLicenses]);
  }
  assert.equal(new Set(components.map(({ purl }) => purl)).size, components.length);
  const all = components.flatMap((each) => [each, ...(each.components ?? [])]);
  assert.ok(all.every(({ version }) => /^\d+\.\d+\.\d+/u.test(version)));
  // A direct and an indirect dependency, a package of the server, and native code.
  const bundled = ['ink', 'yoga-layout', 'bcryptjs', `@lmdb/lmdb-linux-${process.arch}`, 'LMDB', 'LZ4'];
  const tools = ['esbuild', 'typescript', 'etcd3', 'postject'];
  assert.deepEqual(
    [...bundled, ...tools].filter((name) => all.some((each) => each.name === name)),
    bundled,
  );
});
