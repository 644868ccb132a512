import { walSegmentBytes } from '../../../../node-core/formats/wal/segment-size.js';
import { byteSize, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { databaseStepBytes, inodesMin } from '../../../etcd/files/reserve.js';
import type { DiskEvidence, MemberEvidence } from '../cluster/evidence.js';
import type { Facts } from '../facts.js';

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
const measureHeadroomBytes = (disk: DiskEvidence, fileBytes: number): number =>
  Math.min(growthBytes(disk), Math.max(databaseStepBytes, fileBytes));

/** Space for the copy that a defragmentation writes before it removes the old file, and for the writes meanwhile. */
export function measureDefragmentBytes({ status }: MemberEvidence, disk: DiskEvidence): number {
  const usedBytes = status.known ? (status.value.dbSizeInUse ?? status.value.dbSize) : 0;
  // etcd fills the pages of the copy to 90 %.
  const copyBytes = disk.holds === 'log' ? 0 : usedBytes / 0.9;
  return copyBytes + measureHeadroomBytes(disk, copyBytes);
}

export function describeFreeSpace(disk: DiskEvidence, of: 'bytes' | 'inodes'): Facts {
  const { directory, freeBytes, reservedBytes, inodes, largestFiles } = disk;
  if (of === 'inodes' && inodes !== undefined) {
    return `${formatNumber(inodes.free)} of ${formatNumber(inodes.total)} inodes free for ${safeText(directory)}`;
  }
  const reserve = reservedBytes > 0 ? `, and ${byteSize(reservedBytes)} more for root` : '';
  return [
    `${byteSize(freeBytes)} free for ${safeText(directory)}${reserve}`,
    isAlmostFull(disk) ? `etcd needs ${byteSize(2 * growthBytes(disk))} to grow` : [],
    largestFiles ?? [],
  ].flat();
}
