/**
 * Where a distribution manages etcd, only its makers' procedure is printed: the distribution would undo anything else,
 * or be broken by it.
 */

import type { MemberAddress } from '../etcd-settings.js';
import type { HostEtcd, Installation } from '../installation.js';

export interface ProcedureStep {
  /** Begins with the place, such as `Here: ` or `On the host of m2: `. Has no final colon. */
  readonly text: string;
  /** Commands and `#` comments, as safe text. They can be copied as they stand. */
  readonly lines: readonly string[];
}

export interface Procedure {
  readonly title: string;
  /** The name and the address of the manual's page that the steps come from. */
  readonly manual: string;
  readonly steps: readonly ProcedureStep[];
}

export interface LostQuorum {
  /** The member whose data the cluster continues with. */
  readonly survivor: MemberAddress;
  readonly isSurvivorHere: boolean;
  readonly others: readonly MemberAddress[];
}

/** True when a distribution creates, starts and restores the members, so that their files must be left to it. */
export const isManagedByDistribution = ({ kind }: Installation): boolean =>
  kind !== 'kubeadm' && kind !== 'static-pod' && kind !== 'service';

/** Undefined unless a distribution manages etcd: `etcdscope rescue` does the work there. */
export function findRecoveryProcedure({ installation }: HostEtcd, _lost: LostQuorum): Procedure | undefined {
  return isManagedByDistribution(installation)
    ? {
        title: `Follow the manual of ${installation.kind}`,
        manual: 'its page about disaster recovery',
        steps: [],
      }
    : undefined;
}
