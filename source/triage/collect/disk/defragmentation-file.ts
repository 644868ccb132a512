import { readdir } from 'node:fs/promises';
import { findLockHolder } from '../../../../node-core/shared/file-lock.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';

/**
 * Finds the file into which a defragmentation is copying the database: `db.tmp.NUMBER`, or `db.tmp` in early releases of
 * etcd 3.4. bbolt locks the file while it is open, so the leftover of a process that was killed does not count.
 */
export async function findDefragmentationFile(
  host: HostFiles,
  { dataDirectory }: HostEtcd,
): Promise<string | undefined> {
  if (dataDirectory === undefined) {
    return undefined;
  }
  const directory = `${dataDirectory}/member/snap`;
  const actual = await host.actualPath(directory);
  const name = (await readdir(actual)).find(
    (each) => each.startsWith('db.tmp') && findLockHolder(`${actual}/${each}`) !== undefined,
  );
  return name && `${directory}/${name}`;
}
