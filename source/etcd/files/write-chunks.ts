import { awaitAll } from '../../../node-core/shared/await-all.js';
import { sweepBuffers } from '../../base/heap-bounds.js';
import type { GuardedFile } from './guarded-file.js';

/** Each write waits for a thread, so small writes take longer in total. */
const batchBytes = 1 << 20;
/** The disk works during the transfer, so that the caller's last sync has little left to write. */
const syncEveryBytes = 8 * batchBytes;

/** Fills one batch while the previous batch is written. When it returns or throws, no write or sync is running. */
export async function writeChunks(
  chunks: AsyncIterable<Uint8Array>,
  target: GuardedFile,
  start = 0,
): Promise<void> {
  let [batch, previous] = [Buffer.allocUnsafeSlow(batchBytes), Buffer.allocUnsafeSlow(batchBytes)];
  let [position, filled] = [start, 0];
  let writing: Promise<unknown> = Promise.resolve();
  let syncing: Promise<unknown> = Promise.resolve();
  const flush = async (): Promise<void> => {
    await writing;
    writing = target.write(position, batch.subarray(0, filled));
    // The error of a write is thrown when the next batch waits for it.
    writing.catch(() => undefined);
    [batch, previous] = [previous, batch];
    [position, filled] = [position + filled, 0];
    if ((position - start) % syncEveryBytes === 0) {
      syncing = syncing.then(() => target.sync());
      // Linux reports a failed sync only once, so its error is kept until the end.
      syncing.catch(() => undefined);
    }
  };
  try {
    for await (const chunk of chunks) {
      sweepBuffers(chunk.length);
      for (let taken = 0; taken < chunk.length;) {
        const piece = chunk.subarray(taken, taken + batchBytes - filled);
        batch.set(piece, filled);
        [taken, filled] = [taken + piece.length, filled + piece.length];
        if (filled === batchBytes) {
          await flush();
        }
      }
    }
    await flush();
  } finally {
    await awaitAll(writing, syncing);
  }
}
