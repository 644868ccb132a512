import type { ConfState } from '../../../proto/generated/raftpb.js';
import * as raftpb from '../../../proto/generated/raftpb.js';
import * as snappb from '../../../proto/generated/snappb.js';
import { crc32c } from '../../formats/checksum/crc32c.js';
import type { ClusterMember } from '../../storage/membership/member-json.js';
import { encodeMemberStore } from '../../storage/membership/member-store.js';

/** The position of a snapshot in the log, and the voters at that point. */
export interface SnapshotPlace {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
}

/** The name of the file, such as `0000000000000001-0000000000000003.snap`. */
export function raftSnapshotName({ index, term }: Pick<SnapshotPlace, 'index' | 'term'>): string {
  const hex = (number: number) => number.toString(16).padStart(16, '0');
  return `${hex(term)}-${hex(index)}.snap`;
}

/** Encodes the file that tells etcd where its log begins. etcd 3.4 and 3.5 read the members from it. */
export function encodeRaftSnapshot(place: SnapshotPlace, members: readonly ClusterMember[]): Uint8Array {
  const { index, term, confState } = place;
  const data = raftpb.Snapshot.encode({
    data: Buffer.from(encodeMemberStore(members)),
    metadata: raftpb.SnapshotMetadata.create({ index, term, confState }),
  });
  return snappb.Snapshot.encode({ crc: crc32c(data), data });
}
