import type { OperationResult, ProposalResults, TxnResult } from '../apply/results.js';
import { CompactionActivity } from './compaction-activity.js';
import { Histogram, leaseBoundsSeconds } from './histogram.js';
import { OutcomeDurations } from './outcome-durations.js';

/** Counts a member's operations since its start, in the same way as etcd. */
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
