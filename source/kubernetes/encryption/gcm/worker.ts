/** The program of the thread of `GcmThread`. */

import { parentPort } from 'node:worker_threads';
import { decryptGcm, type GcmSecret } from './decrypt.js';

export interface GcmBatch {
  readonly secrets: readonly GcmSecret[];
  /** For each value: the position of its secret, and the ends of its etcd key and of its data in `bytes`. */
  readonly places: readonly number[];
  readonly bytes: Uint8Array<ArrayBuffer>;
}

export interface DecryptedBatch {
  /** Each plaintext stands where its data began. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** -1 for a value that could not be decrypted. */
  readonly lengths: readonly number[];
}

parentPort?.on('message', ({ secrets, places, bytes }: GcmBatch) => {
  const lengths: number[] = [];
  for (let at = 0; at < places.length; at += 3) {
    const secret = secrets[places[at] ?? 0];
    const aad = bytes.subarray(places[at - 1] ?? 0, places[at + 1]);
    const data = bytes.subarray(places[at + 1], places[at + 2]);
    const plaintext = secret && decryptGcm(secret, data, aad);
    data.set(plaintext ?? []);
    lengths.push(plaintext?.length ?? -1);
  }
  parentPort?.postMessage({ bytes, lengths } satisfies DecryptedBatch, [bytes.buffer]);
});
// An empty result says that the thread is ready.
parentPort?.postMessage({ bytes: new Uint8Array(), lengths: [] } satisfies DecryptedBatch);
