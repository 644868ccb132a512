/** The hash of the whole database, for the maintenance service. */

import { crc32c } from '../../formats/checksum/crc32c.js';
import { type BucketName, bucketNames } from '../../formats/schema/buckets.js';
import type { Steps } from '../../ports/turns.js';
import type { BackendSnapshot } from '../../storage/backend/types.js';

const bytesPerStep = 128 * 1024;
const costPerEntryBytes = 1024;

/** Keys of the bucket `meta` that differ between members with the same data. etcd leaves them out. */
const ignored: readonly string[] = ['consistent_index', 'term'];

const encoder = new TextEncoder();
const decoder = new TextDecoder('latin1');

/** Computes etcd's Hash: CRC-32C over each bucket's name and then its keys and values, in order. */
export function* hashBackend(snapshot: BackendSnapshot): Steps<number> {
  let hash = 0;
  let bytes = 0;
  for (const bucket of bucketNames) {
    hash = crc32c(encoder.encode(bucket), hash);
    for (const { key, value } of snapshot.range(bucket, {})) {
      if (isIgnored(bucket, key)) {
        continue;
      }
      hash = crc32c(value, crc32c(key, hash));
      bytes += costPerEntryBytes + value.length;
      if (bytes > bytesPerStep) {
        bytes = 0;
        yield;
      }
    }
  }
  return hash;
}

function isIgnored(bucket: BucketName, key: Uint8Array): boolean {
  return bucket === 'meta' && ignored.includes(decoder.decode(key));
}
