import type { Writable } from 'node:stream';

type Reject = (error: Error) => void;

const pending = new Set<Reject>();

/** Resolves once the chunk is flushed, so that a slow reader applies backpressure. Rejects on a closed pipe. */
export function write(stream: Writable, chunk: string | Uint8Array): Promise<void> {
  if (chunk.length === 0) {
    return Promise.resolve();
  }
  return new Promise((resolve, reject) => {
    pending.add(reject);
    stream.write(chunk, (error) => {
      pending.delete(reject);
      return error ? reject(error) : resolve();
    });
  });
}

/** From now on, a write rejects with this error if it waits for its reader throughout an interval. */
export function rejectStalledWrites(intervalMs: number, error: Error): void {
  let waiting = [...pending];
  setInterval(() => {
    for (const reject of waiting) {
      reject(error);
    }
    waiting = [...pending];
  }, intervalMs).unref();
}

export const linesText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
