import type { Salvage, SalvageOptions } from './salvage.js';

/** Says how to read the write-ahead log of a data directory. */
export interface LogOptions {
  /** etcd's `--wal-dir`. Without it, the WAL is in the data directory. */
  readonly directory?: string | undefined;
  /**
   * True to apply the entries after the last known commit, too. A follower learns of a commit only with the leader's
   * next message, so clients may have been told that these were written.
   */
  readonly includesUncertain?: boolean | undefined;
  /** True when the caller holds the lock of the data directory. The lock then does not mean that a server runs there. */
  readonly isLockedByCaller?: boolean | undefined;
  /**
   * Checks only this many of the entries that the database has, unless they show damage: checking a full log takes
   * many seconds. Without it, all are checked.
   */
  readonly checkedEntries?: number | undefined;
  /** Salvages etcd's files if they are damaged, instead of refusing them. */
  readonly salvage?: SalvageOptions | undefined;
}

/** The contents of a file or data directory that is served. */
export interface FileContents {
  readonly revision: number;
  /** The first revision whose changes are all there, because the history before it was compacted. */
  readonly firstRevision: number;
  /** When the file was last written, as wall time in milliseconds. A copy may have the time of the copying. */
  readonly writtenMs: number;
  /** The members of the cluster that the data is of. They are not asked. */
  readonly members: readonly { readonly name: string; readonly peerUrls: readonly string[] }[];
  /** Entries of the WAL that the database lacked. */
  readonly replayed: number;
  /**
   * Entries at the end of the WAL that are left out, because the cluster may not have accepted them. Only a majority of
   * the members, started on their data, can decide which of them count.
   */
  readonly uncertain: number;
  /** True if a member that starts on the data requires a login. */
  readonly isAuthEnabled?: boolean;
  /** True for a snapshot that matches its SHA-256. That is checked only with `LogOptions.salvage`. */
  readonly isVerified?: boolean | undefined;
  /** Set if the files are damaged, and `LogOptions.salvage` was given. */
  readonly salvage?: Salvage | undefined;
}

/** Asks the server of a file for the checksum of its data. */
export interface ChecksumRequest {
  /** A new database file that gets the data meanwhile. Without it, the served data must be such a file. */
  readonly saveTo?: string;
}
