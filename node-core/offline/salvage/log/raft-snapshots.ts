/** Reads the `.snap` files of a member. */

import { join } from 'node:path';
import { type ConfState, Snapshot } from '../../../../proto/generated/raftpb.js';
import * as snappb from '../../../../proto/generated/snappb.js';
import { crc32c } from '../../../formats/checksum/crc32c.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import type { ClusterMember } from '../../../storage/membership/member-json.js';
import { decodeMemberStore } from '../../../storage/membership/member-store.js';
import type { SourceFiles } from '../files.js';

export interface RaftSnapshot {
  readonly path: string;
  /** From the name of the file, as is the term. */
  readonly index: number;
  readonly term: number;
  /** Undefined if the file is damaged. */
  readonly contents:
    | { readonly confState: ConfState | undefined; readonly members: readonly ClusterMember[] }
    | undefined;
}

/** etcd keeps five. */
const snapshotsMax = 16;
/** Only data of the v2 API makes a file larger than a few kilobytes. */
const snapshotBytesMax = 64 << 20;

/** @returns the newest first */
export function readRaftSnapshots(
  files: SourceFiles,
  directory: string,
  names: readonly string[],
): RaftSnapshot[] {
  return names
    .flatMap((name) => {
      const [, term, index] = /^([0-9a-f]{16})-([0-9a-f]{16})\.snap$/u.exec(name) ?? [];
      return term === undefined || index === undefined
        ? []
        : [
            {
              path: join(directory, name),
              index: Number.parseInt(index, 16),
              term: Number.parseInt(term, 16),
            },
          ];
    })
    .sort((one, other) => other.index - one.index)
    .slice(0, snapshotsMax)
    .map((snapshot) => {
      const file = files.open(snapshot.path);
      const bytes = file.read(0, Math.min(file.sizeBytes, snapshotBytesMax));
      files.close([file]);
      return { ...snapshot, contents: unlessMalformed(() => decodeContents(bytes)) };
    });
}

function decodeContents(bytes: Uint8Array): RaftSnapshot['contents'] {
  const { crc, data } = snappb.Snapshot.decode(bytes);
  if (data.length === 0 || crc !== crc32c(data)) {
    return undefined;
  }
  const snapshot = Snapshot.decode(data);
  const members = decodeMemberStore(Buffer.from(snapshot.data).toString());
  return { confState: snapshot.metadata?.confState, members };
}
