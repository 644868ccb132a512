/** Changes many keys in small transactions, with pauses that leave the cluster to its other clients. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { describeStop } from '../../base/errors/hangup.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { CallOptions } from '../../etcd/client/api.js';
import { EtcdError, UnknownOutcomeError } from '../../etcd/client/errors.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { Retrier } from '../copy/retrier.js';
import { nameKey } from '../edit/selection.js';
import { AuditError } from '../plans/audit.js';
import { CheckFailure } from '../plans/effects/batch-checks.js';
import type { CheckBatch, KeysEffect } from '../plans/effects/effect.js';
import { sumVolumes } from '../plans/effects/write-volume.js';
import type { KeysOutcome, KeysRun, KeysStep } from '../plans/plan.js';
import type { StepReport } from '../plans/step-report.js';
import { createSeal, sealBatch, sealedChangesMin } from './batch-seal.js';
import type { ChangeIdentity } from './earlier-runs.js';
import { EndedLeases } from './ended-leases.js';
import { buildBatch, isApplied, type KeyChange, listPuts, measureChange } from './key-change.js';
import {
  buildRangeBatch,
  type RangeDeletion,
  RangeGuard,
  rangeKeysMax,
  splitRangeResponse,
} from './range-guard.js';
import type { KeysPorts } from './read-keys.js';
import { RunWitnesses, type Witness } from './run-witnesses.js';
import type { DeletionWatch } from './watch-deletions.js';

export interface ChangeWork extends Pick<KeysEffect, 'volume' | 'leases' | 'wayBack'> {
  readonly identity: ChangeIdentity;
  /** The revision of the plan. Keys that were written after it stay as they are. */
  readonly revision: number;
  /** The number of changes in the plan. */
  readonly count: number;
  /** For an undo, the revision of the plan that it takes back. */
  readonly undoneRevision?: number;
  /** Keys at the revision of the plan that the run changes last. */
  readonly witnesses?: readonly Witness[];
  /** Lists the changes. The signal of the ports stops the run. */
  readonly list: (ports: KeysPorts) => AsyncIterable<readonly KeyChange[]> | Iterable<readonly KeyChange[]>;
  /** Starts before the first change. A change is left out if a key that it expects to be absent has been deleted. */
  readonly watchDeletions?: (ports: KeysPorts) => Promise<DeletionWatch>;
  /** Counts the keys that are left although all changes were made. */
  readonly countLeft?: (ports: KeysPorts) => Promise<number>;
  /** Names keys that the plan leaves out. The step then fails after its changes, so that a script notices. */
  readonly shortfall?: string | undefined;
  /** True to return the deleted keys with their values. */
  readonly keepsDeleted?: boolean;
  /** An undelete has no undo command, so the audit log names its keys. A key that it leaves out is no failure. */
  readonly isUndelete?: boolean;
}

/** etcd takes 128 operations in a transaction, nested ones included, and 1.5 MB in a request. */
const batchKeysMax = 100;
const batchBytesMax = 500_000;
/** A batch that takes longer makes the next one smaller: etcd reads each value that it compares. */
const slowBatchMs = 250;
const pauseMaxMs = 1_000;
/** Other writes wait for about half of a range's request. Both sides spend the rest on encoding and decoding its keys. */
const rangePauseShare = 0.5;

const pastTenses = {
  delete: 'deleted',
  copy: 'copied',
  move: 'moved',
  import: 'imported',
  restore: 'restored',
} as const;

export function describeBatches(count: number, canDelete = false): string {
  const keysMax = canDelete ? rangeKeysMax : batchKeysMax;
  return count <= batchKeysMax
    ? ''
    : ` In transactions of up to ${formatNumber(keysMax)} keys, each followed by a pause. The same command resumes after an interruption.`;
}

export function createKeysStep(work: ChangeWork, ports: KeysPorts): KeysStep {
  const { identity, revision, count, undoneRevision, volume, leases, wayBack } = work;
  // An undo has no undo, so nothing has to recognize its transactions.
  const seal = undoneRevision === undefined && work.isUndelete !== true ? createSeal() : undefined;
  return {
    kind: 'change-keys',
    change: identity.change,
    seal,
    isBatched: count > batchKeysMax || (count > 1 && volume.requestBytes > batchBytesMax),
    details: {
      ...identity,
      planned: count,
      planned_revision: revision,
      ...(undoneRevision && { undone_revision: undoneRevision }),
      ...(work.shortfall !== undefined && { left_out: work.shortfall }),
    },
    effect: { kind: identity.change === 'delete' ? 'deletes-keys' : 'writes-keys', volume, leases, wayBack },
    perform: (run) => new ChangeRun({ ...work, seal }, ports, run).run(),
  };
}

