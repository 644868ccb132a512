import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import type { Proof } from '../../result/chain.js';
import { proven, unchecked } from '../link.js';

export const consensusLink = {
  id: 'consensus',
  prove: proveConsensus,
} as const;

function proveConsensus(evidence: ClusterEvidence): Proof {
  if (!hasQuorum(evidence)) {
    return unchecked('no member served a linearizable read');
  }
  const reads = (evidence.memberReads ?? []).map(({ result }) => result);
  const failure = findFailure(...reads.filter((read) => read.known || read.why.reason !== 'not-permitted'));
  return failure === undefined ? proven('a quorum confirms reads') : unchecked(failure);
}
