/** Turns an earlier state of an object into the form with which `kubectl replace` overwrites the present state. */

import type { KubeObject } from '../codec/describe.js';
import { diffObjects, pathText } from '../codec/diff.js';
import { type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../codec/tree.js';
import { toAppliedVersion } from './applied-version.js';
import { droppedAnnotations } from './apply-form.js';
import { changeAt, replaceMember, withoutMembers } from './change-tree.js';
import { type ObjectKind, qualifiedPlural } from './kind.js';
import { toServedObject } from './served-form.js';

export interface RollbackForm {
  readonly tree: KubeMap;
  /** The paths of the fields that the rollback changes. */
  readonly changedPaths: readonly string[];
  /** The changed fields that the API server does not let anybody update. */
  readonly immutablePaths: readonly string[];
  /** Sentences about what follows the rollback. */
  readonly remarks: readonly string[];
}

/**
 * `kubectl replace` would overwrite this annotation with the whole object, including its defaults. The next
 * `kubectl apply` would then remove each field that its manifest lacks, such as the replicas that an autoscaler sets.
 */
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * The garbage collector deletes an object whose owner has another uid, and controllers rely on their finalizers. The
 * uid makes the API server refuse the rollback if kubectl points to another cluster.
 */
const presentMetadata = ['name', 'namespace', 'uid', 'ownerReferences', 'finalizers'];

/** Members of `spec` that Kubernetes assigns once. They keep their present values. */
const assignedFields: Readonly<Record<string, readonly string[]>> = {
  services: ['clusterIP', 'clusterIPs'],
  persistentvolumeclaims: ['volumeName', 'storageClassName'],
  persistentvolumes: ['claimRef'],
  pods: ['nodeName'],
  nodes: ['podCIDR', 'podCIDRs', 'providerID'],
};

/**
 * Lists only kinds that can be deleted and created again without a loss of data. The API server refuses a change of
 * other immutable fields itself.
 */
const immutableFields: Readonly<Record<string, RegExp>> = {
  secrets: /^type$/u,
  'deployments.apps': /^spec\.selector/u,
  'daemonsets.apps': /^spec\.selector/u,
  'jobs.batch': /^spec\.(?:selector|template\.metadata\.labels)/u,
  'rolebindings.rbac.authorization.k8s.io': /^roleRef/u,
  'clusterrolebindings.rbac.authorization.k8s.io': /^roleRef/u,
};
const sealedFields = /^(?:data|binaryData|immutable)\b/u;

/** The form has no `resourceVersion`, so that a later update of the status causes no conflict. */
export function toRollbackForm(kind: ObjectKind, past: KubeObject, present: KubeObject): RollbackForm {
  const [now, wanted] = [mergeStates(kind, present, present), mergeStates(kind, past, present)];
  // Without the version of Kubernetes, an alpha or beta object gets the version in which clients wrote it.
  const applied = toAppliedVersion(kind, past, wanted, 0);
  const changedPaths = diffObjects(now, wanted).changes.map(({ path }) => pathText(path));
  const isSealed = kind.group === '' && present.tree.get('immutable') === true;
  return {
    tree: applied.tree,
    changedPaths,
    immutablePaths: changedPaths.filter(
      (path) => immutableFields[qualifiedPlural(kind)]?.test(path) || (isSealed && sealedFields.test(path)),
    ),
    remarks: [...applied.remarks.map((remark) => `The object ${remark}.`), ...listRemarks(past, present)],
  };
}

function mergeStates(kind: ObjectKind, past: KubeObject, present: KubeObject): KubeMap {
  const tree = new Map(toServedObject(kind, { revision: 0 }, past));
  tree.delete('status');
  tree.set('metadata', mergeMetadata(mapAt(past.tree, 'metadata'), mapAt(present.tree, 'metadata')));
  const assigned = pickMembers(mapAt(present.tree, 'spec'), assignedFields[qualifiedPlural(kind)] ?? []);
  return assigned.length === 0
    ? tree
    : changeAt(tree, ['spec'], (spec) => new Map([...mapAt(spec), ...assigned]));
}

function mergeMetadata(past: KubeMap, present: KubeMap): KubeMap {
  const metadata = new Map([...pickMembers(present, presentMetadata), ...pickMembers(past, ['labels'])]);
  const annotations = new Map([
    ...withoutMembers(mapAt(past, 'annotations'), droppedAnnotations),
    ...pickMembers(mapAt(present, 'annotations'), [...droppedAnnotations]),
  ]);
  annotations.delete(lastApplied);
  replaceMember(metadata, 'annotations', annotations.size === 0 ? undefined : annotations);
  return metadata;
}

const pickMembers = (map: KubeMap, names: readonly string[]): readonly (readonly [string, KubeTree])[] =>
  [...map].filter(([name]) => names.includes(name));

function listRemarks(past: KubeObject, { tree }: KubeObject): readonly string[] {
  const metadata = mapAt(tree, 'metadata');
  const controller = listAt(metadata, 'ownerReferences').find(
    (owner) => valueAt(owner, 'controller') === true,
  );
  const applier = listAt(metadata, 'managedFields').find(
    (entry) => textAt(entry, 'operation') === 'Apply' && textAt(entry, 'subresource') === '',
  );
  return [
    textAt(past.tree, 'metadata', 'uid') !== textAt(metadata, 'uid') &&
      'That state has another uid: the object was created again since, or the state is from another cluster.',
    metadata.has('deletionTimestamp') && 'The object is being deleted, and a rollback does not stop that.',
    controller !== undefined &&
      `${textAt(controller, 'kind')} ${textAt(controller, 'name')} controls the object, and may change it again.`,
    applier !== undefined &&
      `The next server-side apply by ${textAt(applier, 'manager')} may report conflicts with kubectl-replace.`,
    mapAt(metadata, 'annotations').has(lastApplied) &&
      'The next kubectl apply warns that the last-applied annotation is missing, and adds it again.',
  ].filter((remark) => remark !== false);
}
