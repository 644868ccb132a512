import type { HostFiles } from '../../../../host/host-files.js';
import { findWorker } from '../../../../host/kubelet/worker.js';
import { controlPlaneOf } from '../../../distributions/registry.js';
import { findNodeInstallation } from '../place-list.js';

/** The files of a Kubernetes node name the cluster's etcd, so any other etcd there is a tenant's. */
export async function isNode(host: HostFiles): Promise<boolean> {
  const { nodeMarkers } = controlPlaneOf(await findNodeInstallation(host));
  // The kubelet's package creates an empty directory for manifests.
  const isUsed = (path: string) =>
    host.list(path).then(
      (names) => names.some((name) => !name.startsWith('.')),
      () => host.exists(path),
    );
  return (
    (await Promise.all(nodeMarkers.map(isUsed))).includes(true) || (await findWorker(host)) !== undefined
  );
}
