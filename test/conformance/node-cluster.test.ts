import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ClusterService, KVService } from '../../proto/generated/etcdserverpb.js';
import { findLeader, readStatus, waitForSameData } from '../support/etcd/ask-members.js';
import { createAuthority, loopbackHosts } from '../support/etcd/certificates.js';
import { chooseVersions, findEtcd, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { joinEtcd } from '../support/etcd/join-etcd.js';
import {
  type NodeCluster,
  type NodeClusterMember,
  type NodeClusterOptions,
  startNodeCluster,
} from '../support/etcd/node-cluster.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { eventually } from '../support/eventually.js';
import { type PeerProxy, startPeerProxy } from '../support/network/peer-network.js';
import { type SlowRoad, startSlowRoad } from '../support/network/slow-road.js';
import { longTimeoutVariables } from '../support/timeouts.js';
import { bytes } from '../support/wire/requests.js';
import { WireClient } from '../support/wire/wire-client.js';

const run = promisify(execFile);

async function start(t: TestContext, size: number, options: NodeClusterOptions = {}): Promise<NodeCluster> {
  const cluster = await startNodeCluster(size, options);
  t.after(() => cluster.stop());
  return cluster;
}

/** Returns the message of the first linearizable read that fails. */
function readUntilFailure(client: WireClient): Promise<string> {
  return eventually('a read fails', async () => {
    const answer = await client.call(KVService.range, { key: bytes('a') });
    return 'code' in answer && answer.message;
  });
}

/** Writes through one member until it is told to stop, and records what was acknowledged. */
class Writer {
  readonly acknowledged = new Map<string, string>();
  readonly #client: WireClient;
  readonly #name: string;
  #isStopped = false;

  constructor(name: string, address: string) {
    this.#name = name;
    this.#client = new WireClient(address);
  }

  async run(): Promise<void> {
    for (let number = 0; !this.#isStopped; number += 1) {
      const key = `${this.#name}/${number}`;
      const answer = await this.#client.call(KVService.put, { key: bytes(key), value: bytes(`v${number}`) });
      if ('response' in answer) {
        this.acknowledged.set(key, `v${number}`);
      } else {
        await pause(20);
      }
    }
    this.#client.close();
  }

  stop(): void {
    this.#isStopped = true;
  }
}

/** A member whose data is checked. It may be a real etcd. */
type Served = Pick<NodeClusterMember, 'name' | 'address'>;

/** Checks that each member has every acknowledged write, and that all have the same data. */
async function checkData(
  t: TestContext,
  { members }: { readonly members: readonly Served[] },
  acknowledged: ReadonlyMap<string, string>,
): Promise<void> {
  for (const member of members) {
    const client = new WireClient(member.address);
    t.after(() => client.close());
    const range = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const answer = await eventually('the member answers a linearizable read', async () => {
      const read = await client.call(KVService.range, range);
      return 'response' in read ? read.response : undefined;
    });
    const stored = new Map(
      answer.kvs.map(({ key, value }) => [String(Buffer.from(key)), String(Buffer.from(value))]),
    );
    const missing = [...acknowledged].filter(([key, value]) => stored.get(key) !== value);
    assert.deepEqual(missing, [], `${member.name} has lost acknowledged writes`);
  }
  await waitForSameData(members);
}

test('the others take writes while their leader is killed or paused', async (t) => {
  const cluster = await start(t, 3);
  const writers = cluster.members.map(({ name, address }) => new Writer(name, address));
  const writing = Promise.all(writers.map((writer) => writer.run()));
  const countWrites = () => writers.reduce((sum, { acknowledged }) => sum + acknowledged.size, 0);
  try {
    for (const isKilled of [true, false, true, false]) {
      const before = countWrites();
      await eventually('writes continue', () => countWrites() > before + 100);
      const leader = await findLeader(cluster.members);
      await (isKilled ? leader.end('SIGKILL') : leader.signal('SIGSTOP'));
      const withoutIt = countWrites();
      await eventually('the others continue without the leader', () => countWrites() > withoutIt + 100);
      await (isKilled ? leader.start() : leader.signal('SIGCONT'));
    }
  } finally {
    for (const writer of writers) {
      writer.stop();
    }
  }
  await writing;
  await checkData(t, cluster, new Map(writers.flatMap(({ acknowledged }) => [...acknowledged])));
});

test('a member without its data is told to join again, but not if another cluster has its URLs', async (t) => {
  const cluster = await start(t, 3);
  const last = cluster.members.at(-1);
  assert.ok(last !== undefined);
  await last.end('SIGKILL');
  await rm(last.dataDirectory, { recursive: true });
  await assert.rejects(last.start(), /has already been bootstrapped.*etcdctl member remove/);
  await assert.rejects(last.start('--initial-cluster-token=another'), ({ message }: Error) => {
    assert.match(message, /does not have the data of its cluster/);
    assert.doesNotMatch(message, /member remove/, 'the advice would harm the other cluster');
    return true;
  });
});

test('a member continues alone after the others are lost permanently, and takes in a new one', async (t) => {
  const cluster = await start(t, 3);
  const [first, ...others] = cluster.members;
  assert.ok(first !== undefined);
  const writer = new Writer('w', first.address);
  const writing = writer.run();
  await eventually('there are some writes', () => writer.acknowledged.size > 50);
  writer.stop();
  await writing;
  await checkData(t, cluster, writer.acknowledged);
  await Promise.all(cluster.members.map((member) => member.end('SIGKILL')));
  await first.start('--force-new-cluster');
  const client = new WireClient(first.address);
  t.after(() => client.close());
  const listNames = async () => {
    const answer = await client.call(ClusterService.memberList, { linearizable: true });
    return 'response' in answer ? answer.response.members.map(({ name }) => name) : answer;
  };
  assert.deepEqual(await listNames(), ['m1']);
  await checkData(t, { members: [first] }, writer.acknowledged);
  await first.end('SIGTERM');
  await first.start();
  assert.deepEqual(await listNames(), ['m1']);
  const prepared = await cluster.prepareMember('m4');
  const added = await client.call(ClusterService.memberAdd, { peerURLs: [prepared.peerUrl] });
  assert.ok('response' in added);
  const joined = await prepared.join(`m1=${first.peerUrl},m4=${prepared.peerUrl}`);
  await checkData(t, { members: [first, joined] }, writer.acknowledged);
  for (const other of others) {
    await assert.rejects(
      other.start(),
      /was removed from its cluster/,
      'a removed member must not come back',
    );
  }
});

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  const binaries = findEtcd(version);
  test(`etcdctl ${version} adds, promotes and removes members`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const cluster = await start(t, 3);
    const endpoints = cluster.members.map(({ address }) => address).join();
    const etcdctl = async (...args: string[]) => {
      const { stdout } = await run(binaries?.etcdctl ?? '', [`--endpoints=${endpoints}`, ...args], {
        env: { ...process.env, ...longTimeoutVariables, ETCDCTL_API: '3' },
      });
      return stdout;
    };
    await etcdctl('put', 'a', '1');
    const prepared = await cluster.prepareMember('m4');
    const added = await eventually('the members are connected for long enough', () =>
      etcdctl('member', 'add', 'm4', `--peer-urls=${prepared.peerUrl}`, '--learner').catch(() => undefined),
    );
    const [, id = ''] = /^Member +(\w+) added/.exec(added) ?? [];
    const [, initialCluster = ''] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added) ?? [];
    const joined = await prepared.join(initialCluster);
    await eventually('the learner has the log and a vote', async () => {
      await etcdctl('member', 'promote', id).catch(() => undefined);
      return new RegExp(`${id}, started, m4, .*, false`).test(await etcdctl('member', 'list'));
    });
    await checkData(t, cluster, new Map([['a', '1']]));
    const client = new WireClient(joined.address);
    t.after(() => client.close());
    const [failure] = await Promise.all([readUntilFailure(client), etcdctl('member', 'remove', id)]);
    assert.equal(failure, 'etcdserver: server stopped', 'a read that waits is answered as in etcd');
    await eventually('the removed member stops', () => joined.log().includes('was removed from its cluster'));
    await joined.end('SIGTERM');
    await assert.rejects(joined.start(), /ended with 0 .*was removed from its cluster/s);
  });
}

