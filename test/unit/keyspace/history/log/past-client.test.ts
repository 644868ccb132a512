import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangesPage, LogHistory } from '../../../../../node-core/offline/history/log-history.js';
import { RangeRequest, RangeResponse, RequestOp } from '../../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { fromBytes, toBytes } from '../../../../../source/base/bytes/byte-string.js';
import type { EtcdClient, KvApi, WatchMessage, WatchOptions } from '../../../../../source/etcd/client/api.js';
import type { Discontinuity } from '../../../../../source/etcd/client/continuity/discontinuity.js';
import { EtcdError } from '../../../../../source/etcd/client/errors.js';
import { startAt } from '../../../../../source/etcd/client/watch-start.js';
import type { OpenHistory } from '../../../../../source/keyspace/history/log/open-history.js';
import { noGaps } from '../../../../../source/keyspace/history/log/past.js';
import { createPastClient } from '../../../../../source/keyspace/history/log/past-client.js';
import { collect } from '../../../../support/collect.js';
import { eventually } from '../../../../support/eventually.js';

const compactedAt = 100;
const refusal = new EtcdError('compacted', 'That revision is compacted.', 'compacted');
const keys = ['a', 'b', 'c', 'd'];
const respond = (names: readonly string[], more = false): RangeResponse =>
  RangeResponse.create({ kvs: names.map((name) => KeyValue.create({ key: toBytes(name) })), more });
const namesOf = ({ kvs }: RangeResponse): readonly string[] => kvs.map(({ key }) => fromBytes(key));

/** An etcd that is compacted at revision 100, and a log that begins at 10. */
function setUp(page: Partial<ChangesPage> = {}) {
  const watches: { options: WatchOptions; send: (message: WatchMessage) => void; isCancelled: boolean }[] =
    [];
  const kv: Pick<KvApi, 'range' | 'rangeStream' | 'txn'> = {
    range: async ({ revision = 0 }) =>
      revision > 0 && revision < compactedAt ? Promise.reject(refusal) : respond(['live']),
    // The compaction comes after the first chunk.
    async *rangeStream() {
      yield respond(['a']);
      await Promise.reject(refusal);
    },
    txn: () => Promise.reject(refusal),
  };
  const watch: EtcdClient['watch'] = (options, send) => {
    const made = { options, send, isCancelled: false };
    watches.push(made);
    return { cancel: () => Object.assign(made, { isCancelled: true }) };
  };
  const history: LogHistory = {
    reach: async () => ({
      oldestRevision: 10,
      newestRevision: 200,
      isWhole: true,
      base: undefined,
    }),
    range: async ({ key = new Uint8Array(), revision = 0 }) => {
      const rest = keys.filter((name) => name >= fromBytes(key));
      return revision < 10
        ? undefined
        : { response: respond(rest.slice(0, 2), rest.length > 2), gaps: noGaps };
    },
    changes: async () => ({ revisions: [], holes: [], nextRevision: undefined, ...page }),
    marks: async () => [],
    close: async () => undefined,
  };
  const opened = { count: 0 };
  const openHistory: OpenHistory = async () => {
    opened.count += 1;
    return { ...history, walDirectory: '/wal' };
  };
  const listeners = new Set<(found: Discontinuity) => void>();
  const onDiscontinuity: EtcdClient['onDiscontinuity'] = (listener) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };
  let last: Discontinuity | undefined;
  Object.assign(openHistory, { getDiscontinuity: () => last });
  const restore = (): void => {
    last = { kind: 'broken', seenRevision: 200, revision: 40 };
    for (const listener of listeners) {
      listener(last);
    }
  };
  return { stored: { kv, watch, onDiscontinuity } as EtcdClient, openHistory, opened, watches, restore };
}

const range = { key: toBytes('a'), rangeEnd: toBytes('z') };

test('the log stays closed for the present, and for revisions that nobody asked for', async () => {
  const { stored, openHistory, opened, watches } = setUp();
  const client = createPastClient(stored, openHistory, { isWanted: (revision) => revision !== 50 });
  await client.kv.range({ ...range, revision: compactedAt });
  await assert.rejects(client.kv.range({ ...range, revision: 50 }), (error) => error === refusal);
  const messages: WatchMessage[] = [];
  client.watch(range, (message) => messages.push(message));
  watches[0]?.send({ kind: 'hole', fromRevision: 20, toRevision: 30 });
  assert.deepEqual([opened.count, messages], [0, [{ kind: 'hole', fromRevision: 20, toRevision: 30 }]]);
});

