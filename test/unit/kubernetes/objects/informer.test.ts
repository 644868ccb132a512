import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { WatchMessage } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type { HistoryGap } from '../../../../source/kubernetes/objects/history-gap.js';
import { Informer } from '../../../../source/kubernetes/objects/informer.js';
import { LiveObjects } from '../../../../source/kubernetes/serve/live-objects.js';
import { rangeOf } from '../../../../source/triage/collect/kubernetes/read-objects.js';
import { replica } from '../../../support/kubernetes/workloads.js';
import { FakeObjects, settle } from '../tail/fake-objects.js';

const pods = rangeOf('pods', [], 0);
const createBreak = () => ({ kind: 'broken', seenRevision: 90, revision: 80 }) as const;
const cut = new EtcdError('unreachable', 'No member responds.', 'ECONNREFUSED');

/** Each list takes a second, and ends when the test says so. Pauses pass at once. */
function start(isShared = false) {
  const [source, ending] = [new FakeObjects([], 0), new AbortController()];
  const lists: PromiseWithResolvers<number>[] = [];
  const seen = { watched: [] as number[], pauses: [] as number[], gaps: [] as HistoryGap[], events: 0 };
  const listeners = new Set<(message: WatchMessage) => void>();
  const listen = (listener: (message: WatchMessage) => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };
  const informer = new Informer({
    source: {
      onDiscontinuity: (listener) => source.onDiscontinuity(listener),
      watch: (...request: Parameters<FakeObjects['watch']>) => {
        seen.watched.push(request[1]);
        source.watch(...request);
      },
    },
    ...(isShared
      ? { feed: { listen }, onEvents: () => seen.events++ }
      : { ranges: [pods], onUpdate: () => undefined }),
    signal: ending.signal,
    list: () => {
      const list = Promise.withResolvers<number>();
      lists.push(list);
      source.nowMs += 1_000;
      return list.promise;
    },
    onGap: (gap) => seen.gaps.push(gap),
    nowMs: () => source.nowMs,
    sleep: async (delayMs) => void seen.pauses.push(delayMs),
  });
  const endList = async (result: number | Error) => {
    await settle();
    lists.at(-1)?.resolve(typeof result === 'number' ? result : Promise.reject(result));
    await settle();
  };
  const tell = (message: WatchMessage) => [...listeners][0]?.(message);
  return { source, informer, lists, seen, endList, tell, ending, listeners, running: informer.run() };
}

describe('the informer', () => {
  test('does not watch from a list during which the history broke', async () => {
    const { source, informer, seen, endList } = start();
    source.reset(createBreak());
    await endList(90);
    assert.equal(informer.state.kind, 'outdated');
    await endList(80);
    assert.deepEqual([seen.watched, informer.state.kind], [[80], 'live']);
  });

  test('pauses longer with each gap in a row, and not after a calm time', async () => {
    const { source, seen, endList } = start();
    for (const calmMs of [0, 0, 0, 0, 600_000, 0]) {
      await endList(80);
      source.nowMs += calmMs;
      source.reset(createBreak());
    }
    await endList(80);
    assert.deepEqual(seen.pauses, [1_000, 2_000, 4_000, 1_000]);
    assert.equal(source.watches.length, 1);
  });

  test('fails with the first list, and retries a later list', async () => {
    const first = start();
    await Promise.all([assert.rejects(first.running, cut), first.endList(cut)]);
    assert.equal(first.source.historyListeners.size, 0);
    const { source, informer, seen, endList } = start();
    await endList(5);
    source.watches[0]?.listener({ kind: 'hole', fromRevision: 6, toRevision: 9 });
    await endList(cut);
    assert.equal(informer.state.kind, 'cut');
    await endList(10);
    assert.deepEqual([seen.watched, informer.state.kind], [[5, 10], 'live']);
  });

  test('lists again only if the shared watch began after the list', async () => {
    for (const [revision, count] of [
      [5, 1],
      [6, 2],
    ] as const) {
      const { lists, endList, tell } = start(true);
      await endList(5);
      tell({ kind: 'created', revision, endpoint: '' });
      await endList(6);
      assert.equal(lists.length, count);
    }
  });

  test('reports a break once, and passes on shared events from the next list on', async () => {
    const { source, lists, seen, endList, tell, ending, running, listeners } = start(true);
    const [discontinuity, events] = [
      createBreak(),
      { kind: 'events', events: [], revision: 81, receivedMs: 0 },
    ] as const;
    await endList(90);
    source.reset(discontinuity);
    tell(events);
    tell({ kind: 'reset', discontinuity });
    await settle();
    tell(events);
    await endList(81);
    assert.deepEqual([lists.length, seen.gaps, seen.events], [2, [discontinuity], 1]);
    ending.abort();
    await running;
    assert.equal(listeners.size, 0);
  });
});

test('the cache of kube serve applies a deletion without a previous value, and drops a lost history', async () => {
  const [one, other] = [replica('web-a1-x', 0, {}), replica('web-a1-y', 0, {})];
  const source = new FakeObjects([one, other], 0);
  const live = new LiveObjects(source, () => 0);
  const readKeys = async () => (await live.read(pods.kind))?.objects.map(({ stored }) => stored.key);
  assert.deepEqual(await readKeys(), [one.key, other.key]);
  source.delete(one.key);
  source.deliver();
  assert.deepEqual(await readKeys(), [other.key]);
  source.values.clear();
  source.reset(createBreak());
  assert.deepEqual(await readKeys(), []);
  live.close();
});
