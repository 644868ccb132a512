/** The `.snap` files in `member/snap`. Each tells etcd where its WAL continues, and who the members were there. */

import { type ConfState, Snapshot, SnapshotMetadata } from '../../proto/generated/raftpb.js';
import * as snappb from '../../proto/generated/snappb.js';
import { crc32c } from './checksum/crc32c.js';
import type { ClusterMember } from './membership/member-json.js';
import { unlessMalformed } from './unless-malformed.js';
import { encodeMemberStore } from './v2-store.js';

/** The last entry that a snapshot covers. */
export interface SnapshotPosition {
  readonly index: number;
  readonly term: number;
}

export interface SnapshotPlace extends SnapshotPosition {
  readonly confState: ConfState;
}

export interface SnapshotContents extends SnapshotPosition {
  readonly confState: ConfState | undefined;
  /** The input of `parseV2Store`. */
  readonly storeBytes: Uint8Array;
}

/** The name of the file, such as `0000000000000001-0000000000000003.snap`. */
export function raftSnapshotName({ index, term }: SnapshotPosition): string {
  const hex = (number: number) => number.toString(16).padStart(16, '0');
  return `${hex(term)}-${hex(index)}.snap`;
}

/** Picks the `.snap` files from the names in a directory. The newest comes first, as etcd tries them. */
export function findRaftSnapshots(
  names: readonly string[],
): (SnapshotPosition & { readonly file: string })[] {
  return names
    .filter((name) => /^[0-9a-f]{16}-[0-9a-f]{16}\.snap$/u.test(name))
    .sort()
    .reverse()
    .map((file) => ({ file, term: Number.parseInt(file, 16), index: Number.parseInt(file.slice(17), 16) }));
}

/** etcd 3.4 and 3.5 read the members from this file. */
export function encodeRaftSnapshot(place: SnapshotPlace, members: readonly ClusterMember[]): Uint8Array {
  const data = Snapshot.encode({
    data: Buffer.from(encodeMemberStore(members)),
    metadata: SnapshotMetadata.create(place),
  });
  return snappb.Snapshot.encode({ crc: crc32c(data), data });
}

/** Returns undefined for a file that etcd skips: it is empty, malformed, or has a wrong checksum (etcd: snap.Read). */
export function decodeRaftSnapshot(bytes: Uint8Array): SnapshotContents | undefined {
  return unlessMalformed(() => {
    const { crc, data } = snappb.Snapshot.decode(bytes);
    if (crc === 0 || crc !== crc32c(data)) {
      return undefined;
    }
    const { metadata, data: storeBytes } = Snapshot.decode(data);
    return metadata && { ...metadata, storeBytes };
  });
}
