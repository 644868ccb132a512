import { findLockHolder } from '../../../../node-core/shared/file-lock.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readDatabase } from '../../../host/member-data/membership.js';
import { observeOrDefault } from '../../../host/observe.js';

/** Reads the index of the last entry in the database of a running etcd. Undefined if none uses it, or that fails. */
export function readAppliedIndex(host: HostFiles, dataDirectory: string): Promise<number | undefined> {
  const read = async (): Promise<number | undefined> => {
    const path = await host.actualPath(`${dataDirectory}/member/snap/db`);
    return findLockHolder(path) === undefined ? undefined : (await readDatabase(path)).index;
  };
  return observeOrDefault(
    { probe: 'reading the index of the database', hides: 'membership' },
    read(),
    undefined,
  );
}
