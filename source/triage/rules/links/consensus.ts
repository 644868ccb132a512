import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import type { Proof } from '../../result/chain.js';
import { essentialRules } from '../../result/severity.js';
import { alarmsRule } from '../cluster/alarms.js';
import { dataRule } from '../cluster/data.js';
import { applyLagRule, raftLagRule } from '../cluster/lag.js';
import { leaderRule } from '../cluster/leader.js';
import { memberReadsRule } from '../cluster/member-reads.js';
import { memberResponsesRule } from '../cluster/members.js';
import { quorumRule } from '../cluster/quorum.js';
import { proven, unchecked } from '../link.js';

export const consensusLink = {
  id: 'consensus',
  rules: [
    quorumRule,
    leaderRule,
    alarmsRule,
    dataRule,
    memberReadsRule,
    memberResponsesRule,
    raftLagRule,
    applyLagRule,
  ],
  needs: essentialRules.etcd,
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
