/** Gives new data the owner and the modes with which etcd can use it. */

import { chmod, lchown, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { safeText } from '../../base/text/safe-text.js';
import { readAccounts } from '../../etcd/connect/discovery/accounts.js';
import type { HostFiles } from '../../host/host-files.js';

export interface Ownership {
  readonly uid: number;
  readonly gid: number;
  /** The owner's name, or else the number. */
  readonly user: string;
  readonly directoryMode: number;
  readonly fileMode: number;
}

/**
 * The user that runs etcd comes first, because data that belongs to root may be the very reason why it does not start.
 * Otherwise the old data shows the owner.
 * @param user the unit's `User=`, as a name or a number
 */
export async function findOwnership(
  host: HostFiles,
  user: string | undefined,
  dataDirectory: string,
): Promise<Ownership> {
  const [directory, member, database] = await Promise.all(
    ['', 'member', 'member/snap/db'].map((name) => stat(join(dataDirectory, name)).catch(() => undefined)),
  );
  const accounts = await readAccounts(host);
  const old = member ?? directory ?? { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  const named = accounts.find(({ name, uid }) => name === user || String(uid) === user);
  const uid = named?.uid ?? (/^\d+$/u.test(user ?? '') ? Number(user) : old.uid);
  return {
    uid,
    gid: uid === old.uid ? old.gid : (named?.gid ?? uid),
    user: safeText(accounts.find((account) => account.uid === uid)?.name ?? `user ${uid}`),
    directoryMode: ((member?.mode ?? 0) & 0o777) | 0o700,
    fileMode: ((database?.mode ?? 0) & 0o666) | 0o600,
  };
}

export function canGiveOwnership({ uid }: Ownership): boolean {
  const own = process.getuid?.() ?? uid;
  return own === 0 || own === uid;
}

/** Changes only the owner of a directory that is there already, and only if it is another. */
export async function claimForOwner(directory: string, { uid, gid }: Ownership): Promise<void> {
  if ((await stat(directory)).uid !== uid) {
    await lchown(directory, uid, gid);
  }
}

/** Gives a missing directory and its missing parents to the owner at once, so that a failed run leaves none to root. */
export async function makeOwnedDirectory(directory: string, ownership: Ownership): Promise<void> {
  const topmost = await makeDirectory(directory);
  if (topmost === undefined) {
    return;
  }
  for (let path = directory; path !== dirname(topmost); path = dirname(path)) {
    await claimForOwner(path, ownership);
  }
}

/** Sets owner and modes of all that is in the directory. The directory itself stays as it is. */
export async function applyOwnership(directory: string, ownership: Ownership): Promise<void> {
  const { uid, gid, directoryMode, fileMode } = ownership;
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    await chmod(path, entry.isDirectory() ? directoryMode : fileMode);
    // Only root can give a file to a group that it is not in.
    await lchown(path, uid, process.getuid?.() === 0 ? gid : -1);
  }
}
