import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { ConfigurationDetails } from '../../evidence/configuration/details.js';
import type { StartCause } from '../../evidence/start/cause.js';
import type { CauseAdvice } from '../start/cause-advice.js';

export function adviseOnConfiguration(
  _details: ConfigurationDetails,
  _cause: StartCause,
  _etcd: HostEtcd | undefined,
): CauseAdvice {
  return { next: '' };
}
