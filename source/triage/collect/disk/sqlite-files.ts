import { posix } from 'node:path';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { type HostFiles, statFile } from '../../../host/host-files.js';
import { observe } from '../../../host/observe.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import type { SqliteFiles } from '../../evidence/cluster/evidence.js';
import { readDisks } from './data-disk.js';

/** Reads the sizes of a SQLite database and its WAL, and the free space next to them. Opens neither. Never rejects. */
export async function readSqliteFiles(host: HostFiles, path: string): Promise<ProbeResult<SqliteFiles>> {
  const readSize = async (file: string): Promise<number> => (await statFile(host, file)).size;
  // SQLite removes the WAL when the database is closed.
  const wal = readSize(`${path}-wal`).catch((error: unknown) =>
    errorCode(error) === 'ENOENT' ? 0 : Promise.reject(error),
  );
  const [sizes, disks] = await Promise.all([
    observe({ probe: `reading ${path}`, hides: 'host' }, Promise.all([readSize(path), wal])),
    readDisks(host, { dataDirectory: posix.dirname(path) }),
  ]);
  if (!sizes.known) {
    return sizes;
  }
  const [databaseBytes, walBytes] = sizes.value;
  return disks.known ? { known: true, value: { databaseBytes, walBytes, disk: disks.value[0] } } : disks;
}
