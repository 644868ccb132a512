/** Judges the two links that a worker can check: its host, and the cluster's endpoint. */

import { safeText } from '../../../../base/text/safe-text.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findComponent } from '../../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../../evidence/kubernetes/names.js';
import type { WorkerEvidence } from '../../../evidence/kubernetes/worker/evidence.js';
import type { Proof } from '../../../result/chain.js';
import type { Diagnosis } from '../../../result/diagnosis.js';
import { type FindingCode, ignoreWarnings } from '../../../result/finding.js';
import { joinJudgements } from '../../join-judgements.js';
import { judgeLink, proven, unchecked } from '../../link.js';
import { reportOk, reportUnknown, runRule, toFinding, type Verdict } from '../../rule.js';
import { apiServerRule } from '../api-server.js';
import { hostCertificatesRule } from '../host/certificates.js';
import { judgeAccess } from '../host/kubeconfigs.js';
import { podNetworkRule } from '../host/pod-network.js';
import { hostServicesRule } from '../host/services.js';
import { describeShortage, judgeRegistration, nodesRule } from '../nodes.js';
import { readingRule } from '../reading.js';

export function diagnoseWorker(worker: WorkerEvidence, ignored: readonly string[]): Diagnosis {
  const evidence = adviseRenewal(worker.kubernetes);
  const access = [...judgeAccess(evidence), ...reportAccess(evidence)];
  const findings = ignoreWarnings(
    [
      ...[hostServicesRule, hostCertificatesRule].flatMap((rule) => runRule(rule, evidence, 'host')),
      ...[...judgeDisks(worker), ...judgeNetwork(worker), ...judgeRegistration(evidence)].map((each) =>
        toFinding(nodesRule, each, 'host'),
      ),
      ...runRule(podNetworkRule, evidence, 'host'),
      ...access.map((each) => toFinding(apiServerRule, each, 'endpoint')),
      toFinding(readingRule, reportUnknown('etcd and the control plane', 'this host is a worker')),
    ],
    ignored,
  );
  const chain = [
    judgeLink(
      { id: 'host', needs: ['host-certificates', 'nodes'], prove: proveHost },
      [],
      evidence,
      findings,
    ),
    judgeLink({ id: 'endpoint', prove: proveEndpoint }, [], evidence, findings),
  ];
  return joinJudgements(undefined, { findings, chain }, worker.gaps);
}

/** `repair` issues no certificate on a worker, so the steps are for a host without the CA's key. */
function adviseRenewal(evidence: KubernetesEvidence): KubernetesEvidence {
  const { host, downServices = [], probedAtMs } = evidence;
  if (host?.node === undefined) {
    return evidence;
  }
  const hasExpired = host.certificates.some(({ validToMs }) => validToMs < probedAtMs);
  return {
    ...evidence,
    host: { ...host, node: { ...host.node, hasAuthorityKey: false } },
    downServices: downServices.map((cause) =>
      cause.id === 'kubelet-certificate' && hasExpired
        ? { ...cause, details: { kind: 'expired-worker' } }
        : cause,
    ),
  };
}

const proveHost = (evidence: KubernetesEvidence): Proof =>
  findComponent(evidence, 'kubelet')?.state === 'healthy'
    ? proven('the kubelet runs, and reports that it is healthy')
    : unchecked('the kubelet was not asked for its health');

const isAccepted = ({ kubeconfigs = [] }: KubernetesEvidence): boolean =>
  kubeconfigs.some(({ user, outcome }) => user === 'kubelet' && outcome === 'works');

const accepted = 'the API server accepts the kubelet’s certificate';

const proveEndpoint = (evidence: KubernetesEvidence): Proof =>
  isAccepted(evidence) ? proven(accepted) : unchecked('no read with the kubelet’s kubeconfig has succeeded');

const reportAccess = (evidence: KubernetesEvidence): readonly Verdict<FindingCode>[] =>
  isAccepted(evidence) ? [reportOk(accepted, thisHost)] : [];

function judgeNetwork({ network }: WorkerEvidence): readonly Verdict<FindingCode>[] {
  if (!network.known || network.value === undefined) {
    const reason = network.known ? 'the container runtime is not known' : safeText(network.why.message);
    return [reportUnknown('the network configuration', reason, '', thisHost)];
  }
  const directory = safeText(network.value.directory);
  if (!network.value.isEmpty) {
    return [reportOk(`${directory} has a network configuration`, thisHost)];
  }
  return [
    {
      code: 'node-not-ready',
      severity: 'warning',
      subject: thisHost,
      title: `${directory} has no network configuration`,
      why: 'the node is not ready without it, and only pods in the host’s network start',
      evidence: '',
      next: 'the pod of the network plugin (CNI) writes that file when it starts. On a master, check whether that pod runs on this node, and restart it',
    },
  ];
}

function judgeDisks({ shortages }: WorkerEvidence): readonly Verdict<FindingCode>[] {
  if (!shortages.known || shortages.value === undefined) {
    const reason = shortages.known ? 'the kubelet’s settings were not read' : safeText(shortages.why.message);
    return [reportUnknown('the kubelet’s disks', reason, '', thisHost)];
  }
  const [first] = shortages.value;
  if (first === undefined) {
    return [reportOk('no disk is below a hard eviction threshold of the kubelet', thisHost)];
  }
  return [{ code: 'node-pressure', severity: 'warning', subject: thisHost, ...describeShortage(first) }];
}