test('a member that is far behind gets the database, and all members have the same data', async (t) => {
  const cluster = await start(t, 3, { flags: ['--snapshot-count=50', '--snapshot-catchup-entries=10'] });
  const [first, , last] = cluster.members;
  await last?.end('SIGKILL');
  const writer = new Writer('w', first?.address ?? '');
  const writing = writer.run();
  await eventually('the log is shortened several times', () => writer.acknowledged.size > 300);
  await last?.start();
  await eventually('the database arrives', () => last?.log().includes('adopting database snapshot'));
  writer.stop();
  await writing;
  await checkData(t, cluster, writer.acknowledged);
});

const shortLog = ['--snapshot-count=10', '--snapshot-catchup-entries=5'];

/** Writes some megabytes, so that the log no longer has the first of them. */
async function writeMuch(t: TestContext, { address }: Served): Promise<Map<string, string>> {
  const client = new WireClient(address);
  t.after(() => client.close());
  const written = new Map<string, string>();
  for (let number = 0; number < 60; number += 1) {
    const [key, value] = [`much/${number}`, `${number} `.repeat(20_000)];
    await eventually('a write is taken', async () => {
      const answer = await client.call(KVService.put, { key: bytes(key), value: bytes(value) });
      return 'response' in answer;
    });
    written.set(key, value);
  }
  return written;
}

