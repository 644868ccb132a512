import { LoadHistory } from '../../../source/etcd/metrics/load-history.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { clusterOf, hostOf, memberOf, observed, withMetrics } from './cluster-evidence.js';
import { metricsOf } from './load-evidence.js';

/** Numbers of calls by method and code, such as `Range OK`. */
export type Calls = Readonly<Record<string, number>>;

const streamTypes: Readonly<Record<string, string>> = { Watch: 'bidi_stream', RangeStream: 'server_stream' };

/** The counters of a member that has handled all these calls. */
export function toCounters(all: readonly Calls[]): Readonly<Record<string, number>> {
  const values: Record<string, number> = { 'grpc_server_msg_received_total{grpc_method="Status"}': 1 };
  for (const [kind, count] of all.flatMap((calls) => Object.entries(calls))) {
    const [method = '', code] = kind.split(' ');
    const labels = `grpc_method="${method}",grpc_type="${streamTypes[method] ?? 'unary'}"`;
    for (const name of [
      `grpc_server_msg_received_total{${labels}}`,
      `grpc_server_handled_total{grpc_code="${code}",${labels}}`,
    ]) {
      values[name] = (values[name] ?? 0) + count;
    }
  }
  return values;
}

/** A cluster whose m1 has handled these calls in consecutive intervals. */
export function withCalls(
  intervals: readonly Calls[],
  everyMs = 3_000,
  member = memberOf(1),
): ClusterEvidence {
  const pages = [{}, ...intervals].map((_, at) => ({ values: toCounters(intervals.slice(0, at)) }));
  const [metrics, history] = [metricsOf(pages, everyMs), new LoadHistory()];
  for (const reading of metrics.readings) {
    history.addReading(reading);
  }
  const measured = { ...member, metrics: observed(metrics), loadSamples: history.samples };
  return clusterOf([measured, withMetrics(2), withMetrics(3)], { host: hostOf() });
}

export const withSteadyCalls = (calls: Calls): ClusterEvidence => withCalls([calls, calls, calls]);
