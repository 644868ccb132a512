import { nothingToCheck, type Proof, unchecked } from '../../chain/chain.js';
import type { ClusterEvidence } from '../evidence.js';
import { findFailure, findValue } from '../probe-result.js';

/**
 * Returns the proof of a link if no member was found on this host. If the files could not be read, there may be a
 * member after all.
 */
export function explainMissingMember({ hostFiles, host }: ClusterEvidence): Proof {
  if (findValue(host?.missedListener) !== undefined) {
    return nothingToCheck('the endpoints do not lead to the etcd of this host');
  }
  const failure = findFailure(hostFiles);
  return failure === undefined ? nothingToCheck('no member on this host') : unchecked(failure);
}
