import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs, { mkdir, readdir, stat } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createPrivateFile, fillPrivateFile } from '../../../../source/etcd/files/private-file.js';
import { makeTemporaryData } from '../../../../source/local/temporary-data.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';

/** @returns the new `$TMPDIR` */
function prepareSystem(t: TestContext, hasProc: boolean): string {
  const { env } = process;
  const directory = temporaryDirectory(t);
  const before = env['TMPDIR'];
  env['TMPDIR'] = directory;
  if (!hasProc) {
    t.mock.method(fs, 'readlink', () =>
      Promise.reject(Object.assign(new Error('no /proc'), { code: 'ENOENT' })),
    );
    syncBuiltinESMExports();
  }
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
    before === undefined ? Reflect.deleteProperty(env, 'TMPDIR') : Reflect.set(env, 'TMPDIR', before);
  });
  return directory;
}

for (const hasProc of process.platform === 'linux' ? [true, false] : [false]) {
  test(`${hasProc ? 'with' : 'without'} /proc, a child reads the private file, and nothing is left`, async (t) => {
    const directory = prepareSystem(t, hasProc);
    const file = await fillPrivateFile('a copy', (handle) => handle.append('secret'));
    assert.equal(execFileSync('cat', [file.path], { encoding: 'utf8' }), 'secret');
    assert.equal((await stat(file.path)).mode & 0o077, 0);
    assert.deepEqual(await readdir(directory), hasProc ? [] : [basename(dirname(file.path))]);
    assert.equal((await stat(dirname(file.path))).mode & 0o077, 0);
    await file.close();
    await assert.rejects(
      fillPrivateFile('a copy', () => Promise.reject(new Error('cut'))),
      /cut/u,
    );
    assert.deepEqual(await readdir(directory), []);
  });
}

test('without /proc, the next file removes the copies of ended processes, and nothing else', async (t) => {
  const directory = prepareSystem(t, false);
  const { pid: ended } = spawnSync('true');
  const kept = [`etcdscope-copy-${process.ppid}-a`, 'etcdscope-copy-notes', `other-${ended}-a`];
  for (const name of [...kept, `etcdscope-copy-${ended}-a`]) {
    await mkdir(join(directory, name, 'copy'), { recursive: true });
  }
  await (await createPrivateFile('a copy')).close();
  assert.deepEqual((await readdir(directory)).sort(), kept);
});

test('a temporary directory that is read-only or full is named, with TMPDIR', async (t) => {
  const directory = prepareSystem(t, true);
  const mkdtemp = t.mock.method(fs, 'mkdtemp');
  syncBuiltinESMExports();
  for (const [code, sentence] of [
    ['EROFS', 'read-only; set TMPDIR to a writable'],
    ['ENOSPC', 'full; set TMPDIR .* more room'],
  ]) {
    mkdtemp.mock.mockImplementation(
      (): Promise<never> => Promise.reject(Object.assign(new Error(code), { code, syscall: 'mkdtemp' })),
    );
    for (const create of [makeTemporaryData, () => createPrivateFile('a copy')]) {
      await assert.rejects(create, new RegExp(`in ${directory} .*${sentence}`, 'u'));
    }
  }
});
