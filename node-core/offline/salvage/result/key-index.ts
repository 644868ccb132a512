import type { PackedIndex } from '../../../storage/mvcc/change-table.js';
import { ChunkPacker } from '../../../storage/mvcc/chunk-packer.js';
import type { KeyRecord } from '../../../storage/mvcc/key-record.js';
import type { Names } from '../names.js';

export interface IndexedKey {
  readonly record: KeyRecord;
  /** Id in `Names`. */
  readonly lease: number;
}

/** Makes the index of a store from the keys in memory. That saves reading all changes again. */
export function packIndex(
  { keys, leases }: Names,
  find: (key: number) => IndexedKey | undefined,
  onProgress: (share: number) => void,
): PackedIndex {
  const packer = new ChunkPacker();
  let newestRevision = 0;
  let done = 0;
  for (const key of keys.sort()) {
    done += 1;
    onProgress(done / keys.count);
    const found = find(key);
    if (found !== undefined) {
      const { view, start, length } = keys.locate(key);
      packer.add(view, start, length, found.record, leases.at(found.lease));
      newestRevision = Math.max(newestRevision, found.record.main);
    }
  }
  return { chunks: packer.finish(), newestRevision };
}
