/** Finds the containers and processes of this host that have a data directory. Two of them must never run. */

import { realpath } from 'node:fs/promises';
import { filterAsync } from '../../base/collections.js';
import { safeText } from '../../base/text/safe-text.js';
import { listLocalMembers } from '../../etcd/connect/discovery/running/local-clusters.js';
import { type HostEtcd, keyOf } from '../../etcd/distributions/installation.js';
import type { HostFiles } from '../../host/host-files.js';

/** A restart policy starts a container again, although no process has its data at this moment. */
export const isActive = ({ container, pid }: HostEtcd): boolean =>
  pid !== undefined || (container !== undefined && container.state !== 'stopped');

const toRealPath = (path: string): Promise<string> => realpath(path).catch(() => path);

async function locateDirectories(host: HostFiles, { dataDirectory, walDirectory, container }: HostEtcd) {
  const paths = [dataDirectory ?? container?.dataInLayer ?? [], walDirectory ?? []].flat();
  return Promise.all(paths.map((path) => host.actualPath(path).then(toRealPath, () => path)));
}

/** @param directories real paths, as this process sees them */
export const listMembersOnData = async (host: HostFiles, directories: readonly string[]) =>
  filterAsync(await listLocalMembers(host), async (each) =>
    (await locateDirectories(host, each)).some((path) => directories.includes(path)),
  );

export async function listOthersOnData(host: HostFiles, etcd: HostEtcd): Promise<readonly HostEtcd[]> {
  const all = await listMembersOnData(host, await locateDirectories(host, etcd));
  return all.filter((each) => keyOf(each) !== keyOf(etcd));
}

/** Returns a clause, if one of the others uses the data. */
export function explainOtherUser(etcd: HostEtcd, others: readonly HostEtcd[]): string | undefined {
  const user = others.find(isActive);
  return (
    user &&
    safeText(
      `${user.pid === undefined ? keyOf(user) : `process ${user.pid}`} uses the data of ${keyOf(etcd)}`,
    )
  );
}
