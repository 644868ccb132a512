import { type Finding, type RuleId, type SqlStoreRuleId, toFinding, type Verdict } from '../finding.js';
import type { Severity } from '../severity.js';
import {
  essentialRules,
  exitCodes,
  findWorstSeverity,
  sortWorstFirst,
  type TriageExitCode,
} from '../severity.js';
import type { ClusterEvidence } from './evidence.js';
import { findRespondingMembers } from './responding-members.js';
import { judgeAlarms } from './rules/alarms.js';
import { judgeBackups } from './rules/backups.js';
import { judgeCertificateFiles } from './rules/certificate-files.js';
import { judgeCertificates } from './rules/certificates.js';
import { judgeCrashLoop } from './rules/crash-loop.js';
import { judgeData } from './rules/data.js';
import { judgeDiskSpace } from './rules/disk-space.js';
import { judgeDiskSpeed } from './rules/disk-speed.js';
import { judgeHostConfiguration } from './rules/host-configuration.js';
import { judgeApplyLag, judgeRaftLag } from './rules/lag.js';
import { judgeLeader, judgeLeaderStability } from './rules/leader.js';
import { judgeLearner } from './rules/learner.js';
import { judgeLeftOverMembers, omitLeftOverMembers } from './rules/left-over-members.js';
import { judgeEndpoints, judgeMemberErrors, judgeMemberResponses } from './rules/members.js';
import { judgeMetrics } from './rules/metrics.js';
import { judgePeerConnections } from './rules/peer-connections.js';
import { judgePeerSpeed } from './rules/peer-speed.js';
import { judgeMemory, judgeOpenFiles } from './rules/process-limits.js';
import { judgeProposals } from './rules/proposals.js';
import { judgeMemberCount, judgeQuorum } from './rules/quorum.js';
import { judgeSameCluster } from './rules/same-cluster.js';
import { judgeSlowMembers } from './rules/slow-members.js';
import { judgeSlowRequests } from './rules/slow-requests.js';
import { judgeSplitBrain } from './rules/split-brain.js';
import { judgeStartFailure } from './rules/start-failure.js';
import { judgeFragmentation, judgeQuota } from './rules/storage.js';
import { judgeStores } from './rules/stores/judge-stores.js';
import { judgeVersions } from './rules/versions.js';
import { omitOtherSides } from './split-brain.js';
import { judgeSqlStore } from './sql-store/judge.js';

/**
 * A rule judges all of the evidence. It returns `unknown` when it cannot judge, and nothing only when it does
 * not apply or another rule reports the same problem.
 */
type Rule = (evidence: ClusterEvidence) => readonly Verdict[];

type EtcdRuleId = Exclude<RuleId, SqlStoreRuleId>;

/** All rules about etcd. Within one severity, findings appear in this order, the most urgent first. */
const rules: Readonly<Record<EtcdRuleId, Rule>> = {
  'split-brain': judgeSplitBrain,
  'same-cluster': judgeSameCluster,
  'host-configuration': judgeHostConfiguration,
  'start-failure': judgeStartFailure,
  quorum: judgeQuorum,
  leader: judgeLeader,
  'disk-space': judgeDiskSpace,
  alarms: judgeAlarms,
  data: judgeData,
  'left-over-members': judgeLeftOverMembers,
  'member-answers': judgeMemberResponses,
  endpoints: judgeEndpoints,
  'peer-connections': judgePeerConnections,
  'crash-loop': judgeCrashLoop,
  'raft-lag': judgeRaftLag,
  'apply-lag': judgeApplyLag,
  'response-times': judgeSlowMembers,
  'disk-speed': judgeDiskSpeed,
  'slow-requests': judgeSlowRequests,
  'open-files': judgeOpenFiles,
  quota: judgeQuota,
  certificates: judgeCertificates,
  'certificate-files': judgeCertificateFiles,
  'leader-stability': judgeLeaderStability,
  'peer-speed': judgePeerSpeed,
  proposals: judgeProposals,
  memory: judgeMemory,
  'member-errors': judgeMemberErrors,
  learner: judgeLearner,
  versions: judgeVersions,
  backups: judgeBackups,
  'backup-store': judgeStores,
  fragmentation: judgeFragmentation,
  'member-count': judgeMemberCount,
  metrics: judgeMetrics,
};

const ruleIds = Object.keys(rules) as readonly EtcdRuleId[];

/** Runs all rules on the evidence and returns their findings, worst first. */
export function judgeCluster(evidence: ClusterEvidence): readonly Finding[] {
  if (evidence.sqlStore !== undefined) {
    return sortWorstFirst(judgeSqlStore(evidence));
  }
  const hasResponse = findRespondingMembers(evidence).length > 0;
  const ofRaft = omitOtherSides(omitLeftOverMembers(evidence));
  const findings = ruleIds.flatMap((rule) =>
    rules[rule](rule === 'left-over-members' ? evidence : ofRaft).map((verdict) =>
      toFinding({ id: rule }, hasResponse ? verdict : shortenUnknown(rule, verdict)),
    ),
  );
  return sortWorstFirst(findings);
}

/** Without a status, one finding says why nobody responds, and the others need not repeat it. */
const shortenUnknown = (rule: RuleId, verdict: Verdict): Verdict =>
  verdict.severity === 'unknown' && verdict.next === '' && rule !== 'start-failure' && rule !== 'backup-store'
    ? { ...verdict, evidence: 'no member returned its status' }
    : verdict;

/** The number of findings of each severity. */
export type FindingCounts = Readonly<Record<Severity, number>>;

export function countFindings(findings: readonly Pick<Finding, 'severity'>[]): FindingCounts {
  const countSeverity = (severity: Severity) =>
    findings.filter((finding) => finding.severity === severity).length;
  return {
    critical: countSeverity('critical'),
    warning: countSeverity('warning'),
    unknown: countSeverity('unknown'),
    ok: countSeverity('ok'),
  };
}

export function worstSeverity(findings: readonly Finding[]): Severity {
  return findWorstSeverity(findings, essentialRules.etcd);
}

/**
 * The exit code is 3 (unknown) when no member returned its status, although that finding is critical: a broken network
 * looks the same. A cause on this host makes it 2.
 */
export function triageExitCode(evidence: ClusterEvidence, findings: readonly Finding[]): TriageExitCode {
  const isCause = ({ cause, rule, severity }: Finding): boolean =>
    cause !== undefined ||
    (evidence.start !== undefined && rule === 'certificates' && severity === 'critical');
  const isKnown = findRespondingMembers(evidence).length > 0 || findings.some(isCause);
  return exitCodes[isKnown ? worstSeverity(findings) : 'unknown'];
}
