/** Signs, sends and retries the requests to one bucket. */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { XmlElement } from '@rgrove/parse-xml';
import aws4 from 'aws4';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { debugLog, msSince } from '../../base/debug/debug-log.js';
import { minuteMs } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { createRoute, type Route } from './agent.js';
import type { BucketOptions, Credentials } from './bucket.js';
import type { CredentialSource } from './credentials.js';
import { describeFailure, type Failure, isTransient } from './failure.js';
import { readText, sendHttp } from './http.js';
import { formatS3Url } from './location.js';
import { S3Error } from './s3-error.js';
import { isRegion, locateBucket, type Target } from './target.js';
import { parseDocument, textOf } from './xml.js';

export interface Request {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';
  /** The key or prefix that messages name. */
  readonly key: string;
  /** True if the request goes to the bucket, not to the key. */
  readonly isForBucket?: boolean;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Completes "… cannot be": `listed`. */
  readonly verb: string;
  readonly permission: string;
  /** Replaces the bucket's signal. */
  readonly signal?: AbortSignal;
}

export interface DocumentResponse {
  readonly document: XmlElement;
  readonly headers: IncomingHttpHeaders;
}

/** A failed attempt. It is thrown only inside `Requester.retry`. */
export class AttemptError extends Error {
  readonly failure: Failure;
  readonly retryAfterMs: number;

  constructor(failure: Failure, retryAfterMs = 0) {
    super(failure.code);
    this.failure = failure;
    this.retryAfterMs = retryAfterMs;
  }
}

/** The failures of a request since it last made progress. */
export interface Backoff {
  failures: number;
  firstAtMs: number;
}

export const createBackoff = (): Backoff => ({ failures: 0, firstAtMs: 0 });

const idleMs = 30_000;
/** A server that has never responded probably has a wrong address, so it gets less time. */
const firstContact = { idleMs: 10_000, attempts: 3 };
const pauseMs = { first: 100, most: 10_000 };
/** The SDKs' threshold. S3 refuses a request from 15 minutes on. */
const skewMaxMs = 4 * minuteMs;
/** One correction for the region, one for the clock, and one to spare. */
const correctionsMax = 3;

export class Requester {
  readonly signal: AbortSignal;
  readonly #bucket: string;
  readonly #credentials: CredentialSource;
  readonly #route: Route;
  readonly #retryMs: number;
  readonly #attemptsMax: number;
  #target: Target;
  #clockOffsetMs = 0;
  #hasResponded = false;

