import type { Finding } from '../../../source/triage/result/finding.js';
import { etcdRules } from '../../../source/triage/rules/etcd-rules.js';
import { kubernetesRules } from '../../../source/triage/rules/kubernetes/kubernetes-rules.js';
import { reportOk, toFinding } from '../../../source/triage/rules/rule.js';

/** Gives a hand-made finding the traits that its code has in its rule. */
export function addTraits<Made extends Pick<Finding, 'code' | 'traits'>>(finding: Made): Made {
  const { code, traits = [] } = finding;
  const rule = [...etcdRules, ...kubernetesRules].find(({ codes }) => code in codes);
  return rule
    ? { ...finding, traits: toFinding(rule, { ...reportOk(''), code, traits }).traits ?? [] }
    : finding;
}
