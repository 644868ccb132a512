import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  ClusterService,
  DowngradeRequest_DowngradeAction as DowngradeAction,
  KVService,
  MaintenanceService,
} from '../../proto/generated/etcdserverpb.js';
import { haveEtcd } from '../support/etcd/etcd-binaries.js';
import { joinEtcd } from '../support/etcd/join-etcd.js';
import { type NodeCluster, startNodeCluster } from '../support/etcd/node-cluster.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../support/eventually.js';
import { type PeerProxy, startPeerProxy } from '../support/network/peer-network.js';
import { bytes } from '../support/wire/requests.js';
import { WireClient } from '../support/wire/wire-client.js';

function connectAll(t: TestContext, { members }: NodeCluster): WireClient[] {
  return members.map(({ address }) => {
    const client = new WireClient(address);
    t.after(() => client.close());
    return client;
  });
}

const put = (client: WireClient, key: string, value: string | Uint8Array) =>
  client.call(KVService.put, { key: bytes(key), value: Buffer.from(value) });

test('one member without space stops writes everywhere, until there is space and the alarm is disarmed', async (t) => {
  const cluster = await startNodeCluster(3, {
    memberFlags: { m2: ['--quota-backend-bytes=2000000'] },
  });
  t.after(() => cluster.stop());
  const clients = connectAll(t, cluster);
  const [first, second] = clients;
  assert.ok(first !== undefined && second !== undefined);
  const status = await second.call(MaintenanceService.status, {});
  assert.ok('response' in status);
  const memberID = status.response.header?.memberId ?? 0n;
  const refusal = await eventually('the quota of one member is full', async () => {
    const answer = await put(first, 'large', Buffer.alloc(100_000));
    return 'code' in answer && answer;
  });
  const noSpace = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
  assert.deepEqual(refusal, noSpace);
  for (const client of clients) {
    assert.deepEqual(await put(client, 'small', '1'), noSpace);
    const alarms = await client.call(MaintenanceService.alarm, { action: AlarmAction.GET });
    assert.ok('response' in alarms);
    assert.deepEqual(alarms.response.alarms, [{ memberID, alarm: AlarmType.NOSPACE }]);
    const read = await client.call(KVService.range, { key: bytes('large'), keysOnly: true });
    assert.ok('response' in read && read.response.count === 1, 'reads continue');
  }
  const deletion = await first.call(KVService.deleteRange, { key: bytes('large') });
  assert.ok('response' in deletion, 'a deletion needs no space');
  const revision = deletion.response.header?.revision ?? 0;
  // The member that responds has finished its compaction. The others may still compact.
  assert.ok('response' in (await second.call(KVService.compact, { revision, physical: true })));
  assert.ok('response' in (await second.call(MaintenanceService.defragment, {})));
  const request = { action: AlarmAction.DEACTIVATE, memberID, alarm: AlarmType.NOSPACE };
  assert.ok('response' in (await first.call(MaintenanceService.alarm, request)));
  for (const client of clients) {
    assert.ok('response' in (await put(client, 'small', '1')));
  }
});

test('the others reconnect to a member at its new peer URL', async (t) => {
  const proxies = new Map<string, PeerProxy>();
  const listenUrls: string[] = [];
  const openProxy = async (url: string) => {
    const proxy = await startPeerProxy(url);
    t.after(() => proxy.stop());
    proxies.set(proxy.url, proxy);
    return proxy.url;
  };
  const cluster = await startNodeCluster(3, {
    advertisePeer: (url) => {
      listenUrls.push(url);
      return openProxy(url);
    },
  });
  t.after(() => cluster.stop());
  const [first, , third] = connectAll(t, cluster);
  const [, , moved] = cluster.members;
  assert.ok(first !== undefined && third !== undefined && moved !== undefined);
  const status = await third.call(MaintenanceService.status, {});
  const id = 'response' in status ? (status.response.header?.memberId ?? 0n) : 0n;
  const newUrl = await openProxy(listenUrls[2] ?? '');
  const updated = await first.call(ClusterService.memberUpdate, { id, peerURLs: [newUrl] });
  assert.ok('response' in updated);
  assert.deepEqual(updated.response.members.find((member) => member.id === id)?.peerURLs, [newUrl]);
  proxies.get(moved.peerUrl)?.stop();
  // Each start opens new connections, to URLs that come from the member's data.
  for (const member of cluster.members) {
    await member.end('SIGTERM');
    await member.start();
    await eventually(`all members take writes after the start of ${member.name}`, async () => {
      const answers = await Promise.all(
        connectAll(t, cluster).map((client) => put(client, 'k', member.name)),
      );
      return answers.every((answer) => 'response' in answer);
    });
  }
  const connected = `"remote-peer-id":"${id.toString(16)}"`;
  await eventually('both others receive from it', () =>
    cluster.members.slice(0, 2).every((member) => {
      const lines = member.log().split('\n');
      const last = lines.filter((line) => /peer became/.test(line) && line.includes(connected)).at(-1);
      return last?.includes('peer became active') === true;
    }),
  );
});

