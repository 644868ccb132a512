/** Finds keys of a database without reading all of it. */

import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { type ByteString, fromBytes } from '../../../node-core/formats/schema/byte-string.js';
import { decodeRevisionKey } from '../../../node-core/formats/schema/revision-key.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { SnapshotFile } from './snapshot-file.js';

/** A disk that has to seek for each page reads this much in about a second. */
const readBytes = 512 << 10;

/**
 * Returns the keys that were written last and still exist, the newest first. Changes are stored in the order of their
 * revisions, so the rest of the file is older and cannot delete or change these keys.
 * @throws CorruptDatabaseError, and other errors for changes that are not etcd's
 */
export async function readNewestKeys(file: Pick<SnapshotFile, 'database'>): Promise<readonly KeyValue[]> {
  const changes = await (await openDatabase(file.database)).findBucket('key');
  // A restore with `--bump-revision` writes a change without a key.
  const seen = new Set<ByteString>(['']);
  const keys: KeyValue[] = [];
  for (const { key, value } of (await changes?.lastEntries(readBytes)) ?? []) {
    const stored = KeyValue.decode(value);
    const name = fromBytes(stored.key);
    if (!seen.has(name) && !decodeRevisionKey(key).tombstone) {
      keys.push(stored);
    }
    seen.add(name);
  }
  return keys;
}
