import type { Finding, FindingCode } from '../../../source/triage/result/finding.js';
import { etcdRules } from '../../../source/triage/rules/judge-etcd.js';
import { kubernetesRules } from '../../../source/triage/rules/kubernetes/judge.js';
import { reportOk, toFinding } from '../../../source/triage/rules/rule.js';

/** Gives a hand-made finding the traits that its code has in its rule. */
export function addTraits<Made extends Pick<Finding, 'code' | 'traits'>>(finding: Made): Made {
  const { code, traits = [] } = finding;
  const rule = [...etcdRules, ...kubernetesRules].find(({ codes }) =>
    codes.some((each: FindingCode) => each === code),
  );
  return rule
    ? { ...finding, traits: toFinding(rule, { ...reportOk(''), code, traits }).traits ?? [] }
    : finding;
}
