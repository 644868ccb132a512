/** The ways in which a lab's masters are built. The generators and the fixed repairs run on each of them. */

import { createCluster } from './kubeadm.js';
import { createKubesprayCluster, installKubesprayLayer } from './kubespray.js';
import type { Lab } from './lab.js';
import { loadBalancerKind } from './load-balancer.js';
import { upgradeKind } from './upgrade.js';

export interface LabKind {
  /** Builds, once, the files that these hosts have on top of the common tree, and returns their directory. */
  installLayer?(): string;
  /** Makes each host a master of one cluster, and gives the operator the administrator's kubeconfig. */
  createCluster(lab: Lab): Promise<void>;
}

export const labKinds: Readonly<Record<string, LabKind>> = {
  kubeadm: { createCluster },
  'load-balancer': loadBalancerKind,
  kubespray: { installLayer: installKubesprayLayer, createCluster: createKubesprayCluster },
  upgrade: upgradeKind,
};

export function findLabKind(name = 'kubeadm'): LabKind {
  const kind = labKinds[name];
  if (kind === undefined) {
    throw new Error(`There is no kind of lab ${name}.`);
  }
  return kind;
}
