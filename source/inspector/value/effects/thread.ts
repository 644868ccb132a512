// Starts the thread that analyses or compares large values, and collects its response piece by piece.

import { setImmediate as turn } from 'node:timers/promises';
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { InvariantError } from '../../../base/errors/invariant-error.js';
import type { Comparison, ValuePair } from '../../../keyspace/values/content.js';
import type {
  TextDocument,
  TextDocuments,
  TextFormat,
  ValueNature,
} from '../../../keyspace/values/document.js';

/** Source code of the thread, inserted by the build. Without a build, the thread loads `worker.ts`. */
declare const __ETCDSCOPE_VALUE_WORKER__: string | undefined;

export type Job =
  | { readonly kind: 'nature'; readonly key: ByteString; readonly value: Uint8Array }
  | ({ readonly kind: 'comparison'; readonly key: ByteString } & ValuePair);

export type PreparedPart =
  /** Part of a document's text. */
  | { readonly kind: 'text'; readonly text: string }
  /** Sent after the last part of a document's text. */
  | { readonly kind: 'lines'; readonly format: TextDocument['format']; readonly starts: Uint32Array }
  /** Sent last. */
  | { readonly kind: 'nature'; readonly nature: ValueNature }
  | { readonly kind: 'compared'; readonly isSecret: boolean };

type LastPart = Exclude<PreparedPart, { readonly kind: 'text' | 'lines' }>;

/** The documents that the thread made, and its last message. */
interface ThreadResult {
  readonly documents: readonly TextDocument[];
  readonly last: LastPart;
}

/** Memory limit. A value that needs more, perhaps a hostile value, is shown as bytes. */
const resourceLimits = { maxOldGenerationSizeMb: 768 };

function startThread(options: WorkerOptions): Worker {
  return typeof __ETCDSCOPE_VALUE_WORKER__ === 'string'
    ? new Worker(__ETCDSCOPE_VALUE_WORKER__, { ...options, eval: true })
    : new Worker(new URL('./worker.ts', import.meta.url), options);
}

/** Rejects when the thread fails or ends. The rejection is ignored while nothing waits for the thread. */
function watchFailure(worker: Worker): Promise<never> {
  const { promise, reject } = Promise.withResolvers<never>();
  worker.once('error', reject).once('exit', () => reject(new ExpectedError('the thread ended early')));
  promise.catch(() => {});
  return promise;
}

function requestPart(worker: Worker, failure: Promise<never>): Promise<PreparedPart> {
  const { promise, resolve } = Promise.withResolvers<PreparedPart>();
  worker.once('message', resolve);
  worker.postMessage('next');
  return Promise.race([promise, failure]);
}

/**
 * Copies a value before it is sent, because a part of a larger buffer would be sent with all of the buffer.
 */
const copyValue = (value: Uint8Array | undefined): Uint8Array<ArrayBuffer> | undefined =>
  value === undefined ? undefined : new Uint8Array(value);

/** @throws Error if the thread fails, or was stopped by the signal. */
async function runOnThread(
  job: Job,
  values: readonly Uint8Array<ArrayBuffer>[],
  signal: AbortSignal,
): Promise<ThreadResult> {
  signal.throwIfAborted();
  const transferList = values.map(({ buffer }) => buffer);
  const worker = startThread({ workerData: job, transferList, resourceLimits });
  const stop = (): void => void worker.terminate();
  signal.addEventListener('abort', stop, { once: true });
  worker.unref();
  try {
    return await collectParts(worker);
  } finally {
    signal.removeEventListener('abort', stop);
    stop();
  }
}

async function collectParts(worker: Worker): Promise<ThreadResult> {
  const failure = watchFailure(worker);
  const documents: TextDocument[] = [];
  let pieces: string[] = [];
  for (;;) {
    const part = await requestPart(worker, failure);
    switch (part.kind) {
      case 'text':
        pieces.push(part.text);
        break;
      case 'lines':
        documents.push({ kind: 'text', format: part.format, text: pieces.join(''), starts: part.starts });
        pieces = [];
        break;
      case 'nature':
      case 'compared':
        return { documents, last: part };
    }
    // Key presses have their turn between two parts.
    await turn();
  }
}

/**
 * Analyses a large value on a thread, and makes its documents in all formats.
 * @throws Error if the thread fails, or was stopped by the signal.
 */
export async function prepareValue(
  { key, value }: { readonly key: ByteString; readonly value: Uint8Array },
  signal: AbortSignal,
): Promise<ValueNature> {
  const copy = new Uint8Array(value);
  const { documents, last } = await runOnThread({ kind: 'nature', key, value: copy }, [copy], signal);
  if (last.kind !== 'nature') {
    throw new InvariantError('the thread sent an unexpected response');
  }
  return { ...last.nature, documents: groupByFormat(documents) };
}

function groupByFormat(documents: readonly TextDocument[]): TextDocuments {
  const made = new Map<TextFormat, TextDocument>();
  for (const document of documents) {
    if (document.format !== 'diff') {
      made.set(document.format, document);
    }
  }
  return made;
}

/**
 * Compares two large values on a thread.
 * @throws Error if the thread fails, or was stopped by the signal.
 */
export async function compareValues(
  key: ByteString,
  pair: ValuePair,
  signal: AbortSignal,
): Promise<Pick<Comparison, 'document' | 'isSecret'>> {
  const [before, after] = [copyValue(pair.before), copyValue(pair.after)];
  const copies = [before, after].filter((value) => value !== undefined);
  const { documents, last } = await runOnThread({ kind: 'comparison', key, before, after }, copies, signal);
  if (last.kind !== 'compared') {
    throw new InvariantError('the thread sent an unexpected response');
  }
  return { document: documents[0], isSecret: last.isSecret };
}
