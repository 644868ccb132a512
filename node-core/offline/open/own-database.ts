/** Finds the database in a directory on which this server has run. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hasWal } from '../../formats/wal/read.js';
import { isDirectoryLocked } from '../../ports/real-lock.js';
import { readDataFormat } from '../../server/data-format.js';
import { formatOwnCommand } from '../../shared/own-command.js';
import { lmdbFileName } from '../../storage/backend/lmdb-engine.js';
import { type EtcdPlaces, inspectEtcdDatabase } from '../../storage/import/import-database.js';
import { backendName } from '../../storage/import/new-backend.js';
import { findChosen } from '../../storage/import/received-state.js';
import { OfflineError } from './errors.js';

/**
 * Returns the LMDB file that the next start of this server would use. Nothing is changed.
 * @returns undefined if the data is etcd's, also if an etcd has run there after this server
 * @throws OfflineError, DataDirectoryError, ImportError, and the errors of `readWal`
 */
export async function findOwnDatabase(
  places: EtcdPlaces,
  isLockedByCaller: boolean,
): Promise<string | undefined> {
  const { disk, member, wal } = places;
  const directory = dirname(member);
  if (!isLockedByCaller && (await isDirectoryLocked(directory))) {
    throw new OfflineError(
      `etcdscope node is running on ${directory}: take a snapshot of it with ${formatOwnCommand('none', 'snapshot', 'save', 'FILE', '--endpoints', 'URL')}, and open that`,
    );
  }
  const chosen = await findChosen(disk, member, wal);
  const database = join(member, chosen ?? backendName, lmdbFileName);
  if (
    !existsSync(database) ||
    (chosen === undefined && (await inspectEtcdDatabase(places)).kind === 'used')
  ) {
    return undefined;
  }
  await readDataFormat(disk, member);
  if (!(await hasWal(disk, wal))) {
    throw new OfflineError(
      `${directory} has no write-ahead log, which may have newer data: copy the directory of --wal-dir to member/wal`,
    );
  }
  return database;
}
