/** Turns a member's WAL and the live cluster into history. docs/internals/history-solver.md explains the method. */

import { setImmediate, setTimeout } from 'node:timers/promises';
import { emptyBytes } from '../../../proto/wire.js';
import type { Steps } from '../../ports/turns.js';
import { keyRange } from '../../storage/mvcc/key-range.js';
import { createNames } from '../salvage/names.js';
import { Backups } from './backups.js';
import { listChanges } from './changes.js';
import type { CommittedLog } from './committed-log.js';
import { LogChangedError } from './log/errors.js';
import { findMarks } from './log/marks.js';
import type {
  ChangesPage,
  ChangesRequest,
  Gaps,
  LivePorts,
  LogHistory,
  LogProgress,
  PastRangeRequest,
  Reach,
  ReadOptions,
} from './log-history.js';
import { type Solution, solve } from './solution.js';
import { type Bracket, type Cluster, type LiveKeys, readBracket, readLiveKeys } from './solver/live-keys.js';
import { Program } from './solver/program.js';
import { countUnplacedDeletions, listUnplacedWrites } from './unnamed.js';

export interface HistoryLimits {
  /** How many of the newest entries are read at least. */
  readonly leastEntries?: number;
  /**
   * Set for a read that nobody has asked for. Only this many bytes at the end of the WAL are solved, and the entries
   * that etcd appends later only if a request names their revisions.
   */
  readonly bytesMax?: number | undefined;
}

/** @param backups uncompressed snapshot files */
export const createLogHistory = (
  log: CommittedLog,
  live: LivePorts,
  backups: readonly string[],
  limits: HistoryLimits = {},
): LogHistory => new History(log, { ...live, id: log.identity.clusterId }, backups, limits);

/** About ten minutes of a cluster with 100 nodes. */
const usualLeastEntries = 8_192;
/** Large transactions make few entries costly, so the first window takes at most this share of `bytesMax`. */
const leastBytesShare = 1 / 4;
/**
 * Each attempt restarts with this many times the entries, so all earlier attempts together cost a seventh of
 * the last attempt.
 */
const growth = 8;
/** The window grows at least by this factor, even if a request reaches only a little further back. */
const leastGrowth = 2;
/** Refused requests, leases and compactions make entries without a revision. */
const entriesPerRevision = 1.25;
/** A window that would cover more than this share of the WAL is extended to the whole WAL. */
const wholeShare = 0.4;
const turnMs = 20;
/** Each report of progress costs the screen a frame. */
const progressMs = 200;
/** The WAL may be a little behind the member that responds. */
const catchUp = { attempts: 5, delayMs: 20 };

/** The newest entries of the WAL, and what follows from them. */
interface Window {
  readonly program: Program;
  readonly solution: Solution | undefined;
  readonly isAtLimit: boolean;
}

