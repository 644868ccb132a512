import { sweepBuffers } from '../../base/heap-bounds.js';
import type { GuardedFile } from './guarded-file.js';

/** Each write waits for a thread, so small writes take longer in total. */
const batchBytes = 1 << 20;

export async function writeChunks(
  chunks: AsyncIterable<Uint8Array>,
  target: GuardedFile,
  start = 0,
): Promise<void> {
  const batch = Buffer.allocUnsafeSlow(batchBytes);
  let [position, filled] = [start, 0];
  const flush = async (): Promise<void> => {
    await target.write(position, batch.subarray(0, filled));
    [position, filled] = [position + filled, 0];
  };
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
}
