import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { isRepairCommand } from '../../../messages/typed-command.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { prefixSteps } from '../advice.js';
import type { CauseAdvice } from './cause-advice.js';
import { adviseById, adviseOnDetails } from './service-corrections.js';

/**
 * Returns the correction of a cause. It is empty unless the cause `hasCorrection`.
 * @param etcd the installation that was examined. Undefined if this host's files name no member
 */
export function adviseOnCause(cause: StartCause, etcd: HostEtcd | undefined): CauseAdvice {
  const advice =
    cause.details === undefined ? adviseById(cause) : adviseOnDetails(cause.details, cause, etcd);
  return cause.isUnconfirmed
    ? { ...advice, next: prefixSteps('unless it is corrected already, ', advice.next) }
    : advice;
}

/** The fields of a finding that have the correction. */
export function describeCorrection(cause: StartCause, etcd: HostEtcd | undefined) {
  const { next, commands = [] } = adviseOnCause(cause, etcd);
  return { next, commands };
}

/** True if the correction also starts the member, as `repair` does. */
export function includesStart(cause: StartCause, etcd: HostEtcd): boolean {
  const { isLastStep, commands = [] } = adviseOnCause(cause, etcd);
  return isLastStep ?? commands.some(isRepairCommand);
}
