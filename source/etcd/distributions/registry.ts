import type { ControlPlane, Distribution } from './distribution.js';
import type { HostEtcd, Installation } from './installation.js';
import { defineContainer } from './kinds/container.js';
import { defineK0s } from './kinds/k0s.js';
import { defineKops } from './kinds/kops.js';
import { defineKubeadm } from './kinds/kubeadm.js';
import { openShiftDistribution } from './kinds/openshift.js';
import { defineK3s, defineRke2 } from './kinds/rancher.js';
import { rke1Distribution } from './kinds/rke1.js';
import { defineService, remoteDistribution } from './kinds/service.js';
import { defineStatefulSet } from './kinds/stateful-set.js';
import { defineStaticPod, plainControlPlane } from './kinds/static-pod.js';
import { talosDistribution } from './kinds/talos.js';
import type { LostQuorum } from './procedures/script.js';
import type { SupervisedMember, Supervisor } from './supervisors/supervisor.js';

/** @param installation undefined if no file of this host describes the cluster */
export function distributionOf(installation: Installation | undefined): Distribution {
  switch (installation?.kind) {
    case undefined:
      return remoteDistribution;
    case 'service':
      return defineService(installation.unit);
    case 'container':
      return defineContainer(installation.container);
    case 'stateful-set':
      return defineStatefulSet(installation);
    case 'static-pod':
      return defineStaticPod(installation.manifest);
    case 'kubeadm':
      return defineKubeadm(installation.manifest, installation.isExternal);
    case 'k3s':
      return defineK3s(installation);
    case 'rke2':
      return defineRke2(installation);
    case 'k0s':
      return defineK0s(installation);
    case 'kops':
      return defineKops(installation);
    case 'openshift':
      return openShiftDistribution;
    case 'rke1':
      return rke1Distribution;
    case 'talos':
      return talosDistribution;
  }
}

export const supervisorOf = (
  etcd: (SupervisedMember & Pick<HostEtcd, 'installation'>) | undefined,
): Supervisor => distributionOf(etcd?.installation).supervise(etcd ?? {});

/** Most installers run the control plane as static pods. */
export const controlPlaneOf = (installation: Installation | undefined): ControlPlane =>
  distributionOf(installation).controlPlane ?? plainControlPlane;

/** Undefined unless a distribution manages etcd: `etcdscope rescue` does the work elsewhere. */
export const findRecoveryProcedure = ({ installation }: HostEtcd, lost: LostQuorum) =>
  distributionOf(installation).describeRecovery?.(lost);
