import { hasPrivateKey } from '../../base/credentials/private-key.js';
import type { KubeObject } from './describe.js';
import { unknownFieldName } from './numbered-fields.js';
import { isList, isMap, type KubeMap, type KubeTree, mapAt, textAt } from './tree.js';

/** The annotations in which kubectl, kapp, Rancher and OpenShift keep a copy of an object, or of a Secret's data. */
const copyAnnotations = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'kapp.k14s.io/original',
  'objectset.rio.cattle.io/applied',
  'openshift.io/token-secret.value',
];

/** No annotation, and no entry of a Secret, may have this name. Clients still read such an object. */
export const maskedName = '(masked)';

/** The kind of a decoded release of Helm. No kind of Kubernetes has a blank. */
export const helmReleaseKind = 'Helm release';

/**
 * Kinds whose objects hold secrets. OpenShift's kinds have field numbers in place of names when they are
 * stored as protobuf.
 */
const secretKinds = [
  'Secret',
  'OAuthClient',
  'OAuthAccessToken',
  'OAuthAuthorizeToken',
  helmReleaseKind,
] as const;
const secretKind = new RegExp(`^(?:${secretKinds.join('|')})(?:List)?$`, 'u');
export const secretKindInJson = new RegExp(`"kind"\\s*:\\s*"(?:${secretKinds.join('|')})(?:List)?"`, 'u');

/** Top-level members that hold secrets, besides `data`. */
const secretMembers = [
  'stringData',
  'secret',
  'additionalSecrets',
  'authorizeToken',
  'refreshToken',
  'values',
  'notes',
  'manifest',
  ...[2, 3, 8, 9].map(unknownFieldName),
];

function base64Size(base64: string): number {
  return Math.floor((base64.replace(/=*$/, '').length * 3) / 4);
}

const textSize = (text: string): number => Buffer.byteLength(text);

/** Hides a value but shows its size, because operators often look for an empty or truncated value. */
function maskValue(value: KubeTree, size: (text: string) => number): KubeTree {
  return typeof value === 'string' ? `(masked, ${size(value)} bytes)` : '(masked)';
}

/** Masks a value of `data`, which is base64. */
export const maskBase64 = (value: KubeTree): KubeTree => maskValue(value, base64Size);

export const maskText = (value: KubeTree): KubeTree => maskValue(value, textSize);

/** Masks each member of a map or list, or the value itself. */
function maskMembers(value: KubeTree, mask: (value: KubeTree) => KubeTree): KubeTree {
  if (isList(value)) {
    return value.map(mask);
  }
  return isMap(value) ? new Map(Array.from(value, ([name, each]) => [name, mask(each)])) : mask(value);
}

/** Returns `tree` with one member changed, or `tree` itself when it has no such member. */
function changeMember(tree: KubeMap, name: string, change: (value: KubeTree) => KubeTree): KubeMap {
  const value = tree.get(name);
  const changed = value === undefined ? undefined : change(value);
  return changed === undefined || changed === value ? tree : new Map([...tree, [name, changed]]);
}

const changeMemberOfMap =
  (name: string, change: (value: KubeTree) => KubeTree) =>
  (value: KubeTree): KubeTree =>
    isMap(value) ? changeMember(value, name, change) : value;

/** The replacements of a field of bytes, and of a text that has a private key. */
export interface Masks {
  readonly bytes: (value: KubeTree) => KubeTree;
  readonly privateKey: (value: KubeTree) => KubeTree;
}

function maskSecret(secret: KubeMap, { bytes }: Masks): KubeMap {
  let shown = changeMember(secret, 'data', (value) => maskMembers(value, bytes));
  for (const name of secretMembers) {
    shown = changeMember(shown, name, (value) => (value === null ? value : maskMembers(value, maskText)));
  }
  return shown;
}

/** @param stored the object without masks, which has the sizes */
function maskCopies(object: KubeMap, stored: KubeMap): KubeMap {
  let shown = object;
  for (const name of copyAnnotations) {
    const mask = () => maskText(textAt(stored, 'metadata', 'annotations', name));
    shown = changeMember(shown, 'metadata', changeMemberOfMap('annotations', changeMemberOfMap(name, mask)));
  }
  return shown;
}

