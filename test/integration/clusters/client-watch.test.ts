import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Server as GrpcServer, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js';
import { WatchRequest, WatchResponse, WatchService } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient, WatchMessage, WatchOptions } from '../../../source/etcd/client/api.js';
import { startAt } from '../../../source/etcd/client/watch-start.js';
import { bytes, connect, text } from '../../support/etcd/connect.js';
import { type EtcdVersion, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdOptions, type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { startProxy } from '../../support/network/tcp-proxy.js';

/** All messages of a watch, and the revisions of its events. */
interface Recorder {
  readonly messages: WatchMessage[];
  kinds(): readonly string[];
  revisions(): readonly number[];
  has(kind: WatchMessage['kind']): Promise<WatchMessage>;
  hasRevision(revision: number): Promise<void>;
  cancel(): void;
}

const everything = { key: bytes('\0'), rangeEnd: bytes('\0') };

function record(client: EtcdClient, options: Partial<WatchOptions> = {}): Recorder {
  const messages: WatchMessage[] = [];
  const revisions = () =>
    messages.flatMap((message) =>
      message.kind === 'events' ? message.events.map((event) => event.kv?.modRevision ?? 0) : [],
    );
  const { cancel } = client.watch({ ...everything, ...options }, (message) => messages.push(message));
  return {
    messages,
    kinds: () => messages.map((message) => message.kind),
    revisions,
    has: (kind) =>
      eventually(`watch tells ${kind}`, () => messages.findLast((message) => message.kind === kind)),
    hasRevision: async (revision) => {
      await eventually(`watch tells revision ${revision}`, () => (revisions().at(-1) ?? 0) >= revision);
    },
    cancel,
  };
}

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, index) => from + index);

async function start(
  t: TestContext,
  version: EtcdVersion,
  options: Partial<EtcdOptions> = {},
): Promise<RunningEtcd> {
  const etcd = await startEtcd({ version, ...options });
  t.after(etcd.stop);
  return etcd;
}

async function put(client: EtcdClient, key: string, value = ''): Promise<number> {
  const response = await client.kv.put({ key: bytes(key), value: bytes(value) });
  return response.header?.revision ?? 0;
}