class History implements LogHistory {
  readonly #log: CommittedLog;
  readonly #cluster: Cluster;
  readonly #backups: Backups;
  readonly #limits: HistoryLimits;
  readonly #names = createNames();
  #live: LiveKeys | undefined;
  #window: Window | undefined;
  /** The number of entries that the last window began with. */
  #entries = 0;
  #liveRevision = 0;
  /** Undefined until a solution needs it. If it is true, it is checked again with each reading of the live keys. */
  #isAuthOff: boolean | undefined;
  /** The progress callback of the running call. */
  #onProgress: ReadOptions['onProgress'];
  #nextProgressMs = 0;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(log: CommittedLog, cluster: Cluster, backups: readonly string[], limits: HistoryLimits) {
    this.#log = log;
    this.#cluster = cluster;
    this.#backups = new Backups(backups, log.identity.memberId, cluster, this.#names, (progress) =>
      this.#report(() => progress),
    );
    this.#limits = limits;
  }

  reach(revision: number, options: ReadOptions = {}): Promise<Reach> {
    return this.#inTurn(options, async () => {
      const { solution, program, isAtLimit } = await this.#coverToPresent(revision, options);
      return {
        oldestRevision: solution?.revisions?.oldest ?? this.#liveRevision,
        newestRevision: solution?.revisions?.newest ?? this.#liveRevision,
        isWhole: program.isWhole,
        ...(isAtLimit && { isAtLimit }),
        base: solution?.base,
        ...(program.isWhole
          ? { unplacedWrites: listUnplacedWrites(program, solution?.facts).length }
          : { oldestFileEndMs: this.#log.oldestFileEndMs }),
      };
    });
  }

  range(request: PastRangeRequest, options: ReadOptions = {}): ReturnType<LogHistory['range']> {
    const { revision = 0, key = emptyBytes, rangeEnd = emptyBytes } = request;
    return this.#inTurn(options, () =>
      this.#readWithoutGaps(revision, revision, options, async (window) => {
        const found = await window.solution
          ?.momentAt(revision, keyRange(key, rangeEnd), request.withUnplaced)
          ?.range(request, options.signal);
        const isLacking = found !== undefined && hasGaps(found.gaps);
        const isPartial = isLacking && request.isPreview === true && canLearnMore(window, revision);
        return {
          result: found && { ...found, ...(isPartial && { isPartial }) },
          hasGaps: found === undefined || (isLacking && !request.isPreview),
        };
      }),
    );
  }

  changes(request: ChangesRequest, options: ReadOptions = {}): Promise<ChangesPage> {
    return this.#inTurn(options, () =>
      this.#readWithoutGaps(request.fromRevision - 1, request.toRevision, options, async (window) => {
        const { program, solution } = window;
        const fromRevision = Math.max(2, request.fromRevision);
        const toRevision = Math.min(
          request.toRevision,
          Math.max(this.#liveRevision, solution?.revisions?.newest ?? 0),
        );
        const result = solution
          ? await listChanges(solution, { ...request, toRevision }, options.signal)
          : {
              revisions: [],
              holes: fromRevision > toRevision ? [] : [{ fromRevision, toRevision }],
              nextRevision: undefined,
            };
        const isAtEdge = request.fromRevision === (solution?.revisions?.oldest ?? this.#liveRevision) + 1;
        const unplacedDeletions =
          isAtEdge && program.isWhole ? countUnplacedDeletions(program, solution?.facts, request) : 0;
        const isLacking = lacksPast(result, request, solution?.revisions?.newest ?? toRevision);
        const isPartial = isLacking && request.isPreview === true && canLearnMore(window, toRevision);
        return {
          result: {
            ...result,
            ...(unplacedDeletions > 0 && { unplacedDeletions }),
            ...(isPartial && { isPartial }),
          },
          hasGaps: isLacking && !request.isPreview,
        };
      }),
    );
  }

  marks(fromRevision: number, options: ReadOptions = {}): ReturnType<LogHistory['marks']> {
    return this.#inTurn(options, async () => {
      const { program, solution } = await this.#cover(fromRevision - 1, this.#present, options);
      if (solution?.revisions === undefined) {
        return [];
      }
      const { oldest } = solution.revisions;
      const place = (index: number) => {
        const revision = solution.facts.low.get(program.positionOf(index));
        return revision < oldest ? { revision: oldest, isUnplaced: true } : { revision };
      };
      return findMarks(this.#log, program.firstIndex, program.lastIndex)
        .map((mark) => ({ ...mark, ...place(mark.index) }))
        .filter(({ revision }) => revision >= fromRevision);
    });
  }

  close(): Promise<void> {
    return this.#inTurn({}, () => {
      this.#window = undefined;
      this.#backups.close();
      this.#log.close();
      return Promise.resolve();
    });
  }

  /** The revision up to which a request without an end reads. */
  get #present(): number {
    return this.#limits.bytesMax === undefined ? Number.POSITIVE_INFINITY : this.#liveRevision;
  }

  /** Calls run one after the other. A call that is cancelled while it waits rejects at once. */
  #inTurn<T>({ signal, onProgress }: ReadOptions, work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const cancel = () => reject(signal?.reason);
      signal?.addEventListener('abort', cancel, { once: true });
      this.#queue = this.#queue
        .then(() => {
          signal?.throwIfAborted();
          this.#nextProgressMs = performance.now() + progressMs;
          this.#onProgress = onProgress;
          return work();
        })
        .then(resolve, reject)
        .finally(() => signal?.removeEventListener('abort', cancel));
    });
  }

  /** Reads the live keys again, or more of the WAL, for as long as that may close a gap. */
  async #readWithoutGaps<T>(
    fromRevision: number,
    toRevision: number,
    options: ReadOptions,
    read: (window: Window) => Promise<{ readonly result: T; readonly hasGaps: boolean }>,
  ): Promise<T> {
    let window = await this.#cover(fromRevision, toRevision, options);
    for (let isRenewed = false; ;) {
      const { result, hasGaps } = await read(window);
      if (hasGaps && !isRenewed && window.solution?.needsNewerKeys(toRevision) === true) {
        isRenewed = true;
        this.#live = undefined;
        this.#window = undefined;
        window = await this.#cover(fromRevision, toRevision, options);
      } else if (hasGaps && canGrow(window)) {
        window = await this.#open(growth * this.#entries, options);
      } else {
        return result;
      }
    }
  }

  /** After the end of an old lease, only a status without an entry in flight may prove the newest revisions. */
  async #coverToPresent(fromRevision: number, options: ReadOptions): Promise<Window> {
    let window = await this.#cover(fromRevision, this.#present, options);
    const present = this.#live?.brackets === undefined ? 0 : this.#liveRevision;
    for (let attempt = 1; attempt < catchUp.attempts && endsBefore(window, present); attempt += 1) {
      await setTimeout(catchUp.delayMs);
      options.signal?.throwIfAborted();
      window = await this.#cover(fromRevision, this.#present, options);
    }
    return window;
  }

  /** Returns a window with these revisions, as far as the WAL has them. */
  async #cover(fromRevision: number, toRevision: number, options: ReadOptions): Promise<Window> {
    if (this.#window !== undefined && toRevision > (this.#window.solution?.revisions?.newest ?? 0)) {
      await this.#follow(this.#window);
    }
    await this.#readLive(options);
    const revisions =
      fromRevision <= 1 ? Number.POSITIVE_INFINITY : Math.max(0, this.#liveRevision - fromRevision);
    const { leastEntries = usualLeastEntries } = this.#limits;
    const needed =
      entriesPerRevision * revisions + (await this.#limitEntries(leastEntries, leastBytesShare, options));
    let window = this.#window ?? (await this.#open(Math.max(this.#entries, needed), options));
    while (
      canGrow(window) &&
      fromRevision < (window.solution?.revisions?.oldest ?? Number.POSITIVE_INFINITY)
    ) {
      // A window that was large enough has failed for a doubt, whose end may be far away.
      const factor = needed > this.#entries ? leastGrowth : growth;
      window = await this.#open(Math.max(factor * this.#entries, needed), options);
    }
    return window;
  }

  /** Returns fewer entries if they take more than this share of `bytesMax`. */
  async #limitEntries(entries: number, share: number, options: ReadOptions): Promise<number> {
    const [log, { bytesMax }] = [this.#log, this.#limits];
    if (bytesMax === undefined) {
      return entries;
    }
    const countFitting = () => log.countNewest(share * bytesMax);
    const doAllFit = () => countFitting() === log.lastIndex + 1 - log.firstIndex;
    await this.#run(
      scanBack(log, () => doAllFit() && countFitting() < entries),
      options,
      () => 0,
    );
    return doAllFit() ? entries : Math.min(entries, Math.max(1, countFitting()));
  }

  async #readLive({ signal }: ReadOptions): Promise<LiveKeys> {
    if (this.#live === undefined) {
      const live = await readLiveKeys(this.#cluster, this.#names, this.#isAuthOff === true, signal);
      await this.#catchUp(live.brackets?.last);
      this.#liveRevision = live.brackets?.last.revision ?? live.highestRevision;
      this.#live = live;
    }
    return this.#live;
  }

  async #catchUp(bracket: Bracket | undefined): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      if (!this.#log.follow(bracket?.applied)) {
        throw new LogChangedError('a file of the WAL');
      }
      if (attempt === catchUp.attempts || this.#log.lastIndex >= (bracket?.applied.index ?? 0)) {
        return;
      }
      await setTimeout(catchUp.delayMs);
    }
  }

  /** Adds what etcd has appended. If that contradicts the window, the live keys are read again. */
  async #follow(window: Window): Promise<void> {
    const { program, solution } = window;
    const { revision, bracket } = await readBracket(this.#cluster);
    await this.#catchUp(bracket);
    this.#liveRevision = Math.max(this.#liveRevision, revision);
    if (program.lastIndex < this.#log.lastIndex || endsBefore(window, bracket?.revision ?? 0)) {
      // An interrupted window is useless.
      this.#window = undefined;
      const uncancelled = {};
      await this.#run(program.read(), uncancelled, () => 1);
      if (solution && (await this.#run(solution.advance(bracket), uncancelled, () => 1))) {
        this.#window = window;
      } else {
        this.#live = undefined;
      }
    }
  }

  /** Solves the newest entries. The previous window is kept if this is cancelled. */
  async #open(entries: number, options: ReadOptions): Promise<Window> {
    const log = this.#log;
    const live = await this.#readLive(options);
    const allEntries =
      ((log.lastIndex + 1 - log.firstIndex) * log.totalBytes) / Math.max(1, log.scannedBytes);
    const wanted = entries > wholeShare * allEntries ? Number.POSITIVE_INFINITY : Math.ceil(entries);
    const allowed = await this.#limitEntries(wanted, 1, options);
    const wantedIndex = Math.max(0, log.lastIndex + 1 - allowed);
    const scanShare = 1 / 4;
    const isWhole = await this.#run(
      scanBack(log, () => log.firstIndex >= wantedIndex),
      options,
      () => scanShare,
    );
    const program = new Program(log, this.#names, Math.max(log.firstIndex, wantedIndex), isWhole);
    const readShare = () =>
      (program.lastIndex + 1 - program.firstIndex) / Math.max(1, log.lastIndex + 1 - log.firstIndex);
    await this.#run(program.read(), options, () => scanShare + readShare() / 2);
    const usesBackups = isWhole || this.#entries > 0;
    if (usesBackups) {
      await this.#backups.open(live, options.signal);
    }
    const evidence = {
      program,
      live,
      cluster: this.#cluster,
      backups: this.#backups,
      hasBeginning: isWhole && log.hasBeginning,
      beginsWithRestore: isWhole && log.beginsWithRestore === true,
      usesBackups,
    };
    const solution = await this.#run(solve(evidence), options, () => scanShare + readShare() * 0.7);
    if (this.#isAuthOff === undefined && solution?.needsAuthState === true) {
      this.#isAuthOff = await this.#cluster.isAuthOff();
      if (this.#isAuthOff) {
        this.#live = undefined;
        return this.#open(entries, options);
      }
    }
    this.#entries = Math.max(1, program.lastIndex + 1 - program.firstIndex);
    this.#window = { program, solution, isAtLimit: allowed < wanted && !isWhole };
    return this.#window;
  }

  #report(measure: () => LogProgress): void {
    if (performance.now() >= this.#nextProgressMs) {
      this.#nextProgressMs = performance.now() + progressMs;
      this.#onProgress?.(measure());
    }
  }

  /** @param share returns how much of the work on the scanned bytes is done */
  async #run<T>(steps: Steps<T>, { signal }: ReadOptions, share: () => number): Promise<T> {
    for (let turnEndMs = performance.now() + turnMs; ;) {
      const step = steps.next();
      if (step.done === true) {
        return step.value;
      }
      this.#report(() => ({
        readBytes: Math.floor(share() * this.#log.scannedBytes),
        totalBytes: this.#log.totalBytes,
      }));
      if (performance.now() >= turnEndMs) {
        await setImmediate();
        turnEndMs = performance.now() + turnMs;
      }
      signal?.throwIfAborted();
    }
  }
}

