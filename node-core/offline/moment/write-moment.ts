import { writeDatabase } from '../../formats/bbolt/writer.js';
import { hashInSteps } from '../../formats/checksum/snapshot-hash.js';
import { bucketNames } from '../../formats/schema/buckets.js';
import { encodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import { momentMark } from '../../formats/schema/moment-mark.js';
import type { DiskFile } from '../../ports/disk.js';
import { createReader } from '../open/database-file.js';
import { storePosition } from '../replay/store-position.js';
import type { MomentBackend } from './moment-backend.js';
import type { MomentKeys } from './moment-keys.js';
import type { Pace } from './pace.js';

/** An empty file, open for reading and writing. */
export interface MomentFile extends DiskFile {
  readonly handle: { readonly fd: number };
}

/**
 * Writes a snapshot with these keys, and the other buckets of the backend.
 * @returns the size of the file
 */
export async function writeMoment(
  backend: MomentBackend,
  keys: MomentKeys,
  file: MomentFile,
  pace: Pace,
): Promise<number> {
  updateMeta(backend, keys.compactRevision);
  const buckets = bucketNames.map((name) => ({
    name,
    entries: name === 'key' ? keys.read('writing the snapshot') : backend.range(name, {}),
  }));
  const bytes = await writeDatabase(file, buckets);
  await file.write(momentMark.offset, momentMark.bytes);
  const hash = await pace.run(
    'hashing the snapshot',
    hashInSteps({ read: createReader(file.handle.fd), sizeBytes: bytes }),
  );
  await file.write(bytes, hash);
  return bytes + hash.length;
}

function updateMeta(backend: MomentBackend, compactRevision: number): void {
  storePosition(backend);
  if (compactRevision > 0) {
    backend.put('meta', metaKeys.finishedCompaction, encodeCompactRevision(compactRevision));
  }
}
