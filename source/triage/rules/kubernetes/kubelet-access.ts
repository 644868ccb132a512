/** Judges the requests of the API server to the kubelets, while both work by themselves. */

import { type Group, listGroups } from '../../../base/collections.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { CertificateRequestEvidence, KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import {
  findComponent,
  findOwnNodeName,
  hasJustStarted,
  leaseTakeoverMs,
} from '../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../evidence/kubernetes/names.js';
import { findServingRequest, isLeaving, listSettledNodes } from '../../evidence/kubernetes/node-lifecycle.js';
import type { Advice } from '../../result/finding.js';
import { reportOk, type Verdict } from '../rule.js';
import { showObjects } from '../steps/view-commands.js';

type KubeletAccessVerdict = Verdict<'api-server-cannot-reach-kubelet'>;

export const findInManifest = (pattern: string, host: KubernetesEvidence['host']) =>
  (host?.staticPods ?? [])
    .filter(({ program }) => program === 'kube-apiserver')
    .map(({ path }) => hostCommand('grep', '-n', '-i', '-E', pattern, path));

interface Failure {
  readonly node: string;
  readonly isOwn: boolean;
  readonly failure: string;
}

/**
 * For another node, an error without an HTTP status is ignored, because that request did not reach the API server. A
 * timeout counts if it has happened twice while the node renews its lease.
 */
function listFailures(evidence: KubernetesEvidence): readonly Failure[] {
  const { outcome, kubeletFailure } = evidence.kubeconfigs?.find(({ user }) => user === 'admin') ?? {};
  const { asked = [], isRepeated } = evidence.kubelets ?? {};
  const isServing = findComponent(evidence, 'kubelet')?.state === 'healthy';
  const settled = new Set(asked.length === 0 ? [] : listSettledNodes(evidence));
  const leaving = new Set(evidence.nodes.items.filter(isLeaving).map(({ name }) => name));
  const own = { node: findOwnNodeName(evidence) ?? '', isOwn: true };
  return outcome === 'works'
    ? [
        ...(kubeletFailure !== undefined && isServing ? [{ ...own, failure: kubeletFailure }] : []),
        ...asked.flatMap(({ node, failure = '' }) =>
          settled.has(node) &&
          !leaving.has(node) &&
          (failure.startsWith('HTTP') || (failure === 'ETIMEDOUT' && isRepeated))
            ? [{ node, isOwn: false, failure }]
            : [],
        ),
      ]
    : [];
}

/** Go's TLS server sends the alert `internal error` if it has no certificate. */
function classify({ failure }: Failure): 'port' | 'no-certificate' | 'untrusted' | 'client' {
  if (failure.includes('tls: internal error')) {
    return 'no-certificate';
  }
  if (failure.includes('x509:')) {
    return 'untrusted';
  }
  return /^ETIMEDOUT$|(?<!proxyconnect tcp: )dial tcp [^ ]+: /u.test(failure) ? 'port' : 'client';
}

const findBlocking = (failure: Failure, evidence: KubernetesEvidence) =>
  classify(failure) === 'no-certificate' && listSettledNodes(evidence).includes(failure.node)
    ? findServingRequest(failure.node, evidence)
    : undefined;

/** The requests without whose approval a kubelet fails now. The rule about certificate requests reports them. */
export const listBlockingRequests = (evidence: KubernetesEvidence): readonly CertificateRequestEvidence[] =>
  listFailures(evidence).flatMap((failure) => findBlocking(failure, evidence) ?? []);

export function judgeKubeletAccess(evidence: KubernetesEvidence): readonly KubeletAccessVerdict[] {
  const isStarting = hasJustStarted(evidence, 'kubelet', leaseTakeoverMs);
  const failures = listFailures(evidence).filter(
    (each) =>
      !(each.isOwn && isStarting) &&
      !(classify(each) === 'no-certificate' && findServingRequest(each.node, evidence)),
  );
  const reached = evidence.kubelets?.asked.filter(({ failure }) => failure === undefined).length ?? 0;
  return failures.length === 0 && reached > 0
    ? [reportOk(`the API server reaches ${formatCount(reached, 'other kubelet')}`)]
    : listGroups(failures, classify).map((group) => report(group, evidence));
}

function report(group: Group<Failure>, evidence: KubernetesEvidence): KubeletAccessVerdict {
  const [first] = group;
  const isOne = group.length === 1;
  const names = isOne && first.isOwn ? thisHost : formatNames(group.map(({ node }) => safeText(node)));
  const result =
    first.failure === 'ETIMEDOUT'
      ? 'times out'
      : `fails with ${first.failure.replace(/^HTTP 503: error trying to reach service: /u, '')}`;
  return {
    code: 'api-server-cannot-reach-kubelet',
    severity: 'warning',
    // A change of this host's API server may explain a failure that includes its own kubelet.
    subject: first.isOwn ? thisHost : names,
    title: `the API server cannot reach the ${isOne ? 'kubelet' : 'kubelets'} of ${names}`,
    why: `kubectl logs, exec and port-forward fail for pods on ${isOne ? 'that node' : 'these nodes'}`,
    evidence: `a request for /healthz through the API server ${result}`,
    ...advise(first, evidence),
  };
}

function advise(failure: Failure, { host }: KubernetesEvidence): Advice {
  const place = failure.isOwn ? thisHost : safeText(failure.node);
  const port = /dial tcp [^ ]+:(\d+): /u.exec(failure.failure)?.[1] ?? '10250';
  switch (classify(failure)) {
    case 'port':
      return {
        next: `on ${place}, check that the kubelet listens on port ${port}, and that no firewall closes that port to the masters`,
        commands: [hostCommand('ss', '-ltn', `sport = :${port}`), hostCommand('iptables', '-S', 'INPUT')],
      };
    case 'no-certificate':
      return {
        next: `the kubelet has no serving certificate. Check whether its request was denied or not signed. A restart of the kubelet on ${place} makes a new request`,
        commands: [showObjects('csr')],
      };
    case 'untrusted':
      return {
        next: 'the kubelet’s serving certificate must be valid for its address, and signed by the CA in --kubelet-certificate-authority',
        commands: findInManifest('kubelet-', host),
      };
    case 'client':
      return {
        next: 'check the API server’s client certificate for kubelets, and its proxy variables',
        commands: findInManifest('kubelet-|_proxy', host),
      };
  }
}
