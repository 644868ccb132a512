import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { KnownClusters } from '../../../../../source/etcd/connect/members/known-clusters.js';
import {
  type MemberSources,
  mergeMembers,
} from '../../../../../source/etcd/connect/members/merge-members.js';
import type { HostEtcd } from '../../../../../source/etcd/distributions/installation.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';

const peer = (n: number): string => `https://192.0.2.${n}:2380`;
const client = (n: number): string => `https://192.0.2.${n}:2379`;

const configure = (...ordinals: readonly number[]): HostEtcd => ({
  installation: { kind: 'service', unit: 'etcd' },
  name: 'm1',
  peerUrls: [peer(1)],
  clientUrls: ['https://127.0.0.1:2379', client(1)],
  metricsUrls: [],
  quotaBytes: undefined,
  settings: new Map([['initial-cluster', ordinals.map((n) => `m${n}=${peer(n)}`).join()]]),
});

const stored = {
  clusterId: 7n,
  memberId: 1n,
  revision: 5_000,
  members: [1, 2, 3].map((n) => ({
    id: BigInt(n),
    name: `m${n}`,
    peerUrls: [peer(n)],
    clientUrls: [client(n)],
    isLearner: false,
  })),
};

const merge = (sources: Partial<MemberSources>) =>
  mergeMembers({
    etcd: configure(1),
    stored: undefined,
    etcdServers: [],
    remembered: undefined,
    canGuess: true,
    ...sources,
  });

test('the data directory decides who is a member, and those of other sources are asked as well', () => {
  const known = merge({ stored, etcd: configure(1, 4), etcdServers: [client(5)] });
  assert.deepEqual([known.members, known.sources], [stored.members, ['data']]);
  assert.deepEqual(known.clientUrls, [2, 3, 4, 5].map(client));
});

test('without data, a member that several sources name is listed once', () => {
  const known = merge({ etcd: configure(1, 2), etcdServers: [1, 2, 3].map(client) });
  assert.deepEqual(
    known.members.map(({ name, clientUrls }) => [name, clientUrls.at(-1)]),
    [
      ['m1', client(1)],
      ['m2', client(2)],
      ['', client(3)],
    ],
  );
  assert.deepEqual(known.sources, ['configuration', 'api-server']);
  assert.deepEqual(merge({ etcd: configure(1, 2), canGuess: false }).clientUrls, []);
});

test('a cluster that the first release remembered names the other members', async (t) => {
  const state = temporaryDirectory(t);
  await mkdir(join(state, 'clusters'));
  const text =
    '{"cluster":"7","revision":9,"seenAt":"2026-01-01T00:00:00.000Z","peers":["192.0.2.1:2380","192.0.2.2:2380"],"endpoints":["127.0.0.1:2379"]}';
  await writeFile(join(state, 'clusters', 'a.json'), text);
  const known = merge({ remembered: await new KnownClusters(state).findByPeer(['192.0.2.1:2380']) });
  assert.deepEqual([known.clientUrls, known.sources], [[client(2)], ['configuration', 'memory']]);
});

test('a cluster is recognized by its id or its members, and a minority without the data is a breakaway', () => {
  const recognize = (clusterId: bigint, peerUrls: readonly string[], revision: number) =>
    merge({ stored }).recognize({ endpoint: client(2), clusterId, peerUrls, revision, hasLeader: true });
  assert.equal(recognize(7n, [2, 8, 9].map(peer), 6_000), 'own');
  assert.equal(recognize(8n, [peer(2)], 4_990), 'own');
  assert.equal(recognize(8n, [2, 3].map(peer), 1), 'own');
  assert.equal(recognize(8n, [peer(2)], 1), 'breakaway');
  // A member that starts empty and alone with its first flags computes the same cluster id.
  assert.equal(recognize(7n, [peer(2)], 1), 'breakaway');
  assert.equal(recognize(8n, ['https://192.0.2.2:2382'], 6_000), 'unrelated');
});

test('a member that has just rejoined does not take the leaderless rest of its old cluster for its own', () => {
  const old = { endpoint: client(3), clusterId: 6n, peerUrls: [1, 2, 3].map(peer), revision: 4_000 };
  const recognize = (members: typeof stored.members, hasLeader: boolean) =>
    merge({ stored: { ...stored, members } }).recognize({ ...old, hasLeader });
  assert.equal(recognize([], false), 'superseded');
  assert.equal(recognize([], true), 'own');
  assert.equal(recognize(stored.members.slice(0, 1), false), 'own', 'its own cluster may be an accident');
});
