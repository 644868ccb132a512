/** Estimates when past changes were written, whether etcd still has their revisions or only the WAL does. */

import type { EtcdClient } from '../../etcd/client/api.js';
import { isCompacted, isDenied, isRevisionGone } from '../../etcd/client/read-failure.js';
import type { HistoryStep } from './key-history.js';
import { dateRevisions } from './log/date-revisions.js';
import { type LogTicks, openLogTicks, type TickPorts } from './log/log-clock.js';
import { NoLogError } from './log/past.js';
import { readWriteTime } from './log/write-time.js';
import { findLeaseClock, readLeaseTick } from './moment-clocks.js';
import type { RevisionSample } from './revision-clock.js';
import { revisionOf } from './step-revision.js';

export interface ChangeTimePorts extends Omit<TickPorts, 'lease' | 'wantedMs'> {
  /** The decrypting client whose reads end at the compaction. */
  readonly stored: Pick<EtcdClient, 'kv'>;
}

/**
 * Each time is the last known time before its change, or undefined if the cluster has no clock there. The WAL is
 * opened only for a compacted revision.
 */
export class ChangeTimes {
  readonly #ports: ChangeTimePorts;
  #lease: ReturnType<typeof findLeaseClock> | undefined;
  /** The last renewal that was read from etcd. It also dates the revisions between it and `readAt`. */
  #last: { readonly tick: RevisionSample; readonly readAt: number } | undefined;
  #logTicks: Promise<LogTicks> | undefined;

  constructor(ports: ChangeTimePorts) {
    this.#ports = ports;
  }

  /** @param revisions ascending */
  dateRevisions(revisions: readonly number[]): Promise<readonly (number | undefined)[]> {
    return dateRevisions(revisions, { at: (revision) => this.#readTick(revision).catch(ignoreUnreadable) });
  }

  /** An object often has the time of its own write, which is closer than the last renewal of a Lease. */
  async dateStep(step: HistoryStep): Promise<number | undefined> {
    const [tickMs = 0] = await this.dateRevisions([revisionOf(step)]);
    const ownMs = step.kind === 'written' ? readWriteTime(step.kv.value) : undefined;
    return Math.max(tickMs, ownMs ?? 0) || undefined;
  }

  async #readTick(revision: number): Promise<RevisionSample | undefined> {
    const { stored, roots, past, signal } = this.#ports;
    this.#lease ??= findLeaseClock(stored, roots, { signal });
    const lease = await this.#lease;
    if (lease === undefined) {
      return past.reach && revision >= past.reach.oldestRevision ? this.#readLogTick(revision) : undefined;
    }
    const last = this.#last;
    if (last !== undefined && last.tick.revision <= revision && revision <= last.readAt) {
      return last.tick;
    }
    try {
      const tick = await readLeaseTick(stored, lease, revision, { signal });
      this.#last = tick && { tick, readAt: revision };
      return tick;
    } catch (error) {
      return isCompacted(error) ? this.#readLogTick(revision) : Promise.reject(error);
    }
  }

  async #readLogTick(revision: number): Promise<RevisionSample | undefined> {
    this.#logTicks ??= openLogTicks({ ...this.#ports, lease: await this.#lease });
    return (await this.#logTicks).at(revision);
  }
}

function ignoreUnreadable(error: unknown): undefined {
  if (!(error instanceof NoLogError || isRevisionGone(error) || isDenied(error))) {
    throw error;
  }
}
