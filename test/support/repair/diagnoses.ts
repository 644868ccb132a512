/** The input of a remedy, built without I/O, for tests to change. */

import { noChoices } from '../../../source/actions/repair/choices.js';
import type { Journal } from '../../../source/actions/repair/journal.js';
import type { Choices, RemedyContext, RemedyStep } from '../../../source/actions/repair/remedy.js';
import type { HostEtcd } from '../../../source/etcd/distributions/installation.js';
import type { HostFiles } from '../../../source/host/host-files.js';
import type { CauseId } from '../../../source/triage/causes/catalogue.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../source/triage/evidence/host/own-member.js';
import type {
  KubernetesEvidence,
  HostEvidence as MasterEvidence,
  Readiness,
} from '../../../source/triage/evidence/kubernetes/evidence.js';
import type { StartCause } from '../../../source/triage/evidence/start/cause.js';
import type { Finding, FindingCode } from '../../../source/triage/result/finding.js';
import { hostWith } from '../kubernetes/fake-kubernetes.js';
import {
  clusterOf,
  hostOf,
  memberOf,
  membersOf,
  notRead,
  probedAtMs,
  silentMember,
  withStatus,
} from '../triage/cluster-evidence.js';
import { hostIn, type MemberHost, withLocal } from '../triage/local.js';
import { blockedRow } from '../triage/peer-table.js';
import { aloneAndDown, withStartCause } from '../triage/start-causes.js';
import { addTraits } from '../triage/traits.js';

export const manifests = '/etc/kubernetes/manifests';
export const staticPod = { installation: { kind: 'kubeadm', manifest: `${manifests}/etcd.yaml` } } as const;
export const parkedPod = { ...staticPod, parkedManifest: '/tmp/etcd.yaml' };

export const peerUrlOf = (ordinal: number): string => memberOf(ordinal).peerUrls.join();

export const healthy = clusterOf(membersOf(3), { host: hostOf() });
export const healthyAlone = clusterOf(membersOf(1), { host: hostOf() });
/** Only this host's member responds. */
export const quorumLost = clusterOf(
  [withStatus(1, { leader: undefined }), silentMember(2), silentMember(3)],
  {
    host: hostOf(),
    quorumRead: notRead('no leader', 'no-leader'),
  },
);
export const allDown: ClusterEvidence = {
  ...aloneAndDown,
  members: [1, 2, 3].map((each) => silentMember(each)),
};

export const withHost = (evidence: ClusterEvidence, change: Partial<MemberHost>): ClusterEvidence =>
  withLocal({
    ...evidence,
    host: { ...hostOf(), ...hostIn(evidence), ...change },
  });

export const withEtcd = (evidence: ClusterEvidence, change: Partial<HostEtcd>): ClusterEvidence =>
  withHost(evidence, { etcd: hostOf({ ...findLocal(evidence)?.etcd, ...change }).etcd });

/** @param value undefined for an empty data directory */
export const withData = (evidence: ClusterEvidence, value: object | undefined): ClusterEvidence =>
  withHost(evidence, {
    stored: { known: true, value: value && { members: [], ...value } },
  } as Partial<MemberHost>);

/** A firewall hides m2, which may still run. */
export function withHiddenVoter(evidence: ClusterEvidence): ClusterEvidence {
  const start = findLocal(evidence)?.start ?? findLocal(withStartCause(evidence))?.start;
  return withLocal({ ...evidence, start: start && { ...start, peers: { rows: [blockedRow(2)] } } });
}

/** Another cluster responds at the URL of a member. */
export const withOtherCluster = (evidence: ClusterEvidence): ClusterEvidence => ({
  ...evidence,
  otherClusters: [{ clusterId: 5n, memberNames: ['other'], responses: [] }],
});

export const causeOf = (id: CauseId, change: Partial<StartCause> = {}): StartCause => ({
  id,
  concerns: 'host',
  title: id,
  evidence: '',
  ...change,
});

/** The title is the code. */
export const problemOf = (code: string, change: Partial<Finding> = {}): Finding =>
  addTraits({
    rule: 'metrics',
    code: code as FindingCode,
    severity: 'critical',
    subject: 'm1',
    title: code,
    why: '',
    evidence: '',
    next: '',
    ...change,
  });

/** A kubeadm master without objects. */
export function masterOf(
  change: Partial<KubernetesEvidence> = {},
  host: Partial<MasterEvidence> = {},
): KubernetesEvidence {
  const none = { items: [], read: 0, total: 0 };
  const apiEndpoint = { address: '10.0.0.1', port: 6443 };
  const node = { name: 'm1', apiEndpoint, kubeletServer: undefined, hasAuthorityKey: true };
  return {
    probedAtMs,
    objectsRead: 0,
    bytesRead: 0,
    aliveApiServers: none,
    systemLeases: none,
    nodeLeases: none,
    nodes: none,
    pods: none,
    webhooks: none,
    conversions: none,
    apiServices: none,
    namespaces: none,
    certificateRequests: none,
    backends: [],
    damaged: [],
    storage: { survey: undefined },
    host: {
      kind: 'kubeadm',
      isMaster: true,
      staticPods: [],
      certificates: [],
      forbidden: [],
      ...((host.kind ?? 'kubeadm') === 'kubeadm' && { node }),
      ...host,
    } as KubernetesEvidence['host'],
    ...change,
  };
}

export const apiServerOf = (kind: 'ready' | 'refused' | 'unchecked') => ({
  hostApiServer: {
    address: '10.0.0.1',
    readiness: { kind, endpoint: '', reason: '' } as Readiness,
    log: undefined,
  },
});

/** Files in memory. They count as a mounted disk, so no remedy runs a program of this machine for them. */
export const filesOf = (files: Readonly<Record<string, string>> = {}): HostFiles => ({
  ...hostWith(files),
  actualPath: async (path) => `/nonexistent${path}`,
});

export const choosing = (change: Partial<Choices>) => ({ choices: { ...noChoices, ...change } });

export const diagnosisOf = (etcd: ClusterEvidence, change: Partial<RemedyContext> = {}): RemedyContext => ({
  etcd,
  kubernetes: undefined,
  findings: [],
  choices: noChoices,
  host: filesOf({ [`${manifests}/.keep`]: '' }),
  environment: { XDG_STATE_HOME: '/nonexistent' },
  directory: '/repair',
  ...change,
});

export const journalOf = (steps: readonly RemedyStep[], change: Partial<Journal> = {}): Journal => ({
  remedy: { title: 'Repair m1', steps },
  finding: undefined,
  choices: noChoices,
  directory: '/repair',
  kept: [],
  step: 0,
  hasFailed: false,
  updatedAtMs: 0,
  ...change,
});
