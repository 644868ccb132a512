import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { MetricsReader } from '../../../../source/triage/collect/cluster/metrics-reader.js';
import { collectEvidence } from '../../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { etcdOf } from '../../../support/triage/logs/host-logs.js';

/** A scripted cluster whose metrics can fail or hang, and a clock that the test moves. */
class MeteredCluster extends FakeClient {
  asked: string[] = [];
  answer: 'page' | 'failure' | 'timeout' | 'silence' = 'page';
  nowMs = 1_793_800_000_000;
  pageMs = 0;

  override metricsPage(endpoint: string): Promise<string> {
    this.asked.push(endpoint);
    this.nowMs += this.pageMs;
    switch (this.answer) {
      case 'page':
        return super.metricsPage(endpoint);
      case 'failure':
        return Promise.reject(new EtcdError('unreachable', `${endpoint}/metrics refuses connections`, ''));
      case 'timeout':
        return Promise.reject(new EtcdError('timeout', `${endpoint}/metrics did not respond`, ''));
      case 'silence':
        return new Promise(() => {});
    }
  }

  async look(reader: MetricsReader, options: Parameters<MetricsReader['addMetrics']>[1] = {}) {
    const evidence = await collectEvidence(this, undefined, () => this.nowMs);
    this.asked = [];
    return reader.addMetrics(evidence, options);
  }
}

const start = () => {
  const cluster = new MeteredCluster(demoCluster).up();
  return { cluster, reader: new MetricsReader({ client: cluster, nowMs: () => cluster.nowMs }) };
};

const knownIn = ({ members }: ClusterEvidence): readonly boolean[] =>
  members.map(({ metrics }) => metrics.known);

test('each member is asked once in twelve seconds, or when the operator asks', async () => {
  const { cluster, reader } = start();
  assert.deepEqual(knownIn(await cluster.look(reader)), [true, true, true]);
  assert.equal(cluster.asked.length, 3);
  cluster.nowMs += 2_000;
  assert.deepEqual(knownIn(await cluster.look(reader)), [true, true, true]);
  assert.deepEqual(cluster.asked, []);
  await cluster.look(reader, { isNow: true });
  assert.equal(cluster.asked.length, 3);
  cluster.nowMs += 10_000;
  await cluster.look(reader);
  assert.deepEqual(cluster.asked, []);
  cluster.nowMs += 2_000;
  const evidence = await cluster.look(reader);
  assert.equal(cluster.asked.length, 3);
  const [first] = evidence.members;
  assert.equal(first?.metrics.known === true && first.metrics.value.recentMs, 14_000);
});

test('a failure is one sentence, is not repeated at each look, and does not end the history', async () => {
  const { cluster, reader } = start();
  await cluster.look(reader);
  cluster.answer = 'failure';
  cluster.nowMs += 12_000;
  const failed = await cluster.look(reader);
  const [first] = failed.members;
  assert.ok(first?.status.known === true && !first.metrics.known);
  assert.equal(first.metrics.why.message, 'https://10.0.0.241:2379/metrics refuses connections');
  cluster.nowMs += 10_000;
  await cluster.look(reader, { isNow: true });
  assert.deepEqual(cluster.asked, []);
  cluster.answer = 'page';
  cluster.nowMs += 50_000;
  const [again] = (await cluster.look(reader)).members;
  assert.equal(again?.metrics.known === true && again.metrics.value.recentMs, 72_000);
});

test('a page that does not come delays nothing once patience has ended', async () => {
  const { cluster, reader } = start();
  cluster.answer = 'silence';
  const evidence = await cluster.look(reader, { deadline: Promise.resolve() });
  assert.deepEqual(knownIn(evidence), [false, false, false]);
  assert.deepEqual(
    evidence.members.map(({ status }) => status.known),
    [true, true, true],
  );
  await cluster.look(reader, { deadline: Promise.resolve() });
  assert.deepEqual(cluster.asked, [], 'one question at a time');
});

test('live readings feed the graphs, and rules still get a reading every twelve seconds', async () => {
  const { cluster, reader } = start();
  const startMs = cluster.nowMs;
  let evidence = await cluster.look(reader);
  for (let count = 0; count < 600; count += 1) {
    cluster.nowMs += 2_000;
    evidence = await cluster.look(reader, { isLive: true });
    assert.equal(cluster.asked.length, 3);
  }
  const [first] = evidence.members;
  assert.ok(first?.metrics.known === true);
  assert.deepEqual(
    first.metrics.value.readings.map(({ atMs }) => (atMs - startMs) / 1000),
    Array.from({ length: 76 }, (_, index) => 300 + 12 * index),
  );
  assert.equal(first.loadSamples?.length, 300, 'ten minutes');
});

test('a member that is slow to produce its page is read less often', async () => {
  const { cluster, reader } = start();
  cluster.pageMs = 60;
  await cluster.look(reader);
  cluster.nowMs += 2_000;
  await cluster.look(reader, { isLive: true });
  assert.deepEqual(cluster.asked, []);
  cluster.nowMs += 7_000;
  await cluster.look(reader, { isLive: true });
  assert.equal(cluster.asked.length, 3);
});

test('a live reading that fails is a gap in the graphs, and no finding', async () => {
  const { cluster, reader } = start();
  await cluster.look(reader);
  cluster.answer = 'failure';
  cluster.nowMs += 2_000;
  assert.deepEqual(knownIn(await cluster.look(reader, { isLive: true })), [true, true, true]);
  cluster.answer = 'page';
  cluster.nowMs += 10_000;
  await cluster.look(reader, { isLive: true });
  cluster.nowMs += 2_000;
  const [first] = (await cluster.look(reader, { isLive: true })).members;
  assert.deepEqual(
    first?.loadSamples?.map(({ figures }) => figures !== undefined),
    [false, false, true],
  );
});

test('a page that times out is asked for again soon, and the next page covers its time', async () => {
  const { cluster, reader } = start();
  await cluster.look(reader);
  cluster.answer = 'timeout';
  cluster.nowMs += 12_000;
  assert.deepEqual(knownIn(await cluster.look(reader)), [false, false, false]);
  cluster.answer = 'page';
  cluster.nowMs += 12_000;
  const [first] = (await cluster.look(reader)).members;
  assert.deepEqual(
    first?.loadSamples?.map(({ figures }) => figures?.seconds),
    [24],
  );
});

test("a failure is not kept once this host's files name another URL for the member", async () => {
  const { cluster, reader } = start();
  cluster.answer = 'failure';
  const probed = await cluster.look(reader);
  const [{ peerUrls = [], endpoint } = {}] = probed.members;
  const etcd = { ...etcdOf(), peerUrls, metricsUrls: ['http://127.0.0.1:2381'] };
  const withHost = { ...probed, installations: [{ etcd }] };
  cluster.asked = [];
  await reader.addMetrics(withHost);
  await reader.addMetrics(withHost);
  assert.deepEqual(cluster.asked, [endpoint, 'http://127.0.0.1:2381']);
});
