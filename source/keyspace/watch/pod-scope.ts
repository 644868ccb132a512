import type { ByteString } from '../../base/bytes/byte-string.js';
import { clockTime } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { createRowTest, listNodeTerms } from '../../kubernetes/objects/list-filter.js';
import { readLabels } from '../../kubernetes/objects/selectors.js';
import { type ObjectName, readOwner } from '../../kubernetes/tail/object-facts.js';
import { findChangedObject, findNodeOfChange } from './changed-object.js';
import type { LoggedChange } from './log-entry.js';
import { readVisibleWords } from './visible-words.js';

/** Pods with their workloads: all pods, the pods of some namespaces or of one workload, or one pod. */
export interface PodScope {
  /** Empty for all namespaces. */
  readonly namespaces: readonly string[];
  /** `none` for the pods that have no workload. */
  readonly workload?: ObjectName | 'none';
  readonly podKey?: ByteString;
  /** A filter for the words of the changes, in place of a workload. With a workload, it names only nodes. */
  readonly filter?: string;
}

/** Returns words such as `pods of shop` or `shop/web`. */
export function nameScope({ filter, ...scope }: PodScope): string {
  const { namespaces, workload, podKey } = scope;
  const place = namespaces.join(', ');
  if (filter !== undefined) {
    return `${nameScope(scope)} /${safeText(filter)}`;
  }
  if (podKey !== undefined) {
    return safeText(`pod ${podKey.slice(podKey.lastIndexOf('/') + 1)}`);
  }
  if (typeof workload === 'object') {
    return safeText(`${place}/${workload.name}`);
  }
  const pods = workload === 'none' ? 'pods without a workload in' : 'pods of';
  return place === '' ? 'all pods' : safeText(`${pods} ${place}`);
}

const tailedKey =
  /\/(?:pod|deployment|replicaset|statefulset|daemonset|job|cronjob|controllerrevision)s\/([^/]+)\/([^/]+)$/u;

/** These controllers name their pods after the workload. The API server shortens a long name. */
const namingKinds = ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job'];
const keptNameLength = 50;

/** A quick test that rules out most changes without their values. */
export function mayBeInScope(key: ByteString, { namespaces, workload, podKey }: PodScope): boolean {
  if (podKey !== undefined) {
    return key === podKey;
  }
  const place = tailedKey.exec(key);
  if (place === null || (namespaces.length > 0 && !namespaces.includes(place[1] ?? ''))) {
    return false;
  }
  const isNamed = typeof workload === 'object' && namingKinds.includes(workload.kind);
  return !isNamed || place[2]?.startsWith(workload.name.slice(0, keptNameLength)) === true;
}

const ownerFields = selectFields(['metadata.ownerReferences', 'metadata.labels']);

function hasWords(change: LoggedChange, filter: string): boolean {
  const time = /\d:\d/u.test(filter) ? clockTime(change.atMs) : '';
  const node = listNodeTerms(filter).length > 0 ? findNodeOfChange(change) : '';
  return createRowTest(filter, true)(
    `${time} ${change.key} ${change.type} ${readVisibleWords(change)}`.toLowerCase(),
    undefined,
    node,
  );
}

/** Returns the cost of `isInScope` for a change that passes `mayBeInScope`, in calls of that quick test. */
export function estimateCost({ workload, filter }: PodScope): number {
  return filter === undefined ? (workload === undefined ? 5 : 40) : 400;
}

/** The owner decides, because `web-api-1` need not belong to `web`. An unreadable object is judged by its key. */
export function isInScope(change: LoggedChange, scope: PodScope): boolean {
  const place = mayBeInScope(change.key, scope) ? findChangedObject(change) : undefined;
  const { workload, filter } = scope;
  if (place === undefined || (filter !== undefined && !hasWords(change, filter))) {
    return false;
  }
  if (workload === undefined) {
    return true;
  }
  const value = change.after ?? change.before;
  const object = value && describeValue(value, ownerFields);
  if (object?.kind !== 'object') {
    return workload !== 'none' && `${place.name}-`.startsWith(`${workload.name}-`);
  }
  if (workload === 'none') {
    return place.resource === 'pods' && (readOwner(object.tree)?.kind ?? 'Node') === 'Node';
  }
  return (
    (object.objectKind === workload.kind && place.name === workload.name) || isOwnedBy(object.tree, workload)
  );
}

/** A ReplicaSet has the name of its owner and the hash of its template, which is also a label of its pods. */
function isOwnedBy(object: KubeMap, { kind, name }: ObjectName): boolean {
  const owner = readOwner(object);
  const hasReplicaSets = kind === 'Deployment' || !namingKinds.includes(kind);
  return owner?.kind === 'ReplicaSet' && hasReplicaSets
    ? [...readLabels(object)].some(
        ([label, hash]) => label.endsWith('template-hash') && owner.name === `${name}-${hash}`,
      )
    : owner?.kind === kind && owner.name === name;
}
