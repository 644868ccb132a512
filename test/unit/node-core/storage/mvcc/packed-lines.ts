import type { PackedIndex } from '../../../../../node-core/storage/mvcc/change-table.js';
import { IndexChunk } from '../../../../../node-core/storage/mvcc/index-chunk.js';

/** Returns a line for each key of an index: the key in hexadecimal, its changes, its version and its lease. */
export function listPackedKeys({ chunks }: PackedIndex): string[] {
  return chunks.flatMap((packed) => {
    const chunk = new IndexChunk(packed);
    return Array.from({ length: chunk.length }, (_, place) => {
      const record = chunk.recordAt(place);
      const history: string[] = [];
      record.forEachChange(0, Number.POSITIVE_INFINITY, (main, sub, tombstone) => {
        history.push(`${main}.${sub}${tombstone ? 't' : ''}`);
      });
      const key = Buffer.from(chunk.keyAt(place), 'latin1').toString('hex');
      return `${key} ${history.join(' ')} version ${record.version} lease ${packed.leases?.[place] ?? 0}`;
    });
  });
}
