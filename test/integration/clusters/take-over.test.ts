import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ClusterService, KVService } from '../../../proto/generated/etcdserverpb.js';
import { chooseVersions, type EtcdVersion, findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { bytes, toTheEnd } from '../../support/wire/requests.js';
import { fill, read } from '../../support/wire/snapshot-contents.js';
import { startNodeCore, startSubject } from '../../support/wire/subjects.js';
import { WireClient } from '../../support/wire/wire-client.js';

const allVersions: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];

/** Reads all that a client can ask for, with the hash over the history. */
async function readFrom(address: string): Promise<unknown> {
  const client = new WireClient(address.replace('http://', ''));
  try {
    return await read(client);
  } finally {
    client.close();
  }
}

/** Runs the bundled server on a directory, and reads everything from it. */
async function readTakenOver(directory: string, ...flags: string[]): Promise<unknown> {
  const member = await startNodeCore([`--data-dir=${directory}`, ...flags]);
  try {
    return await readFrom(member.address);
  } finally {
    await member.terminate();
    await member.stop();
  }
}

/** Runs etcd on a directory, and reads everything from it. */
async function readFromEtcd(version: EtcdVersion, directory: string): Promise<unknown> {
  const etcd = await startSubject(version, [`--data-dir=${directory}`]);
  try {
    return await readFrom(etcd.address);
  } finally {
    await etcd.stop();
  }
}

/** Leaves nearly everything to the log. */
const writesDatabaseLate = ['--backend-batch-interval=1h', '--backend-batch-limit=1000000'];

for (const version of chooseVersions(allVersions)) {
  test(`the data of a killed etcd ${version} is taken over when asked, with what only its log has`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, flags: writesDatabaseLate });
    t.after(() => etcd.stop());
    const directory = join(etcd.directory, 'm1');
    const client = new WireClient((etcd.endpoints[0] ?? '').replace('http://', ''));
    await fill(client);
    client.close();
    await assert.rejects(
      readTakenOver(directory, '--take-over'),
      /an etcd is running on .*: process \d+ has/u,
    );
    await etcd.kill();
    // etcd 3.4 does not know the entries with which later members publish their names.
    const isOneWay = version === '3.4';
    const copy = join(etcd.directory, 'a $copy');
    await cp(directory, copy, { recursive: true });
    const expected = await readFromEtcd(version, copy);
    await assert.rejects(readTakenOver(copy), /--data-dir ('[^']+a \$copy') --take-over.* open \1/u);

    await assert.rejects(
      readTakenOver(directory),
      new RegExp(
        `${directory} has the data of an etcd that may still be running: etcd ${version.replace('.', '\\.')}, member \\w+, the only one of its cluster, [\\d.]+ [kM]B up to revision \\d+, last written .* --data-dir ${directory} --take-over\\. ${isOneWay ? 'Copy the directory before' : 'To only inspect'}`,
        'u',
      ),
    );
    assert.deepEqual(await readTakenOver(directory, '--take-over'), expected);
    assert.deepEqual(await readTakenOver(directory), expected, 'the flag is needed once');
    if (isOneWay) {
      return;
    }
    assert.deepEqual(await readFromEtcd(version, directory), expected, 'etcd can continue there');
    await assert.rejects(readTakenOver(directory), /has the data of an etcd/u);
    assert.deepEqual(await readTakenOver(directory, '--take-over'), expected, 'and back again');
  });
}

test('a copy whose log is older than its database is not taken over', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const copy = join(etcd.directory, 'copy');
  const copyPart = (part: string) =>
    cp(join(etcd.directory, 'm1', part), join(copy, part), { recursive: true });
  await copyPart('member/wal');
  await etcd.etcdctl('put', 'k', 'between the two copies');
  await etcd.terminate();
  await copyPart('member/snap');
  await assert.rejects(
    readTakenOver(copy, '--take-over'),
    /ends at entry \d+, but the database .* copied while etcd ran/u,
  );
});

interface Status {
  readonly leader: number;
  readonly header: { readonly member_id: number };
}

