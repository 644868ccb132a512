/**
 * Chooses the version of a deleted object for `kubectl apply`. An API server may store a version that it does not
 * serve: 1.34 stores ResourceClaims as v1beta2, and serves only v1.
 */

import type { KubeObject } from '../codec/describe.js';
import { groupOf } from '../codec/kind-path.js';
import { kindMessage, messageFacts } from '../codec/schema.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, textAt, valueAt } from '../codec/tree.js';
import { hasConversionWebhook } from './conversion.js';
import { apiVersionOf, type ObjectKind } from './kind.js';
import { convertFields } from './versions/convert-fields.js';
import { isStableVersion, listLifetimes } from './versions/lifetime.js';

export interface AppliedVersion {
  readonly tree: KubeMap;
  readonly remarks: readonly string[];
}

const withVersion = (tree: KubeMap, apiVersion: string, ...remarks: readonly string[]): AppliedVersion => ({
  tree: new Map([...tree, ['apiVersion', apiVersion]]),
  remarks,
});

/**
 * @param tree the fields to apply, in the form of the stored version
 * @param minor the cluster runs at least this version of Kubernetes
 */
export function toAppliedVersion(
  kind: ObjectKind,
  stored: KubeObject,
  tree: KubeMap,
  minor: number,
): AppliedVersion {
  const { apiVersion: from, objectKind } = stored;
  if (kind.definition !== undefined) {
    return toCustomVersion(kind, from, tree);
  }
  if (kind.group === 'apiextensions.k8s.io') {
    // `toServedObject` has converted its fields.
    return withVersion(tree, apiVersionOf(kind));
  }
  const { to, remarks } = chooseBuiltInVersion(kind, stored, minor);
  const converted = to === from ? tree : convertFields(objectKind, { from, to }, tree);
  const foreign = findForeignField(converted, kindMessage(from, objectKind), kindMessage(to, objectKind));
  return foreign === undefined
    ? withVersion(converted, to, ...remarks)
    : withVersion(
        tree,
        from,
        `stays in ${from}, because ${to} has no field ${foreign}: if kubectl refuses it, convert it by hand`,
      );
}

/**
 * A stable version is served from the release that introduces it. Earlier releases served the version that
 * clients wrote.
 */
function chooseBuiltInVersion(
  { group, kind }: ObjectKind,
  { apiVersion, tree }: KubeObject,
  minor: number,
): { readonly to: string; readonly remarks: readonly string[] } {
  if (isStableVersion(apiVersion)) {
    return { to: apiVersion, remarks: [] };
  }
  const versions = listLifetimes(kind).filter((each) => groupOf(each.apiVersion) === group);
  const written = listAt(tree, 'metadata', 'managedFields')
    .map((entry) => textAt(entry, 'apiVersion'))
    .filter((each) => versions.some((known) => known.apiVersion === each));
  const stable = versions.find((each) => isStableVersion(each.apiVersion));
  const to = written.at(-1) ?? apiVersion;
  if (stable === undefined) {
    return { to, remarks: [] };
  }
  if (stable.first <= minor || written.includes(stable.apiVersion)) {
    return { to: stable.apiVersion, remarks: [] };
  }
  // Without nodes, a cluster shows only the release before its own: it is the release whose versions it stores.
  return written.length === 0 && stable.first === minor + 1
    ? {
        to: stable.apiVersion,
        remarks: [
          `is in ${stable.apiVersion}, which needs Kubernetes 1.${stable.first}; it was stored as ${apiVersion}`,
        ],
      }
    : {
        to,
        remarks: [`is in ${to}; Kubernetes 1.${stable.first} and newer may serve only ${stable.apiVersion}`],
      };
}

/** Returns the path of a field that the message `from` has, and `to` lacks. */
function findForeignField(
  tree: KubeTree,
  from: string | undefined,
  to: string | undefined,
): string | undefined {
  if (from === to || !isMap(tree)) {
    return undefined;
  }
  const [own, other] = [from, to].map((message) => messageFacts(message ?? '')?.fields ?? []);
  for (const { name, shape, scalar, message } of own ?? []) {
    const value = tree.get(name) ?? null;
    const same = other?.find((each) => each.name === name && each.shape === shape);
    if (value !== null && (same === undefined || (same.scalar === undefined) !== (scalar === undefined))) {
      return name;
    }
    const items = isList(value) ? value : shape === 'map' && isMap(value) ? [...value.values()] : [value];
    const inner = items.map((item) => findForeignField(item, message, same?.message)).find(Boolean);
    if (inner !== undefined) {
      return `${name}.${inner}`;
    }
  }
  return undefined;
}

/** Without a conversion webhook, an API server converts a custom resource by changing its `apiVersion` alone. */
function toCustomVersion(kind: ObjectKind, from: string, tree: KubeMap): AppliedVersion {
  const served = listAt(kind.definition, 'spec', 'versions').filter(
    (each) => valueAt(each, 'served') === true,
  );
  const nameOf = (version: KubeTree) => `${kind.group}/${textAt(version, 'name')}`;
  const best =
    served.find((each) => valueAt(each, 'storage') === true) ??
    served.find((each) => textAt(each, 'name') === kind.version) ??
    served[0];
  if (best === undefined || served.map(nameOf).includes(from)) {
    return withVersion(tree, from);
  }
  const to = nameOf(best);
  return hasConversionWebhook(kind.definition)
    ? withVersion(
        tree,
        from,
        `stays in ${from}, which is not served, and only its webhook can convert it: serve that version again, or convert it to ${to} by hand`,
      )
    : withVersion(tree, to, `is in ${to} with the fields of ${from}, which is not served`);
}
