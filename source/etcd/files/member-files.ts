import { readdir } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { identify, listAncestors } from '../../base/files/real-path.js';
import type { MemberDirectories } from './running-members.js';

/** Returns true for a path in a member's `member/` or WAL directory. Other files in a data directory do no harm. */
export async function isMemberFile(
  realPath: string,
  members: readonly MemberDirectories[],
): Promise<boolean> {
  const directories = (await Promise.all(members.map(listOwnDirectories))).flat();
  const owned = new Set(await Promise.all(directories.map(identify)));
  const above = await Promise.all(listAncestors(realPath).map(identify));
  return above.some((id) => id !== undefined && owned.has(id)) || looksLikeMemberFile(realPath);
}

async function listOwnDirectories({ database, wal }: MemberDirectories): Promise<readonly string[]> {
  // An empty --wal-dir is waiting for a restore.
  const hasWal = findSegments(await readdir(wal).catch(() => [])).length > 0;
  const own = [database, hasWal ? wal : undefined].filter((path) => path !== undefined);
  return [...own, ...own.map((path) => dirname(path)).filter((path) => basename(path) === 'member')];
}

/** Recognizes the files of a member that is neither configured nor seen running. */
async function looksLikeMemberFile(path: string): Promise<boolean> {
  const names = await readdir(dirname(path)).catch((): string[] => []);
  const segments = findSegments(names);
  return (
    (path.endsWith('/snap/db') && names.includes('db')) ||
    segments.some(({ file }) => file === basename(path)) ||
    (segments.length > 0 && names.every((name) => /\.(?:wal|tmp|broken)$|^lost\+found$/u.test(name)))
  );
}
