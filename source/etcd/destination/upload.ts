/** Stores an object, and proves that it has the bytes that were sent. */

import { randomUUID } from 'node:crypto';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { Bucket, StoredObject, Upload } from '../s3/bucket.js';
import { formatS3Url } from '../s3/location.js';
import { S3Error } from '../s3/s3-error.js';
import { ArchiveError } from '../snapshots/errors.js';
import { type Digest, digestChunks } from './draft.js';

/** Two hosts may save under one name that the user gave. This entry of the metadata tells their objects apart. */
const idField = 'etcdscope-upload';

export interface Uploaded extends Digest {
  readonly key: string;
  readonly id: string;
}

/** Gets the number of bytes so far. */
type OnProgress = (bytes: number) => void;

/** @throws S3Error, the errors of the chunks, and the reason of the bucket's signal */
export async function uploadObject(
  bucket: Bucket,
  key: string,
  upload: Upload,
  onProgress: OnProgress = () => undefined,
): Promise<Uploaded> {
  const id = randomUUID();
  const metadata = { ...upload.metadata, [idField]: id };
  const digest = await digestChunks(upload.chunks, onProgress, (chunks) =>
    bucket.write(key, { ...upload, chunks, metadata }),
  );
  return { ...digest, key, id };
}

/**
 * Reads the object back and compares its SHA-256. An object that differs is removed, and an object that
 * cannot be read stays.
 * @returns a sentence if it could not be compared
 * @throws ArchiveError if it differs or is missing, and the reason of the bucket's signal
 */
export async function checkObject(
  bucket: Bucket,
  { key, id, sha256 }: Uploaded,
  onProgress: OnProgress = () => undefined,
): Promise<string | undefined> {
  const url = safeText(formatS3Url({ bucket: bucket.name, key }));
  try {
    const object = await bucket.stat(key);
    if (object === undefined) {
      throw new ArchiveError(`${url} is missing after its upload, so nothing was saved: check the store.`);
    }
    // An object without an id counts as ours, because a store may drop the metadata.
    const isOfOtherSave = (stored: StoredObject | undefined): boolean =>
      stored?.metadata[idField] !== undefined && stored.metadata[idField] !== id;
    if (!isOfOtherSave(object) && (await digestChunks(bucket.read(object), onProgress)).sha256 === sha256) {
      return undefined;
    }
    // The other save may also have come between the two requests.
    if (isOfOtherSave(object) || isOfOtherSave(await bucket.stat(key))) {
      return `${url} was not checked, because another save has replaced it: give each host its own name, or use --dir`;
    }
  } catch (error) {
    if (error instanceof S3Error) {
      return `the upload is complete, but was not read back: ${dropPeriod(error.message)}`;
    }
    throw error;
  }
  const outcome = await bucket.remove(key).then(
    () => 'so it was removed: check the store',
    () => 'and cannot be removed: remove it, and check the store',
  );
  throw new ArchiveError(`${url} has other bytes than were sent, ${outcome}.`);
}
