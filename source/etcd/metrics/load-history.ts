import { estimateQuantile, type Histogram, subtractHistogram } from './histogram.js';
import { continues, type Load, measureLoad } from './load.js';
import type { MetricsReading } from './reading.js';

/** A member's load in one interval. Each sample begins where the previous sample ends. */
export interface LoadSample {
  readonly fromMs: number;
  readonly toMs: number;
  /** Undefined if the member was restarted or did not respond in the interval. */
  readonly figures: LoadFigures | undefined;
  readonly events: readonly LoadEvent[];
}

export type LoadEvent = 'restart' | 'defragmentation' | 'compaction';

/** A figure is undefined if the server lacks the metric. Latencies are the p99, and 0 if nothing was timed. */
export interface LoadFigures extends Load {
  readonly requests: number | undefined;
  readonly failures: number | undefined;
  readonly fsyncMs: number | undefined;
  readonly commitMs: number | undefined;
  /** To the slowest peer. etcd measures it only every few seconds, so it stays until the next measurement. */
  readonly roundTripMs: number | undefined;
  readonly watchers: number | undefined;
  readonly residentBytes: number | undefined;
}

const keptMs = 10 * 60_000;
const samplesMax = 400;
/** More methods than etcd has. */
const methodsMax = 64;
/** CPU time is counted in ticks of 10 ms, so a shorter interval would show spikes. */
const intervalMinMs = 1_000;
/** Linux derives a start time from its boot time, which can move by a second when the clock is adjusted. */
const startJitterMs = 1_000;

/** Keeps the last ten minutes of one member's load, also across its restarts. */
export class LoadHistory {
  #samples: readonly LoadSample[] = [];
  #last: MetricsReading | undefined;
  #isInterrupted = false;

  /** The oldest first. */
  get samples(): readonly LoadSample[] {
    return this.#samples;
  }

  get lastReadMs(): number | undefined {
    return this.#last?.atMs;
  }

  addReading(reading: MetricsReading): void {
    const last = this.#last;
    if (last !== undefined) {
      if (Math.abs(reading.atMs - last.atMs) < intervalMinMs) {
        return;
      }
      const figures = this.#isInterrupted
        ? undefined
        : measureFigures(last, reading, this.#samples.at(-1)?.figures);
      this.#append(reading.atMs, figures, findEvents(last, reading));
    }
    this.#last = reading;
    this.#isInterrupted = false;
  }

  /** Records that the load is unknown, from the last reading until the next reading. */
  addGap(atMs: number): void {
    this.#isInterrupted = true;
    this.#append(atMs, undefined, []);
  }

  #append(toMs: number, figures: LoadFigures | undefined, events: readonly LoadEvent[]): void {
    const fromMs = this.#samples.at(-1)?.toMs ?? this.#last?.atMs;
    if (fromMs !== undefined) {
      const kept = this.#samples.filter((sample) => toMs - sample.toMs < keptMs);
      this.#samples = [...kept, { fromMs, toMs, figures, events }].slice(-samplesMax);
    }
  }
}

function measureFigures(
  earlier: MetricsReading,
  later: MetricsReading,
  previous: LoadFigures | undefined,
): LoadFigures | undefined {
  const load = measureLoad(earlier, later);
  if (load === undefined) {
    return undefined;
  }
  const calls = load.calls && [...load.calls].filter(([, { requests, failures }]) => requests + failures > 0);
  const roundTrips = later.peers.flatMap(
    ({ id, roundTrip }) =>
      measureP99(earlier.peers.find((peer) => peer.id === id)?.roundTrip, roundTrip) ?? [],
  );
  return {
    ...load,
    calls: calls && new Map(calls.slice(0, methodsMax)),
    requests: calls?.reduce((sum, [, { requests }]) => sum + requests, 0),
    failures: calls?.reduce((sum, [, { failures }]) => sum + failures, 0),
    fsyncMs: measureP99(earlier.walFsync, later.walFsync),
    commitMs: measureP99(earlier.backendCommit, later.backendCommit),
    roundTripMs: Math.max(0, ...roundTrips) || previous?.roundTripMs,
    watchers: later.watchers,
    residentBytes: later.residentBytes,
  };
}

function measureP99(earlier: Histogram | undefined, later: Histogram | undefined): number | undefined {
  const between = earlier && later && subtractHistogram(later, earlier);
  return between && 1000 * (estimateQuantile(between, 0.99) ?? 0);
}

function findEvents(earlier: MetricsReading, later: MetricsReading): readonly LoadEvent[] {
  const measureGrowth = (field: 'startedAtMs' | 'defragmentations' | 'compactRevision'): number =>
    (later[field] ?? Number.NaN) - (earlier[field] ?? Number.NaN);
  if (!continues(later, earlier)) {
    return measureGrowth('startedAtMs') > startJitterMs ? ['restart'] : [];
  }
  return [
    ...(measureGrowth('defragmentations') > 0 ? (['defragmentation'] as const) : []),
    ...(measureGrowth('compactRevision') > 0 ? (['compaction'] as const) : []),
  ];
}