/** Scans older files for as long as they are needed. @returns true if the WAL has no older entry */
function* scanBack(log: CommittedLog, needsOlder: () => boolean): Steps<boolean> {
  while (needsOlder()) {
    if (!log.extendBack()) {
      return true;
    }
    yield;
  }
  return false;
}

const endsBefore = ({ solution }: Window, revision: number): boolean =>
  (solution?.revisions?.newest ?? revision) < revision;

const canGrow = ({ program, isAtLimit }: Window): boolean => !program.isWhole && !isAtLimit;

/** Returns true if older entries or newer live keys may close gaps up to a revision. */
const canLearnMore = (window: Window, revision: number): boolean =>
  canGrow(window) || window.solution?.needsNewerKeys(revision) === true;

const hasGaps = ({ withoutValueCount, undecidedCount, unnamedDeletions }: Gaps): boolean =>
  withoutValueCount + undecidedCount + unnamedDeletions > 0;

/** Returns true if older entries may add to a page. They cannot fill a hole after the end of the WAL. */
const lacksPast = ({ holes, revisions }: ChangesPage, { values }: ChangesRequest, newest: number): boolean =>
  holes.some(({ fromRevision }) => fromRevision <= newest) ||
  revisions.some(
    ({ isComplete, changes }) =>
      !isComplete || (values === 'both' && changes.some(({ previous }) => previous === 'unknown')),
  );
