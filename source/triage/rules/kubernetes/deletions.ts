import { toBytes } from '../../../base/bytes/byte-string.js';
import { type Group, listGroups } from '../../../base/collections.js';
import { dayMs, formatAge, formatCount, minuteMs } from '../../../base/text/quantities.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import type { PendingDeletion } from '../../../keyspace/storage/kind-storage.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { isLeaving, isNodeReady } from '../../evidence/kubernetes/node-lifecycle.js';
import { listLiveKinds } from '../../evidence/kubernetes/storage.js';
import { reportOk, type Verdict } from '../rule.js';
import { showObjects } from '../steps/view-commands.js';
import { isControllerDown } from './controllers.js';

type Deletion = PendingDeletion & { readonly resource: string };
type Result = Verdict<'deletion-stuck'>;

const deletionMaxMs = 10 * minuteMs;
/** A drain may wait for a job that must not be disrupted. */
const drainMaxMs = dayMs;

/** The objects with which Karpenter, Cluster API and OpenShift own a node. They stay until it is drained. */
const machineResource =
  /^(?:nodeclaims\.karpenter\.sh|machines\.(?:cluster\.x-k8s|machine\.openshift)\.io)$/u;

/** The rule about namespaces reports a namespace that is being deleted, with its objects. */
export function judgeDeletions(evidence: KubernetesEvidence): readonly Result[] {
  const nowMs = findClusterTime(evidence).judgedAtMs;
  const ending = evidence.namespaces.items.filter(({ deletedAtMs }) => deletedAtMs !== undefined);
  const late = listLiveKinds(evidence.storage)
    .flatMap(({ resource, deletions = [] }) => deletions.map((each) => ({ ...each, resource })))
    .filter(({ resource, atMs }) => resource !== 'namespaces' && nowMs - atMs > deletionMaxMs)
    .filter(({ namespace }) => !ending.some(({ name }) => name === namespace))
    .toSorted((a, b) => a.atMs - b.atMs);
  if (late.length === 0 || isControllerDown('kube-controller-manager', evidence)) {
    return [];
  }
  const draining = evidence.nodes.items
    .filter((node) => isNodeReady(node) && (isLeaving(node) || node.isCordoned))
    .map(({ name }) => name);
  return listGroups(late, (each) => explainWait(each, draining, nowMs)).map((group) => {
    const [stuck, why] = [reportStuck(group, nowMs), explainWait(group[0], draining, nowMs)];
    return why === '' ? stuck : { ...reportOk(stuck.title, stuck.subject), why, evidence: stuck.evidence };
  });
}

/** Says why a deletion waits by design. Empty if no such reason is known. */
function explainWait(
  { resource, name, finalizers, atMs }: Deletion,
  draining: readonly string[],
  nowMs: number,
): string {
  if (finalizers.join() === 'kubernetes.io/pvc-protection') {
    return 'Kubernetes keeps a deleted claim while a pod uses it. When that pod is gone, the claim is deleted, and perhaps its data';
  }
  const isDraining =
    resource === 'nodes' ? draining.includes(name) : machineResource.test(resource) && draining.length > 0;
  return isDraining && nowMs - atMs <= drainMaxMs
    ? `a node is removed only when its pods have left. It is a warning after ${formatAge(drainMaxMs)}`
    : '';
}

const describe = ({ resource, namespace, name }: Deletion): string =>
  `${keyText(toBytes(resource))} ${safeText(namespace === '' ? name : `${namespace}/${name}`)}`;

function reportStuck(stuck: Group<Deletion>, nowMs: number): Result {
  const [first] = stuck;
  return {
    code: 'deletion-stuck',
    severity: 'warning',
    subject: formatNames(stuck.map(({ name }) => safeText(name))),
    title: `${stuck.length === 1 ? `${describe(first)} has` : `${formatCount(stuck.length, 'object')} have`} been Terminating for ${formatAge(nowMs - first.atMs)}`,
    why: 'an object stays until its finalizers are removed, and its name cannot be reused',
    evidence: formatNames(stuck.map((each) => `${describe(each)} (${safeText(each.finalizers.join(', '))})`)),
    next: 'check whether the object is still in use, and whether the controller of its finalizer runs. Remove a finalizer by hand only if its controller is permanently gone, because Kubernetes then deletes the object and all that it owns',
    commands: stuck
      .slice(0, 2)
      .map(({ resource, namespace, name }) => showObjects(resource, { name, namespace })),
  };
}