/** Returns the position of the leader among the members. */
async function findLeader(etcd: RunningEtcd): Promise<number> {
  const answer: readonly { readonly Status: Status }[] = JSON.parse(
    await etcd.etcdctl('endpoint', 'status', '-w', 'json'),
  );
  return answer.findIndex(({ Status: { leader, header } }) => leader === header.member_id);
}

/** Returns the keys, and the number of members. */
async function look(
  address: string,
): Promise<{ readonly keys: readonly string[]; readonly members: number }> {
  const client = new WireClient(address.replace('http://', ''));
  try {
    const kvs = await client.call(KVService.range, { key: toTheEnd, rangeEnd: toTheEnd });
    const list = await client.call(ClusterService.memberList, {});
    assert.ok('response' in kvs && 'response' in list);
    const keys = kvs.response.kvs.map(({ key }) => Buffer.from(key).toString());
    return { keys, members: list.response.members.length };
  } finally {
    client.close();
  }
}

for (const version of chooseVersions(allVersions)) {
  test(`one of three members of etcd ${version} continues alone only when told, without what the others lack`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3, flags: ['--snapshot-count=10'] });
    t.after(() => etcd.stop());
    const keys = Array.from({ length: 25 }, (_, number) => `key${number}`).toSorted();
    for (const key of keys) {
      await etcd.etcdctl('put', key, 'accepted');
    }
    const leader = await findLeader(etcd);
    await Promise.all([0, 1, 2].filter((at) => at !== leader).map((at) => etcd.kill(at)));
    const client = new WireClient((etcd.endpoints[leader] ?? '').replace('http://', ''));
    const lonely = await client.call(KVService.put, { key: bytes('lonely'), value: bytes('x') });
    client.close();
    assert.ok(!('response' in lonely), 'nobody can accept it');
    await etcd.kill(leader);

    const directory = join(etcd.directory, `m${leader + 1}`);
    await assert.rejects(
      startNodeCore([`--data-dir=${directory}`, '--take-over']),
      /of a cluster of 3, .*stopped permanently, and the other members, too, .* --take-over --force-new-cluster\./u,
    );
    const member = await startNodeCore([`--data-dir=${directory}`, '--take-over', '--force-new-cluster']);
    t.after(() => member.stop());
    assert.deepEqual(await look(member.address), { keys, members: 1 });
    const writer = new WireClient(member.address);
    await writer.call(KVService.put, { key: bytes('later'), value: bytes('x') });
    writer.close();
    await member.terminate();
    if (version !== '3.4') {
      const back = await startSubject(version, [`--data-dir=${directory}`]);
      t.after(() => back.stop());
      assert.deepEqual(await look(back.address), { keys: [...keys, 'later'], members: 1 });
    }
  });
}

test('an etcd that is started on data that was taken over waits until the member ends', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const directory = join(etcd.directory, 'm1');
  await etcd.terminate();
  const member = await startNodeCore([`--data-dir=${directory}`, '--take-over']);
  t.after(() => member.stop());
  const waiting = spawn(
    findEtcd('3.6')?.etcd ?? '',
    [
      `--data-dir=${directory}`,
      ...['--listen-client-urls', '--advertise-client-urls'].map((flag) => `${flag}=unix://waiting:1`),
      '--listen-peer-urls=unix://waiting:2',
    ],
    { cwd: etcd.directory, stdio: ['ignore', 'ignore', 'pipe'] },
  );
  t.after(() => waiting.kill('SIGKILL'));
  let log = '';
  waiting.stderr.setEncoding('utf8').on('data', (text: string) => {
    log += text;
  });
  await eventually('it waits for the lock', () => log.includes('flocked by another process'));
  const hasOpenedData = /starting etcd server/u;
  assert.doesNotMatch(log, hasOpenedData);
  await assert.rejects(
    startNodeCore([`--data-dir=${directory}`]),
    new RegExp(`data directory ${directory} is in use by process ${member.pid}`, 'u'),
  );
  await member.terminate();
  await eventually('it continues', () => log.includes('ready to serve client requests'));
  assert.match(log, hasOpenedData);
});
