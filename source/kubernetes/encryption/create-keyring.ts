import { beginsWith } from '../../base/bytes/begins-with.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { isEncrypted, readEncryption } from '../codec/envelope.js';
import { type Attempt, createDecipher, type KeyDecipher } from './ciphers.js';
import type { ConfigurationEntry, KmsProvider, ProviderKey } from './configuration.js';
import type {
  ConfiguredKey,
  Decryption,
  FailedDecryption,
  FailureReason,
  Keyring,
  KeyringOrigin,
  PluginFailure,
} from './keyring.js';
import { findResource, listCoveringNames, normalizeResource } from './resource-names.js';

interface Key extends ConfiguredKey {
  readonly prefix: Buffer;
  readonly decipher: KeyDecipher;
}

/** The keys of a resource, if it is known, and all keys in the order in which they are tried. */
interface KeyOrder {
  readonly own: readonly Key[] | undefined;
  readonly all: readonly Key[];
}

const plain: Decryption = { kind: 'plain' };
const identity: Key = { provider: 'identity', name: '', prefix: Buffer.alloc(0), decipher: () => undefined };
const directoriesMax = 10_000;
const slash = 0x2f;

const withoutSecret = ({ provider, name, position }: ConfiguredKey): ConfiguredKey =>
  position === undefined ? { provider, name } : { provider, name, position };

export function createKeyring(
  origin: KeyringOrigin,
  configured: readonly ConfigurationEntry[] = [],
  connect: (provider: KmsProvider) => KeyDecipher = () => () => ({
    explanation: 'no KMS plugin can be reached',
  }),
): Keyring {
  const entries = numberNamesakes(configured);
  const isKnown = origin.kind !== 'none' && origin.kind !== 'unreadable';
  const findOrder = indexKeys(entries, connect);
  const findOwnKeys = (etcdKey: Uint8Array) => {
    if (!isKnown) {
      return undefined;
    }
    return entries.length === 0 ? [identity] : findOrder(etcdKey).own;
  };
  return {
    origin,
    entries: entries.map(({ resources, keys }) => ({ resources, keys: keys.map(withoutSecret) })),
    keysFor: (etcdKey) => findOwnKeys(etcdKey)?.map(withoutSecret),
    decrypt: (etcdKey, value) =>
      isEncrypted(value) ? tryKeys({ origin, etcdKey, value, order: findOrder(etcdKey) }, 0) : plain,
    wouldRead(etcdKey, decryption) {
      const own = findOwnKeys(etcdKey);
      if (own === undefined || (decryption.kind === 'failed' && decryption.reason === 'plugin-failed')) {
        return undefined;
      }
      return decryption.kind === 'plain'
        ? own.includes(identity)
        : decryption.kind === 'decrypted' && decryption.isOfResource;
    },
  };
}

/** An API server joins the providers of all entries that name the same resource. */
function indexKeys(
  entries: readonly ConfigurationEntry[],
  connect: (provider: KmsProvider) => KeyDecipher,
): (etcdKey: Uint8Array) => KeyOrder {
  const byResource = new Map<string, readonly Key[]>();
  const all = entries.flatMap((entry) => {
    const keys = entry.keys.map((key) => prepareKey(key, connect));
    for (const name of entry.resources.map(normalizeResource)) {
      byResource.set(name, [...(byResource.get(name) ?? []), ...keys]);
    }
    return keys;
  });
  const orderKeys = (resource: string | undefined): KeyOrder => {
    const names = resource === undefined ? undefined : listCoveringNames(resource);
    const own = names && (names.map((name) => byResource.get(name)).find(Boolean) ?? [identity]);
    return { own, all: [...new Set([...(own ?? []), ...all])].filter((key) => key !== identity) };
  };
  const byDirectory = new Map<string, KeyOrder>();
  return (etcdKey) => {
    const directory = fromBytes(etcdKey.subarray(0, etcdKey.lastIndexOf(slash) + 1));
    let order = byDirectory.get(directory);
    if (order === undefined) {
      if (byDirectory.size === directoriesMax) {
        byDirectory.clear();
      }
      order = orderKeys(findResource(`${directory}name`));
      byDirectory.set(directory, order);
    }
    return order;
  };
}

function prepareKey(key: ProviderKey, connect: (provider: KmsProvider) => KeyDecipher): Key {
  if (key.provider === 'identity') {
    return identity;
  }
  const { provider, name } = key;
  const [kind, version = 'v1'] = provider.split(' ');
  const prefix = Buffer.from(`k8s:enc:${kind}:${version}:${name}:`);
  return { ...withoutSecret(key), prefix, decipher: 'secret' in key ? createDecipher(key) : connect(key) };
}

