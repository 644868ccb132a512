import type { FileHandle } from 'node:fs/promises';
import type { Disk, DiskFile } from '../../../node-core/ports/disk.js';
import { realDisk, toDiskFile } from '../../../node-core/ports/real-disk.js';
import type { WriteGuard } from './write-guard.js';

/** A file that cannot grow into etcd's reserve. A write that would do so throws WriteError. */
export interface GuardedFile extends DiskFile, Pick<WriteGuard, 'requireRoom'> {
  /** The same file, without the methods that write. */
  readonly handle: Pick<FileHandle, 'fd' | 'read' | 'utimes' | 'close'>;
  append(data: string | Uint8Array): Promise<void>;
}

/** @param handle of an empty file, open for reading and writing */
export const guardHandle = (handle: FileHandle, guard: WriteGuard): GuardedFile => ({
  ...guardFile(toDiskFile(handle), 0, guard),
  handle,
  requireRoom: guard.requireRoom,
});

/** The disk for code of node-core that creates its files itself. */
export const guardDisk = (findGuard: (path: string) => WriteGuard | Promise<WriteGuard>): Disk => ({
  ...realDisk,
  async open(path, mode) {
    const guard = await findGuard(path);
    const file = await realDisk.open(path, mode);
    return guardFile(file, await file.size(), guard);
  },
});

function guardFile(file: DiskFile, size: number, guard: WriteGuard): DiskFile & Pick<GuardedFile, 'append'> {
  let end = size;
  /** Writes that have begun, and that the free space may not show yet. */
  let pendingBytes = 0;
  const grow = async (offset: number, bytes: number, perform: () => Promise<void>): Promise<void> => {
    // A write before the end counts too, because it may fill a hole.
    guard.requireGrowth(pendingBytes + bytes, Math.max(end, offset + bytes));
    end = Math.max(end, offset + bytes);
    pendingBytes += bytes;
    await perform().finally(() => {
      pendingBytes -= bytes;
    });
  };
  const write: DiskFile['write'] = (offset, bytes) =>
    grow(offset, bytes.length, () => file.write(offset, bytes));
  return {
    write,
    append: (data) => write(end, typeof data === 'string' ? Buffer.from(data) : data),
    writeSynced: (offset, bytes) => grow(offset, bytes.length, () => file.writeSynced(offset, bytes)),
    allocate: (length, zerosFrom) =>
      grow(end, Math.max(0, length - end), () => file.allocate(length, zerosFrom)),
    truncate: (length) => {
      end = length;
      return file.truncate(length);
    },
    size: () => file.size(),
    read: (offset, length, into) => file.read(offset, length, into),
    sync: () => file.sync(),
    close: () => file.close(),
  };
}