type SkipReason = 'another client was faster' | 'the lease has ended';

type SealedWork = ChangeWork & Pick<KeysStep, 'seal'>;

class ChangeRun {
  readonly #work: SealedWork;
  readonly #ports: KeysPorts;
  readonly #stop: AbortSignal;
  readonly #onProgress: (progress: StepReport) => void;
  readonly #checkBatch: CheckBatch;
  readonly #recordBatch: KeysRun['recordBatch'];
  readonly #retrier: Retrier;
  readonly #witnesses: RunWitnesses;
  readonly #rangeGuard: RangeGuard;
  readonly #deleted: KeyValue[] = [];
  readonly #writes: KeysOutcome['keys']['writes'][number][] = [];
  #watch: DeletionWatch | undefined;
  /** The most keys that this server has not refused in one request. */
  #keysAccepted = batchKeysMax;
  #keysNext = batchKeysMax;
  #pauseEndMs: number | undefined;
  #changed = 0;
  #skipped = 0;
  #applied = 0;
  #lastRevision: number;
  /** Transactions that may have been applied, although no response says so. */
  #unanswered = 0;
  readonly #leftOut = new Map<SkipReason, { count: number; readonly first: ByteString }>();

  constructor(work: SealedWork, ports: KeysPorts, { stop, onProgress, checkBatch, recordBatch }: KeysRun) {
    this.#recordBatch = recordBatch;
    this.#checkBatch = checkBatch;
    this.#work = work;
    this.#stop = stop;
    this.#witnesses = new RunWitnesses(ports.client.kv, work.revision, work.witnesses);
    this.#lastRevision = work.revision;
    this.#onProgress = onProgress;
    const onWait = (waitsFor: string) =>
      Promise.resolve(onProgress({ waitsFor, ratio: this.#changed / work.count }));
    const retrier = new Retrier({ nowMs: () => ports.nowMs(), pause: (ms) => ports.pause(ms), stop, onWait });
    // Without a batch, every read of a scan is a range that can be retried.
    const { batch: _, range, ...reads } = ports.reads;
    this.#retrier = retrier;
    this.#ports = {
      ...ports,
      signal: stop,
      retry: (read) => retrier.call(read),
      reads: { ...reads, range: (request, options) => retrier.call(() => range(request, options)) },
    };
    this.#rangeGuard = new RangeGuard(this.#ports, work.revision);
  }

  async run(): Promise<KeysOutcome> {
    try {
      this.#watch = await this.#work.watchDeletions?.(this.#ports);
      await this.#applyAll();
      const { shortfall } = this.#work;
      if (this.#skipped > 0) {
        return this.#end(this.#work.isUndelete === true ? 'done' : 'failed', this.#describeSkipped());
      }
      if (shortfall === undefined) {
        return this.#end('done', await this.#describeLeft());
      }
      const ended = this.#end('failed', `; ${shortfall}`);
      return { ...ended, keys: { ...ended.keys, isPartial: true } };
    } catch (error) {
      const mayBeApplied = error instanceof UnknownOutcomeError;
      if (this.#stop.aborted) {
        return { ...this.#end('failed', `; ${describeStop(this.#stop)}`), mayBeApplied };
      }
      if (error instanceof CheckFailure || error instanceof AuditError) {
        return this.#end('failed', `; stopped, because ${safeText(error.message)}`);
      }
      if (!(error instanceof EtcdError)) {
        throw error;
      }
      const reason = isCompacted(error) ? 'the revision of the plan was compacted' : safeText(error.message);
      return { ...this.#end('failed', `; then ${reason}`), mayBeApplied };
    } finally {
      this.#watch?.cancel();
    }
  }

  async #applyAll(): Promise<void> {
    let waiting: readonly KeyChange[] = [];
    for await (const page of this.#work.list(this.#ports)) {
      waiting = [...waiting, ...page];
      while (this.#countWanted(waiting) + sealedChangesMin <= waiting.length) {
        waiting = await this.#applyNext(waiting);
      }
    }
    while (waiting.length > 0) {
      waiting = await this.#applyNext(waiting);
    }
  }

  #countWanted(waiting: readonly KeyChange[]): number {
    return waiting[0]?.put === undefined ? rangeKeysMax : this.#countFitting(waiting);
  }

  /** Leaves the last transaction enough changes for a seal. */
  #countNext(waiting: readonly KeyChange[]): number {
    const fitting = this.#countFitting(waiting);
    const canShare = fitting < waiting.length && waiting.length >= 2 * sealedChangesMin;
    return canShare ? Math.min(fitting, waiting.length - sealedChangesMin) : fitting;
  }

  #countFitting(waiting: readonly KeyChange[]): number {
    let bytes = 0;
    const beyond = waiting.findIndex((change, index) => {
      bytes += measureChange(change).requestBytes;
      return index >= this.#keysNext || (index > 0 && bytes > batchBytesMax);
    });
    return beyond < 0 ? waiting.length : beyond;
  }