/** Reads a metric of the member, summed over its labels. */
async function metric(endpoint: string, name: string): Promise<number> {
  const page = await (await fetch(`${endpoint}/metrics`)).text();
  const lines = page.split('\n').filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`));
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

for (const version of etcdVersions) {
  test(`etcd ${version}: events, previous values, filters, ranges, many watches on one stream`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { endpoints } = await start(t, version);
    const [endpoint = ''] = endpoints;
    const client = connect(t, { endpoints });
    const all = record(client, { prevKv: true });
    const oneKey = record(client, { key: bytes('b'), rangeEnd: bytes('') });
    const deletions = record(client, { filters: [0] });
    const prefix = record(client, { key: bytes('a/'), rangeEnd: bytes('a0') });
    const watches = [all, oneKey, deletions, prefix];
    const created = await Promise.all(watches.map((watch) => watch.has('created')));
    assert.ok(created.every((message) => message.kind === 'created' && message.revision === 1));
    await put(client, 'a/1', 'old');
    await put(client, 'a/1', 'new');
    await put(client, 'b');
    await client.kv.deleteRange({ key: bytes('a/1') });
    await Promise.all(watches.map((watch) => watch.has('events')));
    await all.hasRevision(5);
    await deletions.hasRevision(5);
    await prefix.hasRevision(5);
    assert.deepEqual(
      watches.map((watch) => watch.revisions()),
      [[2, 3, 4, 5], [4], [5], [2, 3, 5]],
    );
    const second = all.messages.flatMap((each) => (each.kind === 'events' ? each.events : []))[1];
    assert.equal(text(second?.prevKv?.value ?? bytes('')), 'old');
    assert.equal(await metric(endpoint, 'etcd_debugging_mvcc_watch_stream_total'), 1);
    assert.equal(await metric(endpoint, 'etcd_debugging_mvcc_watcher_total'), 4);

    oneKey.cancel();
    await eventually('the server forgets a cancelled watch', async () => {
      return (await metric(endpoint, 'etcd_debugging_mvcc_watcher_total')) === 3;
    });
    await put(client, 'b');
    await all.hasRevision(6);
    assert.deepEqual(oneKey.revisions(), [4]);
    for (const watch of [all, deletions, prefix]) {
      watch.cancel();
    }
    await eventually('the stream ends with its last watch', async () => {
      return (await metric(endpoint, 'etcd_debugging_mvcc_watch_stream_total')) === 0;
    });
    const again = record(client);
    await again.has('created');
    await put(client, 'b');
    await again.hasRevision(7);
    assert.deepEqual(again.revisions(), [7]);
  });

  test(`etcd ${version}: a revision's events come together, past and future revisions are awaited`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const client = connect(t, { endpoints: etcd.endpoints });
    for (const key of ['a', 'b', 'c']) {
      await put(client, key);
    }
    const past = record(client, { startRevision: startAt(3) });
    const future = record(client, { startRevision: startAt(6) });
    assert.deepEqual(await past.has('created'), {
      kind: 'created',
      revision: 2,
      endpoint: etcd.endpoints[0],
    });
    await future.has('created');
    await put(client, 'd');
    await client.kv.deleteRange(everything);
    await future.hasRevision(6);
    await past.hasRevision(6);
    assert.deepEqual(past.revisions(), [3, 4, 5, 6, 6, 6, 6]);
    assert.deepEqual(future.revisions(), [6, 6, 6, 6]);
    const last = future.messages.at(-1);
    assert.ok(last?.kind === 'events' && last.events.length === 4 && last.revision === 6);
  });

  test(`etcd ${version}: killed in the middle of writes, nothing is lost or told twice`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const client = connect(t, { endpoints: etcd.endpoints });
    const writer = connect(t, { endpoints: etcd.endpoints });
    const watch = record(client);
    await watch.has('created');
    for (let round = 0; round < 3; round++) {
      const createdTimes = () => watch.kinds().filter((kind) => kind === 'created').length;
      await eventually('the watch is set up again', () => createdTimes() === round + 1);
      // The writer has its own connection, which may still be waiting before its next attempt.
      const first = await eventuallySucceeds('writable again', () => put(writer, 'first'));
      const writes = Array.from({ length: 300 }, (_, index) => put(writer, `k${index}`).catch(() => 0));
      await watch.hasRevision(first + 50);
      await etcd.kill();
      await Promise.all(writes);
      await eventually('the cut is told', () => client.connection.kind === 'down');
      await etcd.restart();
    }
    const last = await eventuallySucceeds('writable again', () => put(writer, 'last'));
    await watch.hasRevision(last);
    assert.deepEqual(watch.revisions(), range(2, last));
    const kinds = watch.kinds().filter((kind) => kind !== 'events' && kind !== 'progress');
    assert.deepEqual(kinds, ['created', ...Array(3).fill(['interrupted', 'created']).flat()]);
  });

  test(`etcd ${version}: cut inside fragments, nothing is lost or told twice`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const [endpoint = ''] = etcd.endpoints;
    const direct = connect(t, { endpoints: [endpoint] });
    for (let index = 0; index < 8; index++) {
      await direct.kv.put({ key: bytes(`k${index}`), value: new Uint8Array(1_000_000).fill(index) });
    }
    const proxy = await startProxy(endpoint);
    t.after(proxy.stop);
    const client = connect(t, { endpoints: [proxy.endpoint] });
    // This write proves afterwards that the history continues.
    await client.kv.range({ key: bytes('k7'), keysOnly: true });
    const broken = proxy.breakAfter(3_500_000);
    // From a later revision, etcd 3.4 is asked twice, and the cut could hit the events of the cancelled watch.
    const watch = record(client, { startRevision: startAt(1) });
    await broken;
    await watch.hasRevision(9);
    assert.deepEqual(watch.kinds().slice(0, 2), ['created', 'interrupted'], 'no event before the cut');
    assert.deepEqual(watch.revisions(), range(2, 9));
    const kinds = watch.kinds().filter((kind) => kind !== 'events');
    assert.deepEqual(kinds, ['created', 'interrupted', 'created']);
  });

  test(`etcd ${version}: a batch that is larger than a response may be comes in whole revisions`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const client = connect(t, { endpoints: etcd.endpoints, responseBytesMax: 3_000_000 });
    for (let index = 0; index < 8; index++) {
      await client.kv.put({ key: bytes(`k${index}`), value: new Uint8Array(600_000) });
    }
    await client.kv.deleteRange(everything);
    const watch = record(client, { startRevision: startAt(1), prevKv: true });
    await watch.hasRevision(10);
    assert.deepEqual(watch.revisions(), [...range(2, 9), ...Array(8).fill(10)]);
    assert.ok(!watch.kinds().includes('interrupted'));
  });

  test(`etcd ${version}: what was compacted during an outage is told as a hole`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const [endpoint = ''] = etcd.endpoints;
    const proxy = await startProxy(endpoint);
    t.after(proxy.stop);
    const direct = connect(t, { endpoints: [endpoint] });
    const client = connect(t, { endpoints: [proxy.endpoint] });
    const watch = record(client);
    await watch.has('created');
    await put(direct, 'k');
    await watch.hasRevision(2);
    await proxy.cut();
    const cut = await watch.has('interrupted');
    assert.ok(cut.kind === 'interrupted' && cut.nextRevision === 3 && cut.error.kind === 'unreachable');
    for (let index = 0; index < 6; index++) {
      await put(direct, 'k');
    }
    await direct.kv.compact({ revision: 6 });
    await proxy.restore();
    await watch.hasRevision(8);
    assert.deepEqual(await watch.has('hole'), { kind: 'hole', fromRevision: 3, toRevision: 6 });
    assert.deepEqual(watch.revisions(), [2, 7, 8]);
    const fromThePast = record(client, { startRevision: startAt(1) });
    await fromThePast.hasRevision(8);
    assert.deepEqual(fromThePast.messages.slice(0, 2), [
      { kind: 'created', revision: 0, endpoint: proxy.endpoint },
      { kind: 'hole', fromRevision: 1, toRevision: 6 },
    ]);
    assert.deepEqual(fromThePast.revisions(), [7, 8]);
  });

  test(`etcd ${version}: from any start, each revision comes once or is in a hole, also a compacted deletion`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const client = connect(t, { endpoints: (await start(t, version)).endpoints });
    await put(client, 'k');
    await client.kv.deleteRange({ key: bytes('k') });
    await client.kv.compact({ revision: 3, physical: true });
    await put(client, 'k');
    await put(client, 'k');
    for (const startRevision of range(2, 5)) {
      const watch = record(client, { startRevision: startAt(startRevision) });
      await watch.hasRevision(5);
      const missing = watch.messages.flatMap((message) =>
        message.kind === 'hole' ? range(message.fromRevision, message.toRevision) : [],
      );
      assert.deepEqual([...missing, ...watch.revisions()], range(startRevision, 5));
      assert.ok(missing.every((revision) => revision <= 3));
    }
  });

  test(`etcd ${version}: an impossible range is refused, the others continue`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const client = connect(t, { endpoints: etcd.endpoints });
    const before = record(client);
    const impossible = record(client, { key: bytes('b'), rangeEnd: bytes('a') });
    const behind = record(client);
    const refused = await impossible.has('refused');
    assert.ok(refused.kind === 'refused' && refused.error.kind === 'invalid-argument');
    await behind.has('created');
    await put(client, 'b');
    await before.hasRevision(2);
    await behind.hasRevision(2);
    assert.deepEqual(impossible.kinds(), ['refused']);
    assert.ok(!before.kinds().includes('interrupted'));
  });

  test(`etcd ${version}: no message after cancel, not even of the same batch, and none after close`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version);
    const client = connect(t, { endpoints: etcd.endpoints });
    const controller = new AbortController();
    let told = 0;
    client.watch({ ...everything, signal: controller.signal }, () => {
      told += 1;
      controller.abort();
    });
    const other = record(client);
    await other.has('created');
    await put(client, 'a');
    await other.hasRevision(2);
    assert.equal(told, 1);
    client.close();
    const before = other.messages.length;
    await etcd.etcdctl('put', 'a', '1');
    assert.equal(other.messages.length, before);
  });

  test(`etcd ${version}: 20,000 events in few revisions`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await start(t, version, { flags: ['--max-txn-ops=1000'] });
    const client = connect(t, { endpoints: etcd.endpoints });
    const watch = record(client);
    await watch.has('created');
    for (let block = 0; block < 20; block++) {
      const success = Array.from({ length: 1_000 }, (_, index) => ({
        requestPut: {
          key: bytes(`${block}/${index}`),
          value: bytes('x'.repeat(100)),
          lease: 0n,
          prevKv: false,
          ignoreValue: false,
          ignoreLease: false,
        },
        requestRange: undefined,
        requestDeleteRange: undefined,
        requestTxn: undefined,
      }));
      await client.kv.txn({ success });
    }
    await watch.hasRevision(21);
    assert.equal(watch.revisions().length, 20_000);
    assert.ok(watch.messages.every((each) => each.kind !== 'events' || each.events.length % 1_000 === 0));
  });
}

