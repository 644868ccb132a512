import type { CallCounts, MetricsReading } from './reading.js';

/** A member's load between two readings. Rates are per second, and undefined if the server lacks the metric. */
export interface Load {
  readonly seconds: number;
  /** By gRPC method. */
  readonly calls: ReadonlyMap<string, CallCounts> | undefined;
  readonly clientSentBytes: number | undefined;
  readonly clientReceivedBytes: number | undefined;
  readonly peerSentBytes: number | undefined;
  readonly peerReceivedBytes: number | undefined;
  /** 1 is one core. */
  readonly cpuCores: number | undefined;
}

/** Returns undefined if the member was restarted in between: its counters then began at zero at an unknown time. */
export function measureLoad(earlier: MetricsReading, later: MetricsReading): Load | undefined {
  const seconds = (later.atMs - earlier.atMs) / 1000;
  if (seconds <= 0 || !continues(later, earlier)) {
    return undefined;
  }
  // A method is listed from its first call on.
  const toRate = (now: number, then = 0): number => Math.max(0, now - then) / seconds;
  const measure = (read: (reading: MetricsReading) => number | undefined): number | undefined => {
    const [now, then] = [read(later), read(earlier)];
    return now === undefined || then === undefined ? undefined : toRate(now, then);
  };
  const measureCalls = ([method, now]: readonly [string, CallCounts]): [string, CallCounts] => {
    const then = earlier.calls?.get(method);
    const rates = {
      requests: toRate(now.requests, then?.requests),
      failures: toRate(now.failures, then?.failures),
    };
    const codes = [...(now.codes ?? [])]
      .map(([code, count]) => [code, toRate(count, then?.codes?.get(code))] as const)
      .filter(([, rate]) => rate > 0);
    return [method, codes.length === 0 ? rates : { ...rates, codes: new Map(codes) }];
  };
  return {
    seconds,
    calls: earlier.calls && later.calls && new Map([...later.calls].map(measureCalls)),
    clientSentBytes: measure((reading) => reading.clientSentBytes),
    clientReceivedBytes: measure((reading) => reading.clientReceivedBytes),
    peerSentBytes: measure((reading) => reading.peerSentBytes),
    peerReceivedBytes: measure((reading) => reading.peerReceivedBytes),
    cpuCores: measure((reading) => reading.cpuSeconds),
  };
}

/** False when the member's process was started again in between, so that its counters began at zero. */
export function continues(latest: MetricsReading, before: MetricsReading): boolean {
  // Not every platform exports the start time.
  const hasReset = (latest.clientReceivedBytes ?? Number.NaN) < (before.clientReceivedBytes ?? Number.NaN);
  return latest.startedAtMs === before.startedAtMs && latest.memberId === before.memberId && !hasReset;
}
