import { toFinding } from '../finding.js';
import {
  essentialRules,
  exitCodes,
  findWorstSeverity,
  type Severity,
  sortWorstFirst,
  type TriageExitCode,
} from '../severity.js';
import type { KubernetesEvidence } from './evidence.js';
import type { KubernetesFinding, KubernetesJudge, KubernetesRule } from './finding.js';
import { judgeApiServer } from './rules/api-server.js';
import { judgeApiServices } from './rules/api-services.js';
import { judgeBypass } from './rules/bypass.js';
import { judgeCertificateRequests } from './rules/certificate-requests.js';
import { judgeControllers } from './rules/controllers.js';
import { isEtcdOut, judgeEtcd } from './rules/etcd.js';
import { isHostApiServerStarved } from './rules/host-api-server.js';
import { judgeHostCertificates } from './rules/host-certificates.js';
import { judgeNamespaces } from './rules/namespaces.js';
import { judgeNodes } from './rules/nodes.js';
import { isUnreadable, judgeReading } from './rules/reading.js';
import { judgeStaticPods } from './rules/static-pods.js';
import { judgeCoverage } from './rules/storage/coverage.js';
import { judgeValues } from './rules/storage/damage.js';
import { judgeEncryption } from './rules/storage/encryption.js';
import { judgeFloods } from './rules/storage/floods.js';
import { judgeLargeObjects } from './rules/storage/large-objects.js';
import { judgeStoredVersions } from './rules/storage/versions.js';
import { judgeSystemPods } from './rules/system-pods.js';
import { judgeWebhooks } from './rules/webhooks.js';

/** A warning about stored values becomes the likely cause when an API server does not get ready, and names no other. */
const promoteWhenStarved =
  (judge: KubernetesJudge): KubernetesJudge =>
  (evidence) =>
    judge(evidence).map((verdict) =>
      verdict.severity === 'warning' && isHostApiServerStarved(evidence)
        ? { ...verdict, severity: 'critical' }
        : verdict,
    );

/** All rules. Within one severity, findings appear in this order: causes before what follows from them. */
const rules: Readonly<Record<KubernetesRule, KubernetesJudge>> = {
  etcd: judgeEtcd,
  'static-pods': judgeStaticPods,
  'host-certificates': judgeHostCertificates,
  encryption: judgeEncryption,
  'stored-versions': promoteWhenStarved(judgeStoredVersions),
  values: judgeValues,
  bypass: judgeBypass,
  floods: promoteWhenStarved(judgeFloods),
  'api-server': judgeApiServer,
  controllers: judgeControllers,
  webhooks: judgeWebhooks,
  nodes: judgeNodes,
  'system-pods': judgeSystemPods,
  'api-services': judgeApiServices,
  namespaces: judgeNamespaces,
  'certificate-requests': judgeCertificateRequests,
  'large-objects': judgeLargeObjects,
  coverage: judgeCoverage,
  reading: judgeReading,
};

export const kubernetesRules = Object.keys(rules) as readonly KubernetesRule[];

/** Runs all rules on the evidence and returns their findings, worst first. */
export function judgeKubernetes(evidence: KubernetesEvidence): readonly KubernetesFinding[] {
  const placed = kubernetesRules.flatMap((rule) =>
    rules[rule](evidence).map(({ placeOf = rule, ...verdict }) => ({
      place: kubernetesRules.indexOf(placeOf),
      finding: toFinding({ id: rule }, verdict),
    })),
  );
  return sortWorstFirst(placed.toSorted((a, b) => a.place - b.place).map(({ finding }) => finding));
}

export function worstKubernetesSeverity(findings: readonly KubernetesFinding[]): Severity {
  return findWorstSeverity(findings, essentialRules.kubernetes);
}

export function kubernetesExitCode(
  evidence: KubernetesEvidence,
  findings: readonly KubernetesFinding[],
): TriageExitCode {
  return exitCodes[
    isUnreadable(evidence) && !isEtcdOut(evidence) ? 'unknown' : worstKubernetesSeverity(findings)
  ];
}
