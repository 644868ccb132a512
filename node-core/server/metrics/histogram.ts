/**
 * Counts durations in cumulative buckets, as Prometheus needs them. The unit is seconds, unless the metric
 * says otherwise.
 */
export class Histogram {
  /** Upper bounds in seconds, ascending. */
  readonly boundsSeconds: readonly number[];
  readonly #counts: number[];
  #count = 0;
  #sumSeconds = 0;

  constructor(boundsSeconds: readonly number[]) {
    this.boundsSeconds = boundsSeconds;
    this.#counts = boundsSeconds.map(() => 0);
  }

  get count(): number {
    return this.#count;
  }

  get sumSeconds(): number {
    return this.#sumSeconds;
  }

  observeMs(durationMs: number): void {
    this.observe(durationMs / 1_000);
  }

  /** @param seconds a duration, or a value in the unit of the bounds */
  observe(seconds: number): void {
    this.#count += 1;
    this.#sumSeconds += seconds;
    const bucket = this.boundsSeconds.findIndex((bound) => seconds <= bound);
    if (bucket >= 0) {
      this.#counts[bucket] = (this.#counts[bucket] ?? 0) + 1;
    }
  }

  /** Returns, for each bound, the number of durations at or below it. */
  cumulativeCounts(): number[] {
    let total = 0;
    return this.#counts.map((count) => {
      total += count;
      return total;
    });
  }
}

/** etcd's buckets for ranges and applied requests: from 0.1 ms, doubled up to 52.4288 s. */
export const operationBoundsSeconds = createDoublingBounds(0.0001, 20);
/** etcd's buckets for round trips between members: from 0.1 ms, doubled up to 3.2768 s. */
export const roundTripBoundsSeconds = createDoublingBounds(0.0001, 16);
/** etcd's buckets for the TTLs of leases: from 1 s, doubled up to about three months. */
export const leaseBoundsSeconds = createDoublingBounds(1, 24);
/** etcd's buckets for hashes of the data: from 10 ms up to 163.84 s. */
export const hashBoundsSeconds = createDoublingBounds(0.01, 15);
/** etcd's buckets for one step of a compaction, and for a whole compaction. Their metrics are in milliseconds. */
export const compactionStepBoundsMs = createDoublingBounds(1, 13);
export const compactionBoundsMs = createDoublingBounds(100, 14);

/** The default buckets of Prometheus's client libraries. */
export const usualBoundsSeconds: readonly number[] = [
  0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

function createDoublingBounds(from: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, power) => from * 2 ** power);
}

/** etcd's buckets for disk operations: from 1 ms, doubled up to 8.192 s. */
export const diskBoundsSeconds = createDoublingBounds(0.001, 14);
/** etcd's buckets for snapshots: from 10 ms up to 655.36 s. */
export const snapshotBoundsSeconds = createDoublingBounds(0.01, 17);
/** etcd's buckets for defragmentations: from 100 ms up to 409.6 s. */
export const defragmentBoundsSeconds = createDoublingBounds(0.1, 13);