/** Waits until a learner has these keys. It answers no other questions about its data. */
async function checkCopy(
  t: TestContext,
  { address }: Served,
  written: ReadonlyMap<string, string>,
): Promise<void> {
  const client = new WireClient(address);
  t.after(() => client.close());
  const range = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), serializable: true };
  const stored = await eventually('the new member has all keys', async () => {
    const read = await client.call(KVService.range, range);
    return 'response' in read && read.response.count === written.size ? read.response.kvs : undefined;
  });
  for (const { key, value } of stored) {
    assert.equal(Buffer.from(value).toString(), written.get(Buffer.from(key).toString()));
  }
}

/** Adds a learner to a cluster, and starts it. `own` runs its program. */
async function joinCluster(t: TestContext, { members }: NodeCluster, own: NodeCluster, name: string) {
  const joining = await own.prepareMember(name);
  const client = new WireClient(members[0]?.address ?? '');
  t.after(() => client.close());
  await eventually('the cluster takes a new member', async () => {
    const request = { peerURLs: [joining.peerUrl], isLearner: true };
    return 'response' in (await client.call(ClusterService.memberAdd, request));
  });
  const others = members.map((member) => `${member.name}=${member.peerUrl}`);
  return joining.join([...others, `${name}=${joining.peerUrl}`].join());
}

for (const dying of ['sender', 'receiver'] as const) {
  test(`a new member gets the whole database although its ${dying} is killed halfway`, async (t) => {
    const cluster = await start(t, 3, { flags: shortLog });
    const written = await writeMuch(t, await findLeader(cluster.members));
    const roads: SlowRoad[] = [];
    t.after(() => {
      for (const road of roads) {
        road.close();
      }
    });
    const own = await start(t, 0, {
      advertisePeer: async (url) => {
        const road = await startSlowRoad(url, 1_000_000);
        roads.push(road);
        return road.url;
      },
    });
    const joining = joinCluster(t, cluster, own, 'new');
    // The start fails if the member is killed.
    joining.catch(() => undefined);
    const member = await eventually('the new member runs', () => own.members[0]);
    await roads[0]?.stopped;
    assert.equal(await readStatus(member), undefined, 'as in etcd, it does not serve its empty store');
    const killed = dying === 'sender' ? await findLeader(cluster.members) : member;
    await killed.end('SIGKILL');
    roads[0]?.open();
    await (dying === 'receiver' ? member.start() : joining);
    await eventually('the database arrives', () => member.log().includes('adopting database snapshot'));
    await checkCopy(t, member, written);
  });
}

for (const [sender, receiver] of [
  ['node-core', 'etcd'],
  ['etcd', 'node-core'],
] as const) {
  test(`a new member of ${receiver} gets the database of ${sender}`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const programs = { 'node-core': {}, etcd: { command: [findEtcd('3.6')?.etcd ?? ''] } } as const;
    const cluster = await start(t, 2, { ...programs[sender], flags: shortLog });
    await writeMuch(t, await findLeader(cluster.members));
    const member = await joinCluster(t, cluster, await start(t, 0, programs[receiver]), 'new');
    await checkCopy(t, member, await writeMuch(t, await findLeader(cluster.members)));
    assert.match(member.log(), /applied snapshot|adopting database snapshot/u);
  });
}

