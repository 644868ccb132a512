/** Rebuilds the data that a member had at a past revision, as a snapshot. */

import { errorCode } from '../../shared/disk-error.js';
import { errorMessage } from '../../shared/error-message.js';
import { ExpectedError } from '../../shared/expected-error.js';
import type { CommittedLog } from '../history/committed-log.js';
import { openDatabaseFile } from '../open/database-file.js';
import { OfflineError } from '../open/errors.js';
import {
  type Base,
  findHashProblem,
  findLineage,
  type Lineage,
  listsMember,
  openBase,
  reachBack,
  resetAsRestored,
} from './base.js';
import { compareWithWitness, type Witness } from './compare-keys.js';
import { LogReplay } from './log-replay.js';
import { type MomentKeys, selectKeys } from './moment-keys.js';
import { Pace } from './pace.js';
import { rewind } from './rewind.js';
import { type MomentFile, writeMoment } from './write-moment.js';

export interface MomentSources {
  readonly revision: number;
  readonly log: CommittedLog | undefined;
  /** The snapshots to try as a base, in this order. They may be damaged, or of another cluster. */
  readonly backups: readonly string[];
  /** Undefined if the member's present data is damaged. */
  readonly witness: Witness | undefined;
  /** A directory that only this user can access. */
  readonly temporaryDirectory: string;
  readonly signal: AbortSignal;
  readonly onProgress: Pace['report'];
  /** Gives `use` the path of a backup, or the path of an unpacked copy. */
  withBackup<T>(backup: string, use: (path: string) => Promise<T>): Promise<T>;
  /** Gives `use` a snapshot of the present data. Resolves with undefined if its history lacks the revision. */
  withPresent<T>(use: (path: string) => Promise<T>): Promise<T | undefined>;
  /** Rejects unless there is room for the snapshot, or for the changes of the WAL in the temporary directory. */
  requireRoom(place: 'snapshot' | 'temporary', bytes: number): Promise<void>;
}

export type MomentOrigin =
  | ({ readonly kind: 'backup' } & KnownBackup)
  | { readonly kind: 'beginning' }
  /** The history of the present data. */
  | { readonly kind: 'present' };

export interface SavedMoment {
  readonly kind: 'saved';
  readonly origin: MomentOrigin;
  readonly keys: number;
  readonly bytes: number;
  /** True if the replay, continued to the present, gave the keys of the witness. */
  readonly isCompared: boolean;
}

export interface KnownBackup {
  readonly path: string;
  readonly revision: number;
}

/** Says why no source gives the moment. The clauses hold paths as they are. */
export interface LackingMoment {
  readonly kind: 'lacking';
  /** A clause for each base that the WAL does not continue, in the order in which they were tried. */
  readonly unfit: readonly string[];
  /** The backups that are later than the moment. */
  readonly later: readonly KnownBackup[];
  /** The backups out of the WAL's reach, or later than the moment, that seem to be of this cluster. */
  readonly related: readonly KnownBackup[];
  /** The part that the present data lacks, if its history has the keys. */
  readonly present: 'leases' | 'users' | undefined;
}

/**
 * Replays the WAL on the first base that it continues, or else rewinds the present data.
 * @param target an empty file, open for reading and writing. The caller removes it unless the moment is saved.
 */
export function saveMoment(sources: MomentSources, target: MomentFile): Promise<SavedMoment | LackingMoment> {
  return new MomentSearch(sources, target).run();
}

interface Rebuilt {
  readonly keys: MomentKeys;
  readonly isCompared: boolean;
}

const notOfCluster = 'is of another cluster, or from before a restore';
const mayBeOther = 'may be of another cluster, or from before a restore';

class MomentSearch {
  readonly #sources: MomentSources;
  readonly #target: MomentFile;
  readonly #pace: Pace;
  readonly #unfit: string[] = [];
  readonly #later: KnownBackup[] = [];
  readonly #related: KnownBackup[] = [];
  #present: LackingMoment['present'];

  constructor(sources: MomentSources, target: MomentFile) {
    this.#sources = sources;
    this.#target = target;
    this.#pace = new Pace(sources.signal, sources.onProgress);
  }

