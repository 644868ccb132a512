/** Reads a file whose path may name anything: a directory, a pipe, `/dev/zero`. */

import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { errorCode } from './disk-error.js';
import { ExpectedError } from './expected-error.js';

/** Opens a file for reading. Without `O_NONBLOCK` a named pipe would wait for a writer, and no signal ends that. */
export const readFlags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY;

/** The limit for settings, passwords, keys and certificates. A bundle of all public CAs has 0.2 MB. */
export const smallFileBytesMax = 4_000_000;

/** A script may start the writer of a named pipe just after this program. */
const writerWaitMs = 2_000;
/** A synchronous read delays signals, so it waits no longer for a slow writer. */
const syncWaitMs = 5_000;
const pauseMsMax = 20;
/** All reads share this buffer, because each chunk is copied at once. */
const room = Buffer.allocUnsafe(65_536);

/** A shell has connected the writer of such a pipe, so its end means an empty input. */
const inheritedPath = /^\/(?:dev\/stdin$|dev\/fd\/|proc\/)/u;

const refuse = (code: string, reason: string): Error => Object.assign(new ExpectedError(reason), { code });

/**
 * Reads a whole file, pipe or device. It waits for a pipe as long as that has a writer.
 * @throws the errors of `node:fs`; an ExpectedError such as "it is a directory", with the code `EISDIR`, `EFBIG` or
 * `ENXIO`; the reason of the signal
 */
export async function readBoundedFile(path: string, bytesMax: number, signal?: AbortSignal): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for (const pauseMs of readChunks(path, bytesMax, chunks)) {
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    signal?.throwIfAborted();
  }
  return joinChunks(chunks);
}

/** Like `readBoundedFile`, but the writer of a pipe must finish within five seconds. */
export function readBoundedFileSync(path: string, bytesMax: number): Buffer {
  const chunks: Buffer[] = [];
  let waitedMs = 0;
  for (const pauseMs of readChunks(path, bytesMax, chunks)) {
    waitedMs += pauseMs;
    if (waitedMs > syncWaitMs) {
      throw refuse('ENXIO', `its writer has not finished within ${syncWaitMs / 1000} s`);
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
  }
  return joinChunks(chunks);
}

const joinChunks = (chunks: readonly Buffer[]): Buffer =>
  (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);

/** Fills `chunks`. Yields a pause in milliseconds whenever a pipe or a terminal has no data yet. */
function* readChunks(path: string, bytesMax: number, chunks: Buffer[]): Generator<number, void> {
  const descriptor = openSync(path, readFlags);
  try {
    const stats = fstatSync(descriptor);
    if (stats.isDirectory()) {
      throw refuse('EISDIR', 'it is a directory');
    }
    // Files in /sys claim the size of a page, whatever they hold.
    if (stats.isFile() && stats.size > room.length) {
      checkSize(stats.size, bytesMax);
      const whole = Buffer.allocUnsafe(stats.size);
      chunks.push(whole.subarray(0, readSync(descriptor, whole)));
    }
    let lacksWriter = stats.isFIFO() && !inheritedPath.test(path);
    for (let length = chunks[0]?.length ?? 0, idleMs = 0; ;) {
      const count = readAvailable(descriptor);
      lacksWriter &&= count === 0;
      if (count === undefined || lacksWriter) {
        if (lacksWriter && idleMs >= writerWaitMs) {
          throw refuse('ENXIO', 'it is a pipe that no program writes to');
        }
        const pauseMs = Math.min(pauseMsMax, idleMs + 1);
        idleMs += pauseMs;
        yield pauseMs;
      } else if (count === 0) {
        return;
      } else {
        idleMs = 0;
        length += count;
        checkSize(length, bytesMax);
        chunks.push(Buffer.from(room.subarray(0, count)));
      }
    }
  } finally {
    closeSync(descriptor);
  }
}

function checkSize(bytes: number, bytesMax: number): void {
  if (bytes > bytesMax) {
    throw refuse('EFBIG', `it is larger than ${formatLimit(bytesMax)}`);
  }
}

const formatLimit = (bytes: number): string =>
  bytes % 1_000_000 === 0 ? `${bytes / 1_000_000} MB` : `${Math.floor(bytes / 1024)} KiB`;

/** Returns 0 at the end, and undefined while a writer has not written more. */
function readAvailable(descriptor: number): number | undefined {
  try {
    return readSync(descriptor, room);
  } catch (error) {
    if (errorCode(error) === 'EAGAIN') {
      return undefined;
    }
    throw error;
  }
}
