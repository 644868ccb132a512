/** The request for a salvage of damaged files, and its result. Both travel between processes as JSON. */

export interface SalvageOptions {
  /** Snapshots that may serve as a base for the WAL, newest first. They may be compressed, damaged or of another cluster. */
  readonly backups: readonly string[];
  /** True to serve the keys that only unreachable pages have. They may have been deleted long ago. */
  readonly includesGuesses: boolean;
  /** True to salvage only what cannot be read otherwise, or fails its SHA-256. A search for hidden damage takes several times as long. */
  readonly isFallback?: boolean | undefined;
}

/**
 * - `proven`: the key has the value of its last write up to `lastEntry`, and a checksum covers that value.
 * - `unverified`: no file shows a later write, but only a record without a checksum has the value.
 * - `stale`: it may have been changed or deleted since it had this value. If only the WAL has the value, the files may
 *   not show whether etcd accepted that write.
 * - `lost`: it is known to have existed, and its value is gone.
 * - `guessed`: only an unreachable page has it.
 */
export type KeyState = 'proven' | 'unverified' | 'stale' | 'lost' | 'guessed';

export type KeyCounts = Readonly<Record<KeyState, number>>;

export interface SalvageSource {
  readonly kind: 'database' | 'previous-transaction' | 'received-snapshot' | 'backup' | 'log' | 'pages';
  readonly path: string;
  /** Its contribution, such as "entries 21 to 134". */
  readonly detail: string;
}

/** Keys are strings of bytes (latin1), and hostile. */
export interface Salvage {
  /** Sentences that name each damage, with its file. */
  readonly damage: readonly string[];
  /** The sources that were used, the base first. */
  readonly sources: readonly SalvageSource[];
  /** Sentences that say why a better source could not be used. */
  readonly rejected: readonly string[];
  /** True if the base shows no damage, and the WAL has every entry after it. Each key is then proven or unverified. */
  readonly isComplete: boolean;
  /** True if the keys were pieced together, not replayed on a sound base. Revisions and versions may then be estimates. */
  readonly isRenumbered: boolean;
  /** The index of the last entry that the result has. No file can show that there was no later entry. */
  readonly lastEntry: number;
  /** Sentences about losses that no key names: unknown keys of a lost page, writes after the WAL's end, users, leases. */
  readonly doubts: readonly string[];
  /** True if the result has authentication off, because root is lost, or the record of it is lost and root exists. */
  readonly hasLostAuth?: true;
  readonly counts: KeyCounts;
  /** The counts by the key up to its last `/`. Beyond 10,000 directories, the rest is counted under ''. */
  readonly directories: readonly (KeyCounts & { readonly directory: string })[];
  /** The first 10,000 keys of each state, sorted. */
  readonly keys: Readonly<Record<Exclude<KeyState, 'proven'>, readonly string[]>>;
}