/**
 * Adds an annotation with an invalid name, so that nobody stores a mask in place of the data. An API server validates
 * these names for every kind, also if the kind has no schema.
 */
export function preventApply(
  object: KubeMap,
  reason = 'do not apply this object; --show-secrets gives its real contents',
): KubeMap {
  const annotations = new Map([...mapAt(object, 'metadata', 'annotations'), [maskedName, reason]]);
  const metadata = new Map([...mapAt(object, 'metadata'), ['annotations', annotations]]);
  return new Map([...object, ['metadata', metadata]]);
}

/** For an object of which only the name is known. Applied, it would remove the fields of the real object. */
export const markUnread = (object: KubeMap): KubeMap =>
  preventApply(object, 'do not apply this object; its contents could not be read');

/**
 * True when a tree is a Secret or has one in it, such as in a list or a template. A reference to a Secret
 * does not count.
 */
export function hasSecret(tree: KubeTree): boolean {
  if (isList(tree)) {
    return tree.some(hasSecret);
  }
  if (!isMap(tree)) {
    return false;
  }
  const kind = tree.get('kind');
  const isOne = typeof kind === 'string' && isSecretKind(kind);
  return (
    (isOne && ['data', 'items', ...secretMembers].some((name) => tree.has(name))) ||
    [...tree.values()].some(hasSecret)
  );
}

export const isSecretKind = (kind: string): boolean => secretKind.test(kind);

export function isSecret({ objectKind }: Pick<KubeObject, 'objectKind'>): boolean {
  return isSecretKind(objectKind);
}

/** True when a change at this place of a Secret would show a secret value. `place` comes from `pathText`. */
export function isSecretPlace(place: string): boolean {
  const member = /^\[?([^.[\]]+)/.exec(place)?.[1] ?? '';
  return member === 'data' || secretMembers.includes(member) || /^metadata(?:\.annotations|$)/.test(place);
}

/** Returns the same map if `change` keeps every member. */
function changeMembers(tree: KubeMap, change: (value: KubeTree, name: string) => KubeTree): KubeMap {
  let changed: Map<string, KubeTree> | undefined;
  for (const [name, value] of tree) {
    const shown = change(value, name);
    if (!Object.is(shown, value)) {
      changed = (changed ?? new Map(tree)).set(name, shown);
    }
  }
  return changed ?? tree;
}

/** @param listKind the kind of the list whose items these are. An item without a kind has the kind of its list */
function maskMember(value: KubeTree, masks: Masks, listKind = ''): KubeTree {
  if (isList(value)) {
    const items = value.map((item) => maskMember(item, masks, listKind));
    return items.some((item, index) => !Object.is(item, value[index])) ? items : value;
  }
  if (isMap(value)) {
    return maskTree(value, textAt(value, 'kind') || listKind.replace(/List$/u, ''), masks);
  }
  return typeof value === 'string' && hasPrivateKey(value) ? masks.privateKey(value) : value;
}

/** Like `maskSecrets`. @param kind empty for a map that is no object */
export function maskTree(
  tree: KubeMap,
  kind: string,
  masks: Masks = { bytes: maskBase64, privateKey: maskText },
): KubeMap {
  const isObjectList = kind.endsWith('List') && tree.has('items');
  const members = changeMembers(isSecretKind(kind) ? maskSecret(tree, masks) : tree, (value, name) =>
    maskMember(value, masks, isObjectList && name === 'items' ? kind : ''),
  );
  const shown = members !== tree || isSecretKind(kind) ? maskCopies(members, tree) : tree;
  return shown === tree || kind === '' || isObjectList ? shown : preventApply(shown);
}

/**
 * Masks private keys and the values of Secrets anywhere in an object, also in the items of a list and in a template.
 * No API server accepts an object with a mask. Returns the same object when there is nothing to hide.
 */
export function maskSecrets(object: KubeObject): KubeObject {
  const tree = maskTree(object.tree, object.objectKind);
  return tree === object.tree ? object : { ...object, tree };
}
