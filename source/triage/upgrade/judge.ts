import { type Finding, toFinding, type Verdict } from '../finding.js';
import { findWorstSeverity, type Severity, sortWorstFirst } from '../severity.js';
import type { UpgradeEvidence } from './evidence.js';
import { judgeAuthentication, judgeHealth, judgeOtherHosts, remindOfBackup } from './rules/cluster.js';
import { judgeFlags } from './rules/flags.js';
import { judgeStoredMembers } from './rules/stored-members.js';
import { judgeV2Data } from './rules/v2-data.js';
import { judgePatchRelease, judgeVersionStep } from './rules/versions.js';

/** Within one severity, findings appear in this order. */
const rules = {
  'version-step': judgeVersionStep,
  health: judgeHealth,
  flags: judgeFlags,
  'v2-data': judgeV2Data,
  'stored-members': judgeStoredMembers,
  'patch-release': judgePatchRelease,
  authentication: judgeAuthentication,
  'other-hosts': judgeOtherHosts,
  backup: remindOfBackup,
} satisfies Record<string, (evidence: UpgradeEvidence) => readonly Verdict[]>;

type UpgradeRule = keyof typeof rules;

const ruleIds = Object.keys(rules) as readonly UpgradeRule[];

/** Returns the findings, worst first. A critical one stops the new version, or the cluster during the upgrade. */
export function judgeUpgrade(evidence: UpgradeEvidence): readonly Finding<UpgradeRule>[] {
  return sortWorstFirst(
    ruleIds.flatMap((rule) => rules[rule](evidence).map((verdict) => toFinding({ id: rule }, verdict))),
  );
}

/** One run never sees the files of other hosts. Anything else that was not checked may stop the upgrade here. */
export function findUpgradeVerdict(findings: readonly Finding<UpgradeRule>[]): Severity {
  const essential: readonly UpgradeRule[] = ruleIds.filter((rule) => rule !== 'other-hosts');
  // A warning says that the upgrade would work, which is not known then.
  const verdict = findWorstSeverity(findings, essential);
  const isIncomplete = findings.some(
    ({ rule, severity }) => severity === 'unknown' && essential.includes(rule),
  );
  return verdict === 'warning' && isIncomplete ? 'unknown' : verdict;
}