  /** Sends one transaction, and returns the changes that still wait. */
  async #applyNext(waiting: readonly KeyChange[]): Promise<readonly KeyChange[]> {
    this.#stop.throwIfAborted();
    const deletion = await this.#retrier.call(() => this.#rangeGuard.choose(waiting));
    const batch = deletion?.changes ?? waiting.slice(0, this.#countNext(waiting));
    const sealed = sealBatch(this.#work.seal, batch);
    await this.#finishPause();
    await this.#retrier.call(() => this.#checkBatch(sumVolumes(batch.map(measureChange))));
    const startMs = this.#ports.nowMs();
    let isCommitted: boolean;
    try {
      isCommitted = await this.#commit(batch, sealed, deletion?.range);
    } catch (error) {
      if (error instanceof EtcdError && error.kind === 'not-found') {
        return [...(await this.#skipEndedLeases(batch, error)), ...waiting.slice(batch.length)];
      }
      const isTooMuch = error instanceof EtcdError && ['too-large', 'invalid-argument'].includes(error.kind);
      if (!isTooMuch || batch.length === 1) {
        throw error;
      }
      if (deletion !== undefined) {
        this.#rangeGuard.noteRefusal(deletion);
        return waiting;
      }
      this.#keysAccepted = Math.floor(batch.length / 2);
      this.#keysNext = this.#keysAccepted;
      return waiting;
    }
    const tookMs = this.#ports.nowMs() - startMs;
    this.#rangeGuard.noteBatch(tookMs, isCommitted ? [] : batch);
    const wanted =
      tookMs > slowBatchMs ? Math.max(sealedChangesMin, this.#keysNext >> 1) : this.#keysNext * 2;
    this.#keysNext = Math.min(this.#keysAccepted, wanted);
    const { count } = this.#work;
    this.#onProgress({
      doneBytes: this.#changed + this.#skipped,
      ofBytes: count,
      inWords: this.#describeCount(),
    });
    this.#pauseEndMs = this.#ports.nowMs() + (deletion === undefined ? tookMs : tookMs * rangePauseShare);
    return isCommitted ? waiting.slice(batch.length) : waiting;
  }

  /** The next batch is prepared during the pause after a transaction. */
  async #finishPause(): Promise<void> {
    if (this.#pauseEndMs !== undefined) {
      await this.#ports.pause(Math.min(pauseMaxMs, Math.max(0, this.#pauseEndMs - this.#ports.nowMs())));
      this.#stop.throwIfAborted();
    }
  }

  /** etcd refuses a whole transaction if one of its leases has ended since the plan. Returns the other changes. */
  async #skipEndedLeases(batch: readonly KeyChange[], refusal: EtcdError): Promise<readonly KeyChange[]> {
    const leases = batch.flatMap(listPuts).map(({ lease }) => lease);
    const ended = await this.#retrier.call(() => new EndedLeases(this.#ports).select(leases));
    if (ended.size === 0) {
      throw refusal;
    }
    const { living = [], lapsed = [] } = Object.groupBy(batch, (change) =>
      listPuts(change).some(({ lease }) => ended.has(lease)) ? 'lapsed' : 'living',
    );
    for (const change of lapsed) {
      this.#skip(change, 'the lease has ended');
    }
    return living;
  }

