import { describeValue, type KubeObject, type KubeValue } from '../codec/describe.js';
import { explainEncryption, explainUnreadable } from '../codec/explain-unreadable.js';
import type { FieldSelection } from '../codec/field-selection.js';
import { decodeRelease } from '../codec/helm-release.js';
import { isMap, type KubeMap, type KubeTree, mapAt } from '../codec/tree.js';
import { apiVersionOf, type ObjectKind } from './kind.js';
import type { StoredObject } from './object-source.js';
import { isOfHelm } from './tables/helm.js';
import { isOfNetworkPlugin } from './tables/network-plugins.js';

/** An object, or the reason that its value cannot be read. */
export type StoredReading = { readonly object: KubeObject } | UnreadableObject;

export interface UnreadableObject {
  readonly object: undefined;
  /** Words about the object, such as `damaged: …`. They may contain text from the cluster. */
  readonly problem: string;
  /** False for an encrypted value, which is as it should be. A damaged value breaks each list of its kind. */
  readonly isDamaged: boolean;
}

/**
 * Reads a stored object.
 * @param selection the fields to decode; undefined for all
 */
export function readStoredObject(
  kind: ObjectKind,
  stored: StoredObject,
  selection?: FieldSelection,
): StoredReading {
  if (isOfHelm(kind)) {
    return readRelease(stored, selection === undefined);
  }
  const value = describeValue(stored.value, selection);
  if (value.kind === 'object') {
    return { object: value };
  }
  const tree = isOfNetworkPlugin(kind) ? readPluginValue(value) : undefined;
  return tree === undefined ? toUnreadable(value) : { object: nameObject(kind, stored, tree) };
}

/** Says why an object lacks the fields after its damage. Undefined for an intact object. */
export const explainPartialObject = ({ problems }: KubeObject): string | undefined =>
  problems.length === 0 ? undefined : `damaged: ${problems[0]}`;

function readRelease(stored: StoredObject, hasContents: boolean): StoredReading {
  const record = describeValue(stored.value);
  if (record.kind !== 'object') {
    return toUnreadable(record);
  }
  const object = decodeRelease(record, hasContents);
  return typeof object === 'string'
    ? { object: undefined, problem: `damaged: ${object}`, isDamaged: true }
    : { object };
}

function toUnreadable(value: Exclude<KubeValue, KubeObject>): UnreadableObject {
  return value.kind === 'encrypted'
    ? { object: undefined, problem: explainEncryption(value), isDamaged: false }
    : { object: undefined, problem: `damaged: ${explainUnreadable(value)}`, isDamaged: true };
}

/** Network plugins store JSON without a kind, and plain text. */
function readPluginValue(value: Exclude<KubeValue, KubeObject>): KubeMap | undefined {
  if (value.kind === 'text') {
    return new Map([['text', value.text]]);
  }
  return value.kind === 'json' && isMap(value.tree) ? value.tree : undefined;
}

/** Adds the kind and the name, which only the key has. */
function nameObject(kind: ObjectKind, { namespace, name }: StoredObject, tree: KubeMap): KubeObject {
  const metadata = new Map<string, KubeTree>([...mapAt(tree, 'metadata'), ['name', name]]);
  return {
    kind: 'object',
    apiVersion: apiVersionOf(kind),
    objectKind: kind.kind,
    namespace,
    name,
    tree: new Map<string, KubeTree>([...tree, ['metadata', metadata]]),
    storedAs: 'json',
    isKnownKind: true,
    problems: [],
  };
}
