import { duration, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Verdict } from '../../finding.js';
import { etcdscopeCommand, hostCommand } from '../../typed-command.js';
import { findClusterTime } from '../cluster-time.js';
import type { CertificateRequestEvidence, KubernetesEvidence } from '../evidence.js';
import { formatNames } from '../finding.js';
import { showProgram } from '../host-commands.js';
import { describeNeed } from './webhooks.js';

/** Requests of kubelets are approved within seconds where that is automatic. */
const gracePeriodMs = 300_000;

const effects: Readonly<Record<string, string>> = {
  'kubernetes.io/kubelet-serving': 'kubectl logs and exec, and metrics, may fail for a node that waits',
  'kubernetes.io/kube-apiserver-client-kubelet': 'a node that waits cannot join, or will be locked out',
};

/** Reports certificate requests that wait for an approval, or for the signer. */
export function judgeCertificateRequests(evidence: KubernetesEvidence): readonly Verdict[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const waiting = evidence.certificateRequests.items.filter(
    ({ createdAtMs, approvedAtMs }) => judgedAtMs - (approvedAtMs ?? createdAtMs) > gracePeriodMs,
  );
  const groups = Map.groupBy(
    waiting,
    ({ signer, approvedAtMs }) => `${signer} ${approvedAtMs === undefined}`,
  );
  return [...groups.values()].flatMap((group) => report(group, judgedAtMs, evidence));
}

function report(
  group: readonly CertificateRequestEvidence[],
  nowMs: number,
  evidence: KubernetesEvidence,
): readonly Verdict[] {
  const [first] = group;
  if (first === undefined) {
    return [];
  }
  const isApproved = first.approvedAtMs !== undefined;
  const isOwnSigner = first.signer.startsWith('kubernetes.io/');
  const requesters = [...new Set(group.map(({ requester }) => safeText(requester)))];
  const longest = Math.max(...group.map(({ createdAtMs }) => nowMs - createdAtMs));
  const verb = group.length === 1 ? 'waits' : 'wait';
  return [
    {
      severity: 'warning',
      subject: formatNames(group.map(({ name }) => safeText(name))),
      title: `${formatCount(group.length, 'certificate request')} ${verb} for ${isApproved ? 'the signer' : 'an approval'}`,
      why: effects[first.signer] ?? 'the requestor cannot work without the certificate',
      evidence: `${formatNames(requesters)} requested a certificate from the signer ${safeText(first.signer)}, up to ${duration(longest)} ago`,
      next: isApproved
        ? isOwnSigner
          ? 'on the master with the active controller manager, see in its log why it signs nothing'
          : 'check the controller that signs them'
        : `approve each one that you expect, and no other (${describeNeed(evidence)})`,
      commands: isApproved
        ? isOwnSigner
          ? showProgram(evidence.host, 'kube-controller-manager')
          : [etcdscopeCommand('kube', 'get', 'csr')]
        : [
            etcdscopeCommand('kube', 'get', 'csr'),
            hostCommand('kubectl', 'certificate', 'approve', first.name),
          ],
    },
  ];
}
