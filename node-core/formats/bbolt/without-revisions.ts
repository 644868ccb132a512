import { defaultPageBytes, pageFlag, pageHeaderBytes, readMeta, readPageHeader } from './format.js';
import type { ReadAt } from './read-at.js';

const pageBytesMin = 512;

/**
 * Reads a stream of a database of any size into memory, without the leaves of etcd's bucket `key`. All other buckets
 * can be read from the result. A page that was left out reads as zeros.
 */
export async function readWithoutRevisions(
  chunks: AsyncIterable<{ readonly blob: Uint8Array }>,
): Promise<ReadAt> {
  const pages = new Map<number, Uint8Array>();
  let pageBytes = defaultPageBytes;
  let pending = Buffer.alloc(0);
  let id = 0;
  let lastKeptId = 0;
  for await (const { blob } of chunks) {
    pending = Buffer.concat([pending, blob]);
    if (id === 0) {
      pageBytes = Math.max(pageBytesMin, readMeta(pending)?.pageBytes ?? defaultPageBytes);
    }
    for (; pending.length >= pageBytes; pending = pending.subarray(pageBytes), id += 1) {
      const page = pending.subarray(0, pageBytes);
      // Each page is judged alone, because a free page has an outdated header.
      const header = readPageHeader(page);
      if (header.id === id && !(header.flags === pageFlag.leaf && hasRevisionKey(page))) {
        lastKeptId = Math.max(lastKeptId, id + header.overflow);
      }
      if (id <= lastKeptId) {
        pages.set(id, Uint8Array.from(page));
      }
    }
  }
  const size = id * pageBytes;
  return {
    size,
    async read(offset, length) {
      const first = Math.floor(offset / pageBytes);
      const count = Math.ceil(Math.min(size, offset + length) / pageBytes) - first;
      const parts = Array.from(
        { length: count },
        (_, index) => pages.get(first + index) ?? new Uint8Array(pageBytes),
      );
      return Buffer.concat(parts).subarray(offset % pageBytes, (offset % pageBytes) + length);
    },
  };
}

/** A revision has 17 bytes, or 18 for a deletion. It begins with a zero byte, unlike the name of a user or a role. */
function hasRevisionKey(leaf: Buffer): boolean {
  const position = pageHeaderBytes + leaf.readUInt32LE(pageHeaderBytes + 4);
  const keyBytes = leaf.readUInt32LE(pageHeaderBytes + 8);
  return (keyBytes === 17 || keyBytes === 18) && leaf[position] === 0 && leaf[position + 8] === 0x5f;
}
