/** Four seconds of requests to three members that have run for 19 days. */

import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { PeerTraffic, ReadSeries } from '../../../source/triage/evidence/load/stalls.js';
import type { ExamplePage } from '../etcd/example-page.js';
import { clusterOf, memberId, withMetrics } from './cluster-evidence.js';
import { metricsOf } from './load-evidence.js';

const step = { ends: '10.0.0.1 2380 10.0.0.2 40000', remote: '10.0.0.2', segments: 60, lost: 9 };
export const lossyTraffic: readonly PeerTraffic[] = [step, step];

/** A read every 400 ms, by default every second one stalled. */
export const readsOf = (ordinal: number, latenciesMs = [2, 210, 2, 110, 2, 390, 2, 205, 2, 208]) =>
  latenciesMs.map((latencyMs, index) => ({
    id: memberId(ordinal),
    atMs: 400 * index,
    latencyMs,
    isServed: true,
  }));

/** Every second status of the member `late` takes 150 ms. */
export const statusesOf = (late?: number) =>
  [1, 2, 3].flatMap((ordinal) =>
    Array.from({ length: 80 }, (_, round) => ({
      id: memberId(ordinal),
      atMs: 50 * round,
      latencyMs: ordinal === late && round % 2 === 1 ? 150 : 1,
    })),
  );

export const seriesMetricsOf = (before: Partial<ExamplePage>, after = before) =>
  [
    [before, after],
    [{}, {}],
    [{}, {}],
  ].map((pages) => metricsOf(pages, 4_000));

export const withReadSeries = (change: Partial<ReadSeries>): ClusterEvidence =>
  clusterOf([withMetrics(1), withMetrics(2), withMetrics(3)], {
    readSeries: {
      reads: readsOf(2),
      statuses: statusesOf(),
      metrics: seriesMetricsOf({}),
      traffic: [],
      ...change,
    },
  });
