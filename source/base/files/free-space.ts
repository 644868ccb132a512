import { statfs } from 'node:fs/promises';
import { freemem } from 'node:os';

export interface FreeSpace {
  readonly freeBytes: number;
  /** True if files there take memory, and no disk. */
  readonly isInMemory: boolean;
}

/** statfs's number for a file system in memory, on Linux. */
const tmpfsType = 0x01021994;

/**
 * Reads how much this user can write into a directory. A file system in memory may promise more than the host has.
 * @throws the errors of the file system
 */
export async function readFreeSpace(directory: string): Promise<FreeSpace> {
  const { bavail, bsize, type } = await statfs(directory);
  const isInMemory = type === tmpfsType;
  return { freeBytes: isInMemory ? Math.min(bavail * bsize, freemem()) : bavail * bsize, isInMemory };
}
