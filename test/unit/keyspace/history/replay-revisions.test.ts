import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Event, KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { EtcdClient, WatchMessage, WatchOptions } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { planReplay } from '../../../../source/keyspace/history/replay/plan-replay.js';
import { type Hole, replayRevisions } from '../../../../source/keyspace/history/replay-revisions.js';

type Script = (send: (message: WatchMessage) => void, options: WatchOptions) => void;

const put = (key: string, revision: number): WatchMessage => ({
  kind: 'events',
  revision,
  receivedMs: 0,
  events: [Event.create({ kv: KeyValue.create({ key: Buffer.from(key), modRevision: revision }) })],
});
const isWide = ({ key }: WatchOptions): boolean => key[0] === 0;

/** Replays revisions 2 to 5 below `/a/`, on an etcd whose watches follow the script. */
async function replay(version: string, script: Script) {
  const client = {
    commandTimeoutMs: 1,
    readCapabilities: async () => ({ takesProgressRequests: true }),
    maintenance: { status: async () => ({ version, dbSize: 1_000 }) },
    watch: (options: WatchOptions, listener: (message: WatchMessage) => void) => {
      queueMicrotask(() => script(listener, options));
      return { cancel: () => undefined };
    },
  } as unknown as EtcdClient;
  const ports = { client, signal: new AbortController().signal };
  const { collector, isComplete } = await replayRevisions(
    await planReplay('requested', { after: 1, newest: 5 }, ports),
    { ranges: { prefixes: ['/a/'], keys: [] } },
    ports,
    () => {
      const seen: string[] = [];
      return {
        seen,
        addEvents: (events: readonly Event[]) =>
          seen.push(...events.map(({ kv }) => `put ${kv?.modRevision}`)),
        addHole: ({ toRevision }: Hole) => seen.push(`hole ${toRevision}`),
      };
    },
  );
  return { seen: collector.seen, isComplete };
}

test('after a narrow watch falls silent, the watch of all keys delivers each change once', async () => {
  const result = await replay('3.6.0', (send, options) => {
    send({ kind: 'hole', fromRevision: 2, toRevision: 2 });
    send(put('/a/1', 3));
    if (isWide(options)) {
      send(put('/b/1', 4));
      send(put('/a/2', 6));
    }
  });
  assert.deepEqual(result, { seen: ['hole 2', 'put 3'], isComplete: true });
});

test('a user who may not watch all keys of an old etcd gets the changes, which are not called complete', async () => {
  const error = new EtcdError('permission-denied', 'denied', '');
  const result = await replay('3.4.23', (send, options) =>
    send(isWide(options) ? { kind: 'refused', error } : put('/a/1', 3)),
  );
  assert.deepEqual(result, { seen: ['put 3'], isComplete: false });
});

test('an interruption fails the replay only if the watch does not resume', async () => {
  const error = new EtcdError('unreachable', 'the stream broke', '');
  const interrupted = { kind: 'interrupted', error, nextRevision: 2 } as const;
  await assert.rejects(
    replay('3.6.0', (send) => send(interrupted)),
    error,
  );
  const resumed = await replay('3.6.0', (send) => [interrupted, put('/a/1', 5)].forEach(send));
  assert.deepEqual(resumed, { seen: ['put 5'], isComplete: true });
});

test('the time that the WAL is read does not count as silence', async () => {
  const result = await replay('3.4.23', (send, { onDelay }) =>
    onDelay?.(sleep(30).then(() => send(put('/a/1', 5)))),
  );
  assert.deepEqual(result, { seen: ['put 5'], isComplete: true });
});
