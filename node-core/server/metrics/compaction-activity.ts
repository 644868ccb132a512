import type { CompactionObserver } from '../../storage/mvcc/compaction.js';
import { compactionBoundsMs, compactionStepBoundsMs, Histogram } from './histogram.js';

/** Counts the compactions of the history since the member's start. */
export class CompactionActivity implements CompactionObserver {
  /** Number of removed revisions. */
  keys = 0;
  /** Unix time at which the last compaction ended, in seconds; 0 before the first. */
  lastSeconds = 0;
  readonly stepsMs: Histogram = new Histogram(compactionStepBoundsMs);
  readonly durationsMs: Histogram = new Histogram(compactionBoundsMs);
  readonly #wallMs: () => number;

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  recordBatch(durationMs: number, revisions: number): void {
    this.keys += revisions;
    this.stepsMs.observe(durationMs);
  }

  recordCompaction(durationMs: number): void {
    this.durationsMs.observe(durationMs);
    this.lastSeconds = Math.floor(this.#wallMs() / 1_000);
  }
}
