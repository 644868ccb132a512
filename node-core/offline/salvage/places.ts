/** Finds the files that a salvage may use. Any of them may be missing. */

import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findSegments } from '../../formats/wal/segment-name.js';
import { realDisk } from '../../ports/real-disk.js';
import { findDataFiles, requireNoEtcd } from '../open/data-files.js';
import type { LogOptions } from '../open/file-contents.js';

export interface Listing {
  readonly directory: string;
  readonly names: readonly string[];
}

export interface Places {
  readonly database: string;
  readonly hasDatabase: boolean;
  /** `member/snap` and the directory of the WAL. Undefined for a single file. */
  readonly member: { readonly snapshots: Listing; readonly log: Listing } | undefined;
}

/** @returns undefined if the path has no files of etcd @throws OfflineError if an etcd runs on them */
export async function findPlaces(path: string, options: LogOptions): Promise<Places | undefined> {
  if (!statSync(path).isDirectory()) {
    requireNoEtcd(path);
    return { database: path, hasDatabase: true, member: undefined };
  }
  const member = basename(path) === 'member' ? path : join(path, 'member');
  const hasOwnData = (await realDisk.list(member)).some((name) => name.startsWith('backend'));
  if (hasOwnData && (await findDataFiles(path, options)).format === 'lmdb') {
    return undefined;
  }
  const list = async (directory: string) => ({ directory, names: await realDisk.list(directory) });
  const snapshots = await list(join(member, 'snap'));
  const log = await list(options.directory ?? join(member, 'wal'));
  const database = join(snapshots.directory, 'db');
  const hasDatabase = snapshots.names.includes('db');
  const newest = findSegments(log.names).at(-1);
  for (const file of [
    ...(hasDatabase ? [database] : []),
    ...(newest ? [join(log.directory, newest.file)] : []),
  ]) {
    requireNoEtcd(file);
  }
  return snapshots.names.length > 0 || newest !== undefined
    ? { database, hasDatabase, member: { snapshots, log } }
    : undefined;
}
