/** Judges the control plane from little evidence: without the objects, or without etcd. */

import type { ClusterEvidence } from '../etcd/evidence.js';
import { reportUnknown } from '../etcd/finding.js';
import type { KubernetesCheck } from './check.js';
import { probeSurroundings, readApiServerLeases, type SurroundingsPorts } from './collect.js';
import type { KubernetesEvidence, Reading } from './evidence.js';
import type { KubernetesFinding, KubernetesRule } from './finding.js';
import { judgeKubernetes } from './judge.js';
import type { ObjectReader } from './read-objects.js';

/** The rules that need no more than the leases of the control plane, and this host. */
const rules: readonly KubernetesRule[] = [
  'etcd',
  'static-pods',
  'host-certificates',
  'api-server',
  'controllers',
];

const unread: Reading<never> = { items: [], read: 0, total: 0, problem: 'they were not read' };

function judgePart(probedAtMs: number, part: Partial<KubernetesEvidence>): readonly KubernetesFinding[] {
  const findings = judgeKubernetes({
    probedAtMs,
    objectsRead: 0,
    bytesRead: 0,
    aliveApiServers: unread,
    systemLeases: unread,
    nodeLeases: unread,
    nodes: unread,
    pods: unread,
    webhooks: unread,
    conversions: unread,
    apiServices: unread,
    namespaces: unread,
    certificateRequests: unread,
    backends: [],
    damaged: [],
    storage: { survey: undefined },
    host: undefined,
    ...part,
  });
  return findings.filter(({ rule }) => rules.includes(rule));
}

/** Reads a few kilobytes, however large the cluster is. */
export async function checkApiServer(
  reader: ObjectReader,
  ports: SurroundingsPorts,
): Promise<readonly KubernetesFinding[]> {
  const probedAtMs = ports.nowMs();
  const [leases, surroundings] = await Promise.all([
    readApiServerLeases(reader),
    probeSurroundings(reader, ports),
  ]);
  return judgePart(probedAtMs, { ...leases, ...surroundings });
}

const silence = 'etcd does not respond';

/**
 * A broken network looks like an etcd that is down, so Kubernetes is unknown, unless this host shows that it is down, too.
 * @param wasFound true if its objects were seen in this etcd before
 */
export async function checkWithoutEtcd(
  etcd: ClusterEvidence,
  ports: SurroundingsPorts,
  wasFound: boolean,
): Promise<Extract<KubernetesCheck, { kind: 'judged' | 'failed' }>> {
  const probedAtMs = ports.nowMs();
  const surroundings = await probeSurroundings(undefined, ports);
  const found = judgePart(probedAtMs, { ...surroundings, etcd }).filter(({ rule }) => rule !== 'etcd');
  if (found[0]?.severity !== 'critical') {
    return { kind: 'failed', message: silence, isFound: wasFound || surroundings.host?.isMaster === true };
  }
  const unknown = { rule: 'reading', ...reportUnknown('the objects of Kubernetes', silence) } as const;
  const uncounted = { total: 0, read: 0, unhealthy: 0, worst: [], problem: silence };
  return {
    kind: 'judged',
    root: undefined,
    findings: [...found.filter(({ severity }) => severity !== 'ok'), unknown],
    nodes: uncounted,
    pods: uncounted,
    probedAtMs,
    objectsRead: 0,
    bytesRead: 0,
    isReading: false,
  };
}