  constructor(bucket: string, target: Target, credentials: CredentialSource, options: BucketOptions) {
    this.signal = options.signal;
    this.#bucket = bucket;
    this.#target = target;
    this.#credentials = credentials;
    this.#route = createRoute(
      locateBucket(bucket, target),
      { ...target.host, ca: target.ca },
      options.environment,
    );
    this.#retryMs = options.retryMs ?? minuteMs;
    this.#attemptsMax = Number(options.environment['AWS_MAX_ATTEMPTS']) || Number.POSITIVE_INFINITY;
  }

  /** Returns the headers of a response whose body does not matter. */
  call(request: Request): Promise<IncomingHttpHeaders> {
    return this.retry(request, async () => {
      const response = await this.attempt(request);
      await readText(response);
      return response.headers;
    });
  }

  /** Returns a response's document, whose root element must have this name. */
  async fetchDocument(request: Request, root: string): Promise<XmlElement> {
    return (await this.fetchWithHeaders(request, root)).document;
  }

  fetchWithHeaders(request: Request, root: string): Promise<DocumentResponse> {
    return this.retry(request, async () => {
      const response = await this.attempt(request);
      const document = parseDocument(await readText(response));
      // rclone's server leaves out the suffix.
      if (document?.name.replace(/Result$/u, '') !== root.replace(/Result$/u, '')) {
        throw new AttemptError(toFailure(response, document, await this.#credentials.read()));
      }
      return { document, headers: response.headers };
    });
  }

  /** Runs `work` until it succeeds. @throws S3Error, and the reason of the signal */
  async retry<T>(request: Request, work: () => Promise<T>): Promise<T> {
    for (const backoff = createBackoff(); ;) {
      try {
        return await work();
      } catch (error) {
        await this.waitToRetry(request, error, backoff);
      }
    }
  }

  /** Waits with exponential backoff and jitter, or throws if the error is final. */
  async waitToRetry(request: Request, error: unknown, backoff: Backoff): Promise<void> {
    const signal = request.signal ?? this.signal;
    signal.throwIfAborted();
    const code = error instanceof S3Error ? undefined : errorCode(error);
    const failed = code === undefined ? error : new AttemptError({ status: undefined, code, message: '' });
    if (!(failed instanceof AttemptError)) {
      throw error;
    }
    backoff.firstAtMs = backoff.failures === 0 ? performance.now() : backoff.firstAtMs;
    backoff.failures += 1;
    const longestMs = Math.min(pauseMs.most, pauseMs.first * 2 ** backoff.failures);
    const waitMs = Math.max(failed.retryAfterMs, longestMs * (0.5 + Math.random() / 2));
    const attemptsMax = Math.min(
      this.#attemptsMax,
      this.#hasResponded ? this.#attemptsMax : firstContact.attempts,
    );
    const isLate = performance.now() + waitMs - backoff.firstAtMs > this.#retryMs;
    if (!isTransient(failed.failure) || backoff.failures >= attemptsMax || isLate) {
      throw this.#explain(request, failed.failure);
    }
    debugLog?.event('s3-retry', { method: request.method, status: failed.failure.status, code });
    await pause(waitMs, undefined, { signal }).catch(() => signal.throwIfAborted());
  }

  /**
   * Returns a successful response. It is sent again only where the server names the right region or time.
   * @throws what `waitToRetry` takes
   */
  async attempt(request: Request): Promise<IncomingMessage> {
    for (let corrections = 0; ; corrections += 1) {
      const credentials = await this.#credentials.read();
      const [target, clockOffsetMs] = [this.#target, this.#clockOffsetMs];
      const response = await this.#send(request, credentials);
      const { statusCode = 0, headers } = response;
      this.#hasResponded = true;
      if (statusCode >= 200 && statusCode < 300) {
        return response;
      }
      const document = parseDocument(await readText(response));
      const region = String(headers['x-amz-bucket-region'] ?? textOf(document, 'Region'));
      const offsetMs = Date.parse(headers.date ?? '') - Date.now();
      const isMoved = statusCode <= 403 && isRegion(region) && region !== target.region;
      const isSkewed = statusCode <= 403 && Math.abs(offsetMs - clockOffsetMs) > skewMaxMs;
      if ((!isMoved && !isSkewed) || corrections === correctionsMax) {
        const retryAfterMs = 1_000 * (Number(headers['retry-after']) || 0);
        throw new AttemptError(toFailure(response, document, credentials), retryAfterMs);
      }
      this.#target = isMoved ? { ...target, region } : this.#target;
      this.#clockOffsetMs = isSkewed ? offsetMs : this.#clockOffsetMs;
    }
  }

  async #send(request: Request, { sessionToken, ...keys }: Credentials): Promise<IncomingMessage> {
    const { method, body } = request;
    const server = locateBucket(this.#bucket, this.#target);
    const path = server.pathname + (request.isForBucket ? '' : request.key.split('/').map(encode).join('/'));
    const query = Object.entries(request.query ?? {}).map(([name, value]) => `${name}=${encode(value)}`);
    const signed = aws4.sign(
      {
        service: 's3',
        region: this.#target.region,
        method,
        host: server.host,
        path: query.length === 0 ? path : `${path}?${query.join('&')}`,
        headers: {
          ...request.headers,
          'User-Agent': 'etcdscope',
          'X-Amz-Date': new Date(Date.now() + this.#clockOffsetMs).toISOString().replace(/[:-]|\.\d+/gu, ''),
          // The signature covers a body through its Content-MD5, which a bucket with Object Lock needs anyway.
          ...(body && { 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD', 'Content-Length': String(body.length) }),
        },
      },
      { ...keys, ...(sessionToken ? { sessionToken } : {}) },
    );
    const startMs = performance.now();
    const response = await sendHttp({
      server,
      method,
      path: signed.path ?? path,
      headers: Object.fromEntries(
        Object.entries(signed.headers ?? {}).map(([name, value]) => [name, String(value)]),
      ),
      body,
      agent: this.#route.agent,
      idleMs: this.#hasResponded ? idleMs : firstContact.idleMs,
      signal: request.signal ?? this.signal,
    });
    debugLog?.event('s3', { method, server: server.host, status: response.statusCode, ms: msSince(startMs) });
    return response;
  }

  #explain({ key, verb, permission }: Request, failure: Failure): S3Error {
    const bucket = this.#bucket;
    const server = safeText(locateBucket(bucket, this.#target).origin);
    const { origin } = this.#credentials;
    const [{ names }, { proxy }] = [this.#target, this.#route];
    const cause = describeFailure(failure, { server, bucket, origin, permission, proxy, names });
    const code = failure.status === undefined ? '' : failure.code;
    return new S3Error(
      `${safeText(formatS3Url({ bucket, key }))} cannot be ${verb}: ${cause}.`,
      code,
      failure.status,
      cause,
    );
  }
}

/** RFC 3986, as the signature needs it. */
const encode = (text: string): string =>
  encodeURIComponent(text.toWellFormed()).replace(
    /[!'()*]/gu,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  );

function toFailure(
  { statusCode }: IncomingMessage,
  document: XmlElement | undefined,
  credentials: Credentials,
): Failure {
  const error = document?.name === 'Error' ? document : undefined;
  const secrets = [credentials.sessionToken, credentials.secretAccessKey, credentials.accessKeyId];
  const mask = (text: string): string =>
    secrets.reduce<string>((masked, secret) => (secret ? masked.replaceAll(secret, '…') : masked), text);
  return {
    status: statusCode,
    code: textOf(error, 'Code').replace(/[^\w.].*/su, ''),
    message: mask(textOf(error, 'Message')),
  };
}