test('a member in a cluster of real etcds follows and leads', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 2 });
  t.after(() => etcd.stop());
  const { member, id } = await joinEtcd(t, etcd);
  const all = [...etcd.endpoints.map((url) => url.replace('http://', '')), member.address];
  for (const isLeading of [false, true]) {
    if (isLeading) {
      await eventually('it takes over', () => etcd.etcdctl('move-leader', id).catch(() => undefined));
    }
    const writers = all.map((address, position) => new Writer(`${isLeading}/${position}`, address));
    const writing = Promise.all(writers.map((writer) => writer.run()));
    await eventually('each member takes writes', () =>
      writers.every(({ acknowledged }) => acknowledged.size > 30),
    );
    for (const writer of writers) {
      writer.stop();
    }
    await writing;
    const members = all.map((address) => ({ name: address, address }));
    await checkData(t, { members }, new Map(writers.flatMap(({ acknowledged }) => [...acknowledged])));
  }
});

test('a leader that is cut off acknowledges nothing and reads nothing old', async (t) => {
  const proxies = new Map<string, PeerProxy>();
  const advertisePeer = async (url: string) => {
    const proxy = await startPeerProxy(url);
    t.after(() => proxy.stop());
    proxies.set(proxy.url, proxy);
    return proxy.url;
  };
  const cluster = await start(t, 3, { advertisePeer });
  const leader = await findLeader(cluster.members);
  const leaderId = (await readStatus(leader))?.leader.toString(16) ?? '';
  const others = cluster.members.filter((member) => member !== leader);
  const connect = ({ address }: NodeClusterMember) => {
    const client = new WireClient(address);
    t.after(() => client.close());
    return client;
  };
  const cutOff = connect(leader);
  const put = (client: WireClient, value: string) =>
    client.call(KVService.put, { key: bytes('k'), value: bytes(value) });
  assert.ok('response' in (await put(cutOff, 'old')));
  const otherIds = await Promise.all(
    others.map(async (member) => (await readStatus(member))?.header?.memberId.toString(16) ?? ''),
  );
  for (const member of others) {
    proxies.get(member.peerUrl)?.block(leaderId);
  }
  for (const id of otherIds) {
    proxies.get(leader.peerUrl)?.block(id);
  }
  const lost = put(cutOff, 'lost');
  const [next] = others;
  assert.ok(next !== undefined);
  const client = connect(next);
  await eventually('the others take a write', async () => 'response' in (await put(client, 'new')));
  const read = await cutOff.call(KVService.range, { key: bytes('k') });
  assert.ok('code' in read, 'a linearizable read needs the others');
  assert.ok('code' in (await lost), 'a write needs the others');
  for (const proxy of proxies.values()) {
    proxy.unblock();
  }
  await checkData(t, cluster, new Map([['k', 'new']]));
});

test('members encrypt what they send each other, and need a certificate', async (t) => {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const { certificateFile, keyFile } = await authority.issue({ commonName: 'peer', hosts: loopbackHosts });
  const flags = [
    `--peer-cert-file=${certificateFile}`,
    `--peer-key-file=${keyFile}`,
    `--peer-trusted-ca-file=${authority.certificateFile}`,
    '--peer-client-cert-auth',
    '--peer-cert-allowed-cn=peer',
  ];
  const cluster = await start(t, 3, { flags });
  const [first] = cluster.members;
  const writer = new Writer('w', first?.address ?? '');
  const writing = writer.run();
  await eventually('writes go through', () => writer.acknowledged.size > 10);
  writer.stop();
  await writing;
  await checkData(t, cluster, writer.acknowledged);
});

test('a leader that removes itself responds, and leaves a working cluster', async (t) => {
  const cluster = await start(t, 3);
  const leader = await findLeader(cluster.members);
  const id = (await readStatus(leader))?.leader ?? 0n;
  const client = new WireClient(leader.address);
  t.after(() => client.close());
  await eventually('the members are connected for long enough', async () => {
    const answer = await client.call(ClusterService.memberRemove, { id });
    if ('code' in answer) {
      assert.equal(answer.message, 'etcdserver: unhealthy cluster');
    }
    return 'response' in answer;
  });
  const others = cluster.members.filter((member) => member !== leader);
  const writer = new Writer('w', others[0]?.address ?? '');
  const writing = writer.run();
  await eventually('the others take writes', () => writer.acknowledged.size > 10);
  writer.stop();
  await writing;
  await checkData(t, { members: others }, writer.acknowledged);
});
