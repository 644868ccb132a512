import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { LogHistory } from '../../../../node-core/offline/history/log-history.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { Services } from '../../../../source/inspector/effects/services.js';
import { runWatchEffect } from '../../../../source/inspector/watch/effects/run.js';
import { reduceWatch } from '../../../../source/inspector/watch/reduce.js';
import { currentChange } from '../../../../source/inspector/watch/selection.js';
import { initialWatch, type WatchEvent } from '../../../../source/inspector/watch/state.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { FakeClock } from '../../../support/inspector/fake-clock.js';

const version = (revision: number, value: string) =>
  KeyValue.create({ key: Buffer.from(`/k${revision}`), value: Buffer.from(value), modRevision: revision });

/** The newest entries prove neither revision 11 nor any earlier value. The older ones come when `wholeLog` resolves. */
const createHistory = (wholeLog: Promise<void>): LogHistory => ({
  reach: async () => ({
    oldestRevision: 5,
    newestRevision: 13,
    isWhole: false,
    base: undefined,
  }),
  range: async () => undefined,
  marks: async () => [],
  close: async () => undefined,
  async changes({ key, isPreview = false }) {
    if (key.length > 1) {
      // The clock asks for Kubernetes' objects.
      return { revisions: [], holes: [], nextRevision: undefined };
    }
    await (isPreview || wholeLog);
    const revisions = (isPreview ? [12, 13] : [10, 11, 12, 13]).map((revision) => {
      const previous = isPreview ? ('unknown' as const) : version(revision, 'old');
      const changes = [{ isDeletion: false, kv: version(revision, 'new'), previous }];
      return { revision, index: revision, user: '', isLeaseEnd: false, isComplete: true, changes };
    });
    const holes = isPreview ? [{ fromRevision: 10, toRevision: 11 }] : [];
    return { revisions, holes, nextRevision: undefined, isPartial: isPreview };
  },
});

function openSince() {
  const [client, clock, wholeLog] = [
    new FakeClient(demoCluster),
    new FakeClock(1_000),
    Promise.withResolvers<void>(),
  ];
  const history = createHistory(wholeLog.promise);
  client.up();
  const watch = client.watch.bind(client);
  client.watch = (options, listener) => {
    if (options.startRevision === 10) {
      setImmediate(() => listener({ kind: 'hole', fromRevision: 10, toRevision: 13 }));
    }
    return watch(options, listener);
  };
  const services: Services = {
    client,
    openHistory: async () => history,
    signal: new AbortController().signal,
    environment: {},
    nowMs: () => clock.nowMs(),
    after: (delayMs, callback) => clock.after(delayMs, callback),
  };
  let state = initialWatch;
  const send = (event: WatchEvent): void => {
    const next = reduceWatch(state, event);
    state = next.state;
    for (const effect of next.effects) {
      runWatchEffect(effect, services, send);
    }
  };
  const settle = async () => {
    for (let round = 0; round < 50; round += 1) {
      await turn();
      clock.runNext(clock.nowMs() + 1_000);
    }
    const { log } = state;
    const { first = 0, next = 0 } = log ?? {};
    return Array.from({ length: next - first }, (_, index) => log?.at(first + index));
  };
  send({ type: 'watch-since', revision: 10, newest: 13 });
  return { send, settle, finishLog: wholeLog.resolve, state: () => state };
}

test('changes are shown before their earlier values are read, and the open one gets its value in place', async () => {
  const { send, settle, finishLog, state } = openSince();
  const mark = (await settle()).find((entry) => entry?.kind === 'history');
  assert.match(mark?.text ?? '', /reading older parts of the WAL/u);
  send({ type: 'log-moved', by: -2 });
  send({ type: 'detail-opened' });
  assert.deepEqual([currentChange(state())?.key, currentChange(state())?.before], ['/k12', undefined]);

  finishLog();
  const entries = await settle();
  assert.deepEqual(
    entries.flatMap((entry) => (entry?.kind === 'change' ? entry.revision : [])),
    [10, 11, 12, 13],
  );
  assert.ok(!entries.some((entry) => entry?.kind === 'hole'));
  const open = currentChange(state());
  assert.deepEqual([open?.key, Buffer.from(open?.before ?? []).toString()], ['/k12', 'old']);
  assert.deepEqual(state().log?.at(state().pause?.selected ?? 0), open);
});

test('a watch that is opened meanwhile stays on the screen', async () => {
  const { send, settle, finishLog } = openSince();
  await settle();
  send({ type: 'watch-prefix', prefix: new Uint8Array() });
  finishLog();
  assert.deepEqual(
    (await settle()).map((entry) => entry?.kind),
    ['started'],
  );
});
