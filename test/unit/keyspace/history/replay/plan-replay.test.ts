import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RangeRequest } from '../../../../../proto/generated/etcdserverpb.js';
import { Event, KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { startRun } from '../../../../../source/base/current-run.js';
import type { EtcdClient } from '../../../../../source/etcd/client/api.js';
import { etcdCapabilities } from '../../../../../source/etcd/client/capabilities.js';
import { EtcdError } from '../../../../../source/etcd/client/errors.js';
import type { ReplayPurpose } from '../../../../../source/keyspace/history/replay/budgets.js';
import { setReplayCostListener } from '../../../../../source/keyspace/history/replay/cost-listener.js';
import { planReplay } from '../../../../../source/keyspace/history/replay/plan-replay.js';
import { replayRevisions, toPrefixRanges } from '../../../../../source/keyspace/history/replay-revisions.js';

interface Store {
  readonly revisions: number;
  readonly bytesAt: (revision: number) => number;
  readonly keysAt?: (revision: number) => number;
  readonly version?: string;
  readonly deniesStatus?: boolean;
}

const megabyte = 1_000_000;
const values = new Uint8Array(megabyte);

/** Replays the changes below `/wanted/`, of which there are none. As etcd does, a watch loads all later revisions. */
function replay(purpose: ReplayPurpose, store: Store, span = { after: 1, newest: store.revisions }) {
  const { revisions, bytesAt, keysAt = () => 1, version = '3.6.0' } = store;
  const listFrom = (first: number) =>
    Array.from({ length: revisions - first + 1 }, (_, index) => first + index);
  const sumFrom = (first: number) => listFrom(first).reduce((sum, revision) => sum + bytesAt(revision), 0);
  const header = { revision: revisions };
  const toEvent = (modRevision: number) =>
    Event.create({ kv: KeyValue.create({ modRevision, value: values.subarray(0, bytesAt(modRevision)) }) });
  const steps: string[] = [];
  let loadedMax = 0;
  const watch: EtcdClient['watch'] = ({ key, startRevision = 0 }, listener) => {
    steps.push('load');
    loadedMax = Math.max(loadedMax, sumFrom(startRevision));
    const events = key[0] === 0 ? listFrom(startRevision).map(toEvent) : [];
    queueMicrotask(() => listener({ kind: 'events', revision: revisions, events, receivedMs: 0 }));
    return { cancel: () => undefined };
  };
  const status = async () =>
    store.deniesStatus === true
      ? Promise.reject(new EtcdError('permission-denied', 'denied', ''))
      : { header, version, dbSizeInUse: sumFrom(2) };
  const client = {
    commandTimeoutMs: 60_000,
    readCapabilities: async () => etcdCapabilities,
    areReadsCostly: () => false,
    maintenance: { status },
    kv: { range: async ({ revision }: RangeRequest) => ({ header, count: keysAt(revision) }) },
    watch,
  } as unknown as EtcdClient;
  return startRun({ environment: {} }, async () => {
    setReplayCostListener((sentence) => steps.push(sentence));
    const ports = { client, signal: new AbortController().signal };
    const plan = await planReplay(purpose, span, ports);
    const { after } = await replayRevisions(plan, { ranges: toPrefixRanges('/wanted/') }, ports, () => ({
      addEvents: () => undefined,
      addHole: () => undefined,
    }));
    return { after, loadedMax, steps };
  });
}

const largeValues: Store = { revisions: 2_001, bytesAt: () => 100_000 };
const smallValues = (revisions: number, bytes = 60): Store => ({ revisions, bytesAt: () => bytes });

test('a replay that nobody asked for loads little, also if small revisions hide large revisions of other keys', async () => {
  const hidden: Store = { revisions: 2_200, bytesAt: (revision) => (revision > 2_000 ? 60 : 100_000) };
  for (const purpose of ['deleted-kind', 'recent-past', 'hot-keys'] as const) {
    for (const store of [largeValues, hidden]) {
      const { after, loadedMax } = await replay(purpose, store);
      assert.ok(after < store.revisions && loadedMax <= 21 * megabyte, `${purpose}: ${loadedMax} bytes`);
    }
  }
});

test('a replay that nobody asked for does not load the many revisions between its span and the present', async () => {
  const { loadedMax } = await replay('recent-past', largeValues, { after: 1, newest: 100 });
  assert.equal(loadedMax, 0);
});

test('a large replay that a command needs is whole, and its cost is told before etcd loads anything', async () => {
  for (const purpose of ['requested', 'resumed', 'timeline', 'candidates', 'guard'] as const) {
    const { after, steps } = await replay(purpose, largeValues, { after: 1, newest: 3 });
    assert.equal(after, 1);
    assert.match(steps[0] ?? '', /2,000 revisions \(up to 200 MB\)/u);
  }
});

test('a mass deletion is told, however few revisions and bytes it has', async () => {
  const store = {
    ...smallValues(1_000, 30_000),
    keysAt: (revision: number) => (revision < 999 ? 400_000 : 0),
  };
  const { after, steps } = await replay('requested', store, { after: 995, newest: 1_000 });
  assert.equal(after, 995);
  assert.match(steps[0] ?? '', /at least 400,000 keys/u);
});

test('a small replay is not mentioned', async () => {
  assert.deepEqual((await replay('requested', smallValues(5_000))).steps, ['load']);
  assert.deepEqual((await replay('requested', largeValues, { after: 1_990, newest: 2_001 })).steps, ['load']);
});

test('a guard replays as many revisions as the manual promises, or nothing', async () => {
  const cases: readonly (readonly [number, Omit<Store, 'revisions'>])[] = [
    [250_000, { bytesAt: () => 60 }],
    [250_000, { bytesAt: () => 2_000 }],
    [250_000, { bytesAt: () => 60, deniesStatus: true }],
    [20_000, { bytesAt: () => 100_000 }],
    [50_000, { bytesAt: () => 60, version: '3.4.23' }],
  ];
  for (const [limit, store] of cases) {
    assert.equal((await replay('guard', { ...store, revisions: limit + 1 })).after, 1);
    assert.equal((await replay('guard', { ...store, revisions: limit + 2 })).loadedMax, 0);
  }
});
