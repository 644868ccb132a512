import { closeSync, fstatSync, openSync } from 'node:fs';
import type { ReadNow } from '../../formats/bbolt/file-order.js';
import { readFlags } from '../../shared/bounded-read.js';
import { errorCode } from '../../shared/disk-error.js';
import { changedError, readBytes } from '../open/database-file.js';
import { OfflineError } from '../open/errors.js';

export interface SourceFile {
  /** As messages name it. */
  readonly path: string;
  readonly sizeBytes: number;
  /** Blocks that the disk cannot read are zeros. */
  readonly read: ReadNow;
}

/** A part of a file. */
export interface Extent {
  readonly file: Pick<SourceFile, 'read'>;
  readonly offset: number;
  readonly length: number;
}

export const readExtent = ({ file, offset, length }: Extent): Uint8Array => file.read(offset, length);

const blockBytes = 4096;

/** The files that a salvage has open. */
export class SourceFiles {
  readonly #open = new Map<SourceFile, { readonly descriptor: number; readonly writtenMs: number }>();

  /** When the newest of the files was written, as wall time in milliseconds. */
  get writtenMs(): number {
    return Math.max(0, ...[...this.#open.values()].map(({ writtenMs }) => writtenMs));
  }

  /** @throws OfflineError, ErrnoException */
  open(path: string, name = path): SourceFile {
    // Opening a FIFO would wait for a writer.
    const descriptor = openSync(path, readFlags);
    const status = fstatSync(descriptor);
    if (!status.isFile()) {
      closeSync(descriptor);
      throw new OfflineError(`${name} is not a regular file`);
    }
    const read: ReadNow = (offset, length, into) => readPastErrors(descriptor, offset, length, into);
    const file = { path: name, sizeBytes: status.size, read };
    this.#open.set(file, { descriptor, writtenMs: status.mtimeMs });
    return file;
  }

  /** @throws OfflineError if a file has changed since it was opened */
  requireUnchanged(): void {
    for (const [{ path }, { descriptor, writtenMs }] of this.#open) {
      if (fstatSync(descriptor).mtimeMs !== writtenMs) {
        throw changedError(path);
      }
    }
  }

  close(files: readonly SourceFile[] = [...this.#open.keys()]): void {
    for (const file of files) {
      const descriptor = this.#open.get(file)?.descriptor;
      if (descriptor !== undefined) {
        this.#open.delete(file);
        closeSync(descriptor);
      }
    }
  }
}

function readPastErrors(descriptor: number, offset: number, length: number, into?: Uint8Array): Uint8Array {
  try {
    return readBytes(descriptor, offset, length, into);
  } catch (error) {
    if (errorCode(error) !== 'EIO') {
      throw error;
    }
  }
  const bytes = Buffer.alloc(length);
  for (let at = 0; length > blockBytes && at < length; at += blockBytes) {
    bytes.set(readPastErrors(descriptor, offset + at, Math.min(blockBytes, length - at)), at);
  }
  return bytes;
}
