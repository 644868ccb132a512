import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { LoadHistory } from '../../../source/etcd/metrics/load-history.js';
import { type MetricsReading, readMetricsPage } from '../../../source/etcd/metrics/reading.js';
import { bytes, connect, failure } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { startNodeCore } from '../../support/wire/subjects.js';

const seconds = 10;
const key = bytes('load');
const valueBytes = 10_000;

/** Readings are ten seconds apart by their time stamps, so each rate is a tenth of a count. */
class Meter {
  readonly history = new LoadHistory();
  readonly client: EtcdClient;
  readonly #endpoint: string;
  #atMs = 0;

  constructor(t: TestContext, endpoint: string) {
    this.client = connect(t, { endpoints: [endpoint] });
    this.#endpoint = endpoint;
  }

  async read(): Promise<MetricsReading> {
    this.#atMs += seconds * 1000;
    const reading = readMetricsPage(await this.client.metricsPage(this.#endpoint), this.#atMs);
    assert.ok(reading !== undefined);
    this.history.addReading(reading);
    return reading;
  }
}

function assertNear(rate: number | undefined, count: number): void {
  assert.ok(Math.abs((rate ?? 0) * seconds - count) <= 0.1 * count, `${rate}/s for ${count} in ${seconds} s`);
}

async function assertRates(meter: Meter): Promise<void> {
  const { client, history } = meter;
  const repeat = (count: number, call: () => Promise<unknown>) =>
    Promise.all(Array.from({ length: count }, call));
  await repeat(30, () => client.kv.put({ key, value: Buffer.alloc(valueBytes) }));
  await repeat(50, () => client.kv.range({ key }));
  await repeat(20, () => failure(client.kv.put({ key, lease: 404n })));
  await meter.read();
  const figures = history.samples.at(-1)?.figures;
  assert.deepEqual(figures?.calls?.get('Put'), {
    requests: 5,
    failures: 2,
    codes: new Map([['NotFound', 2]]),
  });
  assertNear(figures.calls?.get('Range')?.requests, 50);
  assertNear(figures.requests, 100);
  assertNear(figures.failures, 20);
  assertNear(figures.clientReceivedBytes, 30 * valueBytes);
  assertNear(figures.clientSentBytes, 50 * valueBytes);
  assert.ok(
    figures.cpuCores !== undefined && figures.fsyncMs !== undefined && figures.commitMs !== undefined,
  );
}

async function assertGaugesAndEvents(meter: Meter, defragment: () => Promise<unknown>): Promise<void> {
  const { client, history } = meter;
  const watches = ['a', 'b', 'c'].map((name) => client.watch({ key: bytes(name) }, () => {}));
  await client.lease.grant({ ttl: 600 });
  await client.lease.grant({ ttl: 1 });
  const reading = await eventually('the short lease expires', async () => {
    const read = await meter.read();
    return read.revokedLeases === 1 && read;
  });
  assert.deepEqual([reading.watchers, reading.watchStreams, reading.grantedLeases], [3, 1, 2]);
  const missing = Object.entries(reading).filter(([, value]) => value === undefined);
  assert.deepEqual(
    missing.map(([field]) => field),
    ['linkHeartbeatBytes', 'peerSentBytes', 'peerReceivedBytes'],
    'a single member lacks only the metrics of peers',
  );
  for (const watch of watches) {
    watch.cancel();
  }
  await client.kv.compact({ revision: 5, physical: true });
  await meter.read();
  await defragment();
  await meter.read();
  assert.deepEqual(
    history.samples.slice(-3).map(({ events }) => events),
    [[], ['compaction'], ['defragmentation']],
  );
}

test('the load agrees with the counts of the client', { concurrency: true }, async (all) => {
  const real = (['3.4', '3.5', '3.6', '3.7'] as const).map((version) =>
    all.test(`etcd ${version}, also after a restart`, async (t) => {
      if (!haveEtcd(t, version)) {
        return;
      }
      const etcd = await startEtcd({ version });
      t.after(etcd.stop);
      const meter = new Meter(t, etcd.endpoints[0] ?? '');
      await meter.read();
      await assertRates(meter);
      await assertGaugesAndEvents(meter, () => etcd.etcdctl('defrag'));
      await etcd.kill();
      await etcd.restart();
      await eventually('the client reconnects', () => meter.client.kv.range({ key }).catch(() => false));
      await meter.read();
      const { figures, events } = meter.history.samples.at(-1) ?? {};
      assert.deepEqual([figures, events], [undefined, ['restart']]);
      await assertRates(meter);
      assert.ok(
        meter.history.samples.some((sample) => sample.events.includes('compaction')),
        'the history stays',
      );
    }),
  );
  const bundled = all.test('the bundled server', async (t) => {
    const member = await startNodeCore([]);
    t.after(() => member.stop());
    const meter = new Meter(t, member.url);
    await meter.read();
    await assertRates(meter);
    await assertGaugesAndEvents(meter, () => meter.client.maintenance.defragment({ endpoint: member.url }));
  });
  await Promise.all([...real, bundled]);
});
