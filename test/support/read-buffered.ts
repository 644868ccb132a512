import type { Readable } from 'node:stream';

/** Takes all bytes that a stream has buffered. `read()` without a size returns only the first chunk. */
export const readBuffered = (stream: Readable): Buffer =>
  stream.read(stream.readableLength) ?? Buffer.alloc(0);
