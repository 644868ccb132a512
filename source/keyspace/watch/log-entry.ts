import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import type { Rating } from '../../kubernetes/objects/facets.js';

/** Bytes that the log keeps of a value that is too large to be kept whole. */
export const headBytes = 256;
/** Larger values are not kept whole, because a few of them would leave no room for others. */
export const wholeBytesMax = 32_768;

/** The facts that etcd stores next to a key's value. `lease` is 0n if the key has none. */
export type KeyFacts = Readonly<Omit<KeyValue, 'key' | 'value'>>;

export interface ChangeWords {
  /** At least one part, such as `status Pending→Running` or `node none→n2`. */
  readonly parts: readonly string[];
  /** The rating of each part. Left out if no part has one. */
  readonly ratings?: readonly (Rating | 'routine' | undefined)[];
  /** The field of each rated part, such as `restarts` or the type of a condition. */
  readonly fields?: readonly (string | undefined)[];
  /** The probable writer of the change; empty if that is not known. */
  readonly writer: string;
}

/** Facts that are found by reading a change's values. That takes long, so they are kept once they are known. */
export interface ChangeNotes {
  /** The writer of the change; empty if no writer was found. */
  writer?: string;
  /** Set if the WAL shows that the change bypassed the API server. `writer` is then the client's name. */
  isBypass?: true;
  /** Set if neither value is a Kubernetes object or holds a secret. Only the key can then make the change secret. */
  isPlain?: true;
  /** `words` is undefined if nothing can be said about the change. */
  described?: { readonly words: ChangeWords | undefined };
  /** The description without credentials. */
  masked?: { readonly words: ChangeWords | undefined };
}

/** One change of one key, as far as the log keeps it. Times are wall time in milliseconds. */
export interface LoggedChange {
  readonly kind: 'change';
  readonly type: 'created' | 'updated' | 'deleted';
  readonly atMs: number;
  readonly key: ByteString;
  readonly revision: number;
  /** Facts of the key after the change; undefined for a deletion. */
  readonly now: KeyFacts | undefined;
  /** Facts of the key before the change; undefined if there was no key, or the server did not send them. */
  readonly was: KeyFacts | undefined;
  /** Bytes of the new value; undefined for a deletion. */
  readonly size: number | undefined;
  /** The beginning of the new value; empty for a deletion. */
  readonly head: Uint8Array;
  /** The whole previous and new value; undefined if there is none or it is too large to keep. */
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
  /** The noise rule that the change matches; undefined if there is none. */
  readonly noise: string | undefined;
  /**
   * Set if the change happened before the watch began. `atMs` is then the time at which it was read, because
   * etcd does not store when a change happened.
   */
  readonly isReplayed?: true;
  /** For a change from the write-ahead log: the last time that the WAL shows before it. */
  readonly writtenAfterMs?: number | undefined;
  /** Set if the object matched the selectors of the watch before this change, and no longer does. */
  readonly hasLeft?: true;
  /** Set if the history broke after this change, so that its revision may now belong to another change. */
  readonly isBeforeBreak?: true;
  readonly notes: ChangeNotes;
}

/** The first entry of a log that has earlier changes. It says how far back they go. */
export interface LogEdge {
  readonly kind: 'edge';
  /** The time at which the changes were read. */
  readonly atMs: number;
  /** The log has the changes after this revision. */
  readonly revision: number;
  /** The estimated time of that revision. Undefined without a clock. */
  readonly sinceMs: number | undefined;
  /** A clause that says why no older changes can be read. Undefined if they can. */
  readonly limit: string | undefined;
}

/** An event of the watch itself. */
export type LoggedMark =
  | {
      readonly kind: 'started';
      readonly atMs: number;
      /** Changes after this revision are new. */
      readonly revision: number;
      readonly endpoint: string;
      /** The revision from which earlier changes are read again. */
      readonly since?: number;
      /** True if no change follows, because a file is shown. */
      readonly isFile?: true;
    }
  /** A remark about the changes that come from the write-ahead log. It is folded with the changes of the rule `noise`. */
  | { readonly kind: 'history'; readonly atMs: number; readonly text: string; readonly noise?: string }
  | LogEdge
  | { readonly kind: 'reset'; readonly atMs: number; readonly discontinuity: Discontinuity }
  | { readonly kind: 'cut'; readonly atMs: number; readonly reason: string }
  | {
      readonly kind: 'reconnected';
      readonly atMs: number;
      readonly revision: number;
      readonly endpoint: string;
      /** False if revisions were lost after all. */
      readonly nothingLost: boolean;
    }
  | {
      readonly kind: 'hole';
      readonly atMs: number;
      readonly fromRevision: number;
      readonly toRevision: number;
      /** A sentence that says why the write-ahead log does not have them, if it was asked. */
      readonly reason?: string | undefined;
    };

export type LogEntry = LoggedChange | LoggedMark;

/** True for a mark at which changes are missing, or may be. */
export const isGap = (entry: LogEntry): entry is Extract<LoggedMark, { kind: 'hole' | 'reset' }> =>
  entry.kind === 'hole' || entry.kind === 'reset';
