import { basename } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Bucket, ListedObject } from '../s3/bucket.js';
import { S3Error } from '../s3/s3-error.js';
import type { BackupSource } from '../snapshots/judge-backup.js';

/** The facts of a sound database are in about ten pages. The last value may have some megabytes. */
const usualLimits = { requests: 42, bytes: 16 << 20 };
const packedBytesMax = 2 << 20;

/** Reads an object with range requests, and keeps the responses. A read throws S3Error, also beyond the limits. */
export function openObjectSource(bucket: Bucket, object: ListedObject, limits = usualLimits): BackupSource {
  const ranges: { readonly start: number; readonly end: number; readonly data: Promise<Buffer> }[] = [];
  let bytes = 0;
  const request = (start: number, end: number) => {
    bytes += end - start;
    if (ranges.length > limits.requests || bytes > limits.bytes) {
      throw new S3Error('its revision is not in a few pages');
    }
    const range = { start, end, data: buffer(bucket.read(object, start, end)) };
    ranges.push(range);
    return range;
  };
  const read = async (offset: number, length: number): Promise<Uint8Array> => {
    const end = Math.min(offset + length, object.bytes);
    if (end <= offset) {
      return new Uint8Array(0);
    }
    const { start, data } =
      ranges.find((each) => each.start <= offset && end <= each.end) ?? request(offset, end);
    return (await data).subarray(offset - start, end - start);
  };
  return { name: basename(object.key), size: object.bytes, read, packedBytesMax };
}
