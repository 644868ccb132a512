/**
 * Where a distribution manages etcd, only its makers' procedure is printed: the distribution would undo anything else,
 * or be broken by it.
 */

import type { HostEtcd } from '../installation.js';
import { describeK0sRecovery } from './k0s.js';
import { describeKopsRecovery } from './kops.js';
import { describeOpenShiftRecovery } from './openshift.js';
import { describeRancherRecovery } from './rancher.js';
import { describeRke1Recovery } from './rke1.js';
import type { LostQuorum, Procedure } from './script.js';
import { describeTalosRecovery } from './talos.js';

export type { LostQuorum, Procedure, ProcedureStep } from './script.js';

/** Undefined unless a distribution manages etcd: `etcdscope rescue` does the work there. */
export function findRecoveryProcedure({ installation }: HostEtcd, lost: LostQuorum): Procedure | undefined {
  switch (installation.kind) {
    case 'k3s':
    case 'rke2':
      return describeRancherRecovery(installation, lost);
    case 'k0s':
      return describeK0sRecovery(installation, lost);
    case 'talos':
      return describeTalosRecovery(lost);
    case 'openshift':
      return describeOpenShiftRecovery(lost);
    case 'rke1':
      return describeRke1Recovery(lost);
    case 'kops':
      return describeKopsRecovery(installation.backupStore, lost);
    case 'kubeadm':
    case 'static-pod':
    case 'service':
      return undefined;
  }
}
