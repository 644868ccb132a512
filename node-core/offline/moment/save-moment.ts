/** Rebuilds the data that a member had at a past revision, as a snapshot. */

import type { FileHandle } from 'node:fs/promises';
import { errorCode } from '../../ports/disk-error.js';
import { errorMessage } from '../../ports/error-message.js';
import { ExpectedError } from '../../ports/expected-error.js';
import type { CommittedLog } from '../history/committed-log.js';
import { openDatabaseFile } from '../open/database-file.js';
import { OfflineError } from '../open/errors.js';
import { type Base, findHashProblem, findKinship, type Kinship, openBase, reachBack } from './base.js';
import { compareWithWitness, type Witness } from './compare-keys.js';
import { LogReplay } from './log-replay.js';
import { type MomentKeys, selectKeys } from './moment-keys.js';
import { Pace } from './pace.js';
import { rewind } from './rewind.js';
import { writeMoment } from './write-moment.js';

export interface MomentSources {
  readonly revision: number;
  readonly log: CommittedLog | undefined;
  /** The snapshots to try as a base, in this order. They may be damaged, or of another cluster. */
  readonly backups: readonly string[];
  /** Undefined if the member's present data is damaged. */
  readonly witness: Witness | undefined;
  /** Only this user may enter it. */
  readonly temporaryDirectory: string;
  readonly signal: AbortSignal;
  readonly onProgress: Pace['report'];
  /** Gives `use` the path of a backup, or that of an unpacked copy. */
  withBackup<T>(backup: string, use: (path: string) => Promise<T>): Promise<T>;
  /** Gives `use` a snapshot of the present data. Resolves with undefined if their history lacks the revision. */
  withPresent<T>(use: (path: string) => Promise<T>): Promise<T | undefined>;
  /** Rejects unless there is room for the snapshot, or for the changes of the log in the temporary directory. */
  requireRoom(place: 'snapshot' | 'temporary', bytes: number): Promise<void>;
}

export type MomentOrigin =
  | { readonly kind: 'backup'; readonly path: string; readonly revision: number }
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

export interface LackingMoment {
  readonly kind: 'lacking';
  /** Says for each source why it cannot give the moment. The clauses hold paths. */
  readonly reasons: readonly string[];
  /** The lowest revision of the backups that are later than the moment. */
  readonly nextBackup: { readonly path: string; readonly revision: number } | undefined;
}

/**
 * Replays the log on the first base that it continues, or else rewinds the present data.
 * @param target an empty file, open for reading and writing. The caller removes it unless the moment is saved.
 */
export function saveMoment(sources: MomentSources, target: FileHandle): Promise<SavedMoment | LackingMoment> {
  return new MomentSearch(sources, target).run();
}

/** A state of the moment, or a clause that says why a source cannot give it. */
type Attempt = { readonly keys: MomentKeys; readonly isCompared: boolean } | string;

const notOfCluster = 'it is of another cluster, or from before a restore';

class MomentSearch {
  readonly #sources: MomentSources;
  readonly #target: FileHandle;
  readonly #pace: Pace;
  readonly #reasons: string[] = [];
  #nextBackup: LackingMoment['nextBackup'];

  constructor(sources: MomentSources, target: FileHandle) {
    this.#sources = sources;
    this.#target = target;
    this.#pace = new Pace(sources.signal, sources.onProgress);
  }

