import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { bundle } from '../../support/program/bundle.js';
import { checkWholeProgram } from '../../support/program/whole-program.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));

test('the package needs no other package and no network, and is the whole program', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const folder = await emptyFolder(t);
  const npm = (...args: readonly string[]) => promisify(execFile)('npm', args, { cwd: root });
  // The tests run on a `dist/` that was just built.
  await npm('pack', '--ignore-scripts', `--pack-destination=${folder}`);
  const { version } = JSON.parse(await readFile(path.join(root, 'package.json'), 'utf8'));
  const prefix = path.join(folder, 'elsewhere');
  await npm('install', '--global', '--offline', `--prefix=${prefix}`, `${folder}/etcdscope-${version}.tgz`);
  // npm links a manual page only if `man` of package.json is a list.
  assert.match(await readFile(path.join(prefix, 'share/man/man1/etcdscope.1'), 'utf8'), /^\.Sh NAME/mu);
  await checkWholeProgram(t, path.join(prefix, 'bin', 'etcdscope'), path.dirname(process.execPath));
});

test('an older Node says in one sentence which one is needed, as engines and the README do', async (t) => {
  const { engines } = JSON.parse(await readFile(path.join(root, 'package.json'), 'utf8'));
  const oldest = engines.node.replace('>=', '');
  assert.ok((await readFile(path.join(root, 'README.md'), 'utf8')).includes(`Node ${oldest} or newer`));

  const pretend = path.join(await emptyFolder(t), 'pretend.cjs');
  const startedBy = async (node: string) => {
    const versions = JSON.stringify({ ...process.versions, node });
    await writeFile(pretend, `Object.defineProperty(process, 'versions', { value: ${versions} });`);
    return spawnSync(process.execPath, ['--require', pretend, bundle, '--version'], { encoding: 'utf8' });
  };
  for (const old of ['12.22.12', '20.20.2', `${oldest - 1}.9.0`]) {
    const { status, stdout, stderr } = await startedBy(old);
    assert.deepEqual({ status, stdout }, { status: 1, stdout: '' });
    assert.match(
      stderr,
      new RegExp(`^etcdscope needs Node ${oldest} or newer, .* Node ${old}: install .*\n$`),
    );
  }
  assert.equal((await startedBy(`${oldest}.0.0`)).status, 0);
});
