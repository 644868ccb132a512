/**
 * The peer URLs of containers are only valid in their network. Two Compose projects with the same service names have the
 * same peer URLs and the same cluster id, so only their containers tell the remembered clusters apart.
 */

import { oncePerRun } from '../../../base/current-run.js';
import { type HostEtcd, keyOf } from '../../distributions/installation.js';

const findScope = oncePerRun(() => ({ containers: [] as readonly string[] }));

/** @param members the local members of the cluster that this run is connected to */
export function setMemoryScope(members: readonly HostEtcd[]): void {
  findScope().containers = members.filter(({ container }) => container?.hasOwnNetwork).map(nameInScope);
}

/** With `container_name`, a later Compose project can have containers of the same names. */
const nameInScope = (etcd: HostEtcd): string =>
  [keyOf(etcd), etcd.container?.compose?.project].filter(Boolean).join(' of ');

/** Empty unless the connected cluster has local containers with a network of their own. */
export const listScopeContainers = (): readonly string[] => findScope().containers;
