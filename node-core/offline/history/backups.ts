/**
 * Snapshots of the cluster. A snapshot within the WAL's reach can be a base, and any snapshot has the values
 * of unchanged keys.
 */

import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { checkHash, hasHash } from '../../formats/checksum/snapshot-hash.js';
import { toBytes } from '../../formats/schema/byte-string.js';
import { decodeRevisionKey, encodeRevisionKey } from '../../formats/schema/revision-key.js';
import { isDefect } from '../../shared/expected-error.js';
import { Cluster as Membership } from '../../storage/membership/cluster.js';
import { type DatabaseFile, openDatabaseFile } from '../open/database-file.js';
import { FileBackend } from '../open/file-backend.js';
import type { Names } from '../salvage/names.js';
import type { BackupFault, LogProgress } from './log-history.js';
import { type Base, readBase } from './solver/base.js';
import { type Cluster, type LiveKeys, readRange } from './solver/live-keys.js';

export interface Backup {
  readonly file: DatabaseFile;
  readonly backend: FileBackend;
  /**
   * The revision of its newest write that a live key still has. A restore uses revisions a second time, so later writes
   * may be of the history that it discarded.
   */
  sharedRevision: number;
  /** Undefined until something is taken from it: a directory has many backups, and the check reads a whole file. */
  isSound?: boolean;
}

/** Both histories may have the same write by chance, so several are compared. */
export const comparedWrites = 8;

const hashFaults = { right: undefined, none: 'unchecked', wrong: 'damaged', ragged: 'damaged' } as const;

/** A backup that is missing, damaged, or of another history is skipped, so the WAL's gaps remain. */
export class Backups {
  readonly #paths: readonly string[];
  readonly #memberId: bigint;
  readonly #cluster: Cluster;
  readonly #names: Names;
  readonly #onProgress: (progress: LogProgress) => void;
  readonly #opened: Backup[] = [];
  #isOpen = false;

  /** @param memberId the member whose log is read */
  constructor(
    paths: readonly string[],
    memberId: bigint,
    cluster: Cluster,
    names: Names,
    onProgress: (progress: LogProgress) => void,
  ) {
    this.#paths = paths;
    this.#memberId = memberId;
    this.#cluster = cluster;
    this.#names = names;
    this.#onProgress = onProgress;
  }

