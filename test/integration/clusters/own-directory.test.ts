import assert from 'node:assert/strict';
import { rename, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { compareAge, surveyDirectory } from '../../../node-core/offline/open/survey.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { saveSnapshot } from '../../../source/etcd/snapshots/save-snapshot.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startNodeCluster } from '../../support/etcd/node-cluster.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { writeHistory } from '../../support/node-core/offline-history.js';
import { openServed, readAll } from '../../support/node-core/served-file.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';
import { startNodeCore } from '../../support/wire/subjects.js';
import { connect, fingerprint, writeLate } from './stopped-member.js';

const key = Buffer.from('writer');
const write = (client: EtcdClient, value: string) => client.kv.put({ key, value: Buffer.from(value) });

async function readStopped(t: TestContext, directory: string): Promise<string> {
  const { client } = await openServed(t, directory);
  return Buffer.from((await client.kv.range({ key })).kvs[0]?.value ?? []).toString();
}

async function startMember(t: TestContext, ...flags: readonly string[]) {
  const member = await startNodeCore(flags);
  t.after(() => member.stop());
  return { member, client: connect(t, `http://${member.address}`) };
}

test('the directory of a killed etcdscope node has what the member has after its next start, and stays as it is', async (t) => {
  const { member, client: writer } = await startMember(t, '--backend-batch-interval=1h');
  const compacted = await writeHistory(writer);
  await writeLate(writer);
  await assert.rejects(openServed(t, member.dataDirectory), /etcdscope node is running on/u);
  await member.kill();
  const before = await fingerprint(member.dataDirectory);
  const { client, contents } = await openServed(t, member.dataDirectory);
  assert.ok(contents.replayed >= 15, `the database lacked only ${contents.replayed} entries`);
  const actual = await readAll(client, compacted);
  await assert.rejects(write(client, 'nobody'), /read/u);
  const rescued = join(temporaryDirectory(t), 'rescued.db');
  await saveSnapshot(client.maintenance.snapshot(), rescued, () => undefined);
  assert.deepEqual(await readAll((await openServed(t, rescued)).client, compacted), actual);
  assert.deepEqual(await fingerprint(member.dataDirectory), before);
  await member.start();
  const restarted = connect(t, `http://${member.address}`);
  assert.deepEqual(actual, await readAll(restarted, compacted));
  await writeLate(restarted);
  assert.deepEqual(await readAll(client, compacted), actual, 'later writes of the member do not show');
});

test('a directory on which both servers have run shows the data of the last one', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const directory = join(etcd.directory, 'm1');
  await etcd.etcdctl('put', 'writer', 'etcd');
  await etcd.terminate();
  const { member, client } = await startMember(t, `--data-dir=${directory}`, '--take-over');
  await write(client, 'etcdscope');
  await member.terminate();
  assert.equal(await readStopped(t, directory), 'etcdscope');
  await etcd.restart();
  await etcd.etcdctl('put', 'writer', 'etcd again');
  await assert.rejects(openServed(t, directory), /an etcd is running on it/u);
  await etcd.kill();
  assert.equal(await readStopped(t, directory), 'etcd again');
});

test('of the members of a dead cluster, one that stopped earlier is older', async (t) => {
  const cluster = await startNodeCluster(3, { flags: ['--snapshot-count=5'] });
  t.after(() => cluster.stop());
  const [early, late] = cluster.members;
  assert.ok(early !== undefined && late !== undefined);
  const first = connect(t, `http://${early.address}`);
  await writeLate(first);
  await write(first, 'early');
  await early.end('SIGTERM');
  const second = connect(t, `http://${late.address}`);
  await eventually('the others continue', () => write(second, 'late').catch(() => undefined));
  await late.end('SIGTERM');
  const older = await surveyDirectory(early.dataDirectory);
  assert.ok(compareAge(await surveyDirectory(late.dataDirectory), older) > 0);
  assert.equal(await readStopped(t, early.dataDirectory), 'early');
  assert.equal(await readStopped(t, late.dataDirectory), 'late');
});

test('a directory that cannot be read is refused in a sentence', async (t) => {
  const { member, client } = await startMember(t);
  await writeLate(client);
  await member.terminate();
  const inside = (name: string) => join(member.dataDirectory, 'member', name);
  const assertRefused = async (message: RegExp) => {
    const { code, stderr } = await runProgram(['get', 'a', '--file', member.dataDirectory]);
    assert.equal(code, 1);
    assert.match(stderr, message);
    assert.equal(stderr.trimEnd().split('\n').length, 1, stderr);
  };
  await writeFile(inside('format'), '2\n');
  await assertRefused(/has format "2"/u);
  await rm(inside('format'));
  await rename(inside('wal'), inside('elsewhere'));
  await assertRefused(/has no write-ahead log/u);
  await rename(inside('elsewhere'), inside('wal'));
  await truncate(inside('backend/backend.mdb'), 8192);
  await assertRefused(/damaged/u);
  await writeFile(inside('backend/backend.mdb'), Buffer.alloc(8192));
  await assertRefused(/probably damaged \(MDB_INVALID/u);
  await truncate(inside('backend/backend.mdb'), 0);
  await assertRefused(/is empty/u);
});
