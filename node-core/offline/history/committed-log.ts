import type { Entry } from '../../../proto/generated/raftpb.js';
import type { MemberIdentity } from '../../server/member.js';

/**
 * The committed entries of a member's log, which is read without locks while etcd appends, cuts and purges it. The
 * entries from `firstIndex` to `lastIndex` follow each other without a gap, and never change.
 */
export interface CommittedLog {
  readonly identity: MemberIdentity;
  /** The oldest entry that was scanned. It is above `lastIndex` while there is none. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** True once `firstIndex` is the first entry of a cluster that began without keys. */
  readonly hasBeginning: boolean;
  readonly scannedBytes: number;
  readonly totalBytes: number;
  /** For each scanned file, its last entry and its time of modification. */
  readonly fileEnds: readonly { readonly index: number; readonly modifiedMs: number }[];
  /** Scans the next older file. Returns false at the oldest, and at a gap or damage that older entries cannot bridge. */
  extendBack(): boolean;
  /** Scans what etcd has committed since the last call. Returns false if that does not continue the entries. */
  follow(): boolean;
  /** Reads the entries from `from` to `to`, both included. The data of each is valid until the next is read. */
  read(from: number, to: number): Generator<Entry, void>;
  close(): void;
}
