import { findValue } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../evidence/cluster/responding-members.js';
import { findClockProblem } from '../evidence/host/clock.js';
import { findServingOnHost, listLocalViews } from '../evidence/host/own-member.js';
import { omitLeftOverMembers } from '../evidence/membership/left-over-members.js';
import { omitOtherSides } from '../evidence/split-brain/sides.js';
import type { Chain } from '../result/chain.js';
import { explainsOtherData } from '../result/consequences.js';
import { type Finding, isAbout } from '../result/finding.js';
import { rankLink } from '../result/links.js';
import { sortWorstFirst } from '../result/severity.js';
import { isOfPendingEndpoint } from './configuration/changed-files.js';
import { sameClusterRule } from './data-directories/same-cluster.js';
import { putMountFirst } from './disk/mount-fault.js';
import { etcdRules } from './etcd-rules.js';
import { adviseClockFirst } from './host/clock.js';
import { chooseLink, joinLocalFindings, listLinkViews } from './host/local-members.js';
import { judgeLink } from './link.js';
import { consensusLink } from './links/consensus.js';
import { hostLink } from './links/host.js';
import { memberLink } from './links/member.js';
import { membershipLink } from './links/membership.js';
import { peersLink } from './links/peers.js';
import { explainSymptoms } from './load/explain-symptoms.js';
import { downgradeJoinWarning } from './membership/joining.js';
import { leftOverMembersRule } from './membership/left-over-members.js';
import { explainByPaths } from './peers/path-consequences.js';
import { type Rule, runRule } from './rule.js';
import { planFindings } from './steps/planner.js';

const links = [hostLink, memberLink, peersLink, membershipLink, consensusLink];

const rules: readonly Rule<ClusterEvidence>[] = etcdRules;

/** Runs all rules on the evidence and returns their findings, worst first, and within one severity in the order of the chain. */
export function judgeCluster(evidence: ClusterEvidence): readonly Finding[] {
  if (evidence.replacedBy !== undefined) {
    // Advice about the earlier members could start a second cluster next to the new one.
    return runRule(sameClusterRule, evidence);
  }
  if (evidence.sqlStore !== undefined) {
    return sortWorstFirst(
      rules.flatMap((rule) => (rule.scope === 'sql-store' ? runRule(rule, evidence) : [])),
    );
  }
  const views = listLocalViews(evidence);
  if (views.length === 1) {
    return judgeView(evidence);
  }
  const joined = joinLocalFindings(views.map((view) => ({ view, findings: judgeView(view) })));
  return putMountFirst(
    sortWorstFirst(joined.toSorted((a, b) => rankFinding(a, joined) - rankFinding(b, joined))),
  );
}

/** Judges the cluster as it looks from one local member. */
function judgeView(evidence: ClusterEvidence): readonly Finding[] {
  const hasResponse = findRespondingMembers(evidence).length > 0;
  const ofRaft = omitOtherSides(omitLeftOverMembers(evidence));
  const clock = findClockProblem(ofRaft);
  const found = rules
    .filter(({ scope }) => scope !== 'sql-store')
    .flatMap((rule) => runRule(rule, rule === leftOverMembersRule ? evidence : ofRaft))
    .filter((finding) => !isOfPendingEndpoint(finding, evidence))
    .map((finding) => adviseClockFirst(downgradeJoinWarning(evidence, finding), clock));
  const findings = explainByPaths(found, ofRaft).toSorted(
    (a, b) => rankFinding(a, found) - rankFinding(b, found),
  );
  const ordered = putMountFirst(
    sortWorstFirst(explainSymptoms(ofRaft, hasResponse ? findings : findings.map(shortenUnknown))),
  );
  return planFindings(
    ordered.map((finding) => addSuspects(finding, evidence)),
    { etcd: ofRaft },
  );
}

/** While this host's member serves and has a leader, no fault of this host explains a problem of other members. */
function addSuspects(finding: Finding, evidence: ClusterEvidence): Finding {
  const own = findServingOnHost(evidence);
  const isServing = own !== undefined && findValue(own.status)?.leader !== undefined;
  return finding.link === 'consensus' && isServing && !isAbout(finding, memberLabel(own))
    ? { ...finding, suspects: ['peers', 'membership'] }
    : finding;
}

/**
 * Findings are ranked by their link. A wrong clock and an unfinished repair come first, because they make other
 * findings misleading. Next come the states in which the repair of an earlier link could lose data, such as a split
 * brain.
 */
function rankFinding(finding: Finding, all: readonly Finding[]): number {
  const { rule, code, link } = finding;
  if (link !== undefined && (rule === 'clock' || rule === 'repair')) {
    return -2;
  }
  const isLossUnexplained = rule === 'same-cluster' && !all.some(explainsOtherData);
  const isUrgent = rule === 'split-brain' || code === 'force-new-cluster-set' || isLossUnexplained;
  // A defragmentation causes shortages of its own, and a higher limit often needs a restart.
  return link !== undefined && (isUrgent || code === 'defragmenting') ? -1 : rankLink(link);
}

/** A store without Raft has no links, and the links of a replaced cluster cannot be observed. */
export const buildEtcdChain = (evidence: ClusterEvidence, findings: readonly Finding[]): Chain =>
  (evidence.sqlStore ?? evidence.replacedBy) === undefined
    ? links.map((link) =>
        chooseLink(listLinkViews(evidence, link.id).map((view) => judgeLink(link, rules, view, findings))),
      )
    : [];

/**
 * If no member responds, one finding gives the reason. The checks that could not run get a short text instead of
 * repeating it.
 */
const shortenUnknown = (finding: Finding): Finding =>
  finding.severity === 'unknown' &&
  finding.next === '' &&
  !rules.some(({ id, needsNoStatus }) => id === finding.rule && needsNoStatus)
    ? { ...finding, evidence: 'no member returned its status' }
    : finding;
