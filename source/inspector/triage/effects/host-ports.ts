import { openHost } from '../../../host/host-files.js';
import { buildKubernetesJudgement } from '../../../triage/diagnose.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import {
  createLivePorts,
  type HostProbePorts,
  type KubernetesPorts,
  observeKubernetes,
} from '../../../triage/read-kubernetes.js';
import type { KubernetesCheck } from '../../../triage/result/kubernetes-check.js';
import { runProbe } from '../../effects/probe-timeouts.js';
import type { Services } from '../../effects/services.js';

/** Gives triage this host's files and its API server, unless a file is shown. */
export function createHostPorts(
  services: Services,
  etcd: ClusterEvidence,
  signal = services.signal,
): HostProbePorts {
  const { environment, isFile } = services;
  return {
    host: isFile ? undefined : openHost(environment),
    live: isFile ? undefined : createLivePorts(etcd, environment),
    isHostOfCluster: etcd.host?.isSource === true,
    nowMs: () => services.nowMs(),
    signal,
  };
}

/** Examines Kubernetes as the commands do, while there are no objects to follow. */
export async function checkWithoutObjects(
  services: Services,
  etcd: ClusterEvidence,
  ports: Pick<KubernetesPorts, 'openObjects' | 'isExpected'>,
  ignored: readonly string[],
): Promise<KubernetesCheck> {
  const { value: observed, gaps } = await runProbe(services, () =>
    observeKubernetes(etcd, { ...createHostPorts(services, etcd), ...ports, objectsTimeoutMs: undefined }),
  );
  if (!observed.known) {
    return { kind: 'failed', message: observed.why.message, isFound: observed.why.reason !== 'not-asked' };
  }
  const { value: evidence } = observed;
  if (evidence === undefined) {
    return { kind: 'absent' };
  }
  const none = { total: 0, read: 0, unhealthy: 0, worst: [], problem: evidence.unread };
  return {
    kind: 'judged',
    root: undefined,
    ...buildKubernetesJudgement(evidence, ignored),
    gaps,
    nodes: none,
    pods: none,
    isReading: false,
  };
}
