import type { IncomingMessage } from 'node:http';
import { safeText } from '../../base/text/safe-text.js';
import type { ListedObject } from './bucket.js';
import { formatS3Url } from './location.js';
import { AttemptError, createBackoff, type Request, type Requester } from './requester.js';
import { S3Error } from './s3-error.js';

/** Reads a range of an object. After a cut it asks for the rest, for as long as that makes progress. */
export async function* readObject(
  requester: Requester,
  bucket: string,
  object: ListedObject,
  [start, end]: readonly [number, number],
): AsyncGenerator<Uint8Array, void> {
  const { key } = object;
  const request: Request = { method: 'GET', key, verb: 'read', permission: 's3:GetObject' };
  let backoff = createBackoff();
  let etag: string | undefined;
  let isWithConsumer = false;
  for (let offset = start; offset < end;) {
    try {
      const response = await requester.attempt({
        ...request,
        headers: { Range: `bytes=${offset}-${end - 1}` },
      });
      etag ??= response.headers.etag;
      const range = parseRange(response);
      if (response.headers.etag !== etag || range.bytes !== object.bytes || range.start !== offset) {
        response.destroy();
        const cause =
          range.start === offset
            ? 'it was replaced meanwhile; retry'
            : 'the server ignores ranges; copy it to a disk with another client';
        throw new S3Error(`${safeText(formatS3Url({ bucket, key }))} cannot be read: ${cause}.`);
      }
      for await (const chunk of response) {
        const wanted: Uint8Array = chunk.subarray(0, end - offset);
        offset += wanted.length;
        backoff = createBackoff();
        isWithConsumer = true;
        yield wanted;
        isWithConsumer = false;
        if (wanted.length < chunk.length) {
          return;
        }
      }
      if (offset < end) {
        throw new AttemptError({ status: undefined, code: 'ECONNRESET', message: '' });
      }
    } catch (error) {
      // A stream throws the error of its destination into its source.
      if (isWithConsumer) {
        throw error;
      }
      await requester.waitToRetry(request, error, backoff);
    }
  }
}

/** Returns where the body begins, and the size of the whole object. */
function parseRange({ headers }: IncomingMessage): { readonly start: number; readonly bytes: number } {
  const [, start = '0', bytes = headers['content-length']] =
    /^bytes (\d+)-\d+\/(\d+)$/u.exec(headers['content-range'] ?? '') ?? [];
  return { start: Number(start), bytes: Number(bytes) };
}
