import { findValue } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../evidence/cluster/responding-members.js';
import { findClockProblem } from '../evidence/host/clock.js';
import { findHostEtcd, findServingOnHost, listLocalViews } from '../evidence/host/own-member.js';
import { omitLeftOverMembers } from '../evidence/membership/left-over-members.js';
import { omitOtherSides } from '../evidence/split-brain/sides.js';
import type { Chain } from '../result/chain.js';
import { explainsOtherData } from '../result/consequences.js';
import { type Finding, isAbout } from '../result/finding.js';
import { rankLink } from '../result/links.js';
import { sortWorstFirst } from '../result/severity.js';
import { placeAdvice } from './advice.js';
import { backupsRule } from './backups/backups.js';
import { backupStoreRule } from './backups/stores/judge-stores.js';
import { certificatesRule } from './cluster/certificates.js';
import { differencesRule } from './cluster/differences.js';
import { leaderStabilityRule } from './cluster/leader.js';
import { endpointsRule, memberErrorsRule } from './cluster/members.js';
import { metricsRule } from './cluster/metrics.js';
import { proposalsRule } from './cluster/proposals.js';
import { memberCountRule } from './cluster/quorum.js';
import { fragmentationRule, quotaRule } from './cluster/storage.js';
import { versionsRule } from './cluster/versions.js';
import { certificateFilesRule } from './configuration/certificate-files.js';
import { isOfPendingEndpoint } from './configuration/changed-files.js';
import { sameClusterRule } from './data-directories/same-cluster.js';
import { diskSpaceRule } from './disk/disk-space.js';
import { diskSpeedRule } from './disk/disk-speed.js';
import { putMountFirst } from './disk/mount-fault.js';
import { adviseClockFirst } from './host/clock.js';
import { chooseLink, joinLocalFindings, listLinkViews } from './host/local-members.js';
import { findFaults, judgeLink } from './link.js';
import { consensusLink } from './links/consensus.js';
import { hostLink } from './links/host.js';
import { memberLink } from './links/member.js';
import { membershipLink } from './links/membership.js';
import { peersLink } from './links/peers.js';
import { clientLoadRule } from './load/client-load.js';
import { explainSymptoms } from './load/explain-symptoms.js';
import { hostResourcesRule } from './load/host-resources.js';
import { leaksRule } from './load/leaks.js';
import { memoryRule, openFilesRule } from './load/process-limits.js';
import { responseTimesRule } from './load/slow-members.js';
import { stallsRule } from './load/stalls.js';
import { slowRequestsRule } from './logs/slow-requests.js';
import { downgradeJoinWarning } from './membership/joining.js';
import { learnerRule } from './membership/learner.js';
import { leftOverMembersRule } from './membership/left-over-members.js';
import { packetLossRule } from './peers/packet-loss.js';
import { explainByPaths } from './peers/path-consequences.js';
import { peerSpeedRule } from './peers/peer-speed.js';
import { refusalsRule } from './refusals/refusals.js';
import { type CodeOf, runRule } from './rule.js';
import { sqlStoreRules } from './sql-store/judge.js';
import { adviseNewContainers } from './steps/container-settings.js';
import { adviseForPods } from './steps/pods.js';
import { addRestartNote } from './steps/restart-note.js';
import { stopMemberFirst } from './steps/stop-first.js';
import { hotKeysRule } from './writes/hot-keys.js';

const links = [hostLink, memberLink, peersLink, membershipLink, consensusLink];

/** The rules whose problems break no link, unless a verdict names a link. The most urgent rule comes first. */
const risks = [
  diskSpaceRule,
  hostResourcesRule,
  diskSpeedRule,
  endpointsRule,
  clientLoadRule,
  stallsRule,
  responseTimesRule,
  slowRequestsRule,
  openFilesRule,
  quotaRule,
  hotKeysRule,
  certificatesRule,
  certificateFilesRule,
  leaderStabilityRule,
  packetLossRule,
  peerSpeedRule,
  leaksRule,
  proposalsRule,
  refusalsRule,
  memoryRule,
  memberErrorsRule,
  learnerRule,
  versionsRule,
  differencesRule,
  backupsRule,
  backupStoreRule,
  fragmentationRule,
  memberCountRule,
  metricsRule,
];

export const etcdRules = [
  ...links.flatMap(({ rules }) => [...rules]),
  leftOverMembersRule,
  ...risks,
  ...sqlStoreRules,
];

declare module '../result/finding.js' {
  interface CodeLists {
    readonly etcd: CodeOf<typeof etcdRules>;
  }
}

export type EtcdRule = (typeof etcdRules)[number]['id'];

/** Runs all rules on the evidence and returns their findings, worst first, and within one severity in the order of the chain. */
export function judgeCluster(evidence: ClusterEvidence): readonly Finding<EtcdRule>[] {
  if (evidence.replacedBy !== undefined) {
    // Advice about the earlier members could start a second cluster next to the new one.
    return runRule(sameClusterRule, evidence);
  }
  if (evidence.sqlStore !== undefined) {
    return sortWorstFirst(
      sqlStoreRules.flatMap((rule) => runRule<ClusterEvidence, EtcdRule>(rule, evidence)),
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
function judgeView(evidence: ClusterEvidence): readonly Finding<EtcdRule>[] {
  const hasResponse = findRespondingMembers(evidence).length > 0;
  const ofRaft = omitOtherSides(omitLeftOverMembers(evidence));
  const clock = findClockProblem(ofRaft);
  const found = [
    ...links.flatMap((link) => findFaults<ClusterEvidence, EtcdRule>(link, ofRaft)),
    ...runRule(leftOverMembersRule, evidence, 'membership'),
    ...risks.flatMap((rule) => runRule<ClusterEvidence, EtcdRule>(rule, ofRaft)),
  ]
    .filter((finding) => !isOfPendingEndpoint(finding, evidence))
    .map((finding) => adviseClockFirst(downgradeJoinWarning(evidence, finding), clock));
  const findings = explainByPaths(found, ofRaft).toSorted(
    (a, b) => rankFinding(a, found) - rankFinding(b, found),
  );
  const ordered = putMountFirst(
    sortWorstFirst(explainSymptoms(ofRaft, hasResponse ? findings : findings.map(shortenUnknown))),
  );
  return stopMemberFirst(ordered, ofRaft).map((finding) =>
    placeAdvice(
      adviseNewContainers(
        addRestartNote(adviseForPods(addSuspects(finding, evidence), ofRaft), ofRaft),
        ofRaft,
      ),
      findHostEtcd(evidence)?.settingPlace,
    ),
  );
}

/** While this host's member serves and has a leader, no fault of this host explains a problem of other members. */
function addSuspects(finding: Finding<EtcdRule>, evidence: ClusterEvidence): Finding<EtcdRule> {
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
        chooseLink(listLinkViews(evidence, link.id).map((view) => judgeLink(link, view, findings))),
      )
    : [];

/**
 * If no member responds, one finding gives the reason. The checks that could not run get a short text instead of
 * repeating it.
 */
const shortenUnknown = (finding: Finding<EtcdRule>): Finding<EtcdRule> =>
  finding.severity === 'unknown' &&
  finding.next === '' &&
  finding.rule !== 'start-failure' &&
  finding.rule !== 'peer-paths' &&
  finding.rule !== 'backup-store'
    ? { ...finding, evidence: 'no member returned its status' }
    : finding;
