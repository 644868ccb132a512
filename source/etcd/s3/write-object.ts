import { createHash } from 'node:crypto';
import { dropPeriod } from '../../base/text/sentence.js';
import type { Upload } from './bucket.js';
import type { Request, Requester } from './requester.js';
import { S3Error } from './s3-error.js';
import { escapeXml, textOf } from './xml.js';

/** S3 takes up to 10,000 parts of at least 5 MiB. Half of that number leaves room for a wrong estimate. */
const partBytesMin = 8 << 20;
const partsPlanned = 5_000;
const concurrency = 4;
/** The process waits this long for the abort after SIGTERM. */
const abortMs = 2_500;

type Write = Pick<Request, 'key' | 'verb' | 'permission'>;

export async function writeObject(requester: Requester, key: string, upload: Upload): Promise<void> {
  const write: Write = { key, verb: 'written', permission: 's3:PutObject' };
  const metadata = Object.entries(upload.metadata ?? {}).map(([name, value]) => [
    `x-amz-meta-${name}`,
    value,
  ]);
  const headers = { 'Content-Type': 'application/octet-stream', ...Object.fromEntries(metadata) };
  const reader = new PartReader(upload.chunks);
  const partBytes = Math.max(partBytesMin, Math.ceil(upload.bytes / partsPlanned));
  try {
    const first = await reader.fill(Buffer.allocUnsafe(partBytes));
    if (first.length < partBytes) {
      await requester.call({ ...write, method: 'PUT', ...withChecksum(first, headers) });
      return;
    }
    const begin: Request = { ...write, method: 'POST', query: { uploads: '' }, headers };
    const id = textOf(await requester.fetchDocument(begin, 'InitiateMultipartUploadResult'), 'UploadId');
    try {
      await completeUpload(requester, write, id, await sendParts(requester, write, id, reader, first));
    } catch (error) {
      throw await abortAfter(error, requester, key, id);
    }
  } finally {
    await reader.close();
  }
}

const withChecksum = (
  body: Uint8Array,
  headers: Request['headers'] = {},
): Pick<Request, 'body' | 'headers'> => ({
  body,
  headers: { ...headers, 'Content-MD5': createHash('md5').update(body).digest('base64') },
});

/** Each sender has one buffer. All have ended when this returns or throws. @returns the parts' ETags */
async function sendParts(
  requester: Requester,
  write: Write,
  uploadId: string,
  reader: PartReader,
  first: Buffer,
): Promise<readonly string[]> {
  const failure = new AbortController();
  const signal = AbortSignal.any([requester.signal, failure.signal]);
  const etags: string[] = [];
  let filling: Promise<unknown> = Promise.resolve();
  let filled = 1;
  const takePart = (buffer: Buffer): Promise<readonly [number, Buffer]> => {
    const index = filled++;
    const part = filling.then(async () => [index, await reader.fill(buffer)] as const);
    filling = part;
    return part;
  };
  const send = async (sender: number): Promise<void> => {
    const buffer = sender === 0 ? first : Buffer.allocUnsafe(first.length);
    let [index, body] = sender === 0 ? [0, first] : await takePart(buffer);
    while (body.length > 0) {
      const query = { partNumber: String(index + 1), uploadId };
      const { etag = '' } = await requester.call({
        ...write,
        method: 'PUT',
        query,
        signal,
        ...withChecksum(body),
      });
      etags[index] = etag;
      [index, body] = await takePart(buffer);
    }
  };
  await Promise.all(
    Array.from({ length: concurrency }, (_, sender) =>
      send(sender).catch((error: unknown) => failure.abort(error)),
    ),
  );
  signal.throwIfAborted();
  return etags;
}

async function completeUpload(
  requester: Requester,
  write: Write,
  uploadId: string,
  etags: readonly string[],
): Promise<void> {
  const parts = etags.map(
    (etag, index) => `<Part><PartNumber>${index + 1}</PartNumber><ETag>${escapeXml(etag)}</ETag></Part>`,
  );
  const body = Buffer.from(`<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`);
  const request: Request = {
    ...write,
    method: 'POST',
    query: { uploadId },
    ...withChecksum(body, { 'Content-Type': 'application/xml' }),
  };
  try {
    await requester.fetchDocument(request, 'CompleteMultipartUploadResult');
  } catch (error) {
    // The retry after a lost response finds the upload gone. The object's ETag shows whether it has these parts.
    const isGone = error instanceof S3Error && error.code === 'NoSuchUpload';
    const stored = isGone
      ? await requester.call({ ...write, method: 'HEAD' }).catch(() => undefined)
      : undefined;
    const digests = etags.map((etag) => Buffer.from(etag.replaceAll('"', ''), 'hex'));
    if (!stored?.etag?.includes(createHash('md5').update(Buffer.concat(digests)).digest('hex'))) {
      throw error;
    }
  }
}

export const createAbortRequest = (key: string, uploadId: string): Request => ({
  method: 'DELETE',
  key,
  query: { uploadId },
  verb: 'freed of an unfinished upload',
  permission: 's3:AbortMultipartUpload',
});

/** Aborts an upload, also after the signal. @returns the error, which says so if parts stay */
async function abortAfter(error: unknown, requester: Requester, key: string, id: string): Promise<unknown> {
  const isAborted = await requester
    .call({ ...createAbortRequest(key, id), signal: AbortSignal.timeout(abortMs) })
    .then(
      () => true,
      (failure: unknown) => failure instanceof S3Error && failure.code === 'NoSuchUpload',
    );
  return isAborted || !(error instanceof S3Error)
    ? error
    : new S3Error(
        `${dropPeriod(error.message)} (its parts stay until the upload is aborted, which failed, too).`,
        error.code,
        error.status,
      );
}

/** Copies a stream of chunks into buffers. */
class PartReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Returns the filled beginning of the buffer, which is shorter only at the end of the stream. */
  async fill(buffer: Buffer): Promise<Buffer> {
    let length = 0;
    while (length < buffer.length) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) {
          break;
        }
        this.#rest = next.value;
      }
      const piece = this.#rest.subarray(0, buffer.length - length);
      buffer.set(piece, length);
      length += piece.length;
      this.#rest = this.#rest.subarray(piece.length);
    }
    return buffer.subarray(0, length);
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
