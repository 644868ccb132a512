import { constants, write } from 'node:fs';
import { type FileHandle, open, rename, rm, unlink } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { readBoundedFile, readFlags } from '../shared/bounded-read.js';
import { errorCode, rethrowSyncFailure, SyncFailedError } from '../shared/disk-error.js';
import { listDirectory } from '../shared/list-directory.js';
import { makeDirectory } from '../shared/make-directory.js';
import { syncDirectory } from '../shared/sync-directory.js';
import type { Disk, DiskFile } from './disk.js';

/** Only the owner may read and write the files. */
const fileMode = 0o600;

const openFlags = { read: readFlags, 'read-write': 'r+', create: 'w+' } as const;

/** The largest file that is read whole is a Raft snapshot with etcd's v2 store. */
const wholeFileBytesMax = 1_000_000_000;

const statBlockBytes = 512;
const zeros = new Uint8Array(1 << 20);

/** The machine's disk. Every call, including a sync, runs on libuv's thread pool. */
export const realDisk: Disk = {
  makeDirectory: makeDirectoryDurably,
  list: listDirectory,
  async open(path, mode) {
    return new RealFile(await open(path, openFlags[mode], fileMode), mode !== 'read');
  },
  readAll: (path) => readBoundedFile(path, wholeFileBytesMax),
  rename: (from, to) => rename(from, to),
  remove: (path) => unlink(path),
  removeDirectory: (path) => rm(path, { recursive: true, force: true }),
  syncDirectory,
};

/** @param handle is open for reading and writing */
export const toDiskFile = (handle: FileHandle): DiskFile => new RealFile(handle, true);

async function makeDirectoryDurably(path: string): Promise<void> {
  const directory = resolve(path);
  const topmost = await makeDirectory(directory);
  if (topmost === undefined) {
    return;
  }
  for (let made = directory; made.length >= topmost.length; made = dirname(made)) {
    await syncDirectory(dirname(made));
  }
}

/** Errors that a write returns before it has written anything, even with O_DSYNC. */
const refusals: readonly (string | undefined)[] = ['ENOSPC', 'EDQUOT'];

class RealFile implements DiskFile {
  readonly #handle: FileHandle;
  readonly #isWritable: boolean;
  /**
   * The same file, opened with O_DSYNC: each write is on the medium when it returns. Undefined if the system
   * cannot do that.
   */
  #syncing: Promise<FileHandle | undefined> | undefined;
  /** Number of writes through `#handle` that no sync has covered. */
  #unsyncedWrites = 0;

  constructor(handle: FileHandle, isWritable: boolean) {
    this.#handle = handle;
    this.#isWritable = isWritable;
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  async read(offset: number, length: number, into?: Uint8Array): Promise<Uint8Array> {
    const bytes = into?.subarray(0, length) ?? Buffer.allocUnsafeSlow(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await this.#handle.read(bytes, filled, length - filled, offset + filled);
      if (bytesRead === 0) {
        return bytes.subarray(0, filled);
      }
      filled += bytesRead;
    }
    return bytes;
  }

  write(offset: number, bytes: Uint8Array): Promise<void> {
    this.#unsyncedWrites += 1;
    return writeAll(this.#handle.fd, bytes, offset);
  }

  async sync(): Promise<void> {
    const covered = this.#unsyncedWrites;
    await this.#handle.datasync();
    this.#unsyncedWrites -= covered;
  }

  /**
   * Makes one call to the thread pool instead of two. On Linux, a write with O_DSYNC guarantees as much as a
   * write and an fdatasync, but not for earlier writes.
   */
  async writeSynced(offset: number, bytes: Uint8Array): Promise<void> {
    this.#syncing ??= this.#isWritable ? openSyncing(this.#handle.fd) : Promise.resolve(undefined);
    const syncing = await this.#syncing;
    if (syncing === undefined || this.#unsyncedWrites > 0) {
      await this.write(offset, bytes);
      await rethrowSyncFailure(this.sync());
      return;
    }
    try {
      await writeAll(syncing.fd, bytes, offset);
    } catch (error) {
      throw refusals.includes(errorCode(error)) ? error : new SyncFailedError(error);
    }
  }

  /**
   * Writes zeros instead of leaving a hole, because later syncs only save the metadata if the blocks exist.
   */
  async allocate(length: number, zerosFrom = length): Promise<void> {
    const { size, blocks } = await this.#handle.stat();
    const hasHole = blocks * statBlockBytes < size;
    for (let offset = hasHole ? Math.min(zerosFrom, size) : size; offset < length; offset += zeros.length) {
      await this.write(offset, zeros.subarray(0, Math.min(zeros.length, length - offset)));
    }
  }

  truncate(length: number): Promise<void> {
    this.#unsyncedWrites += 1;
    return this.#handle.truncate(length);
  }

  async close(): Promise<void> {
    await (await this.#syncing)?.close();
    await this.#handle.close();
  }
}

/** Opens the file by its descriptor, because its name may have changed. */
async function openSyncing(fd: number): Promise<FileHandle | undefined> {
  if (process.platform !== 'linux') {
    return undefined;
  }
  return open(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_DSYNC).catch(() => undefined);
}

/** Uses `fs` instead of the file handle, whose promises cost as much as the call itself. */
function writeAll(fd: number, bytes: Uint8Array, offset: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const writeFrom = (start: number): void => {
      write(fd, bytes, start, bytes.length - start, offset + start, (error, writtenBytes) => {
        if (error !== null) {
          reject(error);
        } else if (start + writtenBytes < bytes.length) {
          writeFrom(start + writtenBytes);
        } else {
          resolve();
        }
      });
    };
    writeFrom(0);
  });
}
