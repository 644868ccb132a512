import type {
  Gaps,
  LogHistory,
  LogProgress,
  Reach,
  ReadOptions,
} from '../../../../node-core/offline/history/log-history.js';
import { ExpectedError, isDefect } from '../../../../node-core/shared/expected-error.js';
import type { RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import { byteSize } from '../../../base/text/quantities.js';
import { capitalize, dropPeriod } from '../../../base/text/sentence.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { type Discontinuity, describeDiscontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { OpenHistory } from './open-history.js';

export const describeProgress = ({ readBytes, totalBytes, isOfBackup }: LogProgress): string =>
  `${isOfBackup === true ? 'checking a backup' : 'reading the write-ahead log'}: ${byteSize(readBytes)} of ${byteSize(totalBytes)}`;

export interface PastListener {
  /** Called with undefined when the call that reported progress has ended. */
  onProgress?(progress: LogProgress | undefined): void;
  /** Called for each response to a range that comes from the WAL. */
  onResponse?(): void;
  /** Called for each response that lacks something. The gaps of two responses can overlap. */
  onGaps?(gaps: Gaps): void;
  /**
   * Makes reads of names and counts read no older entries for the keys that they lack. Called in place of `onGaps` with
   * each such request to whose response older entries may add.
   */
  readonly onPartialRange?: (request: Partial<RangeRequest>) => void;
  /** True if the reader can use values whose `modRevision` is 0, because the WAL does not prove it. */
  readonly withUnplaced?: boolean;
}

/** There is no WAL, or it cannot be read. The message is a sentence that says why, and what to do. */
export class NoLogError extends ExpectedError {
  override readonly name = 'NoLogError';
}

const withoutOpener = 'No write-ahead log is known for this connection.';
const withoutPermission =
  'The write-ahead log is checked against all keys, which this user may not read: connect as a user with the role root.';

interface ReachCache {
  readonly since: Discontinuity | undefined;
  reach?: Reach;
  firstReach?: Promise<Reach | undefined>;
}

/** The WAL of one connection, for one reader. It is opened by the first read. */
export class Past {
  /** The client whose reads end at the compaction. */
  readonly storedClient: EtcdClient;
  readonly #openHistory: OpenHistory | undefined;
  readonly #listener: PastListener;
  #cache: ReachCache = { since: undefined };

  constructor(storedClient: EtcdClient, openHistory: OpenHistory | undefined, listener: PastListener) {
    this.storedClient = storedClient;
    this.#openHistory = openHistory;
    this.#listener = listener;
  }

  get withUnplaced(): boolean {
    return this.#listener.withUnplaced === true;
  }

  get onPartialRange(): PastListener['onPartialRange'] {
    return this.#listener.onPartialRange;
  }

  /** Undefined until this reader has needed the WAL. */
  get reach(): Reach | undefined {
    return this.#getCache().reach;
  }

  #getCache(): ReachCache {
    const since = this.#openHistory?.getDiscontinuity?.();
    if (since !== this.#cache.since) {
      this.#cache = { since };
    }
    return this.#cache;
  }

  /** Reads back to a revision, or to the beginning of the WAL. Rejects as `read` does. */
  async reachBack(revision: number, signal: AbortSignal | undefined): Promise<Reach> {
    const cache = this.#getCache();
    // A listing begins with several reads of one revision, which the history would serve in turn anyway.
    const known = cache.reach ?? (cache.firstReach && (await cache.firstReach));
    if (known !== undefined && (known.isWhole || known.oldestRevision <= revision)) {
      return known;
    }
    const reading = this.readReach(revision, signal);
    cache.firstReach ??= reading.catch(() => undefined);
    return await reading;
  }

  /** Like `reachBack`, but asks again, because any call of the history may have read more of the WAL. */
  async readReach(revision: number, signal: AbortSignal | undefined): Promise<Reach> {
    const cache = this.#getCache();
    const reach = await this.read((history, options) => history.reach(revision, options), signal);
    cache.reach = reach;
    return reach;
  }

  /** Runs calls of the history, and reports their progress. Rejects with a NoLogError or an EtcdError. */
  async read<T>(
    work: (history: LogHistory, options: ReadOptions) => Promise<T>,
    signal: AbortSignal | undefined,
  ): Promise<T> {
    const cache = this.#getCache();
    let hasProgress = false;
    const onProgress = (progress: LogProgress): void => {
      hasProgress = true;
      this.#listener.onProgress?.(progress);
    };
    try {
      const history = (await this.#openHistory?.(this.storedClient)) ?? { reason: withoutOpener };
      if ('reason' in history) {
        throw new NoLogError(history.reason);
      }
      return await work(history, { signal, onProgress });
    } catch (error) {
      const { since } = this.#getCache();
      if (since !== undefined && since !== cache.since && signal?.aborted !== true) {
        throw new NoLogError(
          `The write-ahead log was not read to its end, because ${describeDiscontinuity(since)}.`,
        );
      }
      throw classifyFailure(error, signal);
    } finally {
      if (hasProgress) {
        this.#listener.onProgress?.(undefined);
      }
    }
  }

  reportResponse(): void {
    this.#listener.onResponse?.();
  }

  reportGaps(gaps: Gaps): void {
    if (gaps.withoutValueCount + gaps.undecidedCount + gaps.unnamedDeletions > 0) {
      this.#listener.onGaps?.(gaps);
    }
  }
}

function classifyFailure(error: unknown, signal: AbortSignal | undefined): unknown {
  if (signal?.aborted === true) {
    return new EtcdError('cancelled', 'The request was cancelled.', '');
  }
  if (error instanceof EtcdError && error.kind === 'permission-denied') {
    return new NoLogError(withoutPermission, { cause: error });
  }
  const isOfLog = error instanceof Error && !isDefect(error) && !(error instanceof EtcdError);
  return isOfLog ? new NoLogError(`${capitalize(dropPeriod(error.message))}.`, { cause: error }) : error;
}

export const noGaps: Gaps = {
  withoutValue: [],
  withoutValueCount: 0,
  undecided: [],
  undecidedCount: 0,
  unnamedDeletions: 0,
};
