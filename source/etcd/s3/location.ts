import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';

/** An object, or a prefix of objects. */
export interface S3Location {
  readonly bucket: string;
  /** Without a leading slash; empty for the whole bucket. */
  readonly key: string;
}

export const isS3Url = (path: string): boolean => /^s3:\/\//iu.test(path);

/**
 * Parses `s3://BUCKET/KEY`. As in the AWS CLI, the key is taken literally: `%`, `?` and `#` are characters of it.
 * @throws ExpectedError
 */
export function parseS3Url(url: string): S3Location {
  const [, bucket = '', key = ''] = /^s3:\/\/([^/]*)\/?(.*)$/isu.exec(url) ?? [];
  if (/^s3:\/\/[^/]*:.*@/isu.test(url)) {
    throw new ExpectedError(
      'an S3 URL takes no credentials: write s3://BUCKET/PREFIX, and set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.',
    );
  }
  if (!/^[a-z\d][\w.-]{0,254}$/iu.test(bucket)) {
    throw new ExpectedError(
      `${safeText(url)} names no bucket: write s3://BUCKET/PREFIX, and name the server in AWS_ENDPOINT_URL.`,
    );
  }
  return { bucket, key };
}

export const formatS3Url = ({ bucket, key }: S3Location): string => `s3://${bucket}/${key}`;

export const toDirectoryPrefix = (key: string): string => (key === '' || key.endsWith('/') ? key : `${key}/`);
