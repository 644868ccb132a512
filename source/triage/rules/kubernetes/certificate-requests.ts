import { type Group, listGroups } from '../../../base/collections.js';
import { formatAge, formatCount, hourMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { changeWithKubectl } from '../../../messages/kubectl.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import type { CertificateRequestEvidence, KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { findJoiningNodes, findRemovedNodes } from '../../evidence/kubernetes/node-lifecycle.js';
import { type Codes, defineRule, reportInGrace, type Verdict } from '../rule.js';
import { showProgram } from '../steps/host-commands.js';
import { showObjects } from '../steps/view-commands.js';
import { listBlockingRequests } from './kubelet-access.js';
import { describeKubectlCaveat } from './webhooks.js';

const codes = {
  'csr-not-approved': {
    severities: ['warning'],
    when: 'A certificate signing request waits for approval.',
    threshold:
      'It has waited 5 minutes. If a kubelet already fails without the certificate, the request is reported at once.',
  },
  'csr-not-signed': {
    severities: ['warning'],
    when: 'An approved certificate signing request waits for its signer.',
    threshold: 'It was approved 5 minutes ago.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const certificateRequestsRule = defineRule({
  id: 'certificate-requests',
  link: 'controllers',
  subject: 'control',
  section: 'workloads',
  codes,
  judge: judgeCertificateRequests,
});

/** Automatic approval of a kubelet's request takes only seconds. */
const gracePeriodMs = 300_000;

const effects: Readonly<Record<string, string>> = {
  'kubernetes.io/kubelet-serving':
    'kubectl logs, kubectl exec and metrics may fail for a node until it has its certificate',
  'kubernetes.io/kube-apiserver-client-kubelet':
    'without its certificate, a node cannot join the cluster, or will be locked out of it',
};

/** Reports certificate requests that wait for an approval, or for the signer. */
function judgeCertificateRequests(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const blocking = listBlockingRequests(evidence);
  const [isRemoved, joining] = [findRemovedNodes(evidence), findJoiningNodes(evidence)];
  const others = listAwaited(evidence, judgedAtMs).filter(
    (each) =>
      (findNodeName(each) === '' || !isRemoved(findNodeName(each))) &&
      !blocking.some(({ signer, requester }) => signer === each.signer && requester === each.requester),
  );
  const waiting = others.filter(
    ({ createdAtMs, approvedAtMs }) => judgedAtMs - (approvedAtMs ?? createdAtMs) > gracePeriodMs,
  );
  const groups = listGroups(waiting, ({ signer, approvedAtMs }) => `${signer} ${approvedAtMs === undefined}`);
  const recent = others.filter((each) => !waiting.includes(each) && !joining.has(findNodeName(each)));
  const age = formatAge(Math.max(0, ...recent.map(({ createdAtMs }) => judgedAtMs - createdAtMs || 0)));
  const title = `${formatCount(recent.length, 'certificate request')} ${recent.length === 1 ? 'has waited for' : 'have waited for up to'} ${age}`;
  return [
    ...listGroups(blocking, () => 'blocking').map((group) => reportBlocking(group, judgedAtMs)),
    ...groups.map((group) => report(group, judgedAtMs, evidence)),
    ...(recent.length === 0 ? [] : [reportInGrace(title, gracePeriodMs)]),
  ];
}

/** A kubelet that still waits makes a new request every 15 minutes, and its old requests stay for a day. */
const abandonedMs = hourMs;

/** Leaves out the requests of a kubelet that has stopped asking, because it has its certificate or is gone. */
function listAwaited(
  { certificateRequests: { items, read, total } }: KubernetesEvidence,
  nowMs: number,
): readonly CertificateRequestEvidence[] {
  const isAbandoned = ({ signer, requester, createdAtMs }: CertificateRequestEvidence): boolean =>
    signer in effects && requester.startsWith('system:node:') && nowMs - createdAtMs > abandonedMs;
  return listGroups(items, ({ signer, requester }) => `${signer} ${requester}`)
    .filter((group) => read < total || !group.every(isAbandoned))
    .flat();
}

/** Empty if the requester is no kubelet. */
const findNodeName = ({ requester }: CertificateRequestEvidence): string =>
  /^system:node:(.+)/u.exec(requester)?.[1] ?? '';

/** A kubelet waits only for its newest request. */
function findCurrent(
  request: CertificateRequestEvidence,
  { certificateRequests }: KubernetesEvidence,
): CertificateRequestEvidence {
  const [newest = request] = certificateRequests.items
    .filter(({ signer, requester }) => signer === request.signer && requester === request.requester)
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  return findNodeName(request) === '' ? request : newest;
}

/** Commands name only as many requests as the title names nodes. */
const approvedMax = 3;

/** A kubelet that fails now needs no grace period. */
function reportBlocking(group: Group<CertificateRequestEvidence>, nowMs: number): Verdict<Code> {
  const isOne = group.length === 1;
  const nodes = formatNames(group.map((each) => safeText(findNodeName(each))));
  const names = group.slice(0, approvedMax).map(({ name }) => name);
  const age = formatAge(Math.max(0, ...group.map(({ createdAtMs }) => nowMs - createdAtMs)));
  return {
    code: 'csr-not-approved',
    severity: 'warning',
    subject: formatNames(group.map(({ name }) => safeText(name))),
    title: `the serving ${isOne ? 'certificate' : 'certificates'} of ${nodes} ${isOne ? 'waits' : 'wait'} for approval`,
    why: `kubectl logs, exec and port-forward fail for pods on ${isOne ? 'that node' : 'these nodes'}`,
    evidence: [
      'a request to the kubelet through the API server gets a TLS alert',
      `the certificate was requested ${isOne ? '' : 'up to '}${age} ago`,
    ],
    next: 'check that the request names only the node’s own addresses, and approve it',
    commands: [
      hostCommand('kubectl', 'describe', 'csr', ...names),
      changeWithKubectl('certificate', 'approve', ...names),
    ],
  };
}

function report(
  group: Group<CertificateRequestEvidence>,
  nowMs: number,
  evidence: KubernetesEvidence,
): Verdict<Code> {
  const [first] = group;
  const isApproved = first.approvedAtMs !== undefined;
  const isOwnSigner = first.signer.startsWith('kubernetes.io/');
  const requesters = [...new Set(group.map(({ requester }) => safeText(requester)))];
  const longest = Math.max(...group.map(({ createdAtMs }) => nowMs - createdAtMs));
  const verb = group.length === 1 ? 'waits' : 'wait';
  return {
    code: isApproved ? 'csr-not-signed' : 'csr-not-approved',
    severity: 'warning',
    subject: formatNames(group.map(({ name }) => safeText(name))),
    title: `${formatCount(group.length, 'certificate request')} ${verb} for ${isApproved ? 'the signer' : 'approval'}`,
    why: effects[first.signer] ?? 'the requester cannot work without the certificate',
    evidence: `${formatNames(requesters)} requested a certificate from the signer ${safeText(first.signer)}, up to ${formatAge(longest)} ago`,
    next: isApproved
      ? isOwnSigner
        ? 'on the master with the active controller manager, read that program’s log to find out why it does not sign requests'
        : 'check the controller that signs these requests'
      : `review the requests, and approve only the requests that you expect (${describeKubectlCaveat(evidence)})`,
    commands: isApproved
      ? isOwnSigner
        ? showProgram(evidence.host, 'kube-controller-manager')
        : [showObjects('csr')]
      : [showObjects('csr'), changeWithKubectl('certificate', 'approve', findCurrent(first, evidence).name)],
  };
}
