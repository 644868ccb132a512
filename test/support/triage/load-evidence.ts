/** Evidence of clusters under load. m1 runs on this host. */

import assert from 'node:assert/strict';
import { readMetricsPage } from '../../../source/etcd/metrics/reading.js';
import { summarizeReadings } from '../../../source/etcd/metrics/summarize-readings.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { HostLoad, LoadEvidence } from '../../../source/triage/evidence/load/evidence.js';
import { type ExamplePage, writeExamplePage } from '../etcd/example-page.js';
import { clusterOf, healthyPage, hostOf, memberOf, probedAtMs, withMetrics } from './cluster-evidence.js';

export const loadOf = (change: Partial<LoadEvidence>): LoadEvidence => ({
  own: { readBytes: 0, writtenBytes: 0 },
  members: [],
  ...change,
});

const calmHost: HostLoad = {
  seconds: 2,
  cpuCores: 0.05,
  cpuWait: { seconds: 0.01, averageMs: 0.02 },
  cpuLimit: undefined,
  steal: 0,
  pressure: { cpu: 0.02, io: 0.02, memory: 0 },
  majorFaults: 0,
  swapBytes: 0,
  memoryLimit: undefined,
};

export const contendedCpu: Partial<HostLoad> = {
  cpuWait: { seconds: 2.1, averageMs: 24 },
  pressure: { cpu: 0.99, io: 0.02, memory: 0 },
  competitors: {
    cpu: [{ name: 'ffmpeg', pid: 4711, processes: 8, owner: 'pod default/encoder', amount: 1.9 }],
    io: [],
    memory: [],
  },
};

export function withHostLoad(change: Partial<HostLoad>, member = withMetrics(1)): ClusterEvidence {
  const host = { known: true, value: { ...calmHost, ...change } } as const;
  return clusterOf([member, withMetrics(2), withMetrics(3)], { host: hostOf(), load: loadOf({ host }) });
}

/** The metrics of m1 from these pages, which were read `everyMs` apart. */
export function metricsOf(pages: readonly Partial<ExamplePage>[], everyMs: number) {
  const readings = pages.map((page, index) => {
    const atMs = probedAtMs - (pages.length - 1 - index) * everyMs;
    return readMetricsPage(writeExamplePage({ ...healthyPage(1), ...page }), atMs) ?? assert.fail();
  });
  return summarizeReadings('', readings.at(-1) ?? assert.fail(), readings.slice(0, -1));
}

export function withCounts(metric: string, counts: readonly number[], everyMs: number): ClusterEvidence {
  const value = metricsOf(
    counts.map((count) => ({ values: { [metric]: count } })),
    everyMs,
  );
  return clusterOf([memberOf(1, { metrics: { known: true, value } }), withMetrics(2), withMetrics(3)]);
}

export function withBusyClient(sentBytes: number, ownBytes = 0): ClusterEvidence {
  const pages = [0, 1].map((seconds) => ({
    values: {
      etcd_network_client_grpc_sent_bytes_total: seconds * sentBytes,
      process_cpu_seconds_total: seconds * 0.8,
    },
  }));
  const metrics = metricsOf(pages, 1_000);
  const client = {
    name: 'exporter (pid 812)',
    owner: 'exporter.service',
    connections: 2,
    sentBytes,
    receivedBytes: 90,
  };
  return clusterOf(
    [memberOf(1, { metrics: { known: true, value: metrics } }), withMetrics(2), withMetrics(3)],
    {
      host: hostOf(),
      load: loadOf({
        own: { readBytes: ownBytes, writtenBytes: 0 },
        members: [{ name: 'm1', metrics }],
        clients: { known: true, value: [client] },
      }),
    },
  );
}
