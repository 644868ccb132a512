import { describeValue } from './describe.js';
import { groupOf, isBuiltInGroup, kindDirectory, pluralOf } from './kind-path.js';
import { type KubeTree, listAt, textAt, valueAt } from './tree.js';

/** An owner of an object, from its metadata. Kubernetes deletes the object when its owners are gone. */
export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

export interface Owners {
  /** The first owners. Real objects have one or two. */
  readonly references: readonly OwnerReference[];
  /** The number of all owners, including owners that are not in `references`. */
  readonly total: number;
}

/** Each owner is read under two possible keys, and etcd allows 128 operations in a transaction. */
const ownersMax = 20;

function referenceOf(tree: KubeTree): OwnerReference {
  const read = (name: string): string => textAt(tree, name);
  return { apiVersion: read('apiVersion'), kind: read('kind'), name: read('name'), uid: read('uid') };
}

/**
 * Lists the owners of an object. The controller comes first, because that is what people mean by the
 * owner.
 */
export function ownersOf(tree: KubeTree | undefined): Owners {
  const all = listAt(tree, 'metadata', 'ownerReferences');
  const isController = (one: KubeTree) => valueAt(one, 'controller') === true;
  const ordered = [...all.filter(isController), ...all.filter((one) => !isController(one))];
  return { references: ordered.slice(0, ownersMax).map(referenceOf), total: all.length };
}

/** The place of an object. Its owners are in the same namespace, or in none. */
export interface OwnedPlace {
  /** The registry's root, with the separator at its end. */
  readonly root: string;
  readonly namespace: string | undefined;
}

/** Returns the possible keys of an owner. `plural` is the name of its kind in paths. */
export function ownerKeys(
  { root, namespace }: OwnedPlace,
  { apiVersion, name }: OwnerReference,
  plural: string,
): readonly string[] {
  const directory = `${root}${kindDirectory(groupOf(apiVersion), plural)}/`;
  return [...(namespace === undefined ? [] : [`${directory}${namespace}/${name}`]), `${directory}${name}`];
}

/** True for a custom kind, whose name in paths is only in its definition. */
export function isCustom({ apiVersion }: OwnerReference): boolean {
  return !isBuiltInGroup(groupOf(apiVersion));
}

/** The directory of CustomResourceDefinitions below a registry's root. Each is named `<plural>.<group>`. */
export const definitionsDirectory = 'apiextensions.k8s.io/customresourcedefinitions/';

/**
 * Returns the name that a CustomResourceDefinition gives its kind in paths. Undefined when it defines another
 * kind.
 */
export function findDefinedPlural(
  definition: Uint8Array,
  { apiVersion, kind }: OwnerReference,
): string | undefined {
  const object = describeValue(definition);
  if (object.kind !== 'object') {
    return undefined;
  }
  const isOfGroup = textAt(object.tree, 'spec', 'group') === groupOf(apiVersion);
  const isOfKind = textAt(object.tree, 'spec', 'names', 'kind') === kind;
  return isOfGroup && isOfKind ? textAt(object.tree, 'spec', 'names', 'plural') : undefined;
}

/** Guesses the name of a kind in paths. The guess is certain for built-in kinds. */
export const guessPlural = ({ kind }: OwnerReference): string => pluralOf(kind);

/** Larger values are not parsed, because the screen would wait for it. In bytes. */
const readMax = 2_000_000;

/**
 * Returns the uid of a stored object. Undefined when it cannot be read, for example because it is encrypted.
 */
export function findStoredUid(value: Uint8Array): string | undefined {
  const object = value.length <= readMax ? describeValue(value) : undefined;
  if (object?.kind !== 'object') {
    return undefined;
  }
  const uid = textAt(object.tree, 'metadata', 'uid');
  return uid === '' ? undefined : uid;
}
