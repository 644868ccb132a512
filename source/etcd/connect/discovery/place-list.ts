import { type HostFiles, hasAny } from '../../../host/host-files.js';
import type { HostEtcd, Installation } from '../../distributions/installation.js';
import { controlPlaneOf } from '../../distributions/registry.js';
import type { Candidate, DiscoveryPlace } from './candidate.js';
import { probePlace } from './forced-cluster.js';
import { findFirst, ignoreUnreadable } from './optional-files.js';
import { apiServer } from './places/api-server.js';
import { rke1, talos } from './places/certificates-only.js';
import { k0s } from './places/k0s.js';
import { kubeadm, parkedPod } from './places/kubeadm.js';
import { openshift } from './places/openshift.js';
import { k3s, rke2 } from './places/rancher.js';
import { defaultService, service } from './places/service.js';
import { canonical, microk8s } from './places/snap.js';

/** The places in the order of the search. The first that leads to an etcd is used, else the first with a kine. */
export const places: readonly DiscoveryPlace[] = [
  kubeadm,
  k3s,
  rke2,
  openshift,
  k0s,
  rke1,
  talos,
  service,
  parkedPod,
  microk8s,
  canonical,
  apiServer,
  defaultService,
];

/** Finds the member on this host without reading its certificates. undefined when this user can see none. */
export function findMemberOfFiles(host: HostFiles): Promise<HostEtcd | undefined> {
  return ignoreUnreadable(findFirst(startProbes(host), async ({ probing }) => (await probing)?.etcd));
}

/** A kubeadm master needs only the first place. The others are probed together, because most of their files are missing. */
function* startProbes(host: HostFiles): Iterable<{ readonly probing: Promise<Candidate | undefined> }> {
  const start = (place: DiscoveryPlace) => {
    const probing = probePlace(place, host);
    // Nobody awaits the places after the first result.
    probing.catch(() => undefined);
    return { probing };
  };
  yield* places.slice(0, 1).map(start);
  yield* places.slice(1).map(start);
}

/**
 * Finds how Kubernetes is installed on this host. A worker has no member, and a master of kubeadm may run its member
 * as a plain service.
 */
export async function findNodeInstallation(host: HostFiles): Promise<Installation | undefined> {
  const confirm = async (installation: Installation | undefined) =>
    installation && (await hasAny(host, controlPlaneOf(installation).nodeMarkers)) ? [installation] : [];
  const found = (
    await Promise.all(places.map(async (place) => confirm(await place.identify?.(host))))
  ).flat();
  // An earlier installation may have left its files behind.
  const member = found.length > 1 ? await findMemberOfFiles(host) : undefined;
  return (
    found.find(({ kind }) => kind === member?.installation.kind) ??
    found.at(-1) ??
    (await confirm({ kind: 'static-pod' }))[0]
  );
}
