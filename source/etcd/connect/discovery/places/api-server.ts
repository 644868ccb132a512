import type { HostFiles } from '../../../../host/host-files.js';
import { manifestDirectory } from '../../../../host/manifests/directory.js';
import { locateManagerKeys } from '../../../distributions/procedures/kops-join.js';
import { describeUsedEtcd, findApiServer } from '../api-server.js';
import type { Candidate, DiscoveryPlace } from '../candidate.js';
import { ignoreUnreadable } from '../optional-files.js';
import { findStaticPod } from '../static-pod.js';

const source = 'API server';

/** An etcd that only the API server's flags name: it runs on another host, or leaves no files on this host. */
export const apiServer: DiscoveryPlace = {
  source,
  searchedPaths: `${manifestDirectory}/kube-apiserver.yaml and kube-apiserver.service`,
  detect,
  identify: async () => ({ kind: 'kops' }),
};

async function detect(host: HostFiles): Promise<Candidate | undefined> {
  const found = await findApiServer(host);
  const used = found && describeUsedEtcd(found);
  if (!used?.endpoints.length) {
    return undefined;
  }
  const isKops =
    /^(\/etc)?\/srv\/kubernetes\//u.test(used.authorities[0] ?? '') ||
    (await ignoreUnreadable(findStaticPod(host, 'etcd-manager', 'kops'))) !== undefined;
  return isKops ? (await import('../kops/member.js')).addKopsMember(host, used) : used;
}

/** Makes the names of kops' members resolve for a connection that was not discovered, such as one to `events`. */
export async function resolveMemberNames(host: HostFiles): Promise<void> {
  if (await host.exists(locateManagerKeys())) {
    await (await import('../kops/addresses.js')).addMemberAliases(host);
  }
}
