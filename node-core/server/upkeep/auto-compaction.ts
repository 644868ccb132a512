import { CompactionRequest } from '../../../proto/generated/etcdserverpb.js';
import type { Clock } from '../../ports/clock.js';
import { errorMessage } from '../../shared/error-message.js';
import { CompactedError } from '../../storage/mvcc/errors.js';
import type { Logger } from '../logger.js';

/** The part of the history that a member keeps when it compacts automatically. */
export type AutoCompactionRule =
  | { readonly mode: 'periodic'; readonly periodMs: number }
  | { readonly mode: 'revision'; readonly revisions: number };

export interface AutoCompactionOptions {
  readonly rule: AutoCompactionRule;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly revision: () => number;
  /** Only the leader compacts. */
  readonly isLeading: () => boolean;
  readonly compact: (request: CompactionRequest) => Promise<unknown>;
}

const hourMs = 3_600_000;
/** Number of times that etcd records the revision in each period, or in each hour if the period is longer. */
const samplesPerPeriod = 10;
const revisionCheckMs = 300_000;

/**
 * Compacts the history automatically, as etcd does.
 * - By revision: every five minutes it compacts all but the newest revisions.
 * - Periodic: it records the revision ten times per period, or per hour if the period is longer. It compacts
 *   at the revision that was current one period ago. The first compaction comes after one period, the next
 *   ones after a period or an hour, whichever is shorter.
 */
export class AutoCompaction {
  readonly #options: AutoCompactionOptions;
  readonly #checkEveryMs: number;
  /** Recorded revisions, oldest first. Once the list is full, the oldest was current one period ago. */
  #recordedRevisions: number[] = [];
  #nextCheckMs: number;
  #lastSuccessMs: number;
  #lastRevision = 0;
  #hasSucceeded = false;
  #isUnderWay = false;

  constructor(options: AutoCompactionOptions) {
    this.#options = options;
    const { rule, clock } = options;
    this.#checkEveryMs =
      rule.mode === 'periodic' ? Math.min(rule.periodMs, hourMs) / samplesPerPeriod : revisionCheckMs;
    this.#lastSuccessMs = clock.monotonicMs();
    this.#nextCheckMs = this.#lastSuccessMs + this.#checkEveryMs;
    this.#recordRevision();
  }

  /** Compacts when it is due. Call it often. */
  tick(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < this.#nextCheckMs || this.#isUnderWay) {
      return;
    }
    this.#nextCheckMs = nowMs + this.#checkEveryMs;
    const target = this.#options.isLeading() ? this.#findTarget(nowMs) : undefined;
    if (target !== undefined) {
      this.#isUnderWay = true;
      void this.#compact(target);
    }
    this.#recordRevision();
  }

  #recordRevision(): void {
    const { rule, revision } = this.#options;
    if (rule.mode === 'periodic') {
      const kept = Math.floor(rule.periodMs / this.#checkEveryMs) + 1;
      this.#recordedRevisions = [...this.#recordedRevisions, revision()].slice(-kept);
    }
  }

  /** Returns the revision to compact at now; undefined when no compaction is due. */
  #findTarget(nowMs: number): number | undefined {
    const { rule, revision } = this.#options;
    if (rule.mode === 'revision') {
      const target = revision() - rule.revisions;
      return target > 0 && target !== this.#lastRevision ? target : undefined;
    }
    const waitMs = this.#hasSucceeded ? Math.min(rule.periodMs, hourMs) : rule.periodMs;
    const [target = 0] = this.#recordedRevisions;
    return nowMs - this.#lastSuccessMs < waitMs || target === this.#lastRevision ? undefined : target;
  }

  async #compact(revision: number): Promise<void> {
    const { logger, clock, compact, rule } = this.#options;
    logger('info', `starting auto ${rule.mode} compaction`, { revision });
    try {
      await compact(CompactionRequest.create({ revision })).catch(ignoreCompacted);
      this.#lastRevision = revision;
      this.#lastSuccessMs = clock.monotonicMs();
      this.#hasSucceeded = true;
      logger('info', `completed auto ${rule.mode} compaction`, { revision });
    } catch (error) {
      const reason = errorMessage(error);
      logger('warn', `failed auto ${rule.mode} compaction`, { revision, error: reason });
    } finally {
      this.#isUnderWay = false;
    }
  }
}

/** Ignores that the revision was compacted by another request. */
function ignoreCompacted(error: unknown): void {
  if (!(error instanceof CompactedError)) {
    throw error;
  }
}
