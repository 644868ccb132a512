/** The program of the thread of `checkEarly`. Node closes the file when the thread ends. */

import { fstatSync, openSync, readSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { openDatabase } from '../../formats/bbolt/reader.js';
import { hashBytes } from '../../formats/checksum/snapshot-hash.js';
import { readFlags } from '../../shared/bounded-read.js';
import type { SoundSnapshot } from './early-check.js';
import { readContents } from './read-contents.js';

async function check(descriptor: number): Promise<SoundSnapshot> {
  const read = async (offset: number, length: number, into: Uint8Array = new Uint8Array(length)) =>
    into.subarray(0, readSync(descriptor, into, 0, length, offset));
  const size = fstatSync(descriptor).size - hashBytes;
  const sha256 = await read(size, hashBytes);
  const options = { signal: new AbortController().signal, onProgress: () => undefined };
  const { keys } = await readContents(await openDatabase({ size, read }, 'scan'), options);
  return { sha256, keys };
}

// A thread that fails ends without a message.
check(openSync(workerData, readFlags)).then(
  (result) => parentPort?.postMessage(result),
  () => undefined,
);
