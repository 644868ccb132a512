/** Turns the evidence about Kubernetes into findings. */

import type { Severity } from '../etcd/finding.js';
import { severityOrder } from '../etcd/judge.js';
import type { KubernetesEvidence } from './evidence.js';
import type { KubernetesFinding, KubernetesJudge, KubernetesRule } from './finding.js';
import { judgeApiServer } from './rules/api-server.js';
import { judgeApiServices } from './rules/api-services.js';
import { judgeCertificateRequests } from './rules/certificate-requests.js';
import { judgeControllers } from './rules/controllers.js';
import { judgeHostCertificates } from './rules/host-certificates.js';
import { judgeNamespaces } from './rules/namespaces.js';
import { judgeNodes } from './rules/nodes.js';
import { isBlind, judgeReading } from './rules/reading.js';
import { judgeStaticPods } from './rules/static-pods.js';
import { judgeEncryption, judgeValues } from './rules/stored-values.js';
import { judgeSystemPods } from './rules/system-pods.js';
import { judgeWebhooks } from './rules/webhooks.js';

/** All rules. Within one severity, findings appear in this order: causes before what follows from them. */
const rules: Readonly<Record<KubernetesRule, KubernetesJudge>> = {
  'api-server': judgeApiServer,
  'static-pods': judgeStaticPods,
  'host-certificates': judgeHostCertificates,
  encryption: judgeEncryption,
  values: judgeValues,
  controllers: judgeControllers,
  webhooks: judgeWebhooks,
  nodes: judgeNodes,
  'system-pods': judgeSystemPods,
  'api-services': judgeApiServices,
  namespaces: judgeNamespaces,
  'certificate-requests': judgeCertificateRequests,
  reading: judgeReading,
};

export const kubernetesRules = Object.keys(rules) as readonly KubernetesRule[];

/** Runs all rules on the evidence and returns their findings, worst first. */
export function judgeKubernetes(evidence: KubernetesEvidence): readonly KubernetesFinding[] {
  return kubernetesRules
    .flatMap((rule) => rules[rule](evidence).map((verdict) => ({ rule, ...verdict })))
    .toSorted((a, b) => severityOrder.indexOf(a.severity) - severityOrder.indexOf(b.severity));
}

/** The worst severity. It is `unknown` when nothing is wrong, but it is not known whether an API server runs. */
export function worstKubernetesSeverity(findings: readonly KubernetesFinding[]): Severity {
  const worst = findings.find(({ severity }) => severity !== 'unknown')?.severity ?? 'unknown';
  const isEssentialUnknown = findings.some(
    ({ rule, severity }) => severity === 'unknown' && rule === 'api-server',
  );
  return worst === 'ok' && isEssentialUnknown ? 'unknown' : worst;
}

const exitCodes = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

/** The exit code of `etcdscope kube triage`: 0 healthy, 1 warnings, 2 critical, 3 could not look. */
export function kubernetesExitCode(
  evidence: KubernetesEvidence,
  findings: readonly KubernetesFinding[],
): 0 | 1 | 2 | 3 {
  return isBlind(evidence) ? 3 : exitCodes[worstKubernetesSeverity(findings)];
}
