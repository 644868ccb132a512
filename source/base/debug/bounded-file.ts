/** The file behind the debug log. Several processes may append to it at the same time. */

import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
} from 'node:fs';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** `O_NONBLOCK`: a pipe that nobody reads loses lines, and does not stop the program. */
const openFlags =
  constants.O_RDWR | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK | constants.O_NOCTTY;
const ownerOnly = 0o600;
const headBytes = 64;

export interface BoundedFileOptions {
  /** Past this size the file is cut down to its last quarter. */
  readonly bytesMax: number;
  /** Matches the first 64 bytes of a file that may be appended to. */
  readonly signature: RegExp;
  /** Throws to refuse a write to a regular file. `fileBytes` is the size after it. */
  readonly requireGrowth?: ((bytes: number, fileBytes: number) => void) | undefined;
}

/** Appends synchronously and without a buffer, so that a crash or a SIGKILL loses no line. */
export class BoundedFile {
  /** False for a terminal or a pipe. */
  readonly isRegular: boolean;
  readonly #descriptor: number;
  readonly #bytesMax: number;
  readonly #requireGrowth: BoundedFileOptions['requireGrowth'];
  #endsInsideLine = false;

  /** @throws a system error, or ExpectedError if the path holds something else, which a typo must not damage */
  constructor(path: string, { bytesMax, signature, requireGrowth }: BoundedFileOptions) {
    this.#descriptor = openSync(path, openFlags, ownerOnly);
    this.#bytesMax = bytesMax;
    this.#requireGrowth = requireGrowth;
    try {
      const stats = fstatSync(this.#descriptor);
      this.isRegular = stats.isFile();
      const hasData = this.isRegular && stats.size > 0;
      if (
        stats.isBlockDevice() ||
        (hasData && !signature.test(this.#read(0, headBytes).toString('latin1')))
      ) {
        throw new ExpectedError('it holds other data');
      }
      if (this.isRegular) {
        fchmodSync(this.#descriptor, ownerOnly);
      }
      this.#endsInsideLine = hasData && this.#read(stats.size - 1, 1).toString('latin1') !== '\n';
    } catch (error) {
      closeSync(this.#descriptor);
      throw error;
    }
  }

  /** Appends whole lines in one write. @throws a system error, as for a full disk */
  append(lines: string): void {
    const bytes = Buffer.from(this.#endsInsideLine ? `\n${lines}` : lines);
    if (this.isRegular) {
      this.#requireGrowth?.(bytes.length, fstatSync(this.#descriptor).size + bytes.length);
    }
    for (let written = 0; written < bytes.length;) {
      written += writeSync(this.#descriptor, bytes, written);
      this.#endsInsideLine = written < bytes.length;
    }
  }

  /**
   * Drops the oldest lines of a file that has outgrown its bound. It works in place, so that the descriptors
   * of other processes stay valid; a line that they write during the cut is lost.
   * @param heading the lines that begin the file afterwards
   */
  trim(heading: () => string): void {
    const { size } = fstatSync(this.#descriptor);
    if (!this.isRegular || size <= this.#bytesMax) {
      return;
    }
    const keptBytes = Math.floor(this.#bytesMax / 4);
    const tail = this.#read(size - keptBytes, keptBytes);
    ftruncateSync(this.#descriptor, 0);
    this.append(heading() + tail.toString('utf8', tail.indexOf('\n') + 1));
  }

  #read(position: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(this.#descriptor, bytes, 0, length, position));
  }
}