test('while a member leads the downgrade of a cluster, real members restart as etcd 3.5', async (t) => {
  if (!haveEtcd(t, '3.5') || !haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 2 });
  t.after(() => etcd.stop());
  const { member, id } = await joinEtcd(t, etcd);
  await eventually('it leads', () => etcd.etcdctl('move-leader', id).catch(() => undefined));
  const urls = [...etcd.endpoints, `http://${member.address}`];
  const seeVersion = (version: string) =>
    eventually(`all members are ready for version ${version}`, async () => {
      const answers = await Promise.all(urls.map(async (url) => (await fetch(`${url}/version`)).json()));
      const expected = `"etcdcluster":"${version}","storage":"${version}"`;
      return answers.every((answer) => JSON.stringify(answer).includes(expected));
    });
  await seeVersion('3.6.0');
  const client = new WireClient(member.address);
  t.after(() => client.close());
  const downgrade = async (action: DowngradeAction, version: string) => {
    const answer = await client.call(MaintenanceService.downgrade, { action, version });
    return 'response' in answer ? answer.response.version : answer.message;
  };
  assert.equal(
    await downgrade(DowngradeAction.ENABLE, '3.4'),
    'etcdserver: invalid downgrade target version',
  );
  assert.equal(await downgrade(DowngradeAction.VALIDATE, '3.5'), '3.6');
  assert.equal(await downgrade(DowngradeAction.ENABLE, '3.5'), '3.6');
  await seeVersion('3.5.0');
  await etcd.terminate();
  await etcd.restart([], '3.5');
  for (const url of urls) {
    const each = new WireClient(url.replace('http://', ''));
    t.after(() => each.close());
    assert.ok('response' in (await put(each, 'k', 'later')));
  }
});

test('the metrics about other members are those of etcd', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const cluster = await startNodeCluster(3);
  t.after(() => cluster.stop());
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(() => etcd.stop());
  const readPage = async (url: string) => (await fetch(`${url}/metrics`)).text();
  const theirs = describePeerMetrics(await readPage(etcd.endpoints[0] ?? ''));
  assert.ok(theirs.length >= 9, 'real members report what they send, receive and are connected with');
  for (const { address } of cluster.members) {
    // Two followers have little to say to each other, so their counters begin late.
    await eventuallySucceeds('the member reports both peers', async () => {
      const page = await readPage(`http://${address}`);
      const ours = describePeerMetrics(page);
      assert.deepEqual(
        theirs.filter((line) => !ours.includes(line)),
        [],
      );
      const count = (pattern: RegExp) => page.match(pattern)?.length;
      assert.equal(count(/^etcd_network_active_peers\{.*\} 1$/gm), 2);
      assert.equal(count(/^etcd_network_peer_received_bytes_total\{From="\w+"\} [1-9]/gm), 2);
      assert.equal(count(/^etcd_network_peer_round_trip_time_seconds_count\{To="\w+"\} [1-9]/gm), 2);
    });
  }
  const [first, second, third] = cluster.members;
  await third?.end('SIGKILL');
  const failures = /^etcd_network_peer_sent_failures_total\{To="\w+"\} [1-9]/m;
  await eventually('the leader counts what the lost member does not get', async () => {
    const pages = [first, second].map((member) => readPage(`http://${member?.address}`));
    return (await Promise.all(pages)).some((page) => failures.test(page));
  });
});

/** Returns names, types, help texts and labels of the metrics that have a value for each peer. */
function describePeerMetrics(page: string): string[] {
  const lines = page.split('\n').filter((line) => /etcd_network_(active|disconnected|peer)_/.test(line));
  return [...new Set(lines.map((line) => line.replace(/="\w+"/g, '').replace(/\} .*/, '}')))];
}
