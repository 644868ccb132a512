import { findLockHolder } from '../../../../node-core/shared/file-lock.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readDatabase, type StoredDatabase } from '../../../host/member-data/membership.js';
import { observeOrDefault } from '../../../host/observe.js';

/** Reads the metadata in the database of a running etcd. Undefined if none uses it, or that fails. */
export function readRunningDatabase(
  host: HostFiles,
  dataDirectory: string,
): Promise<StoredDatabase | undefined> {
  const read = async (): Promise<StoredDatabase | undefined> => {
    const path = await host.actualPath(`${dataDirectory}/member/snap/db`);
    return findLockHolder(path) === undefined ? undefined : readDatabase(path);
  };
  return observeOrDefault(
    { probe: 'reading the index of the database', hides: 'membership' },
    read(),
    undefined,
  );
}