test('a stream that meets the compaction continues after its last key', async () => {
  const { stored, openHistory } = setUp();
  const chunks = await collect(
    createPastClient(stored, openHistory).kv.rangeStream({ ...range, revision: 50 }),
  );
  assert.deepEqual(chunks.flatMap(namesOf), keys);
});

test('each range of a transaction comes from etcd or from the log, but a write never does', async () => {
  const { stored, openHistory } = setUp();
  const { kv } = createPastClient(stored, openHistory);
  const success = [50, 150].map((revision) =>
    RequestOp.create({ requestRange: RangeRequest.create({ ...range, revision }) }),
  );
  const { responses } = await kv.txn({ success });
  assert.deepEqual(
    responses.map(({ responseRange }) => responseRange && namesOf(responseRange)),
    [['a', 'b'], ['live']],
  );
  await assert.rejects(kv.txn({ success: [...success, RequestOp.create()] }), (error) => error === refusal);
});

test('a revision that no log has stays compacted, with the reason', async () => {
  const { stored, openHistory } = setUp();
  const read = (open: OpenHistory) => createPastClient(stored, open).kv.range({ ...range, revision: 5 });
  await assert.rejects(read(openHistory), {
    kind: 'compacted',
    message: /The write-ahead log proves nothing before rev 10;/u,
  });
  await assert.rejects(
    read(async () => ({ reason: 'No log.' })),
    { kind: 'compacted', message: 'Revision 5 is compacted. No log.' },
  );
});

test('a watch delivers the log in order with its holes, and then resumes at etcd', async () => {
  const logged = (revision: number) => ({
    revision,
    index: revision,
    user: '',
    isLeaseEnd: false,
    isComplete: true,
    changes: [
      { isDeletion: false, kv: KeyValue.create({ modRevision: revision }), previous: 'unknown' as const },
    ],
  });
  const { stored, openHistory, watches } = setUp({
    revisions: [11, 12, 30].map(logged),
    holes: [{ fromRevision: 20, toRevision: 21 }],
  });
  const seen: string[] = [];
  const subscription = createPastClient(stored, openHistory).watch(
    { ...range, startRevision: startAt(5) },
    (message) =>
      seen.push(
        message.kind === 'hole'
          ? `hole ${message.fromRevision}-${message.toRevision}`
          : `${message.kind} ${'revision' in message && message.revision}`,
      ),
  );
  watches[0]?.send({ kind: 'created', revision: 4, endpoint: '' });
  watches[0]?.send({ kind: 'hole', fromRevision: 5, toRevision: compactedAt });
  const resumed = await eventually('the watch resumes', () => watches[1]);
  resumed.send({ kind: 'created', revision: compactedAt, endpoint: '' });
  resumed.send({ kind: 'progress', revision: 200 });
  subscription.cancel();
  assert.deepEqual(seen, [
    'created 4',
    'hole 5-10',
    'events 12',
    'hole 20-21',
    'events 30',
    'progress 100',
    'progress 200',
  ]);
  assert.deepEqual(
    [resumed.options.startRevision, watches.map(({ isCancelled }) => isCancelled)],
    [101, [true, true]],
  );
});

test('a break while the log fills a hole resets a watch, and ends a replay', async () => {
  for (const isReplay of [false, true]) {
    const { stored, openHistory, watches, restore } = setUp();
    const kinds: string[] = [];
    createPastClient(stored, openHistory).watch(
      { ...range, startRevision: startAt(20), isReplay },
      ({ kind }) => kinds.push(kind),
    );
    watches[0]?.send({ kind: 'hole', fromRevision: 20, toRevision: compactedAt });
    restore();
    await eventually('a message', () => kinds.length > 0);
    assert.deepEqual(kinds, [isReplay ? 'refused' : 'reset']);
    assert.equal(watches[1]?.options.startRevision, isReplay ? undefined : 41);
  }
});

test('the reach of the log is read again after a break', async () => {
  const { stored, openHistory, opened, restore } = setUp();
  const { past } = createPastClient(stored, openHistory);
  await past.reachBack(20, undefined);
  restore();
  assert.equal(past.reach, undefined);
  await past.reachBack(20, undefined);
  assert.equal(opened.count, 2);
});
