/** The space that etcd needs on its disks. It exits when a write fails. */

import { walSegmentBytes } from '../../../node-core/formats/wal/segment-size.js';
import type { FreeSpace } from '../../base/files/free-space.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';

/** The step by which a large database file grows (bbolt: AllocSize). */
export const databaseStepBytes = 16 * 1024 ** 2;
/** etcd creates WAL segments, Raft snapshots and a copy of its database before it removes older files. */
export const inodesMin = 16;
/** A file up to this size, such as a report about the full disk, hardly changes whether a WAL segment fits. */
const smallFileBytes = 1024 ** 2;

export interface DiskUse {
  readonly holdsWal: boolean;
  /** True if etcd may use the blocks that are reserved for root. */
  readonly isRoot: boolean;
}

export interface SpaceRequest {
  readonly bytes: number;
  /** The size of the file afterwards. */
  readonly fileBytes: number;
  readonly isRoot: boolean;
}

/**
 * Returns the reason why a disk must not take the bytes, as a clause.
 * @param etcd undefined if no member uses the disk
 */
export function findShortage(
  space: Pick<FreeSpace, 'freeBytes' | 'reservedBytes' | 'inodes'>,
  { bytes, fileBytes, isRoot }: SpaceRequest,
  etcd: DiskUse | undefined,
): string | undefined {
  const measureFree = (asRoot: boolean) => space.freeBytes + (asRoot ? space.reservedBytes : 0);
  const writtenBytes = fileBytes - bytes;
  const need = `it needs ${writtenBytes > 0 ? 'at least ' : ''}${byteSize(fileBytes)}, and `;
  const describe = (disk: string, asRoot: boolean) =>
    `${fileBytes === 0 ? '' : need}${disk} has ${byteSize(measureFree(asRoot) + writtenBytes)} free`;
  const reserveBytes = etcd?.holdsWal && fileBytes > smallFileBytes ? walSegmentBytes : databaseStepBytes;
  if (etcd !== undefined && measureFree(etcd.isRoot) < bytes + reserveBytes) {
    return `${describe("etcd's own disk", etcd.isRoot)}, where ${byteSize(reserveBytes)} must stay free`;
  }
  if (measureFree(isRoot) <= bytes) {
    return describe('the disk', isRoot);
  }
  const freeInodes = space.inodes?.free ?? Infinity;
  return freeInodes <= (etcd === undefined ? 0 : inodesMin)
    ? `the disk has ${formatCount(freeInodes, 'free inode')}${etcd === undefined ? '' : `, and etcd needs ${inodesMin} there`}`
    : undefined;
}
