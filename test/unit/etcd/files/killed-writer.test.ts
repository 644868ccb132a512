import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { writeUserText } from '../../../../source/etcd/files/user-file.js';
import { fileOf, sampleDatabase, withHash } from '../../../support/etcd/snapshots.js';
import { eventually } from '../../../support/eventually.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { spawnProgram } from '../../../support/program/run-program.js';

/** Runs a module until it calls `hang()`. @returns a function that sends SIGKILL to its process group */
async function startWriter(t: TestContext, code: string, ...args: string[]): Promise<() => Promise<unknown>> {
  const hang = `const hang = () => new Promise(() => { console.log('waiting'); setInterval(() => {}, 1e6); });`;
  const flags = ['--import', './scripts/load-source.mjs', '--input-type=module', '-e', hang + code];
  const child = spawn(process.execPath, [...flags, ...args], {
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  const ended = once(child, 'exit');
  await Promise.race([once(child.stdout, 'data'), ended]);
  const { pid, exitCode } = child;
  assert.ok(pid !== undefined && exitCode === null);
  return () => {
    process.kill(-pid, 'SIGKILL');
    return ended;
  };
}

// Systems other than Linux have no unnamed files.
for (const platform of [process.platform, 'freebsd']) {
  test(`on ${platform}, a killed writer leaves only the older file`, async (t) => {
    const directory = temporaryDirectory(t);
    const path = join(directory, 'keys.json');
    await writeFile(path, 'old');
    const kill = await startWriter(
      t,
      `const { writeUserFile } = await import('./source/etcd/files/user-file.ts');
      await import('./source/etcd/connect/discovery/discover.ts');
      Object.defineProperty(process, 'platform', { value: '${platform}' });
      await writeUserFile(process.argv[1], 'replace', (file) => file.append('half').then(hang));`,
      path,
    );
    await kill();
    await eventually('no part is left', async () => (await readdir(directory)).length === 1);
    await assert.rejects(writeUserText(path, 'new', ['new']), /exists already/u);
    assert.equal(await readFile(path, 'utf8'), 'old');
    await writeUserText(path, 'replace', ['ne', 'w']);
    assert.deepEqual([await readdir(directory), await readFile(path, 'utf8')], [['keys.json'], 'new']);
  });
}

test('a killed restore leaves nothing, and a rerun removes what a power cut would leave', async (t) => {
  const [directory, copy, home] = [temporaryDirectory(t), temporaryDirectory(t), temporaryDirectory(t)];
  const snapshot = await fileOf(t, withHash(await sampleDatabase()));
  const kill = await startWriter(
    t,
    `const { restoreSnapshot } = await import('./source/etcd/snapshots/restore-snapshot.ts');
    const [, dataDirectory, walDirectory] = process.argv;
    const member = { name: 'a', peerUrls: new Map([['a', ['http://a:2380']]]), clusterToken: '' };
    const target = { member, dataDirectory, walDirectory, skipsHashCheck: true };
    await restoreSnapshot({ database: { size: 1e6, read: hang } }, target, {});`,
    join(directory, 'data'),
    join(directory, 'wal'),
  );
  const restore = (into: string) =>
    spawnProgram(['snapshot', 'restore', snapshot, `--data-dir=${into}/data`, `--wal-dir=${into}/wal`], {
      env: { HOME: home, ETCDSCOPE_ROOT: home },
    });
  assert.match((await restore(directory)).stderr, /is not empty/u, 'a running restore is not removed');
  await cp(directory, copy, { recursive: true, filter: (path) => !path.endsWith('.lock') });
  await kill();
  await eventually('nothing is left', async () => (await readdir(directory)).length === 0);
  const { code, stderr } = await restore(copy);
  assert.equal(code, 0, stderr);
  assert.deepEqual(await readdir(join(copy, 'data')), ['member']);
});
