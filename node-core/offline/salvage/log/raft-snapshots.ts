import { join } from 'node:path';
import type { ConfState } from '../../../../proto/generated/raftpb.js';
import type { ClusterMember } from '../../../formats/membership/member-json.js';
import { decodeRaftSnapshot, findRaftSnapshots } from '../../../formats/raft-snapshot.js';
import { listV2MemberIds, parseV2Store, readV2Member } from '../../../formats/v2-store.js';
import type { SourceFiles } from '../files.js';

export interface RaftSnapshot {
  readonly path: string;
  /** The index and the term come from the file name. */
  readonly index: number;
  readonly term: number;
  /** Undefined if the file is damaged. */
  readonly contents:
    | { readonly confState: ConfState | undefined; readonly members: readonly ClusterMember[] }
    | undefined;
}

/** etcd keeps five `.snap` files. */
const snapshotsMax = 16;
/** Only data of the v2 API makes a file larger than a few kilobytes. */
const snapshotBytesMax = 64 << 20;

/** @returns the newest first */
export function readRaftSnapshots(
  files: SourceFiles,
  directory: string,
  names: readonly string[],
): RaftSnapshot[] {
  return findRaftSnapshots(names)
    .sort((one, other) => other.index - one.index)
    .slice(0, snapshotsMax)
    .map(({ file: name, index, term }) => {
      const path = join(directory, name);
      const file = files.open(path);
      const snapshot = decodeRaftSnapshot(file.read(0, Math.min(file.sizeBytes, snapshotBytesMax)));
      files.close([file]);
      const store = snapshot && parseV2Store(snapshot.storeBytes);
      const members = listV2MemberIds(store).map((id) => readV2Member(store, id));
      return { path, index, term, contents: snapshot && { confState: snapshot.confState, members } };
    });
}
