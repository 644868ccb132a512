import { crc32c } from '../../../../../node-core/formats/checksum/crc32c.js';
import { Snapshot } from '../../../../../proto/generated/raftpb.js';
import * as snappb from '../../../../../proto/generated/snappb.js';
import { MalformedMessageError } from '../../../../../proto/wire.js';
import { type ReadOptions, readMemberFile } from './file-access.js';
import type { MemberFile } from './member-files.js';

/** A `.snap` file that is intact. */
export interface RaftSnapshot {
  readonly index: number;
  readonly term: number;
}

/** A larger file has v2 data. Its name is believed, because its checksum would hold up the event loop. */
const checkedBytesMax = 32 << 20;

/** Returns the intact files, in the order of `files`. etcd passes over the others. */
export async function readRaftSnapshots(
  files: readonly MemberFile[],
  options: ReadOptions,
): Promise<readonly RaftSnapshot[]> {
  const snapshots: (RaftSnapshot | undefined)[] = [];
  for (const file of files) {
    snapshots.push(
      file.size > checkedBytesMax
        ? decodeName(file.path)
        : decodeSnapshot(await readMemberFile(file, options, (source) => source.read(0, source.size))),
    );
  }
  return snapshots.filter((snapshot) => snapshot !== undefined);
}

function decodeName(path: string): RaftSnapshot {
  const [, term = '', index = ''] = /(\w+)-(\w+)\.snap$/u.exec(path) ?? [];
  return { index: Number.parseInt(index, 16), term: Number.parseInt(term, 16) };
}

function decodeSnapshot(bytes: Uint8Array): RaftSnapshot | undefined {
  try {
    const { crc, data } = snappb.Snapshot.decode(bytes);
    const metadata = crc === crc32c(data) ? Snapshot.decode(data).metadata : undefined;
    return metadata && { index: metadata.index, term: metadata.term };
  } catch (error) {
    if (error instanceof MalformedMessageError) {
      return undefined;
    }
    throw error;
  }
}
