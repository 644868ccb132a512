import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../support/empty-folder.js';
import { type EtcdVersion, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { runProgram } from '../support/program/run-program.js';
import {
  fill,
  read,
  restoreWithEtcd,
  rootPassword,
  saveWithEtcdctl,
  statusOf,
} from '../support/wire/snapshot-contents.js';
import { type SubjectName, startSubject } from '../support/wire/subjects.js';
import { WireClient } from '../support/wire/wire-client.js';

async function temporary(t: TestContext): Promise<string> {
  const directory = await emptyFolder(t);
  return directory;
}

/** Runs the built program and returns its stdout. */
async function etcdscope(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(args, {
    env: { ETCDCTL_USER: `root:${rootPassword}` },
  });
  assert.equal(code, 0, stderr);
  return stdout;
}

const allVersions: readonly EtcdVersion[] = ['3.4', '3.6', '3.7'];
/** etcd 3.6 refuses the storage version of 3.7. */
const isTakenBy = (source: SubjectName, version: EtcdVersion) => source !== '3.7' || version !== '3.6';

for (const source of ['node-core', ...allVersions] as const) {
  test(`a snapshot of ${source} can be restored with the same data in every etcd, and in node-core`, async (t) => {
    if (!allVersions.every((version) => haveEtcd(t, version))) {
      return;
    }
    const directory = await temporary(t);
    const snapshot = join(directory, 'snapshot.db');
    const original = await takeSnapshot(source, snapshot);
    if (source !== 'node-core') {
      await compareStatus(source, snapshot);
    }
    for (const version of allVersions.filter((each) => isTakenBy(source, each))) {
      const restored = join(directory, version);
      await etcdscope('snapshot', 'restore', snapshot, '--data-dir', restored, '--bump-revision=0');
      assert.deepEqual(await readSubject(version, restored), original, `etcd ${version}`);
    }
    const restored = join(directory, 'tried');
    await etcdscope('snapshot', 'restore', snapshot, '--data-dir', restored, '--bump-revision=0');
    assert.deepEqual(await readSubject('node-core', restored), original, 'node-core');
    assert.deepEqual(await readSubject('3.7', restored), original, 'etcd, after node-core ran there');
  });
}

for (const version of ['3.4', '3.6'] as const) {
  test(`node-core starts on a directory that the tool of etcd ${version} restored, and asks when etcd has run on it`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const directory = await temporary(t);
    const snapshot = join(directory, 'snapshot.db');
    const original = await takeSnapshot(version, snapshot);
    const restored = await restoreWithEtcd(version, snapshot, join(directory, 'restored'));
    assert.deepEqual(await readSubject('node-core', restored), original);
    const used = await restoreWithEtcd(version, snapshot, join(directory, 'used'));
    assert.deepEqual(await readSubject(version, used), original);
    await assert.rejects(readSubject('node-core', used), /has the data of an etcd .* --take-over\./u);
    assert.deepEqual(await readSubject('node-core', used, '--take-over'), original);
  });
}

/** @returns the data of the cluster from which the snapshot was taken */
async function takeSnapshot(source: SubjectName, path: string): Promise<unknown> {
  const subject = await startSubject(source, []);
  try {
    const client = new WireClient(subject.address);
    await fill(client);
    const original = await read(client);
    client.close();
    if (source === 'node-core') {
      await saveWithEtcdctl('3.6', path, subject.address);
    } else {
      await etcdscope('snapshot', 'save', path, '--endpoints', `http://${subject.address}`);
    }
    assert.match(await etcdscope('snapshot', 'verify', path), /is sound: its SHA-256 is right/);
    return original;
  } finally {
    await subject.stop();
  }
}

/** Compares our status of a snapshot with that of etcd's own tool. */
async function compareStatus(version: EtcdVersion, snapshot: string): Promise<void> {
  const ours = JSON.parse(await etcdscope('snapshot', 'status', snapshot, '-w', 'json'));
  const { totalKey, ...theirs } = await statusOf(version, snapshot);
  assert.deepEqual({ ...ours, ...theirs }, ours);
  assert.equal(totalKey, version === '3.4' ? ours.entries : ours.totalKey);
}

test('a raised revision, with the log in a directory of its own, is the same as from etcdutl', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const directory = await temporary(t);
  const snapshot = join(directory, 'snapshot.db');
  await takeSnapshot('node-core', snapshot);
  const bump = ['--bump-revision', '1000', '--mark-compacted'];
  const dataDirectory = join(directory, 'bumped');
  const logFlag = `--wal-dir=${join(directory, 'disks', 'wal')}`;
  await etcdscope('snapshot', 'restore', snapshot, '--data-dir', dataDirectory, logFlag, ...bump);
  const expected = await readSubject(
    '3.6',
    await restoreWithEtcd('3.6', snapshot, join(directory, 'of-etcd'), bump),
  );
  assert.deepEqual(await readSubject('node-core', dataDirectory, logFlag), expected);
  assert.deepEqual(await readSubject('3.6', dataDirectory, logFlag), expected);
});

/** Starts a server on a data directory, reads all data and stops the server. */
async function readSubject(name: SubjectName, dataDirectory: string, ...flags: string[]): Promise<unknown> {
  const subject = await startSubject(name, [`--data-dir=${dataDirectory}`, ...flags]);
  const client = new WireClient(subject.address);
  try {
    return await read(client);
  } finally {
    client.close();
    await subject.stop();
  }
}
