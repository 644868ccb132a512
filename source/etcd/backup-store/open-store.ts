import { openHost } from '../../host/host-files.js';
import type { Bucket, BucketOptions } from '../s3/bucket.js';
import { parseS3Url } from '../s3/location.js';
import { openBucket } from '../s3/open-bucket.js';
import { describeSecretSettings, findHostSettings } from './host-stores.js';

/**
 * Opens the bucket of an `s3://` URL, with this host's settings if it uploads there. It makes no request yet.
 * @throws ExpectedError
 */
export async function openStore(
  url: string,
  options: BucketOptions,
): Promise<{ readonly bucket: Bucket; readonly key: string }> {
  const { bucket, key } = parseS3Url(url);
  const { environment } = options;
  const host = openHost(environment);
  const hasOwnSettings = ['ENDPOINT_URL', 'ENDPOINT_URL_S3', 'PROFILE', 'ACCESS_KEY_ID'].some(
    (name) => environment[`AWS_${name}`],
  );
  const [hostSettings, credentialsHint] = await Promise.all([
    findHostSettings(host, bucket).catch((error: unknown) => {
      // Wrong settings of the host must not keep the operator from the backups.
      if (!hasOwnSettings) {
        throw error;
      }
      return undefined;
    }),
    describeSecretSettings(host),
  ]);
  return { bucket: await openBucket(bucket, { hostSettings, credentialsHint, ...options }), key };
}
