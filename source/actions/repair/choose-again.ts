/** Decides whether the remedy of a confirmed repair still fits the host, from a second diagnosis. */

import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isRunning } from '../../triage/evidence/cluster/member-state.js';
import { hasQuorum } from '../../triage/evidence/cluster/quorum.js';
import { memberLabel, namesOf } from '../../triage/evidence/cluster/responding-members.js';
import { findDownMember } from '../../triage/evidence/host/down-member.js';
import { findMemberOnHost } from '../../triage/evidence/host/own-member.js';
import type { Finding } from '../../triage/result/finding.js';
import { rankLink } from '../../triage/result/links.js';
import { type NoPlan, refusePlan } from '../plans/plan.js';
import { hasChoice } from './choices.js';
import type { Journal } from './journal.js';
import { isLastingCause } from './remedies/data-steps.js';
import type { ChosenRemedy, Remedy, RemedyContext, RemedyStep } from './remedy.js';
import { createsCluster } from './resume.js';

/** A cluster that serves again has writes that the operator has not agreed to lose, even if the steps are the same. */
export function explainRecovery(
  steps: readonly RemedyStep[],
  before: RemedyContext,
  now: RemedyContext,
): string | undefined {
  return steps.some(createsCluster) && !hasQuorum(before.etcd) && hasQuorum(now.etcd)
    ? `the cluster serves again, with ${namesOf(now.etcd.members.filter(isRunning))}`
    : undefined;
}

/**
 * Returns the remedy to plan again, or the reason why there is none. The confirmed remedy stands if the diagnosis has
 * only seen less: its probes have timed out, or it has found the same fault in a phase for which no remedy applies.
 */
export function chooseAgain(
  { remedy, finding }: Journal,
  before: RemedyContext,
  now: RemedyContext & { readonly hasNewGaps: boolean },
  { proposal, finding: found }: ChosenRemedy,
): Remedy | NoPlan {
  const fresh = proposal !== undefined && 'steps' in proposal ? proposal : undefined;
  if (fresh?.title === remedy.title) {
    return fresh;
  }
  const known = listFacts(before.etcd);
  const [, news] = [...listFacts(now.etcd)].find(([id]) => !known.has(id)) ?? [];
  const isOtherPhase = proposal === undefined && !hasChoice(now.choices) && isSameFault(finding, found);
  if (news === undefined && (now.hasNewGaps || isOtherPhase)) {
    return remedy;
  }
  if (proposal !== undefined) {
    return 'steps' in proposal ? proposal : refusePlan(proposal.reason);
  }
  if (found === undefined) {
    return { kind: 'needless', reason: now.hasNewGaps && news ? news : 'no link is broken any more' };
  }
  return refusePlan(`${news === undefined ? '' : `${news}, and `}the first problem is now: ${found.title}`);
}

/** A program that crashes again and again has another finding in each phase, but its link stays broken. */
function isSameFault(confirmed: Finding | undefined, found: Finding | undefined): boolean {
  if (confirmed === undefined || found === undefined) {
    return false;
  }
  return (
    confirmed.code === found.code ||
    (confirmed.cause !== undefined && confirmed.cause === found.cause) ||
    (confirmed.link !== undefined && rankLink(found.link) <= rankLink(confirmed.link))
  );
}

/** Lists the facts that only a probe with a result can show, by an id that does not depend on the time. */
function listFacts(evidence: ClusterEvidence): ReadonlyMap<string, string> {
  const down = findDownMember(evidence);
  const own = findMemberOnHost(evidence);
  const facts = new Map<string, string>();
  if (hasQuorum(evidence)) {
    facts.set('quorum', 'the cluster has a quorum');
  }
  for (const member of evidence.members.filter((each) => each !== own && isRunning(each))) {
    facts.set(`runs ${member.id}`, `${memberLabel(member)} runs`);
  }
  if (evidence.otherClusters.length > 0 || (evidence.split?.rivals ?? []).length > 0) {
    facts.set('other-cluster', 'another cluster responds');
  }
  if (down !== undefined && down.data !== 'unreadable') {
    facts.set(`data ${down.data}`, 'the data of this host’s member is not as it was');
  }
  for (const { id, title } of down?.causes.filter(isLastingCause) ?? []) {
    facts.set(`cause ${id}`, title);
  }
  return facts;
}
