import { sumOf } from '../../base/collections.js';
import { omitOwnFailures } from './failure-codes.js';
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
  /** Set if it may include the reads with which the inspector starts. */
  readonly isAtStart?: true;
}

export type LoadEvent = 'restart' | 'defragmentation' | 'compaction';

/** A figure is undefined if the server lacks the metric. Latencies are the p99, and 0 if nothing was timed. */
export interface LoadFigures extends Load {
  readonly requests: number | undefined;
  /** Unlike `calls`, `failures` and `codes` leave out this program's own requests. */
  readonly failures: number | undefined;
  /** The failures by gRPC code. */
  readonly codes?: ReadonlyMap<string, number>;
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
/** The inspector reads the keys, the objects and the recent past within this time after its first reading. */
const ownStartMs = 10_000;

/**
 * Leaves out the first samples if they have a higher load than all later samples, so that the inspector's own start
 * is no graph's peak. A sample stays if it has an event, or if no measured sample follows it.
 */
export function omitOwnStart(samples: readonly LoadSample[]): readonly LoadSample[] {
  const count = samples.findIndex(
    ({ isAtStart, figures, events }, index) =>
      !isAtStart || !figures || events.length > 0 || !samples[index + 1]?.figures,
  );
  const isPeak = ({ figures }: LoadSample): boolean =>
    (['requests', 'clientSentBytes', 'cpuCores'] as const).some((field) =>
      samples.slice(count).every((later) => (figures?.[field] ?? 0) > 1.1 * (later.figures?.[field] ?? 0)),
    );
  return samples.slice(samples.slice(0, count).findLastIndex(isPeak) + 1);
}

/** Keeps the last ten minutes of one member's load, also across its restarts. */
export class LoadHistory {
  #samples: readonly LoadSample[] = [];
  #last: MetricsReading | undefined;
  #firstReadMs: number | undefined;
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
    this.#firstReadMs ??= reading.atMs;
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
      const start = fromMs - (this.#firstReadMs ?? fromMs) < ownStartMs && { isAtStart: true as const };
      this.#samples = [...kept, { fromMs, toMs, figures, events, ...start }].slice(-samplesMax);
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
  const codes = omitOwnFailures(load, earlier, later);
  return {
    ...load,
    calls: calls && new Map(calls.slice(0, methodsMax)),
    requests: calls?.reduce((sum, [, { requests }]) => sum + requests, 0),
    failures: calls && sumOf([...codes.values()], (rate) => rate),
    codes,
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
