import type { CompactionObserver } from '../../storage/mvcc/compaction.js';
import type { OperationResult, ProposalResults, TxnResult } from '../apply/results.js';
import {
  compactionBoundsMs,
  compactionStepBoundsMs,
  Histogram,
  leaseBoundsSeconds,
  operationBoundsSeconds,
} from './histogram.js';

/** Counts a member's operations since its start, as etcd does. */
export class Activity {
  puts = 0;
  /** Total size of the keys and values of puts. */
  putBytes = 0;
  /** Number of delete requests, regardless of how many keys they delete. */
  deletes = 0;
  ranges = 0;
  /** Transactions with more than one operation. */
  txns = 0;
  leasesGranted = 0;
  leasesRenewed = 0;
  leasesRevoked = 0;
  leasesExpired = 0;
  walWriteBytes = 0;
  slowApplies = 0;
  /** Number of defragmentations that run now. */
  defragmenting = 0;
  readonly leaseTtls: Histogram = new Histogram(leaseBoundsSeconds);
  readonly compaction: CompactionActivity;
  /** By the kind of the proposal. */
  readonly applyDurations = new OutcomeDurations();
  /** Durations of range requests, without the ranges in transactions. */
  readonly rangeDurations = new OutcomeDurations();

  constructor(wallMs: () => number) {
    this.compaction = new CompactionActivity(wallMs);
  }

  /** Counts an applied entry of the log by its response. */
  countApplied({ put, deleteRange, txn, leaseGrant, leaseRevoke }: Partial<ProposalResults>): void {
    this.puts += put === undefined ? 0 : 1;
    this.deletes += deleteRange === undefined ? 0 : 1;
    if (leaseGrant !== undefined) {
      this.leasesGranted += 1;
      this.leaseTtls.observe(leaseGrant.ttlSeconds);
    }
    this.leasesRevoked += leaseRevoke === undefined ? 0 : 1;
    if (txn !== undefined) {
      this.countTxn(txn);
    }
  }

  countTxn(txn: TxnResult): void {
    const operations = this.#countOperations(txn);
    this.txns += operations > 1 ? 1 : 0;
  }

  /** @returns the number of operations */
  #countOperations({ responses }: TxnResult): number {
    return responses.reduce((total, response) => total + this.#countOperation(response), 0);
  }

  #countOperation(response: OperationResult): number {
    switch (response.kind) {
      case 'range':
        this.ranges += 1;
        return 1;
      case 'put':
        this.puts += 1;
        return 1;
      case 'delete-range':
        this.deletes += 1;
        return 1;
      case 'txn':
        return this.#countOperations(response.txn);
    }
  }
}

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

/** Durations of operations, by kind and success. A kind appears after its first operation. */
export class OutcomeDurations {
  readonly #succeeded = new Map<string, Histogram>();
  readonly #failed = new Map<string, Histogram>();

  observeMs(operation: string, success: boolean, durationMs: number): void {
    const histograms = success ? this.#succeeded : this.#failed;
    let histogram = histograms.get(operation);
    if (histogram === undefined) {
      histogram = new Histogram(operationBoundsSeconds);
      histograms.set(operation, histogram);
    }
    histogram.observeMs(durationMs);
  }

  all(): { readonly operation: string; readonly success: boolean; readonly histogram: Histogram }[] {
    return [
      ...Array.from(this.#succeeded, ([operation, histogram]) => ({ operation, success: true, histogram })),
      ...Array.from(this.#failed, ([operation, histogram]) => ({ operation, success: false, histogram })),
    ];
  }
}