interface Task {
  readonly origin: KeyringOrigin;
  readonly etcdKey: Uint8Array;
  readonly value: Uint8Array;
  readonly order: KeyOrder;
}

interface FailedAttempt {
  readonly key: Key;
  readonly pluginProblem: PluginFailure | undefined;
}

/** Tries each key whose prefix fits, as an API server does: a name may have colons, and may stand for several keys. */
function tryKeys(task: Task, from: number, failed?: FailedAttempt): Decryption | Promise<Decryption> {
  const { etcdKey, value, order } = task;
  for (let at = from; at < order.all.length; at += 1) {
    const key = order.all[at];
    if (key !== undefined && beginsWith(value, key.prefix)) {
      const attempt = key.decipher(value.subarray(key.prefix.length), etcdKey);
      return attempt instanceof Promise
        ? attempt.then((late) => conclude(task, key, late, failed))
        : conclude(task, key, attempt, failed);
    }
  }
  return explainFailure(task, failed);
}

function conclude(
  task: Task,
  key: Key,
  attempt: Attempt,
  failed: FailedAttempt | undefined,
): Decryption | Promise<Decryption> {
  const { own, all } = task.order;
  if (!(attempt instanceof Uint8Array)) {
    const isKept = failed?.pluginProblem !== undefined || (failed?.key.name.length ?? 0) > key.name.length;
    return tryKeys(task, all.indexOf(key) + 1, isKept ? failed : { key, pluginProblem: attempt });
  }
  return {
    kind: 'decrypted',
    plaintext: attempt,
    provider: key.provider,
    keyName: key.name,
    position: key.position,
    isOfResource: own?.includes(key) ?? true,
  };
}

function explainFailure({ origin, value }: Task, failed: FailedAttempt | undefined): Decryption {
  const read = readEncryption(value) ?? { provider: 'an unknown provider', keyName: '' };
  // A value of the key `a:b` has the prefix of the key `a`, too.
  const key = failed !== undefined && failed.key.name.length >= read.keyName.length ? failed.key : undefined;
  const fail = (reason: FailureReason, explanation: string): FailedDecryption => ({
    kind: 'failed',
    provider: read.provider,
    keyName: key?.name ?? read.keyName,
    reason,
    explanation,
  });
  const remedy = 'give --encryption-provider-config FILE';
  switch (origin.kind) {
    case 'none':
      return fail('no-configuration', `${remedy}, or --token-file FILE for k3s and RKE2`);
    case 'no-flag':
      return fail('no-configuration', `${origin.evidence} names no EncryptionConfiguration: ${remedy}`);
    case 'unreadable':
      return fail('no-configuration', origin.problem);
  }
  const file = origin.kind === 'token' ? "the cluster's bootstrap data" : origin.path;
  if (failed?.pluginProblem !== undefined) {
    return { ...fail('plugin-failed', ''), ...failed.pluginProblem };
  }
  const rancher = /^(.*\/server)\/cred\/encryption-config\.json$/u.exec(file)?.[1];
  const hint = rancher === undefined ? '' : `; a backup has its own keys: add --token-file ${rancher}/token`;
  return key === undefined
    ? fail('no-such-key', `${file} has no key of this name${hint}`)
    : fail('wrong-key', `the key of this name in ${file} is a different one, or the value is damaged`);
}

function findMaterial(key: ProviderKey): string {
  if ('secret' in key) {
    return key.secret.toString('base64');
  }
  return 'socket' in key ? key.socket : '';
}

/** Gives a `position` to different keys that have one provider and name. A repeated key keeps its first one. */
function numberNamesakes(entries: readonly ConfigurationEntry[]): readonly ConfigurationEntry[] {
  const identify = ({ provider, name }: ProviderKey): string => `${provider}:${name}`;
  const byName = Map.groupBy(
    entries.flatMap(({ keys }) => keys),
    identify,
  );
  const number = (key: ProviderKey): ProviderKey => {
    const materials = (byName.get(identify(key)) ?? []).map(findMaterial);
    return new Set(materials).size > 1 ? { ...key, position: materials.indexOf(findMaterial(key)) + 1 } : key;
  };
  return entries.map((entry) => ({ ...entry, keys: entry.keys.map(number) }));
}
