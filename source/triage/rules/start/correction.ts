import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { isRepairCommand } from '../../../messages/typed-command.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { adviseOnConfiguration } from '../configuration/corrections.js';
import type { CauseAdvice } from './cause-advice.js';

/**
 * Returns the correction of a cause. It is empty unless the cause `hasCorrection`.
 * @param etcd the installation that was examined. Undefined if this host's files name no member
 */
export function adviseOnCause(cause: StartCause, etcd: HostEtcd | undefined): CauseAdvice {
  if ('next' in cause) {
    return { ...cause, next: cause.next ?? '' };
  }
  return cause.details === undefined ? { next: '' } : adviseOnConfiguration(cause.details, etcd);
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
