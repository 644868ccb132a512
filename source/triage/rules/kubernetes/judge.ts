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
import { findFaults, judgeLink } from '../link.js';
import { type CodeOf, type KubernetesVerdict, runRule } from '../rule.js';
import { addKubectlTarget } from '../steps/kubectl-target.js';
import { addRestartNote } from '../steps/restart-note.js';
import { stopMemberFirst } from '../steps/stop-first.js';
import { backupCronJobsRule } from './backup-cronjobs.js';
import { bypassRule } from './bypass.js';
import { etcdRule } from './etcd.js';
import { hostClockRule } from './host/clock.js';
import { hostServicesRule } from './host/services.js';
import { apiServerLink, controllersLink, endpointLink, essentialsLink } from './links.js';
import { isUnreadable, readingRule } from './reading.js';
import { coverageRule } from './storage/coverage.js';
import { largeObjectsRule } from './storage/sizes.js';
import { addSuspects } from './suspects.js';
import { upgradeRule } from './upgrade/judge.js';

const links = [apiServerLink, endpointLink, controllersLink, essentialsLink];

/** Kubernetes' view of the links that etcd's evidence proves. */
const earlierLinks = [
  { id: 'host', rules: [hostClockRule, hostServicesRule] },
  { id: 'consensus', rules: [etcdRule] },
] as const;

const risks = [upgradeRule, bypassRule, backupCronJobsRule, largeObjectsRule, coverageRule, readingRule];

export const kubernetesRules = [...earlierLinks, ...links, { rules: risks }].flatMap(({ rules }) => [
  ...rules,
]);

declare module '../../result/finding.js' {
  interface CodeLists {
    readonly kubernetes: CodeOf<typeof kubernetesRules>;
  }
}

export type KubernetesRule = (typeof kubernetesRules)[number]['id'];
export type KubernetesFinding = Finding<KubernetesRule>;

/** The rules that can judge this host without any object from etcd. */
const hostRules: readonly KubernetesRule[] = [
  'host-clock',
  'host-services',
  'pod-network',
  'etcd',
  'static-pods',
  'host-certificates',
  'credentials',
  'api-server',
  'upgrade',
  'reading',
];

/** Returns the findings, worst first, and within one severity in the order of the chain. */
export function judgeKubernetes(evidence: KubernetesEvidence): readonly KubernetesFinding[] {
  const clock = findClockProblem(evidence.etcd, evidence);
  const all: readonly (KubernetesFinding & Pick<KubernetesVerdict, 'placeOf'>)[] = [
    ...[...earlierLinks, ...links].flatMap((link) =>
      findFaults<KubernetesEvidence, KubernetesRule>(link, evidence),
    ),
    ...risks.flatMap((rule) => runRule<KubernetesEvidence, KubernetesRule>(rule, evidence)),
  ];
  const findings = all
    .map(({ placeOf, ...finding }) => {
      const place = kubernetesRules.findIndex(({ id }) => id === (placeOf ?? finding.rule));
      const other = links.find(({ rules }) => rules.some(({ id }) => id === placeOf));
      return { place, rank: rankLink(other?.id ?? finding.link), finding: adviseClockFirst(finding, clock) };
    })
    .toSorted((a, b) => a.rank - b.rank || a.place - b.place)
    .map(({ finding }) => addKubectlTarget(addSuspects(finding, evidence), evidence));
  const judged = findings.filter(({ rule }) => evidence.unread === undefined || hostRules.includes(rule));
  return stopMemberFirst(sortWorstFirst(judged), evidence.etcd, true).map((finding) =>
    addRestartNote(finding, evidence.etcd),
  );
}

export const buildKubernetesChain = (evidence: KubernetesEvidence, findings: readonly Finding[]): Chain =>
  links.map((link) => judgeLink(link, evidence, findings));

export function kubernetesExitCode(
  evidence: KubernetesEvidence,
  findings: readonly Finding[],
): TriageExitCode {
  const severity = worstKubernetesSeverity(findings);
  const isBlind = isUnreadable(evidence) && !isEtcdOut(evidence) && severity !== 'critical';
  return exitCodes[isBlind ? 'unknown' : severity];
}
