import { walSegmentBytes } from '../../../../node-core/formats/wal/segment-size.js';
import { databaseStepBytes, inodesMin } from '../../../etcd/files/reserve.js';
import type { DiskEvidence, MemberEvidence } from '../cluster/evidence.js';

/** The bytes that etcd can write. */
export const usableBytes = ({ freeBytes, reservedBytes }: DiskEvidence): number => freeBytes + reservedBytes;

/** The bytes that etcd takes from this disk the next time that one of its files is full. */
export const growthBytes = ({ holds }: DiskEvidence): number =>
  holds === 'database' ? databaseStepBytes : walSegmentBytes;

export const isAlmostFull = (disk: DiskEvidence): boolean => usableBytes(disk) < 2 * growthBytes(disk);

export const lacksInodes = ({ inodes }: DiskEvidence): boolean => (inodes?.free ?? Infinity) < inodesMin;

/**
 * The bytes that must stay free for etcd's own writes while a new file is written. A small file needs less, because it
 * is written quickly.
 */
export const measureHeadroomBytes = (disk: DiskEvidence, fileBytes: number): number =>
  Math.min(growthBytes(disk), Math.max(databaseStepBytes, fileBytes));

/** Space for the copy that a defragmentation writes before it removes the old file, and for the writes meanwhile. */
export function measureDefragmentBytes({ status }: MemberEvidence, disk: DiskEvidence): number {
  const usedBytes = status.known ? (status.value.dbSizeInUse ?? status.value.dbSize) : 0;
  // etcd fills the pages of the copy to 90 %.
  const copyBytes = disk.holds === 'log' ? 0 : usedBytes / 0.9;
  return copyBytes + measureHeadroomBytes(disk, copyBytes);
}
