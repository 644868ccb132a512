import { kubeconfigPath } from '../../../../host/credentials/kubeadm.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { findManifestDirectory, manifestDirectory } from '../../../../host/manifests/directory.js';
import { listMovedManifests } from '../../../../host/manifests/moved-copies.js';
import { locateManagerKeys } from '../../../distributions/procedures/kops-join.js';
import { describeUsedEtcd, findApiServer } from '../api-server.js';
import type { Candidate, DiscoveryPlace } from '../candidate.js';
import { findFirst, ignoreUnreadable } from '../optional-files.js';
import { findStaticPod, toStaticPod } from '../static-pod.js';

const source = 'API server';

/** An etcd without settings on this host. The flags of the API server, or of kops' etcd-manager, name it. */
export const apiServer: DiscoveryPlace = {
  source,
  searchedPaths: `${manifestDirectory}/kube-apiserver.yaml and kube-apiserver.service`,
  detect: (host) => findFirst([findByApiServer, findByManager, findByMovedManifest], (find) => find(host)),
  identify: async () => ({ kind: 'kops' }),
};

async function findByApiServer(host: HostFiles): Promise<Candidate | undefined> {
  const found = await findApiServer(host);
  const used = found && describeUsedEtcd(found);
  if (!used?.endpoints.length) {
    return undefined;
  }
  const isKops = /^(\/etc)?\/srv\/kubernetes\//u.test(used.authorities[0] ?? '') || (await hasManager(host));
  return isKops ? (await import('../kops/member.js')).addKopsMember(host, used) : used;
}

/** An operator stops the API server by moving its manifest away. */
const findByManager = async (host: HostFiles): Promise<Candidate | undefined> =>
  (await hasManager(host)) ? (await import('../kops/member.js')).findManagedEtcd(host) : undefined;

/** A kubeadm master with an external etcd has no other file that names it. The copy that was moved last counts. */
async function findByMovedManifest(host: HostFiles): Promise<Candidate | undefined> {
  // Only a master searches its home directories, and a manifest that is in place does not make its copy count.
  if (
    !(await host.exists(kubeconfigPath('controller-manager'))) ||
    (await host.exists(`${await findManifestDirectory(host)}/kube-apiserver.yaml`))
  ) {
    return undefined;
  }
  const copy = (await listMovedManifests(host, 'kube-apiserver')).find(({ isOutdated }) => !isOutdated);
  const pod = copy && toStaticPod(copy, 'kube-apiserver');
  const used = pod && describeUsedEtcd({ ...pod, evidence: `moved API server manifest ${pod.path}` });
  return used?.endpoints.length ? used : undefined;
}

const hasManager = async (host: HostFiles): Promise<boolean> =>
  (await ignoreUnreadable(findStaticPod(host, 'etcd-manager', 'kops'))) !== undefined;

/** Makes the names of kops' members resolve for a connection that was not discovered, such as one to `events`. */
export async function resolveMemberNames(host: HostFiles): Promise<void> {
  if (await host.exists(locateManagerKeys())) {
    await (await import('../kops/addresses.js')).addMemberAliases(host);
  }
}
