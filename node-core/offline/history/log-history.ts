/** The past of a cluster as a member's write-ahead log shows it. All data here can pass between threads. */

import type { RangeRequest, RangeResponse, StatusResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { KeyRange } from '../../storage/mvcc/key-range.js';

/** Reads the cluster that the WAL belongs to, or the server of its data directory. Values are as stored. */
export type ReadLive = (request: Partial<RangeRequest>) => Promise<RangeResponse>;

/** Asks the member that `ReadLive` reads. Its Raft indexes tie a live revision to an entry of the WAL. */
export type ReadStatus = () => Promise<StatusResponse>;

export interface LivePorts {
  readonly readLive: ReadLive;
  readonly readStatus: ReadStatus;
  /** True if authentication is known to be off. etcd may log a failed login for it, so it is the last resort. */
  isAuthOff(): Promise<boolean>;
  onBackupFault?(backup: BackupFault): void;
}

export interface LogProgress {
  readonly readBytes: number;
  readonly totalBytes: number;
  /** True while the bytes come from a backup whose SHA-256 is checked. */
  readonly isOfBackup?: boolean;
}

/** A `foreign` backup contradicts the live keys. Only an `unchecked` backup is used: it has no SHA-256. */
export interface BackupFault {
  readonly path: string;
  readonly reason: 'unreadable' | 'foreign' | 'damaged' | 'changed' | 'unchecked';
}

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: LogProgress) => void) | undefined;
}

/** The revisions that were read so far. */
export interface Reach {
  /**
   * The oldest revision at which `range` responds. `changes` begins with the next. Without a base, plain puts are
   * counted backward from the present. That count stops at an entry that may or may not have changed a key, such as
   * the deletion of a key that is older than the WAL.
   */
  readonly oldestRevision: number;
  readonly newestRevision: number;
  /** False while older parts of the WAL are unread. */
  readonly isWhole: boolean;
  /** True if the history has read as many bytes as it may, so that older parts stay unread. */
  readonly isAtLimit?: boolean;
  /** Once all is read: the number of requests up to `oldestRevision` that may have changed keys. */
  readonly unplacedWrites?: number;
  /** The state from which the replay began, if there is one. The history after it has no gaps. */
  readonly base: { readonly revision: number; readonly backup: string | undefined } | undefined;
  /** The time of the last write to the oldest file. It shows about how far unread files go back. */
  readonly oldestFileEndMs?: number | undefined;
}

/** All that a response lacks. Whatever is not listed here is exact. */
export interface Gaps {
  /** The first keys that existed, and whose value was written before the WAL begins. */
  readonly withoutValue: readonly Uint8Array[];
  readonly withoutValueCount: number;
  /** The first keys of which the WAL does not show whether they existed, or with which value. */
  readonly undecided: readonly Uint8Array[];
  readonly undecidedCount: number;
  /** The number of later revisions that may have deleted keys of the range which the WAL never names. */
  readonly unnamedDeletions: number;
}

/** A key that was put or deleted. `createRevision` and `version` are 0 where they are not known. */
export interface LoggedChange {
  readonly isDeletion: boolean;
  readonly kv: KeyValue;
  /** The key before the change. Its value is only there if it was asked for. Without it, an unknown lease is 0. */
  readonly previous: KeyValue | 'absent' | 'unknown';
}

export interface LoggedRevision {
  readonly revision: number;
  /** The index of the entry that made it. */
  readonly index: number;
  /** etcd's user, or the common name of the client's certificate. Empty if the entry has none. */
  readonly user: string;
  readonly isLeaseEnd: boolean;
  /** Each is proven, in etcd's order. */
  readonly changes: readonly LoggedChange[];
  /** False if the revision may have changed more keys of the range than these. */
  readonly isComplete: boolean;
  /** A range that the revision has deleted, if that may have had keys which the WAL never names. */
  readonly blindRange?: KeyRange;
  /** The number of changes that `revisionLimit` has left out. */
  readonly omittedChanges?: number;
}

