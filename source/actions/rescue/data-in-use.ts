import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { FileLockedError, lockFile } from '../../../node-core/shared/file-lock.js';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import type { HostFiles } from '../../host/host-files.js';
import { isActive, listMembersOnData } from '../plans/data-users.js';
import type { LocalMember } from './local-member.js';
import type { DataDirectories } from './swap.js';
import { listDirectories } from './swap.js';

const databaseOf = ({ data }: DataDirectories): string => join(data, 'member', 'snap', 'db');

/**
 * True while an etcd holds the lock of the database, even if it is frozen or in a container. The lock is not
 * kept: an etcd that waited for it would continue with the old database and the new WAL.
 */
export async function isDatabaseLocked(directories: DataDirectories): Promise<boolean> {
  try {
    await (await lockFile(databaseOf(directories))).release();
    return false;
  } catch (error) {
    if (error instanceof FileLockedError || errorCode(error) !== undefined) {
      return error instanceof FileLockedError;
    }
    throw error;
  }
}

/** Also true for a container whose restart policy is about to start etcd again. */
export async function isDataInUse(
  { directories, etcd }: Pick<LocalMember, 'directories' | 'etcd'>,
  host: HostFiles,
): Promise<boolean> {
  if (await isDatabaseLocked(directories)) {
    return true;
  }
  const mayBeMounted = etcd === undefined || etcd.container !== undefined;
  return mayBeMounted && (await listMembersOnData(host, listDirectories(directories))).some(isActive);
}

/** Returns a text that changes when etcd starts on the data, because it writes to its database then. */
export function fingerprintData(directories: DataDirectories): string {
  const wal = locateWal(directories.data, directories.wal);
  const hasLog = statSync(wal, { throwIfNoEntry: false }) !== undefined;
  const segments = hasLog ? readdirSync(wal).filter((name) => name.endsWith('.wal')) : [];
  return [databaseOf(directories), ...segments.map((name) => join(wal, name))]
    .map((path) => statSync(path, { bigint: true, throwIfNoEntry: false }))
    .map((stats) => `${stats?.ino}:${stats?.size}:${stats?.mtimeNs}`)
    .join();
}

/** The size of the database in bytes; 0 without one. */
export const measureDatabase = (directories: DataDirectories): number =>
  statSync(databaseOf(directories), { throwIfNoEntry: false })?.size ?? 0;
