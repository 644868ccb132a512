import type { GuardedFile } from '../files/guarded-file.js';
import { writeChunks } from '../files/write-chunks.js';
import type { Bucket, ListedObject } from '../s3/bucket.js';

/** One connection to S3 carries less than 100 MB/s, so ranges are read side by side. */
const connections = 4;
const rangeBytes = 64 << 20;

/**
 * Copies an object into a file. No write is pending when it settles.
 * @param onProgress gets the number of bytes so far
 * @throws S3Error, the errors of the file system, and the reason of the bucket's signal
 */
export async function downloadObject(
  bucket: Bucket,
  object: ListedObject,
  target: GuardedFile,
  onProgress: (bytes: number) => void = () => undefined,
): Promise<void> {
  const errors: unknown[] = [];
  let [nextStart, doneBytes] = [0, 0];
  const readRange = async function* (start: number): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of bucket.read(object, start, Math.min(start + rangeBytes, object.bytes))) {
      if (errors.length > 0) {
        return;
      }
      doneBytes += chunk.length;
      onProgress(doneBytes);
      yield chunk;
    }
  };
  const copyRanges = async (): Promise<void> => {
    while (nextStart < object.bytes && errors.length === 0) {
      const start = nextStart;
      nextStart += rangeBytes;
      await writeChunks(readRange(start), target, start);
    }
  };
  await Promise.all(
    Array.from({ length: connections }, () => copyRanges().catch((error) => errors.push(error))),
  );
  if (errors.length > 0) {
    throw errors[0];
  }
}
