/** Copies a file to an object, or an object to a file, as the commands do: `s3-copy SOURCE TARGET`. */

import { open } from 'node:fs/promises';
import { downloadObject } from '../../../source/etcd/backup-store/download.js';
import { openStore } from '../../../source/etcd/backup-store/open-store.js';
import { readChunks } from '../../../source/etcd/destination/draft.js';
import { checkObject, uploadObject } from '../../../source/etcd/destination/upload.js';
import { guardHandle } from '../../../source/etcd/files/guarded-file.js';
import { guardPath } from '../../../source/etcd/files/write-guard.js';
import { isS3Url } from '../../../source/etcd/s3/location.js';

const [source = '', target = '', check] = process.argv.slice(2);
const { signal } = new AbortController();
const { bucket, key } = await openStore(isS3Url(source) ? source : target, {
  environment: process.env,
  signal,
});
if (isS3Url(source)) {
  const object = await bucket.stat(key);
  if (object === undefined) {
    throw new Error(`${source} is missing`);
  }
  await downloadObject(bucket, object, guardHandle(await open(target, 'w'), await guardPath(target)));
} else {
  const file = await open(source);
  const uploaded = await uploadObject(bucket, key, {
    chunks: readChunks({ handle: file }, signal),
    bytes: (await file.stat()).size,
  });
  if (check !== undefined && (await checkObject(bucket, uploaded)) !== undefined) {
    throw new Error(`${target} was not read back`);
  }
}
process.exit(0);
