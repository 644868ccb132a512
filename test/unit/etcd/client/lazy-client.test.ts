import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConnectionState, EtcdClient, WatchMessage } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { createLazyClient } from '../../../../source/etcd/client/lazy-client.js';

const endpoints = ['http://127.0.0.1:2379'];
const options = { endpoints, commandTimeoutMs: 5_000 };

/** A client that records its calls. Its snapshots have two chunks. */
function notingClient() {
  const asked: string[] = [];
  const listeners = new Set<(state: ConnectionState) => void>();
  const state: ConnectionState = { kind: 'ready', endpoint: endpoints[0] ?? '' };
  const note = (name: string) => async (): Promise<unknown> => asked.push(name);
  const client = {
    endpoints,
    connection: state,
    onConnection: (listener: (state: ConnectionState) => void) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    onDiscontinuity: () => () => {},
    kv: { range: note('range'), put: note('put') },
    maintenance: {
      async *snapshot() {
        yield 'first';
        yield 'second';
      },
    },
    watch: (_: unknown, listener: (message: WatchMessage) => void) => {
      asked.push('watch');
      listener({ kind: 'progress', revision: 7 });
      return { cancel: () => asked.push('cancel') };
    },
    close: () => asked.push('close'),
  } as unknown as EtcdClient;
  return { asked, client };
}

test('the client is loaded at the first call, and only once', async () => {
  const { asked, client } = notingClient();
  let loads = 0;
  const load = async (): Promise<EtcdClient> => {
    loads += 1;
    return client;
  };
  const late = createLazyClient(options, load, () => 0);
  assert.deepEqual([late.endpoints, late.connection.kind, loads], [endpoints, 'connecting', 0]);
  await Promise.all([late.kv.range({}), late.kv.put({})]);
  assert.deepEqual([asked, loads], [['range', 'put'], 1]);
});

test('listeners get the state of the connection once it is known', async () => {
  const { client } = notingClient();
  const late = createLazyClient(
    options,
    async () => client,
    () => 0,
  );
  const told: string[] = [];
  late.onConnection(({ kind }) => told.push(kind));
  await late.kv.range({});
  assert.deepEqual([told, late.connection.kind], [['ready'], 'ready']);
});

test('streams are streamed, and a watch is begun and cancelled', async () => {
  const { asked, client } = notingClient();
  const late = createLazyClient(
    options,
    async () => client,
    () => 0,
  );
  const chunks: unknown[] = [];
  for await (const chunk of late.maintenance.snapshot()) {
    chunks.push(chunk);
  }
  assert.deepEqual(chunks, ['first', 'second']);
  const messages: WatchMessage[] = [];
  const watch = late.watch({ key: new Uint8Array() }, (message) => messages.push(message));
  await late.kv.range({});
  watch.cancel();
  assert.deepEqual(messages, [{ kind: 'progress', revision: 7 }]);
  assert.deepEqual(asked, ['watch', 'range', 'cancel']);
});

test('a watch or client that ends while the code loads stays ended', async () => {
  const { asked, client } = notingClient();
  const late = createLazyClient(
    options,
    async () => client,
    () => 0,
  );
  late.watch({ key: new Uint8Array() }, () => assert.fail('it was cancelled')).cancel();
  late.close();
  await late.kv.range({});
  assert.deepEqual(asked, ['close', 'range']);
});

test('a client that cannot be loaded is down, and calls fail with a sentence', async () => {
  const late = createLazyClient(
    options,
    () => Promise.reject(new Error('the file is gone')),
    () => 0,
  );
  const told: string[] = [];
  late.onConnection(({ kind }) => told.push(kind));
  late.watch({ key: new Uint8Array() }, () => assert.fail('there is nothing to watch'));
  await assert.rejects(
    late.kv.range({}),
    (error) => error instanceof EtcdError && /could not be loaded \(the file is gone\)/u.test(error.message),
  );
  assert.deepEqual([told, late.connection.kind], [['down'], 'down']);
});