test('an answer that is no watch response interrupts the watch, and the next one resumes it', async (t) => {
  const server = new GrpcServer();
  const asBytes = (bytes: Buffer): Buffer => bytes;
  const { path } = WatchService.watch;
  const definition = {
    path,
    requestStream: true,
    responseStream: true,
    requestSerialize: asBytes,
    requestDeserialize: asBytes,
    responseSerialize: asBytes,
    responseDeserialize: asBytes,
  };
  let streams = 0;
  server.addService(
    { watch: definition },
    {
      watch: (call: ServerDuplexStream<Buffer, Buffer>) => {
        streams += 1;
        const isFirst = streams === 1;
        call.on('error', () => {});
        call.on('data', (bytes: Buffer) => {
          const watchId = WatchRequest.decode(bytes).createRequest?.watchId ?? 0n;
          const created = WatchResponse.encode({ watchId, created: true });
          call.write(isFirst ? Buffer.from([0xff]) : Buffer.from(created));
        });
      },
    },
  );
  t.after(() => server.forceShutdown());
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const watch = record(connect(t, { endpoints: [`http://127.0.0.1:${port}`] }));
  await watch.has('created');
  const [first] = watch.messages;
  assert.ok(first?.kind === 'interrupted');
  assert.match(first.error.message, /cannot be decoded/u);
});
