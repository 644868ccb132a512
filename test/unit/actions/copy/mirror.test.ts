import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Event, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { mirrorChanges } from '../../../../source/actions/copy/mirror.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { startAt } from '../../../../source/etcd/client/watch-start.js';

test('a slow target gets each revision once and in order, while few of them wait in memory', async () => {
  const [first, last, value] = [5, 504, Buffer.alloc(1024 ** 2)];
  const written: string[] = [];
  let waitingMax = 0;
  // The source sends all that it has at once, until the watch is cancelled.
  const watch: EtcdClient['watch'] = ({ startRevision = 0 }, listener) => {
    let isOpen = true;
    setImmediate(() => {
      for (let revision: number = startRevision; isOpen && revision <= last; revision += 1) {
        const kv = KeyValue.create({ key: Buffer.from(`/a/${revision}`), value, modRevision: revision });
        listener({ kind: 'events', revision, events: [Event.create({ kv })], receivedMs: 0 });
        waitingMax = Math.max(waitingMax, revision - first + 1 - written.length);
      }
    });
    return {
      cancel: () => {
        isOpen = false;
      },
    };
  };
  const stop = new AbortController();
  const end = await mirrorChanges(
    {
      source: { client: { watch }, prefix: '/a/' },
      targetPrefix: '/b/',
      startRevision: startAt(first),
      operationsMax: 128,
      commit: async (success, next) => {
        await nextTurn();
        written.push(success.map(({ requestPut }) => Buffer.from(requestPut?.key ?? [])).join());
        if (next > last) {
          stop.abort();
        }
      },
    },
    stop.signal,
  );
  assert.equal(end, 'stopped');
  assert.deepEqual(
    written,
    Array.from({ length: last - first + 1 }, (_, index) => `/b/${first + index}`),
  );
  assert.ok(waitingMax <= 65, `${waitingMax} MiB waited`);
});
