import type { Writable } from 'node:stream';

/** Resolves once the chunk is flushed, so that a slow reader applies backpressure. Rejects on a closed pipe. */
export function write(stream: Writable, chunk: string | Uint8Array): Promise<void> {
  if (chunk.length === 0) {
    return Promise.resolve();
  }
  return new Promise((resolve, reject) => {
    stream.write(chunk, (error) => (error ? reject(error) : resolve()));
  });
}

export const linesText = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
