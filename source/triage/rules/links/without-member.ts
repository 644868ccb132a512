import { findFailure, findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findSilentEndpoints } from '../../evidence/cluster/silent-endpoints.js';
import type { Proof } from '../../result/chain.js';
import { nothingToCheck, unchecked } from '../link.js';

/**
 * Returns the proof of a link if no member was found on this host. If the files could not be read, there may be a
 * member after all.
 */
export function explainMissingMember(evidence: ClusterEvidence): Proof {
  const { hostFiles, host } = evidence;
  if (findValue(host?.missedListener) !== undefined || findSilentEndpoints(evidence)?.isForeign) {
    return nothingToCheck('the endpoints do not lead to the etcd of this host');
  }
  const failure = findFailure(hostFiles);
  return failure === undefined ? nothingToCheck('no member on this host') : unchecked(failure);
}
