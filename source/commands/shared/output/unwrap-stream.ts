import type { Writable } from 'node:stream';
import type { OutputStream } from '../command.js';

/** Returns the stream that escapes nothing. An import rule lists the files that may call this function. */
export const unwrapStream = (stream: OutputStream): Writable => stream as Writable;