  async run(): Promise<SavedMoment | LackingMoment> {
    const { log, withPresent } = this.#sources;
    const saved =
      (log && (await this.#replayAny(log))) ?? (await withPresent((path) => this.#rewindPresent(path)));
    const lacks = { unfit: this.#unfit, later: this.#later, related: this.#related, present: this.#present };
    return saved ?? { kind: 'lacking', ...lacks };
  }

  async #replayAny(log: CommittedLog): Promise<SavedMoment | undefined> {
    await this.#sources.requireRoom('temporary', log.totalBytes);
    for (const path of this.#sources.backups) {
      const saved = await this.#replayBackup(path, log);
      if (saved !== undefined) {
        return saved;
      }
    }
    await reachBack(log, 0, this.#pace);
    if (!log.hasBeginning || (log.beginsWithRestore === true && this.#sources.witness !== undefined)) {
      return undefined;
    }
    return this.#withBase(undefined, async (base) => {
      const rebuilt = await this.#replay(base, log, 'shared', 'the WAL alone');
      return rebuilt && this.#write(base, rebuilt, { kind: 'beginning' });
    });
  }

  /** Tries all uses of a backup at once, because getting it may mean a download. */
  async #replayBackup(path: string, log: CommittedLog): Promise<SavedMoment | undefined> {
    let isWriting = false;
    let copy = path;
    const attempt = (rebuild: (base: Base) => Promise<Rebuilt | undefined>) =>
      this.#withBase(copy, async (base) => {
        const rebuilt = await rebuild(base);
        isWriting = rebuilt !== undefined;
        return rebuilt && this.#write(base, rebuilt, { kind: 'backup', path, revision: base.revision });
      });
    try {
      return await this.#sources.withBackup(path, async (unpacked) => {
        copy = unpacked;
        return (
          (await attempt((base) => this.#tryBackup(path, base, log))) ??
          (await attempt((base) => this.#tryRestored(path, base, log)))
        );
      });
    } catch (error) {
      this.#sources.signal.throwIfAborted();
      if (isWriting || (!(error instanceof ExpectedError) && errorCode(error) === undefined)) {
        throw error;
      }
      const reason = errorMessage(error).replaceAll(copy, () => path);
      return this.#reject(`${path} cannot be used (${reason.replace(/\.$/, '')})`);
    }
  }

  async #tryBackup(path: string, base: Base, log: CommittedLog): Promise<Rebuilt | undefined> {
    const { revision, file, backend } = base;
    const { index } = backend.consistent;
    log.follow();
    const isInside = index > 0 && index <= log.lastIndex;
    const isInReach = isInside && (await reachBack(log, index + 1, this.#pace));
    const lineage = isInReach ? await findLineage(base, log, this.#pace) : 'unknown';
    if (lineage === 'foreign') {
      return this.#reject(`${path} ${notOfCluster} (it has other writes than the WAL)`);
    }
    const isLater = revision > this.#sources.revision;
    if (isInReach && !isLater) {
      const problem = file && (await findHashProblem(file, this.#pace));
      return problem === undefined
        ? this.#replay(base, log, lineage, path)
        : this.#reject(`${path} ${problem}`);
    }
    if (lineage === 'shared' || listsMember(base, log.identity.memberId)) {
      this.#related.push({ path, revision });
    }
    if (isLater) {
      this.#later.push({ path, revision });
      return undefined;
    }
    return this.#reject(
      isInside
        ? `the WAL does not reach back to ${path} (it ends at entry ${index}, and the WAL is unbroken only from entry ${log.firstIndex})`
        : `${path} ${mayBeOther} (it ends at entry ${index}, the WAL at ${log.lastIndex})`,
    );
  }

  /**
   * Tries a backup as the origin of a restored cluster. Only the witness can confirm that, and not if the restore has
   * raised the revision. Several snapshots of one revision may pass, so the operator has to name the right snapshot.
   */
  async #tryRestored(path: string, base: Base, log: CommittedLog): Promise<Rebuilt | undefined> {
    const { file, revision } = base;
    if (revision > this.#sources.revision || this.#sources.witness === undefined) {
      return undefined;
    }
    await reachBack(log, 0, this.#pace);
    if (log.beginsWithRestore !== true || (file && (await findHashProblem(file, this.#pace)))) {
      return undefined;
    }
    resetAsRestored(base);
    // `#unfit` already has a clause about this backup.
    const clauses = this.#unfit.length;
    const rebuilt = await this.#replay(base, log, 'unknown', path);
    this.#unfit.length = clauses;
    return rebuilt;
  }

  /** @param name begins a clause about the base */
  async #replay(base: Base, log: CommittedLog, lineage: Lineage, name: string): Promise<Rebuilt | undefined> {
    const { revision, witness } = this.#sources;
    const replay = await LogReplay.open(base, log, this.#pace);
    try {
      if (!(await replay.passMoment(revision))) {
        return this.#reject(`${name} leads only to revision ${replay.store.revision}, where the WAL ends`);
      }
      const comparison = witness && (await compareWithWitness(replay, witness, this.#pace));
      if (comparison === 'different') {
        const cause = base.file === undefined ? '' : `, so it ${mayBeOther}`;
        return this.#reject(`${name} leads to other keys than the member has${cause}`);
      }
      if (comparison === 'unreachable') {
        return this.#reject(
          `${name} leads to revision ${replay.store.revision}, which the member cannot show for a comparison`,
        );
      }
      if (comparison === undefined && lineage !== 'shared') {
        return this.#reject(`${name} ${mayBeOther} (it has no write in common with the WAL)`);
      }
    } finally {
      await replay.close();
    }
    base.backend.rollBack();
    return { keys: await selectKeys(base.backend, revision, this.#pace), isCompared: witness !== undefined };
  }

  #rewindPresent(path: string): Promise<SavedMoment | undefined> {
    const { revision, log } = this.#sources;
    const pace = this.#pace;
    return this.#withBase(path, async (present) => {
      const keys = await selectKeys(present.backend, revision, pace);
      if (keys.compactRevision > revision || present.revision < revision) {
        return undefined;
      }
      this.#present =
        present.revision === revision ? undefined : await rewind({ present, revision, keys, log, pace });
      return this.#present === undefined
        ? this.#write(present, { keys, isCompared: false }, { kind: 'present' })
        : undefined;
    });
  }

  #reject(clause: string): undefined {
    this.#unfit.push(clause);
    return undefined;
  }

  async #write({ backend }: Base, { keys, isCompared }: Rebuilt, origin: MomentOrigin): Promise<SavedMoment> {
    await this.#sources.requireRoom('snapshot', keys.bytes);
    const bytes = await writeMoment(backend, keys, this.#target, this.#pace);
    return { kind: 'saved', origin, keys: keys.count, bytes, isCompared };
  }

  async #withBase<T>(path: string | undefined, use: (base: Base) => Promise<T>): Promise<T> {
    const file = path === undefined ? undefined : openDatabaseFile(path);
    try {
      if (file !== undefined && file.database.findBucket('key') === undefined) {
        throw new OfflineError('it is a database, but not one of etcd');
      }
      const base = openBase(file, this.#sources.temporaryDirectory);
      const result = await use(base).finally(() => base.backend.close());
      file?.requireUnchanged();
      return result;
    } finally {
      file?.close();
    }
  }
}
