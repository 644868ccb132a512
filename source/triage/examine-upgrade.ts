/** The entrance for `check upgrade`. */

import { collectUpgradeEvidence, type UpgradeInputs } from './collect/upgrade/collect.js';
import { ignoreWarnings } from './result/finding.js';
import { findUpgradeVerdict, judgeUpgrade } from './rules/upgrade/judge.js';

export async function examineUpgrade(inputs: UpgradeInputs, ignored: readonly string[]) {
  const findings = ignoreWarnings(judgeUpgrade(await collectUpgradeEvidence(inputs)), ignored);
  return { findings, verdict: findUpgradeVerdict(findings) };
}
