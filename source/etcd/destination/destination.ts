import type { GuardedFile } from '../files/guarded-file.js';
import type { ClusterIdentity } from '../identity/compare-clusters.js';
import type { KeyComparison } from '../identity/compare-keys.js';
import type { SnapshotLabel } from '../snapshots/age.js';
import type { Backup } from '../snapshots/keep-backups.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import type { KeyCount } from '../snapshots/retention.js';
import type { SnapshotFile } from '../snapshots/snapshot-file.js';
import type { Fingerprint } from './fingerprint.js';

/** A snapshot that is complete, but not stored yet. */
export interface Draft extends SnapshotLabel {
  readonly bytes: number;
  /** Stored as a fingerprint, so that a later save can compare itself with this snapshot. */
  readonly identity?: ClusterIdentity;
  /** Set if the requested name must stay with an older snapshot. */
  readonly name?: string | undefined;
  /** Set for a backup of `--dir`. It replaces nothing, and its name depends on its contents. */
  readonly backup?: {
    /** Used only where a name can be claimed atomically. Many S3 servers ignore a conditional write. */
    readonly shortName: string;
    readonly uniqueName: string;
  };
}

export type OpenSnapshot = Pick<SnapshotFile, 'database'>;

/** Gets the plaintext of a stored snapshot, which is open only during the call. */
export type OnStored<T> = (stored: Stored<T>, snapshot: OpenSnapshot) => Promise<void>;

/** `quick` may use a fingerprint in place of the backup's pages. */
export type ReadDepth = 'quick' | 'full';

/** What a stored backup shows of its cluster, apart from its name. */
export type StoredIdentity =
  | { readonly kind: 'database'; readonly identity: ClusterIdentity }
  | ({ readonly kind: 'fingerprint' } & Fingerprint)
  /** The backup is gone, is damaged, or is encrypted and has no usable fingerprint. */
  | { readonly kind: 'name-only' }
  /** `reason` is a clause that says why the file cannot be read. */
  | { readonly kind: 'unreadable'; readonly reason: string };

export interface Stored<T> {
  readonly draft: T;
  readonly path: string;
  /** The stored size, which includes the encryption. */
  readonly bytes: number;
  /** A sentence that says why the stored bytes were not compared with the draft. */
  readonly doubt?: string | undefined;
}

export interface DestinationOptions extends Task {
  /** The public keys to encrypt to. Empty for plaintext. */
  readonly recipients: readonly string[];
}

/** A directory or an S3 prefix that takes snapshots. Each method throws an ExpectedError, or the reason of the signal. */
export interface Destination {
  /** An absolute path or a URL. */
  readonly location: string;
  /** Refuses a snapshot of this size if there is no room for it, before the cluster is asked for it. */
  requireRoom(bytes: number): Promise<void>;
  /**
   * Stores what `fill` writes into an empty, private file. Nothing is left after a failure.
   * @param name its name, unless the draft has one
   */
  save<T extends Draft>(
    name: string,
    fill: (file: GuardedFile) => Promise<T>,
    onStored?: OnStored<T>,
  ): Promise<Stored<T>>;
  /** Returns undefined if the name is free, and no label unless this program has stored a label. */
  find(name: string): Promise<{ readonly label: SnapshotLabel | undefined } | undefined>;
  /**
   * Removes what killed saves have left.
   * @param isOwn chooses the uploads by the name that they would get
   * @returns a sentence for each problem
   */
  removeAbandoned(nowMs: number, isOwn: (name: string) => boolean): Promise<readonly string[]>;
  listBackups(): Promise<readonly Backup[]>;
  readIdentity(backup: Backup, reading: ReadDepth): Promise<StoredIdentity>;
  /** Missing where it would take a download. Returns undefined for a backup that is encrypted, damaged or gone. */
  compareKeys?(
    backup: Backup,
    later: OpenSnapshot & { readonly keys: number },
  ): Promise<KeyComparison | undefined>;
  countKeys(backup: Backup): Promise<KeyCount>;
  /** Asks `judgeBackup`. With `checksHash`, it also compares the SHA-256 where that needs no download and no private key. */
  isDamaged(backup: Backup, checksHash: boolean): Promise<boolean>;
  /** Returns false for something that has only the name of a backup. It stays. */
  remove(backup: Backup): Promise<boolean>;
}
