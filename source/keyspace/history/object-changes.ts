/** Turns the structural diff of two values into a flat list of changed leaves. */

import { isCbor } from '../../kubernetes/codec/cbor.js';
import { describeValue, type KubeObject } from '../../kubernetes/codec/describe.js';
import { type Change, diffObjects, type PathPart, pathText } from '../../kubernetes/codec/diff.js';
import { isKubernetesProtobuf } from '../../kubernetes/codec/envelope.js';
import { parseVerbatimJson } from '../../kubernetes/codec/json.js';
import { removeManagedFields } from '../../kubernetes/codec/managed-fields.js';
import { objectYaml } from '../../kubernetes/codec/object-text.js';
import { compactJson } from '../../kubernetes/codec/print-json.js';
import { printUnlessTooLarge } from '../../kubernetes/codec/print-lines.js';
import { isList, isMap, type KubeTree } from '../../kubernetes/codec/tree.js';

/** A changed value at a path such as `spec.containers[0].image`. */
export interface LeafChange {
  readonly path: string;
  /** JSON text, so that numbers of any size are exact. Undefined when the leaf did not exist. */
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/** The differences between two stored Kubernetes objects. Changes of `metadata.managedFields` come last. */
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

type Path = readonly PathPart[];

/** How paths and leaves are written. `diff -w json` prints both notations, so they must not change. */
interface Notation {
  isWholeList(list: readonly KubeTree[]): boolean;
  pathText(path: Path): string;
  leafText(leaf: KubeTree): string;
}

const objectNotation: Notation = {
  isWholeList: (list) => !list.some((item) => isMap(item) || isList(item)),
  pathText,
  leafText: compactJson,
};

const jsonNotation: Notation = {
  isWholeList: (list) => list.length === 0,
  pathText: (path) => path.map(jsonPathPart).join('').replace(/^\./, ''),
  leafText: (leaf) => (typeof leaf === 'string' ? leaf : compactJson(leaf)),
};

function jsonPathPart({ kind, name }: PathPart): string {
  if (kind === 'item') {
    return `[${name}]`;
  }
  return /^[A-Za-z_][\w-]*$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
}

function isLeaf(tree: KubeTree | undefined, notation: Notation): tree is KubeTree {
  return isMap(tree) ? tree.size === 0 : isList(tree) ? notation.isWholeList(tree) : tree !== undefined;
}

function* listLeaves(
  path: Path,
  tree: KubeTree | undefined,
  notation: Notation,
): Generator<readonly [string, string]> {
  if (isMap(tree) && tree.size > 0) {
    for (const [name, member] of tree) {
      yield* listLeaves([...path, { kind: 'member', name }], member, notation);
    }
  } else if (isList(tree) && !notation.isWholeList(tree)) {
    for (const [index, item] of tree.entries()) {
      yield* listLeaves([...path, { kind: 'item', name: String(index) }], item, notation);
    }
  } else if (tree !== undefined) {
    yield [notation.pathText(path), notation.leafText(tree)];
  }
}

/** A leaf that replaces a leaf is one change. Otherwise each removed and each added leaf is a change. */
function* flattenChanges(changes: readonly Change[], notation: Notation): Generator<LeafChange> {
  for (const { path, before, after } of changes) {
    if (isLeaf(before, notation) && isLeaf(after, notation)) {
      yield {
        path: notation.pathText(path),
        before: notation.leafText(before),
        after: notation.leafText(after),
      };
      continue;
    }
    for (const [place, text] of listLeaves(path, before, notation)) {
      yield { path: place, before: text, after: undefined };
    }
    for (const [place, text] of listLeaves(path, after, notation)) {
      yield { path: place, before: undefined, after: text };
    }
  }
}

/** JSON with more changes, or longer paths in all, is compared line by line. */
const leavesMax = 20_000;
const pathCharactersMax = 4_000_000;

/**
 * Compares two JSON objects or lists by the source text of their leaves, so `1.0` differs from `1`. Empty when
 * only the layout or the order of names differs. Undefined for other texts, duplicate names and huge changes.
 */
export function jsonChanges(before: string, after: string): readonly LeafChange[] | undefined {
  const [old, now] = [before, after].map((text) =>
    /^\s*[{[]/.test(text) ? parseVerbatimJson(text) : undefined,
  );
  if (old === undefined || now === undefined) {
    return undefined;
  }
  const { changes, isWhole } = diffObjects(old, now, { isPositional: true, changesMax: leavesMax });
  const leaves: LeafChange[] = [];
  let pathCharacters = 0;
  for (const leaf of flattenChanges(changes, jsonNotation)) {
    pathCharacters += leaf.path.length;
    if (!isWhole || leaves.push(leaf) > leavesMax || pathCharacters > pathCharactersMax) {
      return undefined;
    }
  }
  return moveToEnd(leaves, (leaf) => leaf.before === undefined);
}

const moveToEnd = (
  leaves: readonly LeafChange[],
  isLast: (leaf: LeafChange) => boolean,
): readonly LeafChange[] => [...leaves.filter((leaf) => !isLast(leaf)), ...leaves.filter(isLast)];

export const isOfManagers = ({ path }: LeafChange): boolean => path.startsWith('metadata.managedFields');

/**
 * Compares two objects field by field, if the API server stored one of them in a binary format. Undefined
 * if either value is not an object, or when the bytes differ but no field does.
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
  const leaves = [...flattenChanges(changes, objectNotation)];
  return leaves.length === 0 ? undefined : { changes: moveToEnd(leaves, isOfManagers), isWhole };
}

/** Prints an object as YAML. Undefined when the value is no binary object, or is too large to print. */
export function protobufText(value: Uint8Array): string | undefined {
  const object = isBinaryObject(value) ? decodeObject(value) : undefined;
  return object && printYaml(object);
}

/** Returns the YAML of an object without its `managedFields`. Any other value is returned as it is. */
export function printWithoutManagers(value: Uint8Array): Uint8Array {
  const object = decodeObject(value);
  const tree = object && removeManagedFields(object.tree);
  const text = object && tree && tree !== object.tree ? printYaml({ ...object, tree }) : undefined;
  return text === undefined ? value : Buffer.from(text);
}

const printYaml = (object: KubeObject): string | undefined => printUnlessTooLarge(() => objectYaml(object));
