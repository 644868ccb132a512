import { isKubernetesProtobuf, readEncryption } from './envelope.js';
import { groupOf, isBuiltInGroup, kindDirectory, pluralOf } from './kind-path.js';
import { isInternalDirectory, isKindDirectory } from './registry-children.js';
import { defaultRoot, knownRoots } from './resources.js';
import { type StoredType, storedType } from './stored-type.js';

export interface RegistryKey {
  /** The registry's root, with the separator at its end: `/registry/`. */
  readonly root: string;
  /** The name that `kubectl` uses: `pods`, `nodes`, `widgets.acme.io`. */
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** Names of kinds that are kept under another path. */
const renamed: Readonly<Record<string, string>> = {
  'services/specs': 'services',
  'services/endpoints': 'endpoints',
  minions: 'nodes',
  controllers: 'replicationcontrollers',
  ingress: 'ingresses',
  'oauth/clients': 'oauthclients',
  'oauth/accesstokens': 'oauthaccesstokens',
  'oauth/authorizetokens': 'oauthauthorizetokens',
  'oauth/clientauthorizations': 'oauthclientauthorizations',
};

/**
 * The number of parts of a path that name the kind. `services/specs`, `oauth/clients` and `<group>/<plural>`
 * take two.
 */
export function countKindParts(first: string): number {
  return first === 'services' || first === 'oauth' || first.includes('.') ? 2 : 1;
}

/** Returns kubectl's name for the kind that is kept below these parts of a path. */
export function resourceName(parts: readonly string[]): string {
  const path = parts.join('/');
  const [first = '', second] = parts;
  return renamed[path] ?? (first.includes('.') && second !== undefined ? `${second}.${first}` : path);
}

/** True when objects of a type can be kept in `directory`. An encrypted value may be of any built-in kind. */
function canHoldType(directory: readonly string[], { type }: StoredType): boolean {
  const [first = ''] = directory;
  if (type === undefined) {
    return isKindDirectory(first);
  }
  const group = groupOf(type.apiVersion);
  if (!isBuiltInGroup(group)) {
    return first === group;
  }
  return isInternalDirectory(first) || directory.join('/') === kindDirectory(group, pluralOf(type.kind));
}

/**
 * Finds the root that an API server was given. It is everything before the directory of a kind that is
 * followed by a name, or by a namespace and a name.
 */
function findRoot(key: string, stored: StoredType): string | undefined {
  const parts = lastParts(key);
  let before = key.length - parts.join('/').length;
  for (const [at, first] of parts.entries()) {
    const length = countKindParts(first);
    const names = parts.length - at - length;
    const isKind = (names === 1 || names === 2) && canHoldType(parts.slice(at, at + length), stored);
    if (isKind) {
      return key.slice(0, before);
    }
    before += first.length + 1;
  }
  return undefined;
}

/**
 * Returns the last four parts of a key. They are enough to find the kind, and a key may have a million parts.
 */
function lastParts(key: string): readonly string[] {
  let start = key.length;
  for (let parts = 0; parts < 4 && start > 0; parts += 1) {
    const separator = key.lastIndexOf('/', start - 1);
    if (separator < 0) {
      break;
    }
    start = separator;
  }
  return key.slice(start + 1).split('/');
}

/** The parts at the beginning of a path that would name its kind. */
export function splitKindParts(path: string): readonly string[] {
  const parts = path.split('/', 2);
  return parts.slice(0, countKindParts(parts[0] ?? ''));
}

const customKind = /^[a-z0-9-]+(?:\.[a-z0-9-]+)+\/[a-z][a-z0-9-]*$/u;

/** Returns the parts of the directory that a key is in, if that can be a kind's: `pods`, or `acme.io` and `widgets`. */
export function findKindDirectory(root: string, key: string): readonly string[] | undefined {
  const parts = splitKindParts(key.slice(root.length));
  const path = parts.join('/');
  const isKind =
    parts.length === 1
      ? isKindDirectory(path) || isInternalDirectory(path)
      : Object.hasOwn(renamed, path) || customKind.test(path);
  return isKind && key[root.length + path.length] === '/' ? parts : undefined;
}

/** True for a value that only an API server writes, or an object that is where an API server would keep it. */
export function isStoredObject(key: string, value: Uint8Array): boolean {
  if (value[0] === 0x6b) {
    return isKubernetesProtobuf(value) || readEncryption(value) !== undefined;
  }
  const stored = storedType(value);
  return stored !== undefined && findRoot(key, stored) !== undefined;
}

/** True when the key and its value alone prove an API server. `RegistryProbe` judges the other keys. */
export function isApiServerKey(key: string, value: Uint8Array | undefined): boolean {
  const isNamed = knownRoots.some((root) => root !== defaultRoot && key.startsWith(root));
  return key === 'compact_rev_key' || isNamed || (value !== undefined && isStoredObject(key, value));
}

function rootOf(key: string, value: Uint8Array | undefined): string | undefined {
  const usual = knownRoots.find((each) => key.startsWith(each));
  if (usual !== undefined && (usual !== defaultRoot || findKindDirectory(usual, key) !== undefined)) {
    return usual;
  }
  const stored = value && storedType(value);
  return stored && (findRoot(key, stored) ?? (value[0] === 0x6b ? usual : undefined));
}

/**
 * Reads a key of a registry. Undefined for keys that hold no object, such as `compact_rev_key`.
 * @param value the stored value, present or past, or its first 256 bytes. An API server may have any root,
 * and then only the value shows that the key is one of its keys.
 */
export function registryKey(key: string, value?: Uint8Array): RegistryKey | undefined {
  const root = rootOf(key, value);
  return root === undefined ? undefined : keyBelow(root, key);
}

function keyBelow(root: string, key: string): RegistryKey | undefined {
  const parts = key.slice(root.length).split('/');
  const kind = countKindParts(parts[0] ?? '');
  const [one, two, ...more] = parts.slice(kind);
  if (one === undefined || more.length > 0 || parts.includes('')) {
    return undefined;
  }
  const resource = resourceName(parts.slice(0, kind));
  return two === undefined
    ? { root, resource, namespace: undefined, name: one }
    : { root, resource, namespace: one, name: two };
}

/** True when a registry with this root keeps an object under this key. */
export const isObjectPlace = (root: string, key: string): boolean =>
  key.startsWith(root) && findKindDirectory(root, key) !== undefined && keyBelow(root, key) !== undefined;

/** Guesses the object of a key from its path alone, whatever the root of the registry is. */
export function likelyRegistryKey(key: string): RegistryKey | undefined {
  const root = rootOf(key, undefined) ?? findRoot(key, { type: undefined });
  return root === undefined ? undefined : keyBelow(root, key);
}

/**
 * True for keys that are named like an API server's keys, whether they hold an object or its internal data.
 * That is enough to label a key, but not to blame or refuse it. `value` is as in `registryKey`.
 */
export function isRegistryKey(key: string, value?: Uint8Array): boolean {
  return key === 'compact_rev_key' || rootOf(key, value) !== undefined;
}

/**
 * True for keys whose value an API server gives only to users who may read Secrets. The root does not matter,
 * so a key that merely looks like a Secret's key is hidden too.
 */
export function isSecretKey(key: string): boolean {
  return key.startsWith('secrets/') || key.includes('/secrets/');
}

/** True for a key by which an API server shows that it runs. It writes it every 10 s, with a new lease. */
export const isMasterLeaseKey = (key: string): boolean => /\/(?:masterleases|peerserverleases)\//.test(key);
