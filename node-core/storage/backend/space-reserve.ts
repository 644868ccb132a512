/** Notices a full disk before LMDB writes to it. */

import { close, constants, fstat, ftruncate, openSync, writev } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { ExpectedError } from '../../shared/expected-error.js';

/** Space that stays free for other files on the same disk, above all for the WAL, in bytes. */
const othersBytes = 8 << 20;
/**
 * Bounds for the growth of the file, in bytes. It grows by an eighth, so that few commits need to extend it.
 */
const stepBytes = { min: 256 << 10, max: 16 << 20 };

const zeros = new Uint8Array(1 << 20);

const closeFile = promisify(close);
const statFile = promisify(fstat);
const truncateFile = promisify(ftruncate);
const writeBuffers = promisify(writev);

/**
 * There is too little space for a commit. It has the code of the system's own error, but is thrown before
 * anything is written.
 */
export class SpaceMissingError extends ExpectedError {
  override readonly name = 'SpaceMissingError';
  readonly code = 'ENOSPC';

  constructor(neededBytes: number, freeBytes: number) {
    super(
      `no space left on device: a commit may need ${formatMegabytes(neededBytes)}, ${formatMegabytes(freeBytes)} are free`,
    );
  }
}

/**
 * Reserves the space of a commit before LMDB begins it. When the disk accepts only a part of a commit, lmdb
 * 3.5.6 overwrites memory of the process, which then aborts. An LMDB file may be longer than its used part,
 * so the reserve appends zeros to it. On a full disk this step fails, and not the commit.
 */
export class SpaceReserve {
  readonly #path: string;
  /** Kept open, because a defragmentation renames the file. */
  readonly #file: number;
  /** Known minimum length of the file, in bytes. */
  #reservedBytes = 0;

  /** @throws the system's error when the file does not exist */
  constructor(path: string) {
    this.#path = path;
    this.#file = openSync(path, constants.O_WRONLY);
  }

  /**
   * @param usedBytes size up to the last page that was ever used
   * @param neededBytes upper bound for the space that a commit uses after that
   * @throws SpaceMissingError, or the system's error; the file keeps its length then
   */
  async reserveSpace(usedBytes: number, neededBytes: number): Promise<void> {
    const wantedBytes = usedBytes + neededBytes;
    if (wantedBytes <= this.#reservedBytes) {
      return;
    }
    const { size } = await statFile(this.#file);
    this.#reservedBytes = size < wantedBytes ? await this.#lengthen(this.#file, size, wantedBytes) : size;
  }

  close(): Promise<void> {
    return closeFile(this.#file);
  }

  async #lengthen(file: number, size: number, wantedBytes: number): Promise<number> {
    const freeBytes = (await freeBytesAt(dirname(this.#path))) - othersBytes;
    if (wantedBytes - size > freeBytes) {
      throw new SpaceMissingError(wantedBytes - size, Math.max(0, freeBytes));
    }
    const step = Math.min(Math.max(wantedBytes / 8, stepBytes.min), stepBytes.max);
    const length = Math.min(Math.ceil(wantedBytes + step), size + freeBytes);
    await fillWithZeros(file, size, length);
    return length;
  }
}

/**
 * Returns infinity when the file system does not report its free space. Writing the zeros then fails if the
 * disk is full.
 */
async function freeBytesAt(directory: string): Promise<number> {
  try {
    const { bavail, bsize } = await statfs(directory);
    return bavail * bsize;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Appends real zeros. A hole in the file would need its space only when LMDB writes there. */
async function fillWithZeros(file: number, from: number, to: number): Promise<void> {
  try {
    for (let end = from; end < to;) {
      const { bytesWritten } = await writeBuffers(file, listZeros(Math.min(stepBytes.max, to - end)), end);
      end += bytesWritten;
    }
  } catch (error) {
    await truncateFile(file, from);
    throw error;
  }
}

/** Returns buffers with this many zeros in all. A single write of them waits only once for a thread. */
function listZeros(bytes: number): Uint8Array[] {
  const whole = new Array<Uint8Array>(Math.floor(bytes / zeros.length)).fill(zeros);
  return [...whole, zeros.subarray(0, bytes % zeros.length)];
}

const formatMegabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;
