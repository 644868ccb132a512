import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isS3Url } from '../../s3/location.js';
import { isDeltaPath, isLayoutName, parsePartName } from './part-name.js';

/** Returns true for a delta, also in S3, and for a local directory that has Gardener's files in one of its layouts. */
export const isChainPath = async (path: string): Promise<boolean> =>
  isDeltaPath(path) || (!isS3Url(path) && hasParts(path, 2));

async function hasParts(directory: string, depth: number): Promise<boolean> {
  const names = await readdir(directory).catch((): string[] => []);
  // A data directory is still a data directory, even if somebody has copied a snapshot into it.
  if (names.includes('member') || names.includes('snap')) {
    return false;
  }
  const below = depth === 0 ? [] : names.filter(isLayoutName);
  return (
    names.some(parsePartName) ||
    (await Promise.all(below.map((name) => hasParts(join(directory, name), depth - 1)))).includes(true)
  );
}
