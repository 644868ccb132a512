import { filterAsync } from '../../base/collections.js';
import { listContainerMembers } from '../../etcd/connect/discovery/running/list-instances.js';
import { distributionOf } from '../../etcd/distributions/registry.js';
import type { HostFiles } from '../../host/host-files.js';
import type { ReadHost } from '../../triage/probe.js';
import { findConfiguredMember, type MemberOptions } from './local-member.js';

/** A container counts only if it has the named data directory, or if discovery chose it for the connection. */
export async function findContainer(
  host: HostFiles,
  readHost: ReadHost | undefined,
  { dataDirectory }: MemberOptions,
) {
  const members =
    dataDirectory === undefined ? [(await readHost?.(host))?.etcd] : await listContainerMembers(host);
  const matching = await filterAsync(
    members.filter((etcd) => distributionOf(etcd?.installation).isContainer),
    async (etcd) => (await findConfiguredMember(host, etcd, dataDirectory)) !== undefined,
  );
  return matching.length === 1 ? matching[0] : undefined;
}
