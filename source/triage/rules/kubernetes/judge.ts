import { findClockProblem } from '../../evidence/host/clock.js';
import { isEtcdOut } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import type { Chain } from '../../result/chain.js';
import type { Finding } from '../../result/finding.js';
import { rankLink } from '../../result/links.js';
import {
  exitCodes,
  sortWorstFirst,
  type TriageExitCode,
  worstKubernetesSeverity,
} from '../../result/severity.js';
import { adviseClockFirst } from '../host/clock.js';
import { judgeLink } from '../link.js';
import { type KubernetesVerdict, type Rule, runRule } from '../rule.js';
import { planFindings } from '../steps/planner.js';
import { kubernetesRules } from './kubernetes-rules.js';
import { apiServerLink, controllersLink, endpointLink, essentialsLink } from './links.js';
import { isUnreadable } from './reading.js';
import { addSuspects } from './suspects.js';

const links = [apiServerLink, endpointLink, controllersLink, essentialsLink];

const rules: readonly Rule<KubernetesEvidence>[] = kubernetesRules;

/** Returns the findings, worst first, and within one severity in the order of the chain. */
export function judgeKubernetes(evidence: KubernetesEvidence): readonly Finding[] {
  const clock = findClockProblem(evidence.etcd, evidence);
  const all: readonly (Finding & Pick<KubernetesVerdict, 'placeOf'>)[] = rules
    .filter(({ scope }) => evidence.unread === undefined || scope === 'host')
    .flatMap((rule) => runRule(rule, evidence));
  const findings = all
    .map(({ placeOf, ...finding }) => {
      const place = rules.findIndex(({ id }) => id === (placeOf ?? finding.rule));
      const link = placeOf === undefined ? finding.link : rules[place]?.link;
      return { place, rank: rankLink(link), finding: adviseClockFirst(finding, clock) };
    })
    .toSorted((a, b) => a.rank - b.rank || a.place - b.place)
    .map(({ finding }) => addSuspects(finding, evidence));
  return planFindings(sortWorstFirst(findings), { etcd: evidence.etcd, kubernetes: evidence });
}

export const buildKubernetesChain = (evidence: KubernetesEvidence, findings: readonly Finding[]): Chain =>
  links.map((link) => judgeLink(link, rules, evidence, findings));

export function kubernetesExitCode(
  evidence: KubernetesEvidence,
  findings: readonly Finding[],
): TriageExitCode {
  const severity = worstKubernetesSeverity(findings);
  const isBlind = isUnreadable(evidence) && !isEtcdOut(evidence) && severity !== 'critical';
  return exitCodes[isBlind ? 'unknown' : severity];
}
