import { describeRetirement } from '../../../../etcd/distributions/retirement.js';
import { message } from '../../../../messages/message.js';
import type { PlanCheck } from '../../plan.js';
import { doubtCheck } from '../../plan-checks.js';
import type { HostContext } from './context.js';

/** A voter that is about to be switched off raises the quorum. In a cluster of one, it would then stop all writes. */
export const checkReadmission = ({ etcd }: HostContext): readonly PlanCheck[] => [
  doubtCheck(
    'retired-member',
    message`the cluster does not list this member, so it may have been removed on purpose. If it was retired, do not join it, but disable etcd on this host: ${describeRetirement(etcd)}`,
  ),
];
