import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { decryptGcm, type GcmSecret } from './decrypt.js';
import type { DecryptedBatch, GcmBatch } from './worker.js';

/** The program of the thread, set by the build. */
declare const __ETCDSCOPE_GCM_WORKER__: string | undefined;

interface Job {
  readonly secret: GcmSecret;
  readonly data: Uint8Array;
  readonly aad: Uint8Array;
  readonly resolve: (plaintext: Buffer | undefined) => void;
}

/** Starting the thread costs about as much as decrypting so many values. */
const valuesBeforeStart = 1_000;
/** With so many values waiting, the thread has enough to do, and the caller decrypts the next ones itself. */
const backlogMax = 500;

/**
 * Shares the values of a large table with a second thread. Node needs a new cipher object for each value of AES-GCM,
 * which takes twice as long as making its row.
 */
export class GcmThread {
  #worker: Worker | undefined;
  #isReady = false;
  #count = 0;
  #backlog = 0;
  #unsent: Job[] = [];
  /** The batches that the thread has, oldest first. */
  readonly #sent: Job[][] = [];

  /** Returns a promise only if the thread takes the value. It never rejects. */
  decrypt(
    secret: GcmSecret,
    data: Uint8Array,
    aad: Uint8Array,
  ): Buffer | undefined | Promise<Buffer | undefined> {
    this.#count += 1;
    if (this.#count === valuesBeforeStart && availableParallelism() > 1) {
      this.#start();
    }
    if (!this.#isReady || this.#backlog >= backlogMax) {
      this.#send();
      return decryptGcm(secret, data, aad);
    }
    this.#backlog += 1;
    return new Promise((resolve) => {
      if (this.#unsent.push({ secret, data, aad, resolve }) === 1) {
        queueMicrotask(() => this.#send());
      }
    });
  }

  #start(): void {
    this.#worker =
      typeof __ETCDSCOPE_GCM_WORKER__ === 'string'
        ? new Worker(__ETCDSCOPE_GCM_WORKER__, { eval: true })
        : new Worker(new URL('./worker.ts', import.meta.url));
    this.#worker.on('message', (result: DecryptedBatch) => this.#receive(result));
    this.#worker.on('error', () => this.#takeOver());
    this.#worker.unref();
  }

  #send(): void {
    const jobs = this.#unsent;
    if (jobs.length === 0) {
      return;
    }
    this.#unsent = [];
    this.#sent.push(jobs);
    const secrets = [...new Set(jobs.map(({ secret }) => secret))];
    const bytes = Buffer.allocUnsafeSlow(
      jobs.reduce((sum, { data, aad }) => sum + data.length + aad.length, 0),
    );
    const places: number[] = [];
    let end = 0;
    for (const { secret, data, aad } of jobs) {
      bytes.set(aad, end);
      bytes.set(data, end + aad.length);
      end += aad.length + data.length;
      places.push(secrets.indexOf(secret), end - data.length, end);
    }
    this.#worker?.ref();
    this.#worker?.postMessage({ secrets, places, bytes } satisfies GcmBatch, [bytes.buffer]);
  }

  #receive({ bytes, lengths }: DecryptedBatch): void {
    this.#isReady = true;
    const all = bufferOf(bytes);
    let end = 0;
    for (const [position, { data, aad, resolve }] of (this.#sent.shift() ?? []).entries()) {
      const [start, length] = [end + aad.length, lengths[position] ?? -1];
      resolve(length < 0 ? undefined : all.subarray(start, start + length));
      end = start + data.length;
    }
    this.#backlog -= lengths.length;
    if (this.#sent.length === 0) {
      this.#worker?.unref();
    }
  }

  /** Decrypts the values of a thread that has failed, such as for lack of memory. */
  #takeOver(): void {
    this.#isReady = false;
    for (const { secret, data, aad, resolve } of [
      ...this.#sent.splice(0).flat(),
      ...this.#unsent.splice(0),
    ]) {
      resolve(decryptGcm(secret, data, aad));
    }
  }
}
