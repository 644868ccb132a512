import type { GuardedFile } from '../files/guarded-file.js';
import type { SnapshotLabel } from '../snapshots/age.js';
import type { Backup } from '../snapshots/keep-backups.js';
import type { Task } from '../snapshots/restore-snapshot.js';
import type { KeyCount } from '../snapshots/retention.js';

/** A snapshot that is complete, but not stored yet. */
export interface Draft extends SnapshotLabel {
  readonly bytes: number;
  /** The name that it gets, if that depends on its contents. */
  readonly name?: string;
}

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
  /** Refuses a snapshot of this size that does not fit on its way, before the cluster is asked for it. */
  requireRoom(bytes: number): Promise<void>;
  /**
   * Stores what `fill` writes into an empty, private file. Nothing is left after a failure.
   * @param name its name, unless the draft has one
   */
  save<T extends Draft>(name: string, fill: (file: GuardedFile) => Promise<T>): Promise<Stored<T>>;
  /** Returns undefined if the name is free, and no label unless this program has stored one. */
  find(name: string): Promise<{ readonly label: SnapshotLabel | undefined } | undefined>;
  /**
   * Removes what killed saves have left.
   * @param isOwn chooses the uploads by the name that they would get
   * @returns a sentence for each problem
   */
  removeAbandoned(nowMs: number, isOwn: (name: string) => boolean): Promise<readonly string[]>;
  /** Lists the backups of all clusters. */
  listBackups(): Promise<readonly Backup[]>;
  countKeys(backup: Backup): Promise<KeyCount>;
  /** Returns false for something that has only the name of a backup. It stays. */
  remove(backup: Backup): Promise<boolean>;
}
