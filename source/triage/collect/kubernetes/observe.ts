import { explainError } from '../../../base/errors/explain-error.js';
import { duration } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Environment } from '../../../host/credentials/caller-kubeconfig.js';
import type { HostFiles } from '../../../host/host-files.js';
import { noteGap } from '../../../host/probe-budget.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isSilent } from '../../evidence/cluster/responding-members.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { findUpgrade } from '../../evidence/kubernetes/upgrade/state.js';
import { nameStore } from '../../evidence/sql-store/store.js';
import { awaitUntil } from '../await-until.js';
import {
  collectKubernetesEvidence,
  type HostObservations,
  type HostProbePorts,
  type ObjectPorts,
  probeKubernetesHost,
} from './collect.js';
import { readKubernetesHost } from './host/read-host.js';
import { noteUnreadObjects, unreadObjectsGap } from './read-objects.js';
import { readHostUpgrade } from './upgrade/read-host.js';

export interface KubernetesPorts extends HostProbePorts {
  /** Finds the registry. Undefined if etcd has none. */
  openObjects(signal: AbortSignal): Promise<ObjectPorts | undefined>;
  /** The time for all objects. Undefined to wait for them. */
  readonly objectsTimeoutMs: number | undefined;
  /** Ends the wait for all other probes. */
  readonly deadline?: AbortSignal | undefined;
  /** True if the operator has asked about Kubernetes, so that it is not absent while etcd is down. */
  readonly isExpected: boolean;
}

/**
 * Examines this host, and reads the objects. The facts about the host do not depend on the objects, which take longer
 * and need etcd. The value is undefined if there is no Kubernetes. Rejects only when it is cancelled.
 */
export async function observeKubernetes(
  etcd: ClusterEvidence,
  ports: KubernetesPorts,
): Promise<ProbeResult<KubernetesEvidence | undefined>> {
  const { objectsTimeoutMs, isHostOfCluster } = ports;
  const probedAtMs = ports.nowMs();
  const limit = objectsTimeoutMs === undefined ? [] : [AbortSignal.timeout(objectsTimeoutMs)];
  const signal = AbortSignal.any([ports.signal, ...limit]);
  // The probe of this host starts at once only if the host is known to belong to the cluster. Otherwise the objects
  // must show that first.
  const hostObservations = isHostOfCluster ? probeKubernetesHost(undefined, ports) : undefined;
  hostObservations?.catch(() => undefined);
  let isFound = ports.isExpected;
  let unread = isSilent(etcd) ? `${nameStore(etcd)} does not respond` : undefined;
  try {
    const objects = unread === undefined ? await ports.openObjects(signal) : undefined;
    if (objects !== undefined) {
      isFound = true;
      const evidence = await collectKubernetesEvidence({
        ...ports,
        ...objects,
        signal,
        hostObservations,
        followUpSignal: ports.signal,
      });
      return { known: true, value: evidence };
    }
  } catch (error) {
    ports.signal.throwIfAborted();
    if (signal.aborted) {
      noteGap(unreadObjectsGap);
    } else {
      noteUnreadObjects(error);
    }
    unread = signal.aborted
      ? `the objects were not read in ${duration(objectsTimeoutMs ?? 0)}`
      : safeText(explainError(error));
  }
  const observed = await awaitUntil(hostObservations, ports.deadline);
  // kubeadm also sets up hosts that run only etcd. A repair there needs the facts about the host too.
  const isLikely = isFound || observed?.host !== undefined;
  if (observed !== undefined && (observed.host?.isMaster === true || (isLikely && unread !== undefined))) {
    const reason = unread ?? 'etcd has no objects of Kubernetes';
    return { known: true, value: omitObjects(observed, reason, probedAtMs) };
  }
  return unread === undefined
    ? { known: true, value: undefined }
    : buildProbeFailure(isFound ? 'failed' : 'not-asked', unread);
}

/** Builds the evidence for a probe that has read no objects. */
export function omitObjects(
  hostObservations: HostObservations,
  unread: string,
  probedAtMs: number,
): KubernetesEvidence {
  const none = { items: [], read: 0, total: 0, problem: unread };
  return {
    probedAtMs,
    unread,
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
    ...hostObservations,
  };
}

/**
 * Collects the evidence about an upgrade for a diagnosis that reads no objects. Undefined unless this host is being
 * upgraded.
 */
export async function observeUpgradingHost(
  etcd: ClusterEvidence,
  files: HostFiles,
  environment: Environment,
  nowMs: number,
): Promise<KubernetesEvidence | undefined> {
  const own = await readKubernetesHost(files);
  if (own?.evidence.node === undefined) {
    return undefined;
  }
  const hostUpgrade = await readHostUpgrade(own, { environment, nowMs });
  const evidence = omitObjects({ host: own.evidence, etcd, hostUpgrade }, 'only etcd was checked', nowMs);
  return findUpgrade(evidence).activity && evidence;
}
