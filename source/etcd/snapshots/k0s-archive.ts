/** Reads the snapshot in a backup of k0s: a tar archive with gzip, whose first file is `etcd-snapshot.db`. */

import { pipeline } from 'node:stream';
import zlib from 'node:zlib';

export const tarHeaderBytes = 512;
const entryName = 'etcd-snapshot.db\0';

/** Returns the size of the snapshot after this tar header. Undefined for the beginning of any other data. */
export function measureK0sSnapshot(beginning: Uint8Array): number | undefined {
  const header = Buffer.from(beginning.subarray(0, tarHeaderBytes)).toString('latin1');
  const size = /^[0-7]+/u.exec(header.slice(124, 136))?.[0];
  return header.startsWith(entryName) && header.startsWith('ustar', 257) && size !== undefined
    ? Number.parseInt(size, 8)
    : undefined;
}

/** Unpacks the rest of the archive too, so that gzip compares its checksum. */
export async function* extractK0sSnapshot(
  packed: AsyncIterable<Uint8Array>,
  bytes: number,
  options: zlib.ZlibOptions,
): AsyncGenerator<Uint8Array, void> {
  let offset = -tarHeaderBytes;
  // The loop gets the errors of the pipeline.
  for await (const piece of pipeline(packed, zlib.createGunzip(options), () => undefined)) {
    const part = piece.subarray(Math.max(0, -offset), Math.max(0, bytes - offset));
    offset += piece.length;
    if (part.length > 0) {
      yield part;
    }
  }
}
