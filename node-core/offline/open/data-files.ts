import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findRaftSnapshots } from '../../formats/raft-snapshot.js';
import { hasWal } from '../../formats/wal/read.js';
import { realDisk } from '../../ports/real-disk.js';
import { errorCode } from '../../shared/disk-error.js';
import { findLockHolder } from '../../shared/file-lock.js';
import { formatOwnCommand } from '../../shared/own-command.js';
import { OfflineError } from './errors.js';
import type { LogOptions } from './file-contents.js';

/** The files that hold the data of a stopped member, or a snapshot alone. */
export type DataFiles = EtcdFiles | OwnFiles;

/** The files of a member that was this server. */
export interface OwnFiles {
  readonly format: 'lmdb';
  readonly database: string;
  readonly log: string;
}

export interface EtcdFiles {
  readonly format: 'bbolt';
  readonly database: string;
  /** A database that the member received from its leader and perhaps did not start to use. */
  readonly received: { readonly path: string; readonly index: number } | undefined;
  /** Directory of the write-ahead log. Undefined for a single file. */
  readonly log: string | undefined;
}

/**
 * Finds the data in a snapshot, a copied database, a data directory (`--data-dir`) or its `member` directory.
 * @throws OfflineError if there is none, or if an etcd runs on it
 */
export async function findDataFiles(path: string, options: LogOptions = {}): Promise<DataFiles> {
  try {
    return await findFiles(path, options);
  } catch (error) {
    if (errorCode(error) === 'EACCES') {
      throw new OfflineError(
        `${path} cannot be read by this user: run etcdscope as root, or as the user of etcd`,
      );
    }
    throw error;
  }
}

async function findFiles(path: string, options: LogOptions): Promise<DataFiles> {
  if (!statSync(path).isDirectory()) {
    requireNoEtcd(path);
    return { format: 'bbolt', database: path, received: undefined, log: undefined };
  }
  // People rename it to `member.bak`.
  const isMember =
    basename(path) === 'member' || (basename(path).startsWith('member') && existsSync(join(path, 'snap')));
  const member = isMember ? path : join(path, 'member');
  const log = options.directory ?? join(member, 'wal');
  if ((await realDisk.list(member)).some((name) => name.startsWith('backend'))) {
    // This loads LMDB, which etcd's files do not need.
    const { findOwnDatabase } = await import('./own-database.js');
    const own = await findOwnDatabase(
      { disk: realDisk, member, wal: log },
      options.isLockedByCaller === true,
    );
    if (own !== undefined) {
      return { format: 'lmdb', database: own, log };
    }
  }
  const names = await realDisk.list(join(member, 'snap'));
  if (!names.includes('db')) {
    throw new OfflineError(
      `${path} has no data of etcd: member/snap/db is missing; name the directory of etcd's --data-dir`,
    );
  }
  const database = join(member, 'snap', 'db');
  requireNoEtcd(database);
  if (!(await hasWal(realDisk, log))) {
    throw new OfflineError(
      `${path} has no write-ahead log, which may have newer data: copy the directory of etcd's --wal-dir to member/wal, or inspect the database alone with ${formatOwnCommand('none', 'open', database)}`,
    );
  }
  return { format: 'bbolt', database, received: findReceived(join(member, 'snap'), names), log };
}

/** Returns when the member last wrote, as wall time in milliseconds. A copy may have the time of the copying. */
export async function findLastWrite({ database, log }: Pick<DataFiles, 'database' | 'log'>): Promise<number> {
  const segments = log === undefined ? [] : (await realDisk.list(log)).map((name) => join(log, name));
  return Math.max(...[database, ...segments].map((path) => statSync(path).mtimeMs));
}

/** The newest `.snap` file names the state from which the member continues. */
export function findReceived(directory: string, names: readonly string[]): EtcdFiles['received'] {
  const index = findRaftSnapshots(names)[0]?.index;
  const name = `${index?.toString(16).padStart(16, '0')}.snap.db`;
  return index !== undefined && names.includes(name) ? { path: join(directory, name), index } : undefined;
}

/**
 * Refuses a database that an etcd has open, because its pages change. etcd holds a lock on the file. An etcd
 * in another container may not be listed, and is noticed only when the file changes.
 */
export function requireNoEtcd(path: string): void {
  const holder = findLockHolder(path);
  if (holder !== undefined) {
    throw new OfflineError(
      `process ${holder} has ${path} open, so an etcd is running on it: take a snapshot of that etcd with ${formatOwnCommand('none', 'snapshot', 'save', 'FILE', '--endpoints', 'URL')}, and open that. If you cannot log in, stop the member first and read its files`,
    );
  }
}
