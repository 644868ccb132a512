import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdClient } from '../../../../../source/etcd/client/api.js';
import { dateRevisions } from '../../../../../source/keyspace/history/log/date-revisions.js';
import { findInLog } from '../../../../../source/keyspace/history/log/find-in-log.js';
import { findExtent } from '../../../../../source/keyspace/history/log/history-extent.js';
import {
  LeaseRenewals,
  type LogTicks,
  sampleMarks,
} from '../../../../../source/keyspace/history/log/log-clock.js';
import { Past } from '../../../../../source/keyspace/history/log/past.js';
import { readWriteTime } from '../../../../../source/keyspace/history/log/write-time.js';
import { revisionBetween } from '../../../../../source/keyspace/history/revision-clock.js';
import { ScriptedHistory } from '../../../../support/history/scripted-history.js';
import { encodeObject } from '../../../../support/kubernetes/encode-object.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../../support/seeded-random.js';

/** The times of 20,000 revisions with bursts and pauses. Every tenth renews a Lease; those up to `oldest` are purged. */
function createCluster(random: SeededRandom, oldest: number) {
  const times = [0];
  for (
    let paceMs = 100;
    times.length <= 20_000;
    paceMs = random.chance(1) ? random.pick([1, 100, 1_000]) : paceMs
  ) {
    times.push((times.at(-1) ?? 0) + paceMs);
  }
  const timeOf = (revision: number): number => times[revision] ?? Number.NaN;
  const ticks: LogTicks = {
    at: async (revision) => {
      assert.ok(revision >= oldest, 'only revisions of the log are read');
      const renewal = revision - (revision % 10);
      return renewal > oldest ? { revision: renewal, atMs: timeOf(renewal) } : undefined;
    },
  };
  return { timeOf, ticks, newest: { revision: times.length - 1, atMs: timeOf(times.length - 1) } };
}

test('the search for a time brackets it, and reads little more of the log than lies after it', async (t) => {
  const seed = testSeed();
  t.diagnostic(`seed ${seed}`);
  const random = seededRandom(seed);
  for (let round = 0; round < 40; round += 1) {
    const oldest = random.pick([1, 3_333]);
    const { timeOf, ticks, newest } = createCluster(random, oldest);
    const wanted = 1 + random.below(newest.revision - 1);
    let lowest = newest.revision;
    const reachBack = async (revision: number) => {
      lowest = Math.min(lowest, revision);
      const oldestRevision = Math.max(oldest, revision);
      return {
        oldestRevision,
        newestRevision: newest.revision,
        isWhole: revision <= oldest,
        base: undefined,
      };
    };
    const found = await findInLog(timeOf(wanted), newest, { past: { reachBack }, ticks }, undefined);
    const firstRenewal = oldest - (oldest % 10) + 10;
    if (wanted < firstRenewal) {
      assert.ok(found.kind === 'too-old' && found.first.revision === firstRenewal);
      continue;
    }
    assert.ok(found.kind === 'between' && found.before.revision <= wanted && wanted < found.after.revision);
    assert.ok(
      found.after.revision - found.before.revision <= 10 || found.after.atMs - found.before.atMs <= 1_000,
    );
    assert.ok(newest.revision - lowest <= Math.max(256, 4 * (newest.revision - wanted + 10)));
  }
});

test('the search for a time inside the part that is read asks for no older revision', async (t) => {
  const seed = testSeed();
  t.diagnostic(`seed ${seed}`);
  const random = seededRandom(seed);
  for (let round = 0; round < 40; round += 1) {
    const { timeOf, ticks, newest } = createCluster(random, 1);
    const oldestRevision = 1_000 + random.below(15_000);
    const wanted = oldestRevision + 100 + random.below(500);
    const reachBack = async (revision: number) => {
      assert.ok(revision >= oldestRevision, `${revision} is before ${oldestRevision}`);
      return {
        oldestRevision,
        newestRevision: newest.revision,
        isWhole: false,
        base: undefined,
      };
    };
    const found = await findInLog(timeOf(wanted), newest, { past: { reachBack }, ticks }, undefined);
    assert.ok(found.kind === 'between' && found.before.revision <= wanted && wanted < found.after.revision);
  }
});