export interface ChangesRequest {
  readonly key: Uint8Array;
  /** As in a range request. */
  readonly rangeEnd: Uint8Array;
  /** Both are included. */
  readonly fromRevision: number;
  readonly toRevision: number;
  /** `keys` is `none` with every `previous` unknown, which halves the size of a page. */
  readonly values: 'keys' | 'none' | 'new' | 'both';
  /** Ends the page after about this many changes, if it does not end earlier. */
  readonly limit?: number;
  /** A revision with more changes has only its first and its last changes, this many together. */
  readonly revisionLimit?: number;
  /** True to read no older entries for what the page lacks. It may then have more holes and unknown values. */
  readonly isPreview?: boolean;
  /** True to ask etcd for no previous value that the WAL lacks, because each costs a request. It is then unknown. */
  readonly isPreviousOptional?: boolean;
}

export interface PastRangeRequest extends Partial<RangeRequest>, Pick<ChangesRequest, 'isPreview'> {
  /** True to get the keys whose last put is proven, but not its revision, with a `modRevision` of 0. Else they are undecided. */
  readonly withUnplaced?: boolean;
}

export interface PastRange extends Pick<ChangesPage, 'isPartial'> {
  readonly response: RangeResponse;
  readonly gaps: Gaps;
}

/** A bounded part of the changes. */
export interface ChangesPage {
  /** Ascending. Revisions that are known to have changed nothing in the range are left out. */
  readonly revisions: readonly LoggedRevision[];
  /** Revisions of this page whose changes could not be proven, ascending. Both ends are included. */
  readonly holes: readonly { readonly fromRevision: number; readonly toRevision: number }[];
  /** In a page that begins at the reach of the whole log: the older entries that may have deleted keys of the range. */
  readonly unplacedDeletions?: number;
  /** True for a preview to which older entries or newer live keys may add. */
  readonly isPartial?: boolean;
  /** The `fromRevision` of the next page. Undefined after the last. */
  readonly nextRevision: number | undefined;
}

/** An entry or a file of the WAL that changes no key, but tells what happened or when. */
export type LogMark = {
  readonly index: number;
  /** True before the oldest proven revision, which the mark then has in place of its own. */
  readonly isUnplaced?: boolean;
} & (
  | { readonly kind: 'election'; readonly term: number }
  /** `startedMs` is the member's own clock, from its request ids. Request ids hold the low 16 bits of its id. */
  | {
      readonly kind: 'start';
      readonly memberBits: number;
      readonly name: string | undefined;
      readonly startedMs: number;
    }
  | { readonly kind: 'alarm'; readonly alarm: string; readonly memberId: bigint; readonly isRaised: boolean }
  | {
      readonly kind: 'membership';
      readonly change: 'added' | 'learner-added' | 'promoted' | 'removed' | 'updated';
      readonly memberId: bigint;
      /** True if the WAL does not show whether etcd accepted the request. */
      readonly isRequestOnly?: boolean;
    }
  /** `index` is the last entry of a file, which was written at `modifiedMs` or before. */
  | { readonly kind: 'file-end'; readonly modifiedMs: number }
);

/**
 * Each call reads as much of the WAL as it needs, newest first, and what etcd has appended since the last
 * call. Calls reject with an ExpectedError if the WAL cannot be read, or belongs to another cluster.
 */
export interface LogHistory {
  /** Reads back to a revision, or to the beginning of the WAL if that comes first. 0 reads all of it. */
  reach(revision: number, options?: ReadOptions): Promise<Reach>;
  /**
   * Responds as etcd would have before its compaction, in ascending order of keys. Keys without a known value
   * are only in counts and in `keysOnly` responses; undecided keys are in none. Undefined if the WAL does not
   * reach that far.
   */
  range(request: PastRangeRequest, options?: ReadOptions): Promise<PastRange | undefined>;
  /** Revisions before the WAL's reach are a hole. */
  changes(request: ChangesRequest, options?: ReadOptions): Promise<ChangesPage>;
  /** The marks since a revision, ascending. Each has the revision that was the newest then, or the nearest known. */
  marks(
    fromRevision: number,
    options?: ReadOptions,
  ): Promise<readonly (LogMark & { readonly revision: number })[]>;
  close(): Promise<void>;
}
