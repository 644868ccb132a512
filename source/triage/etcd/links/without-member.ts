import { nothingToCheck, type Proof, unchecked } from '../../chain/chain.js';
import type { ClusterEvidence } from '../evidence.js';
import { findFailure } from '../probe-result.js';

/** Only files that were read show that this host has no member. */
export function explainMissingMember({ hostFiles }: ClusterEvidence): Proof {
  const failure = findFailure(hostFiles);
  return failure === undefined ? nothingToCheck('no member on this host') : unchecked(failure);
}