  /** Opens the files, and compares them with the live keys. There is no backup before the first call. */
  async open(live: LiveKeys, signal: AbortSignal | undefined): Promise<void> {
    if (this.#isOpen) {
      return;
    }
    this.close();
    for (const path of this.#paths) {
      signal?.throwIfAborted();
      const file = unlessUnreadable(() => openDatabaseFile(path));
      let backup: Backup | undefined;
      try {
        backup = file && (await this.#compare(file, live));
      } finally {
        if (backup === undefined) {
          file?.close();
        } else {
          this.#opened.push(backup);
        }
      }
      if (backup === undefined) {
        this.#cluster.onBackupFault?.({ path, reason: file === undefined ? 'unreadable' : 'foreign' });
      }
    }
    this.#isOpen = true;
  }

  /** Lists the backups whose last entry is in a range, oldest first. */
  listWithin(fromIndex: number, toIndex: number): Backup[] {
    const indexOf = ({ backend }: Backup) => backend.consistent.index;
    return this.#opened
      .filter((backup) => indexOf(backup) >= Math.max(1, fromIndex) && indexOf(backup) <= toIndex)
      .sort((one, other) => indexOf(one) - indexOf(other));
  }

  listFirst(count: number): Backup[] {
    return this.#opened.slice(0, count);
  }

  readBase(backup: Backup): Base | undefined {
    const { file, backend } = backup;
    return this.#isSound(backup)
      ? unlessUnreadable(() => readBase(file.database, this.#names, backend.consistent.index))
      : undefined;
  }

  /** @param base the backup that the WAL continues: all of its writes are of this history */
  find(key: Uint8Array, modRevision: number, base: Backup | undefined): KeyValue | undefined {
    const rank = ({ file }: Backup) => (hasHash(file.sizeBytes) ? 0 : 1);
    for (const backup of this.#opened.toSorted((one, other) => rank(one) - rank(other))) {
      const isShared = backup === base || modRevision <= backup.sharedRevision;
      const kv = isShared ? findVersion(backup, key, modRevision) : undefined;
      if (kv !== undefined && this.#isSound(backup)) {
        return kv;
      }
    }
    return undefined;
  }

  close(): void {
    for (const { file } of this.#opened.splice(0)) {
      file.close();
    }
  }

  #isSound(backup: Backup): boolean {
    if (backup.isSound !== false) {
      const reason = this.#findFault(backup);
      backup.isSound = reason === undefined || reason === 'unchecked';
      if (reason !== undefined) {
        this.#cluster.onBackupFault?.({ path: backup.file.path, reason });
      }
    }
    return backup.isSound;
  }

  /** A job may overwrite the file while an inspector has it open. */
  #findFault({ file, isSound }: Backup): BackupFault['reason'] | undefined {
    if (unlessUnreadable(file.isUnchanged) !== true) {
      return 'changed';
    }
    if (isSound === true) {
      return undefined;
    }
    const totalBytes = file.sizeBytes;
    const hash = unlessUnreadable(() =>
      checkHash(file, (share) =>
        this.#onProgress({ readBytes: share * totalBytes, totalBytes, isOfBackup: true }),
      ),
    );
    return hash === undefined ? 'unreadable' : hashFaults[hash];
  }

  /** A backup must have each live key that is not newer than itself. Samples of all ages stand for them. */
  async #compare(file: DatabaseFile, live: LiveKeys): Promise<Backup | undefined> {
    const backend = unlessUnreadable(() => new FileBackend(file));
    const revision = unlessUnreadable(() => readLastRevision(file));
    if (backend === undefined || revision === undefined) {
      return undefined;
    }
    const witnesses = [...live.samples.values(), ...(await this.#readNewest(live, revision))].filter(
      ({ modRevision }) => modRevision <= revision,
    );
    const sharedRevision = Math.max(0, ...witnesses.map(({ modRevision }) => modRevision));
    const backup = { file, backend, sharedRevision };
    // A backup that is older than all live keys agrees with any cluster, so its members decide.
    const isOwn =
      witnesses.length > 0
        ? witnesses.every((kv) => hasVersion(backup, kv))
        : unlessUnreadable(() => this.#mayListMember(backend));
    return isOwn === true ? backup : undefined;
  }

  #mayListMember(backend: FileBackend): boolean {
    const members = new Membership(backend).members();
    return members.length === 0 || members.some(({ id }) => id === this.#memberId);
  }

  /** Reads the live keys that were written last up to a revision. */
  async #readNewest(live: LiveKeys, revision: number): Promise<KeyValue[]> {
    const { keys } = this.#names;
    const newest = live.keys.listNewest(keys.count, revision, comparedWrites);
    const responses = newest.map((key) => readRange(this.#cluster, { key: toBytes(keys.at(key)) }));
    return (await Promise.all(responses)).flatMap(({ kvs }) => kvs);
  }
}

function readLastRevision({ database }: DatabaseFile): number {
  const last = database.findBucket('key')?.lastKey();
  return last === undefined ? 0 : decodeRevisionKey(last).main;
}

function hasVersion(backup: Backup, { key, createRevision, modRevision, version, value }: KeyValue): boolean {
  const kv = findVersion(backup, key, modRevision);
  return (
    kv?.createRevision === createRevision && kv.version === version && Buffer.compare(kv.value, value) === 0
  );
}

/** A damaged file has no versions. */
export function findVersion({ backend }: Backup, key: Uint8Array, modRevision: number): KeyValue | undefined {
  const [start, end] = [
    encodeRevisionKey(modRevision, 0, false),
    encodeRevisionKey(modRevision + 1, 0, false),
  ];
  return unlessUnreadable(() => {
    for (const entry of backend.range('key', { start, end })) {
      const kv = KeyValue.decode(entry.value);
      if (!decodeRevisionKey(entry.key).tombstone && Buffer.compare(kv.key, key) === 0) {
        return { ...kv, key, value: new Uint8Array(kv.value) };
      }
    }
    return undefined;
  });
}

function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isDefect(error)) {
      throw error;
    }
    return undefined;
  }
}
