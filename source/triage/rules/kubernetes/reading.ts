import { formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { KubernetesEvidence, ReadObjects } from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { defineRule, reportUnknown, type Verdict } from '../rule.js';
import { judgeEncryption } from './storage/encryption.js';

export const readingRule = defineRule({
  id: 'reading',
  scope: 'host',
  subject: 'objects',
  codes: {},
  judge: judgeReading,
});

function listReadings(evidence: KubernetesEvidence): Readonly<Record<string, ReadObjects<unknown>>> {
  return {
    'leases of API servers': evidence.aliveApiServers,
    'leases of kube-system': evidence.systemLeases,
    'leases of nodes': evidence.nodeLeases,
    nodes: evidence.nodes,
    'pods of kube-system': evidence.pods,
    ...(evidence.workloads && { 'workloads of kube-system': evidence.workloads }),
    webhooks: evidence.webhooks,
    'conversion webhooks': evidence.conversions,
    APIServices: evidence.apiServices,
    namespaces: evidence.namespaces,
    'certificate requests': evidence.certificateRequests,
  };
}

export const readinessTopic = 'whether the API server of this host is ready';

/** Reports the kinds that could not be read, or that have more objects than triage reads. */
function judgeReading(evidence: KubernetesEvidence): readonly Verdict<never>[] {
  if (evidence.unread !== undefined) {
    return [reportUnknown('the objects of Kubernetes', evidence.unread)];
  }
  const readings = Object.entries(listReadings(evidence));
  const isEncryptionReported = judgeEncryption(evidence).some(({ severity }) => severity !== 'ok');
  const failed = Map.groupBy(
    readings.filter(
      ([, { problem, isEncrypted }]) => problem !== undefined && !(isEncrypted && isEncryptionReported),
    ),
    ([, { problem }]) => problem,
  );
  const partly = readings.filter(([, { problem, read, total }]) => problem === undefined && read < total);
  const readiness = evidence.hostApiServer?.readiness;
  return [
    ...(readiness?.kind === 'unchecked' && !readiness.isDenied
      ? [reportUnknown(readinessTopic, `/readyz was not checked: ${safeText(readiness.reason)}`)]
      : []),
    ...[...failed].map(([problem, group]) =>
      reportUnknown(formatNames(group.map(([what]) => what)), safeText(problem ?? '')),
    ),
    ...partly.map(([what, { read, total }]) =>
      reportUnknown(what, `only the first ${formatNumber(read)} of ${formatNumber(total)} were read`),
    ),
  ];
}

/** True when no read of etcd succeeded. */
export const isUnreadable = (evidence: KubernetesEvidence): boolean =>
  Object.values(listReadings(evidence)).every(({ problem, read }) => problem !== undefined && read === 0);
