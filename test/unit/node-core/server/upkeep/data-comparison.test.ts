import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  DataComparison,
  type DataComparisonParts,
} from '../../../../../node-core/server/upkeep/data-comparison.js';
import type { PeerHash } from '../../../../../node-core/server/upkeep/peer-hashes.js';
import { SimulatedClock } from '../../../../support/ports/simulated-clock.js';

/** The expectations are those of etcd's own tests, in server/etcdserver/corrupt_test.go. */

const own = 1n;
const hashAt = (hashRevision: number, hash: number, compactRevision = 1) => ({
  hashRevision,
  hash,
  compactRevision,
  isComparable: true,
});
const peer = (id: bigint, hash: number, compactRevision = 1, currentRevision = 1): PeerHash => ({
  id,
  found: { hash, compactRevision, currentRevision },
});
const silent = (id: bigint): PeerHash => ({ id, found: undefined });

function compare(parts: Partial<DataComparisonParts>) {
  const alarms: bigint[] = [];
  const asked: number[] = [];
  const { peerHashes = async () => [] } = parts;
  const comparison = new DataComparison({
    schedule: { atStart: true, everyMs: 0, compactionsEveryMs: 0 },
    memberId: own,
    dataDirectory: '/data',
    clock: new SimulatedClock(),
    logger: () => undefined,
    revision: () => 2,
    hash: async () => hashAt(2, 1),
    compactionHashes: () => [],
    linearizableRead: async () => undefined,
    raiseAlarm: async (id) => {
      alarms.push(id);
    },
    ...parts,
    peerHashes: (revision) => {
      asked.push(revision);
      return peerHashes(revision);
    },
  });
  return { comparison, alarms, asked };
}

const present: readonly { name: string; peers: readonly PeerHash[]; hashes?: number[]; alarms: bigint[] }[] =
  [
    { name: 'the same hashes', peers: [peer(42n, 1), peer(43n, 1)], alarms: [] },
    { name: 'a member that does not respond', peers: [silent(42n)], alarms: [] },
    { name: 'an older compaction on a follower', peers: [peer(42n, 7, -1)], alarms: [] },
    { name: 'other data on a follower', peers: [peer(42n, 1), peer(43n, 2)], alarms: [43n] },
    { name: 'several followers with other data', peers: [peer(88n, 2), peer(89n, 2)], alarms: [88n] },
    { name: 'a follower ahead of the leader', peers: [peer(42n, 1, 1, 3)], alarms: [42n] },
    { name: 'a follower that compacted more than the leader', peers: [peer(88n, 1, 2)], alarms: [88n] },
    { name: 'a leader whose own data changes', peers: [], hashes: [1, 2], alarms: [own] },
  ];

for (const { name, peers, hashes = [1, 1], alarms: expected } of present) {
  test(`a comparison of the present data with ${name} raises ${expected.length} alarms`, async () => {
    const remaining = [...hashes];
    const { comparison, alarms, asked } = compare({
      hash: async () => hashAt(2, remaining.shift() ?? 0),
      peerHashes: async () => peers,
    });
    await comparison.comparePresent();
    assert.deepEqual(alarms, expected);
    assert.deepEqual(asked, [2]);
  });
}

const compactions: readonly {
  name: string;
  peers: readonly PeerHash[];
  alarms: bigint[];
  asked: number[];
}[] = [
  { name: 'the same hashes', peers: [peer(42n, 2)], alarms: [], asked: [6] },
  { name: 'one silent member of three', peers: [silent(42n), peer(43n, 2)], alarms: [], asked: [6, 4] },
  { name: 'another compaction before', peers: [peer(42n, 7, 3)], alarms: [], asked: [6, 4] },
  { name: 'one corrupt member of three', peers: [peer(42n, 2), peer(43n, 3)], alarms: [43n], asked: [6] },
  { name: 'a corrupt leader', peers: [peer(42n, 3), peer(43n, 3)], alarms: [own], asked: [6] },
  { name: 'no majority', peers: [silent(42n), peer(43n, 3)], alarms: [0n], asked: [6] },
  {
    name: 'two corrupt members of five',
    peers: [peer(42n, 2), peer(43n, 2), peer(44n, 7), peer(45n, 7)],
    alarms: [44n, 45n],
    asked: [6],
  },
];

for (const { name, peers, alarms: expected, asked: revisions } of compactions) {
  test(`a comparison of compactions with ${name} raises ${expected.length} alarms`, async () => {
    const { comparison, alarms, asked } = compare({
      compactionHashes: () => [hashAt(4, 2), hashAt(6, 2)],
      peerHashes: async () => peers,
    });
    await comparison.compareCompactions();
    assert.deepEqual(alarms, expected);
    assert.deepEqual(asked, revisions);
  });
}

test('a compaction that all members share is compared once', async () => {
  const { comparison, asked } = compare({
    compactionHashes: () => [hashAt(4, 2)],
    peerHashes: async () => [peer(42n, 2)],
  });
  await comparison.compareCompactions();
  await comparison.compareCompactions();
  assert.deepEqual(asked, [4]);
});

test('hashes that may differ between equal members raise no alarm, and let a member start', async () => {
  const { comparison, alarms } = compare({
    hash: async () => ({ ...hashAt(2, 1), isComparable: false }),
    peerHashes: async () => [peer(42n, 2)],
  });
  await comparison.compareAtStart();
  await comparison.comparePresent();
  assert.deepEqual(alarms, []);
});

test('a member with other data than its peers does not start', async () => {
  const start = (peers: readonly PeerHash[]) =>
    compare({ peerHashes: async () => peers }).comparison.compareAtStart();
  await start([silent(42n), peer(43n, 1), peer(44n, 9, 5)]);
  await assert.rejects(start([peer(43n, 9)]), /found data inconsistency with peers/);
});