test('the revision of a time does not depend on how long the cluster has been idle', async () => {
  const { timeOf, ticks, newest } = createCluster(seededRandom(1), 1);
  const reach = {
    oldestRevision: 1,
    newestRevision: newest.revision,
    isWhole: true,
    base: undefined,
  };
  const find = async (atMs: number, idleMs: number) => {
    const now = { ...newest, atMs: newest.atMs + idleMs };
    const found = await findInLog(atMs, now, { past: { reachBack: async () => reach }, ticks }, undefined);
    assert.equal(found.kind, 'between');
    return revisionBetween(found.before, found.after, atMs);
  };
  assert.deepEqual(await find(newest.atMs + 20_000, 3_600_000), { revision: newest.revision, doubtMs: 0 });
  const late = timeOf(newest.revision - 2);
  assert.deepEqual(await find(late, 3_600_000), await find(late, 1));
});

test('a change is dated before it was written, and at most 2 s before its last renewal', async (t) => {
  const seed = testSeed();
  t.diagnostic(`seed ${seed}`);
  const random = seededRandom(seed);
  const { timeOf, ticks } = createCluster(random, 1);
  const revisions = Array.from({ length: 3_000 }, (_, index) => 10 + index * 6 + random.below(6));
  const times = await dateRevisions(revisions, ticks);
  for (const [index, revision] of revisions.entries()) {
    const atMs = times[index] ?? Number.NaN;
    assert.ok(
      atMs <= timeOf(revision) && atMs >= timeOf(revision - (revision % 10)) - 2_000,
      `rev ${revision}`,
    );
  }
});

test('the extent of a log begins at its first known time', async () => {
  const reach = { oldestRevision: 100, newestRevision: 300, isWhole: true };
  const past = { readReach: async () => reach } as unknown as Past;
  for (let first = 100; first <= 300; first += 1) {
    const ticks: LogTicks = {
      at: async (revision) => (revision < first ? undefined : { revision, atMs: revision }),
    };
    const { since } = await findExtent(past, async () => ticks, new AbortController().signal);
    assert.equal(since?.atMs, first);
  }
});

test('a block of the log gives the last renewal of a Lease, or none if it does not prove that', async () => {
  const [history, name] = [new ScriptedHistory(0), 'kube-system/kube-scheduler'];
  const key = `/registry/leases/${name}`;
  const ask = (revision: number) => {
    const reach = async () => history.reach(0);
    const opened = { reach, changes: history.changes.bind(history) } as unknown as ScriptedHistory;
    const past = new Past({} as EtcdClient, async () => opened, {});
    return new LeaseRenewals(past, key, undefined).findLast(revision);
  };
  const early = history.put('/other', '');
  history.run(4);
  const renewal = { revision: history.revision, atMs: 4_000 };
  const between = history.put('/other', '');
  history.run(2);
  const deletion = history.delete(key);
  assert.deepEqual(await Promise.all([early, renewal.revision, between, deletion].map(ask)), [
    undefined,
    renewal,
    renewal,
    undefined,
  ]);
  history.run(2);
  history.skip(3);
  assert.equal(await ask(history.put('/other', '')), undefined);
});

test('the times of files count unless a copy has set them', () => {
  const fileEnd = (revision: number, modifiedMs: number) =>
    ({ kind: 'file-end', index: revision, revision, modifiedMs }) as const;
  const start = {
    kind: 'start',
    index: 150,
    revision: 150,
    memberBits: 1,
    name: 'm1',
    startedMs: 50_000,
  } as const;
  const revisionsOf = (marks: Parameters<typeof sampleMarks>[0]) =>
    sampleMarks(marks).map(({ revision }) => revision);
  assert.deepEqual(
    revisionsOf([fileEnd(100, 10_000), start, fileEnd(200, 60_000), fileEnd(300, 90_000)]),
    [100, 150, 200, 300],
  );
  assert.deepEqual(
    revisionsOf([fileEnd(100, 900_000), start, fileEnd(200, 900_200), fileEnd(300, 900_400)]),
    [150, 300],
  );
});

test("an object's time is the newest of its managers", () => {
  const managedFields = ['02:10', '02:30', '02:20'].map((time) => ({
    manager: time,
    time: `2026-03-03T${time}:00Z`,
  }));
  const metadata = { name: 'a', creationTimestamp: '2026-03-03T02:00:00Z', managedFields };
  assert.equal(
    readWriteTime(encodeObject('v1', 'ConfigMap', { metadata })),
    Date.parse('2026-03-03T02:30:00Z'),
  );
  assert.equal(readWriteTime(Buffer.from('2026-03-03T02:00:00Z')), undefined);
});