  async run(): Promise<SavedMoment | LackingMoment> {
    const { log, withPresent } = this.#sources;
    const saved =
      (log && (await this.#replayAny(log))) ?? (await withPresent((path) => this.#rewindPresent(path)));
    return saved ?? { kind: 'lacking', reasons: this.#reasons, nextBackup: this.#nextBackup };
  }

  async #replayAny(log: CommittedLog): Promise<SavedMoment | undefined> {
    const { backups, requireRoom } = this.#sources;
    await requireRoom('temporary', log.totalBytes);
    for (const path of backups) {
      const saved = await this.#replayBackup(path, log);
      if (saved !== undefined) {
        return saved;
      }
    }
    await reachBack(log, 0, this.#pace);
    if (!log.hasBeginning) {
      this.#reasons.push('the log does not reach back to a cluster without keys');
      return undefined;
    }
    return this.#withBase(undefined, async (base) =>
      this.#finish(base, await this.#replay(base, log, 'shared'), { kind: 'beginning' }, 'the log alone'),
    );
  }

  async #replayBackup(path: string, log: CommittedLog): Promise<SavedMoment | undefined> {
    let isWriting = false;
    try {
      return await this.#sources.withBackup(path, (unpacked) =>
        this.#withBase(unpacked, async (base) => {
          const attempt = await this.#tryBackup(path, base, log);
          isWriting = true;
          return this.#finish(base, attempt, { kind: 'backup', path, revision: base.revision }, path);
        }),
      );
    } catch (error) {
      this.#sources.signal.throwIfAborted();
      if (isWriting || (!(error instanceof ExpectedError) && errorCode(error) === undefined)) {
        throw error;
      }
      this.#reasons.push(`${path} cannot be used: ${errorMessage(error).replace(/\.$/, '')}`);
      return undefined;
    }
  }

  async #tryBackup(path: string, base: Base, log: CommittedLog): Promise<Attempt> {
    const { revision, file, backend } = base;
    const { index } = backend.consistent;
    if (revision > this.#sources.revision) {
      if (revision < (this.#nextBackup?.revision ?? Number.POSITIVE_INFINITY)) {
        this.#nextBackup = { path, revision };
      }
      return `has revision ${revision}, which is later`;
    }
    log.follow();
    if (index === 0 || index > log.lastIndex) {
      return `is no state of this log, which ends at entry ${log.lastIndex}`;
    }
    if (!(await reachBack(log, index + 1, this.#pace))) {
      return `is older than the log: it ends at entry ${index}, and the log begins at entry ${log.firstIndex}`;
    }
    const kinship = await findKinship(base, log, this.#pace);
    if (kinship === 'foreign') {
      return `has other writes than the log: ${notOfCluster}`;
    }
    return (file && (await findHashProblem(file, this.#pace))) ?? this.#replay(base, log, kinship);
  }

  async #replay(base: Base, log: CommittedLog, kinship: Kinship): Promise<Attempt> {
    const { revision, witness } = this.#sources;
    const replay = await LogReplay.open(base, log, this.#pace);
    try {
      if (!(await replay.passMoment(revision))) {
        return `leads only to revision ${replay.store.revision}, where the log ends`;
      }
      const comparison = witness && (await compareWithWitness(replay, witness, this.#pace));
      if (comparison === 'different') {
        return `leads to other keys than the member has${base.file === undefined ? '' : `: ${notOfCluster}`}`;
      }
      if (comparison === 'unreachable') {
        return `leads to revision ${replay.store.revision}, which is not in the history of the member that responds, so the result cannot be verified`;
      }
      if (comparison === undefined && kinship !== 'shared') {
        return 'has no write in common with the log: it may be of another cluster, or from before a restore';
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
      const lack =
        present.revision === revision ? undefined : await rewind({ present, revision, keys, log, pace });
      const attempt = lack === undefined ? { keys, isCompared: false } : lacks[lack];
      return this.#finish(present, attempt, { kind: 'present' }, "etcd's own history");
    });
  }

  async #finish(
    { backend }: Base,
    attempt: Attempt,
    origin: MomentOrigin,
    name: string,
  ): Promise<SavedMoment | undefined> {
    if (typeof attempt === 'string') {
      this.#reasons.push(`${name} ${attempt}`);
      return undefined;
    }
    const { keys, isCompared } = attempt;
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

const lacks = {
  leases: 'has the keys of that moment, but some of their leases have ended, and no log shows their TTLs',
  users: 'has the keys of that moment, but no log proves that the users and roles are still the same',
} as const;
