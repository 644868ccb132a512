import { findValue } from '../../../host/probe-result.js';
import type { UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import type { Finding } from '../../result/finding.js';
import { findWorstSeverity, type Severity, sortWorstFirst } from '../../result/severity.js';
import { runRule } from '../rule.js';
import { planForUpgrade } from '../steps/planner.js';
import { authenticationRule, backupRule, healthRule, otherHostsRule } from './cluster.js';
import { flagsRule } from './flags.js';
import { storedMembersRule } from './stored-members.js';
import { v2DataRule } from './v2-data.js';
import { patchReleaseRule, versionStepRule } from './versions.js';

/** Within one severity, findings appear in this order. */
export const upgradeRules = [
  versionStepRule,
  healthRule,
  flagsRule,
  v2DataRule,
  storedMembersRule,
  patchReleaseRule,
  authenticationRule,
  otherHostsRule,
  backupRule,
];

declare module '../../result/finding.js' {
  interface RuleLists {
    readonly upgrade: typeof upgradeRules;
  }
}

/** Returns the findings, worst first. A critical one stops the new version, or the cluster during the upgrade. */
export function judgeUpgrade(evidence: UpgradeEvidence): readonly Finding[] {
  const findings = sortWorstFirst(upgradeRules.flatMap((rule) => runRule(rule, evidence)));
  return findings.map((finding) => planForUpgrade(finding, findValue(evidence.cluster)));
}

/**
 * Returns the overall result. It is `unknown` if any rule could not be judged and nothing is critical. The rule
 * `other-hosts` does not count, because one run never sees the files of other hosts.
 */
export function findUpgradeVerdict(findings: readonly Finding[]): Severity {
  const essential: readonly string[] = upgradeRules.map(({ id }) => id).filter((id) => id !== 'other-hosts');
  // A warning would imply that the upgrade works, which is not known while a check is missing.
  const verdict = findWorstSeverity(findings, essential);
  const isIncomplete = findings.some(
    ({ rule, severity }) => severity === 'unknown' && essential.includes(rule),
  );
  return verdict === 'warning' && isIncomplete ? 'unknown' : verdict;
}
