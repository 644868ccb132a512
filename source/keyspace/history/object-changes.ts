import { isCbor } from '../../kubernetes/codec/cbor.js';
import { describeValue, type KubeObject } from '../../kubernetes/codec/describe.js';
import { type Change, diffObjects, pathText } from '../../kubernetes/codec/diff.js';
import { isKubernetesProtobuf } from '../../kubernetes/codec/envelope.js';
import { objectYaml } from '../../kubernetes/codec/object-text.js';
import { compactJson } from '../../kubernetes/codec/print-json.js';
import { TooLargeError } from '../../kubernetes/codec/print-lines.js';
import { isList, isMap, type KubeTree } from '../../kubernetes/codec/tree.js';
import type { LeafChange } from './json-leaves.js';

/** The differences between two stored Kubernetes objects. Those of `metadata.managedFields` come last. */
export interface ObjectChanges {
  readonly changes: readonly LeafChange[];
  /** False when there are more changes than are listed. */
  readonly isWhole: boolean;
}

/** The object that a value holds; undefined when it holds none. */
export function decodeObject(value: Uint8Array): KubeObject | undefined {
  const described = describeValue(value);
  return described.kind === 'object' ? described : undefined;
}

const isBinaryObject = (value: Uint8Array): boolean => isKubernetesProtobuf(value) || isCbor(value);

/** Lists the leaves of a part that was added or removed. */
function leavesOf(path: Change['path'], tree: KubeTree): readonly (readonly [path: string, text: string])[] {
  if (isMap(tree) && tree.size > 0) {
    return [...tree].flatMap(([name, member]) => leavesOf([...path, { kind: 'member', name }], member));
  }
  if (isList(tree) && tree.some((item) => isMap(item) || isList(item))) {
    return tree.flatMap((item, at) => leavesOf([...path, { kind: 'item', name: String(at) }], item));
  }
  return [[pathText(path), compactJson(tree)]];
}

function leafChanges({ path, before, after }: Change): readonly LeafChange[] {
  if (before !== undefined && after !== undefined) {
    return [{ path: pathText(path), before: compactJson(before), after: compactJson(after) }];
  }
  const old = before === undefined ? [] : leavesOf(path, before);
  const now = after === undefined ? [] : leavesOf(path, after);
  return [
    ...old.map(([place, text]) => ({ path: place, before: text, after: undefined })),
    ...now.map(([place, text]) => ({ path: place, before: undefined, after: text })),
  ];
}

const isOfManagers = ({ path }: LeafChange): boolean => path.startsWith('metadata.managedFields');

/**
 * Compares two objects field by field, if the API server stored one of them in a binary format. Undefined
 * when one is no object, or when the bytes differ but no field does.
 */
export function objectChanges(before: Uint8Array, after: Uint8Array): ObjectChanges | undefined {
  if (!isBinaryObject(before) && !isBinaryObject(after)) {
    return undefined;
  }
  const [old, now] = [decodeObject(before), decodeObject(after)];
  if (old === undefined || now === undefined) {
    return undefined;
  }
  const { changes, isWhole } = diffObjects(old.tree, now.tree);
  const leaves = changes.flatMap(leafChanges);
  if (leaves.length === 0) {
    return undefined;
  }
  const ordered = [...leaves.filter((leaf) => !isOfManagers(leaf)), ...leaves.filter(isOfManagers)];
  return { changes: ordered, isWhole };
}

/** Prints an object as YAML. Undefined when the value is no binary object, or is too large to print. */
export function protobufText(value: Uint8Array): string | undefined {
  const object = isBinaryObject(value) ? decodeObject(value) : undefined;
  if (object === undefined) {
    return undefined;
  }
  try {
    return objectYaml(object);
  } catch (error) {
    if (error instanceof TooLargeError) {
      return undefined;
    }
    throw error;
  }
}