  #skip({ put, remove }: KeyChange, reason: SkipReason): void {
    const keys = this.#leftOut.get(reason) ?? { count: 0, first: remove ?? put?.key ?? '' };
    keys.count += 1;
    this.#leftOut.set(reason, keys);
    this.#skipped += 1;
  }

  /**
   * @param sealed the changes in the order of the seal
   * @returns false if the guard of the range has failed, and nothing was changed
   */
  async #commit(
    changes: readonly KeyChange[],
    sealed: readonly KeyChange[],
    range: RangeDeletion['range'] | undefined,
  ): Promise<boolean> {
    const { revision, keepsDeleted = false } = this.#work;
    this.#watch?.assertComplete();
    const batch = sealed.filter((change) => !this.#wasDeleted(change));
    const request =
      range === undefined
        ? buildBatch(batch, revision, keepsDeleted)
        : buildRangeBatch(range, batch, revision, keepsDeleted);
    const options: CallOptions = { checkUnknownHistory: (found) => this.#witnesses.check(found, batch) };
    const [startMs, unansweredBefore] = [this.#ports.nowMs(), this.#unanswered];
    const send = () =>
      this.#ports.client.kv.txn(request, options).catch((error: unknown) => {
        this.#unanswered += Number(error instanceof UnknownOutcomeError);
        throw error;
      });
    const result = await this.#retrier.call(send).catch(async (error: unknown) => {
      await this.#recordRestored(this.#unanswered > unansweredBefore ? batch : [], undefined, startMs);
      throw error;
    });
    if (range !== undefined && !result.succeeded) {
      return false;
    }
    const responses =
      range === undefined
        ? result.responses.map(({ responseTxn }) => responseTxn)
        : splitRangeResponse(result);
    const responseOf = new Map(batch.map((change, index) => [change, responses[index]]));
    this.#lastRevision = result.header?.revision ?? 0;
    const applied = batch.filter((_, index) => responses[index]?.succeeded);
    this.#witnesses.notePuts(applied, this.#lastRevision);
    const appliedBefore = this.#applied;
    for (const change of changes) {
      const response = responseOf.get(change);
      const deletion = response?.responses.at(-1)?.responseDeleteRange;
      this.#deleted.push(...(deletion?.prevKvs ?? []));
      this.#applied += Number(response?.succeeded === true && deletion?.deleted !== 0);
      if (isApplied(change, response)) {
        this.#changed += 1;
      } else {
        this.#skip(change, 'another client was faster');
      }
    }
    if (this.#applied > appliedBefore) {
      await this.#noteWrite(this.#applied - appliedBefore >= sealedChangesMin);
    }
    const restored =
      this.#unanswered > unansweredBefore
        ? batch.filter((change, index) => isApplied(change, responses[index]))
        : applied;
    await this.#recordRestored(restored, this.#lastRevision, startMs);
    return true;
  }

  async #recordRestored(changes: readonly KeyChange[], revision: number | undefined, startMs: number) {
    if (this.#work.isUndelete === true && changes.length > 0) {
      const keys = changes.flatMap(listPuts).map(({ key }) => toBytes(key));
      await this.#recordBatch({
        kind: 'restored',
        keys,
        revision,
        durationMs: this.#ports.nowMs() - startMs,
      });
    }
  }

  /** After a kill, only the audit log can prove a transaction that is too small for a seal. */
  async #noteWrite(isSealed: boolean): Promise<void> {
    const { seal, count } = this.#work;
    this.#writes.push({ revision: this.#lastRevision, isSealed });
    if (!isSealed && seal !== undefined && this.#changed + this.#skipped < count) {
      await this.#recordBatch({ kind: 'unsealed', revision: this.#lastRevision });
    }
  }

  #wasDeleted({ expected }: KeyChange): boolean {
    return [...(expected ?? [])].some(([key, revision]) => revision === 0 && this.#watch?.deleted.has(key));
  }

  #describeCount(): string {
    const { identity, count } = this.#work;
    const part = this.#changed === count ? '' : `${formatNumber(this.#changed)} of `;
    return `${part}${formatCount(count, 'key')} ${pastTenses[identity.change]}`;
  }

  #describeSkipped(): string {
    return Array.from(
      this.#leftOut,
      ([reason, { count, first }]) =>
        `; left out, because ${reason}: ${formatCount(count, 'key')}, such as ${nameKey(first)}`,
    ).join('');
  }

  async #describeLeft(): Promise<string> {
    const left = (await this.#retrier.call(async () => this.#work.countLeft?.(this.#ports))) ?? 0;
    return left === 0
      ? ''
      : `; ${formatCount(left, 'newer key is', 'newer keys are')} there: stop the writer, then run this again`;
  }

  #end(outcome: KeysOutcome['outcome'], remark: string): KeysOutcome {
    const end = { applied: this.#applied, revision: this.#lastRevision };
    const keys = {
      changed: this.#changed,
      skipped: this.#skipped,
      isComplete: this.#changed >= this.#work.count,
      end: this.#unanswered > 0 ? undefined : end,
      writes: this.#writes,
      deleted: this.#deleted,
    };
    return { outcome, message: `${this.#describeCount()}${remark}`, keys };
  }
}
