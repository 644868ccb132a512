import type { StatsFs } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { freemem } from 'node:os';

export interface FreeSpace {
  /** The bytes that any user can write. Infinity on a file system that reports no size, as some of FUSE do. */
  readonly freeBytes: number;
  /** The bytes that only root can write in addition. */
  readonly reservedBytes: number;
  /** Undefined on a file system without a limit, such as btrfs. */
  readonly inodes: { readonly free: number; readonly total: number } | undefined;
  /** Equal for two directories on one file system. */
  readonly device: number;
  /** True if files there take memory, and no disk. */
  readonly isInMemory: boolean;
}

/** statfs's numbers for a file system in memory, and for ext2 to ext4, on Linux. */
const tmpfsType = 0x01021994;
const extType = 0xef53;
/** ext4 counts up to this many blocks as free that it gives to no user (`reserved_clusters`). */
const extOwnBlocksMax = 4096;

/**
 * Reads how much can be written into a directory.
 * @throws the errors of the file system
 */
export async function readFreeSpace(directory: string): Promise<FreeSpace> {
  const [counts, { dev }] = await Promise.all([statfs(directory), stat(directory)]);
  return { ...measureFreeSpace(counts, freemem()), device: dev };
}

/** @param freeMemoryBytes limits a file system in memory, which may promise more than the host has */
export function measureFreeSpace(
  { type, bsize, blocks, bfree, bavail, files, ffree }: StatsFs,
  freeMemoryBytes: number,
): Omit<FreeSpace, 'device'> {
  const isInMemory = type === tmpfsType;
  const freeBytes = blocks === 0 ? Infinity : bavail * bsize;
  return {
    freeBytes: isInMemory ? Math.min(freeBytes, freeMemoryBytes) : freeBytes,
    reservedBytes: type === extType ? Math.max(0, bfree - bavail - extOwnBlocksMax) * bsize : 0,
    inodes: files === 0 ? undefined : { free: ffree, total: files },
    isInMemory,
  };
}
