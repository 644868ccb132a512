import { hasPrivateKey } from '../../base/credentials/private-key.js';
import type { KubeObject } from './describe.js';
import { unknownFieldName } from './numbered-fields.js';
import { isList, isMap, type KubeMap, type KubeTree } from './tree.js';

/** The annotation in which `kubectl apply` keeps a copy of its input. */
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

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

function maskSecret(secret: KubeMap): KubeMap {
  let shown = changeMember(secret, 'data', (value) => maskMembers(value, maskBase64));
  for (const name of secretMembers) {
    shown = changeMember(shown, name, (value) => (value === null ? value : maskMembers(value, maskText)));
  }
  return changeMember(
    shown,
    'metadata',
    changeMemberOfMap('annotations', changeMemberOfMap(lastApplied, maskText)),
  );
}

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

/** True when an item of a list is a Secret. An item without a kind has the kind of the list. */
function isSecretItem(item: KubeMap, listKind: string): boolean {
  const kind = item.get('kind');
  return isSecretKind(typeof kind === 'string' && kind !== '' ? kind : listKind);
}

/** Masks each text that has a private key in it. Returns the same map when there is none. */
export function maskPrivateKeys(tree: KubeMap, mask = maskText): KubeMap {
  const visit = (value: KubeTree): KubeTree => {
    if (isList(value)) {
      const items = value.map(visit);
      return items.some((item, index) => !Object.is(item, value[index])) ? items : value;
    }
    if (isMap(value)) {
      return maskPrivateKeys(value, mask);
    }
    return typeof value === 'string' && hasPrivateKey(value) ? mask(value) : value;
  };
  let masked: Map<string, KubeTree> | undefined;
  for (const [name, value] of tree) {
    const shown = visit(value);
    if (!Object.is(shown, value)) {
      masked = (masked ?? new Map(tree)).set(name, shown);
    }
  }
  return masked ?? tree;
}

/**
 * Masks the values of Secrets in an object: also in their last applied configuration, in the items of a list,
 * and in an OpenShift template. Masks private keys in any object. Returns the same object when there is nothing to hide.
 */
export function maskSecrets(object: KubeObject): KubeObject {
  const { objectKind, tree } = object;
  const hideItems = (items: KubeTree): KubeTree => {
    if (!isList(items)) {
      return items;
    }
    const shown = items.map((item) =>
      isMap(item) && isSecretItem(item, objectKind) ? maskSecret(item) : item,
    );
    return shown.some((item, index) => item !== items[index]) ? shown : items;
  };
  const isOne = isSecretKind(objectKind) && !objectKind.endsWith('List');
  const shown = isOne
    ? maskSecret(tree)
    : changeMember(changeMember(tree, 'items', hideItems), 'objects', hideItems);
  const masked = maskPrivateKeys(shown);
  return masked === tree ? object : { ...object, tree: masked };
}
