/** Finds the local member that `--data-dir` names. */

import { filterAsync } from '../../base/collections.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import { findLocalCluster, listLocalMembers } from '../../etcd/connect/discovery/running/local-clusters.js';
import { type HostEtcd, keyOf } from '../../etcd/distributions/installation.js';
import { distributionOf } from '../../etcd/distributions/registry.js';
import type { HostFiles } from '../../host/host-files.js';
import { isActive } from '../plans/data-users.js';
import { findConfiguredMember } from './local-member.js';

export interface NamedMember {
  readonly etcd: HostEtcd;
  /** Undefined for the only member that this host's files describe, which every command finds by itself. */
  readonly key: string | undefined;
}

/** Of several containers with the directory, the active container counts. A plain process ends with its stop, so it does not. */
export async function findNamedMember(host: HostFiles, directory: string): Promise<NamedMember | undefined> {
  const ofFiles = await findMember(host);
  const hasDirectory = async (etcd: HostEtcd) =>
    (await findConfiguredMember(host, etcd, directory)) !== undefined;
  if (ofFiles !== undefined && (await hasDirectory(ofFiles))) {
    const key = keyOf(ofFiles);
    return { etcd: ofFiles, key: (await findLocalCluster(host, key)).length > 1 ? key : undefined };
  }
  // The other instances on the node of a distribution belong to that distribution, or to its tenants.
  const members = distributionOf(ofFiles?.installation).isManaged ? [] : await listLocalMembers(host);
  const matching = await filterAsync(
    members.filter(({ pid }) => pid === undefined),
    hasDirectory,
  );
  const etcd = matching.find(isActive) ?? matching[0];
  return etcd && { etcd, key: keyOf(etcd) };
}
