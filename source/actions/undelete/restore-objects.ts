/** Turns the deleted keys of an API server into objects for `kubectl apply`. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { safeText } from '../../base/text/safe-text.js';
import { describeValue, type KubeObject, type KubeValue } from '../../kubernetes/codec/describe.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { explainEncryption } from '../../kubernetes/codec/explain-unreadable.js';
import { groupOf } from '../../kubernetes/codec/kind-path.js';
import { TooLargeError } from '../../kubernetes/codec/print-lines.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { isInternalDirectory } from '../../kubernetes/codec/registry-children.js';
import { isRegistryKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { type KubeTree, textAt } from '../../kubernetes/codec/tree.js';
import {
  type ApplyForm,
  creationRank,
  isDeletedWithClaim,
  isOfOtherClaim,
  type PresentObjects,
  toApplyForm,
} from '../../kubernetes/objects/apply-form.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { findHelmFields } from '../../kubernetes/objects/helm-uninstall.js';
import type { ObjectKind } from '../../kubernetes/objects/kind.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import { findNeedlessReason, type NeedlessReason } from '../../kubernetes/objects/recreated.js';
import type { Text } from '../../messages/message.js';
import type { FoundKeys, RecreatedKey } from './find-lost.js';
import type { StoredKey } from './past-keys.js';
import type { UndeletePorts } from './ports.js';
import { findTerminating, readPresentObjects } from './present-objects.js';

export interface RestoredObject extends Pick<ApplyForm, 'freeingCommand'> {
  readonly key: ByteString;
  readonly kind: ObjectKind;
  readonly namespace: string;
  readonly name: string;
  /** In the form for `kubectl apply`. */
  readonly object: KubeObject;
  /** True if etcd had it encrypted. */
  readonly isDecrypted: boolean;
  /** Phrases about differences to the deleted object. */
  readonly remarks: readonly string[];
  /** The entries of `managedFields` in which Helm owned fields by server-side apply. */
  readonly helmFields: readonly KubeTree[];
  /** The volume that a claim had, even if it gets another volume now. Empty for other objects. */
  readonly volumeName: string;
}

export interface Restoration {
  /** The root of the objects' registry. Empty without objects. */
  readonly root: ByteString;
  /** In an order in which they can be created. */
  readonly objects: readonly RestoredObject[];
  /** Objects that are left out, because nobody misses them. */
  readonly needless: readonly { readonly reason: NeedlessReason; readonly kind: ObjectKind }[];
  /** Objects that only their keys can restore, such as objects whose encryption key is missing. */
  readonly unreadable: readonly { readonly key: ByteString; readonly problem: string }[];
  /** Deleted objects that exist again. `differs` is undefined when they were not compared. */
  readonly again: readonly { readonly key: ByteString; readonly differs: boolean | undefined }[];
  /** Keys in which an API server keeps its own data. It writes them again. */
  readonly internal: readonly ByteString[];
  /** Keys that no API server keeps. */
  readonly plain: readonly StoredKey[];
  /** Namespaces of the objects that are still being deleted. */
  readonly terminating: readonly string[];
  /** Lines about CRDs and other objects that are still being deleted. */
  readonly pending?: readonly Text[];
}

export interface RestoreOptions {
  /** True to restore also what nobody misses. */
  readonly withNeedless: boolean;
}

interface FoundObject {
  readonly key: ByteString;
  readonly kind: ObjectKind;
  readonly object: KubeObject;
}

/** Larger groups would keep the event loop busy. */
const decodedAtOnce = 50;

/** Rejects with an EtcdError. */
export async function restoreObjects(
  { lost: gone, leaving, again: recreated }: Extract<FoundKeys, { kind: 'found' }>,
  ports: UndeletePorts,
  { withNeedless }: RestoreOptions,
): Promise<Restoration> {
  const lost = [...gone, ...leaving];
  const keepers = lost.map(findKeeper);
  const [plain = [], kept = [], own = []] = (['nobody', 'object', 'server'] as const).map((keeper) =>
    lost.filter((_, index) => keepers[index] === keeper),
  );
  const internal = own.map(({ key }) => key);
  const root = kept
    .map(({ key, content }) => registryKey(key, content)?.root)
    .find((each) => each !== undefined);
  if (root === undefined) {
    const again = recreated.map(compareBytes);
    return { root: '', objects: [], needless: [], unreadable: [], again, internal, plain, terminating: [] };
  }
  const described: (readonly [ByteString, KubeValue])[] = [];
  for (const [index, { key, content }] of kept.entries()) {
    if (index % decodedAtOnce === 0) {
      await ports.reads.pause?.();
    }
    described.push([key, describePrintable(content)]);
  }
  const catalog = await readKinds(root, described, ports);
  const found = described.flatMap(([key, value]) =>
    value.kind === 'object' && value.isKnownKind
      ? [{ key, kind: findKind(catalog, root, key, value), object: value }]
      : [],
  );
  const unreadable = described.flatMap(([key, value]) => explainUnreadable(key, value));
  const objects = new Map(found.map(({ key, object }) => [key, object]));
  const existing = await readPresentObjects(root, catalog, objects, ports);
  const returning = new Set(found.map(({ object }) => textAt(object.tree, 'metadata', 'uid')));
  const reasonOf = ({ kind, object }: Omit<FoundObject, 'key'>): NeedlessReason | undefined =>
    findNeedlessReason(kind, object.tree, (uid) => existing.owners.has(uid) || returning.has(uid));
  const isWanted = (each: FoundObject): boolean => withNeedless || reasonOf(each) === undefined;
  const volumes = found.filter((each) => each.object.objectKind === 'PersistentVolume' && isWanted(each));
  const decrypted = new Set(kept.filter(({ value, content }) => value !== content).map(({ key }) => key));
  const present = { ...existing, returningVolumes: new Set(volumes.map(({ object }) => object.name)) };
  return {
    root,
    objects: found
      .filter(isWanted)
      .map((each) => restoreObject(each, present, decrypted.has(each.key)))
      .toSorted((one, other) => creationRank(one.kind) - creationRank(other.kind)),
    needless: found.flatMap((each) => {
      const reason = isWanted(each) ? undefined : reasonOf(each);
      return reason === undefined ? [] : [{ reason, kind: each.kind }];
    }),
    unreadable,
    again: recreated
      .filter(({ key, values }) => findKeeper({ key, content: values?.past.content }) !== 'server')
      .flatMap((each) => compareAgain(each, { catalog, root, present, reasonOf })),
    internal,
    plain,
    terminating: await findTerminating(root, found.flatMap(namespaceOf), ports),
  };
}

/** A Namespace counts as its own. */
const namespaceOf = ({ object }: FoundObject): string | readonly never[] =>
  (object.objectKind === 'Namespace' ? object.name : object.namespace) || [];

/** Says whether a key holds an object of an API server, the server's own data, or neither. */
export function findKeeper({
  key,
  content,
}: {
  key: ByteString;
  content: Uint8Array | undefined;
}): 'nobody' | 'object' | 'server' {
  if (!isRegistryKey(key, content)) {
    return 'nobody';
  }
  const place = registryKey(key, content);
  return place === undefined || isInternalDirectory(place.resource) ? 'server' : 'object';
}

/** Only larger values can be too large to print, because of their indentation. In bytes. */
const surelyPrintable = 50_000;

/** No API server stores an object that is too deep to be printed, but others might. */
function describePrintable(value: Uint8Array): KubeValue {
  const described = describeValue(value);
  if (value.length <= surelyPrintable || described.kind !== 'object') {
    return described;
  }
  try {
    yamlText(described.tree);
    return described;
  } catch (error) {
    if (error instanceof TooLargeError) {
      return { kind: 'malformed', reason: error.message };
    }
    throw error;
  }
}

/** Returns the keys to write back in place of the objects: with their old identity, and what cannot be decoded. */
export function chooseKeys(
  lost: readonly StoredKey[],
  { objects, unreadable, plain }: Restoration,
  { withNeedless }: RestoreOptions,
): readonly StoredKey[] {
  const chosen = new Set([...objects, ...unreadable, ...plain].map(({ key }) => key));
  for (const { key } of listUnclaimedVolumes(objects)) {
    chosen.delete(key);
  }
  return withNeedless ? lost : lost.filter(({ key }) => chosen.has(key));
}

/** The stored value of a volume has the uid of its claim. Without that claim, Kubernetes reclaims the volume. */
function listUnclaimedVolumes(objects: readonly RestoredObject[]): readonly RestoredObject[] {
  const claims = new Map(objects.map(({ volumeName, object }) => [volumeName, object.tree]));
  return objects.filter(({ name, object: { tree } }) => {
    const claim = claims.get(name);
    return isDeletedWithClaim(tree) && (claim === undefined || isOfOtherClaim(tree, claim));
  });
}

/** The kinds that exist now, and the kinds whose definitions were deleted. */
async function readKinds(
  root: ByteString,
  described: readonly (readonly [ByteString, KubeValue])[],
  { client, signal }: UndeletePorts,
): Promise<KindCatalog> {
  const now = await readCatalog(new EtcdObjects(client, root), signal);
  const deleted = described.flatMap(([, value]) =>
    value.kind === 'object' && value.objectKind === 'CustomResourceDefinition' ? [value.tree] : [],
  );
  return deleted.length === 0
    ? now
    : new KindCatalog([...now.kinds.flatMap(({ definition }) => definition ?? []), ...deleted]);
}

/** A kind whose definition is gone is described by the object itself and by its key. */
function findKind(
  { kinds }: KindCatalog,
  root: ByteString,
  key: ByteString,
  { apiVersion, objectKind, namespace }: KubeObject,
): ObjectKind {
  const path = key.slice(root.length);
  const known = kinds.find(({ directory }) => path.startsWith(directory));
  if (known !== undefined) {
    return known;
  }
  const parts = path.split('/').slice(0, namespace === '' ? -1 : -2);
  return {
    group: groupOf(apiVersion),
    version: apiVersion.slice(apiVersion.indexOf('/') + 1),
    kind: objectKind,
    plural: parts.at(-1) ?? '',
    singular: objectKind.toLowerCase(),
    shortNames: [],
    categories: [],
    isNamespaced: namespace !== '',
    directory: `${parts.join('/')}/`,
  };
}

function restoreObject(
  { key, kind, object }: FoundObject,
  present: PresentObjects,
  isDecrypted: boolean,
): RestoredObject {
  const { tree, remarks, freeingCommand } = toApplyForm(kind, object, present);
  const { namespace, name, problems } = object;
  const gaps = problems
    .slice(0, 1)
    .map((problem) => `may lack fields, because its value is damaged: ${problem}`);
  return {
    key,
    kind,
    namespace,
    name,
    isDecrypted,
    freeingCommand,
    helmFields: findHelmFields(object),
    volumeName: kind.kind === 'PersistentVolumeClaim' ? textAt(object.tree, 'spec', 'volumeName') : '',
    remarks: [...gaps, ...remarks],
    object: { ...object, tree },
  };
}

function explainUnreadable(key: ByteString, value: KubeValue): Restoration['unreadable'] {
  switch (value.kind) {
    case 'object':
      return value.isKnownKind
        ? []
        : [{ key, problem: `${value.apiVersion} ${value.objectKind} is not a kind that can be decoded` }];
    case 'encrypted':
      return [{ key, problem: explainEncryption(value) }];
    case 'malformed':
      return [{ key, problem: value.reason }];
    case 'json':
    case 'text':
    case 'binary':
      return [{ key, problem: 'its value is not an object' }];
  }
}

/** The same content is encrypted to other bytes each time. */
function compareBytes({ key, values }: RecreatedKey): Restoration['again'][number] {
  if (values === undefined) {
    return { key, differs: undefined };
  }
  const [past, present] = [values.past.content, values.present.content];
  const differs = Buffer.compare(past, present) !== 0;
  return { key, differs: differs && (isEncrypted(past) || isEncrypted(present)) ? undefined : differs };
}

/** Two objects differ when `kubectl apply` would change something, and not only by their uid. */
function compareAgain(
  recreated: RecreatedKey,
  {
    catalog,
    root,
    present,
    reasonOf,
  }: {
    readonly catalog: KindCatalog;
    readonly root: ByteString;
    readonly present: PresentObjects;
    readonly reasonOf: (each: Omit<FoundObject, 'key'>) => NeedlessReason | undefined;
  },
): Restoration['again'] {
  const { key, values } = recreated;
  const [past, now] = [values?.past, values?.present].map((each) => each && describeValue(each.content));
  if (past?.kind !== 'object' || now?.kind !== 'object') {
    return [compareBytes(recreated)];
  }
  const kind = findKind(catalog, root, key, past);
  if (reasonOf({ kind, object: past }) !== undefined) {
    return [];
  }
  const [one, other] = [past, now].map((object) => yamlText(toApplyForm(kind, object, present).tree));
  return [{ key, differs: one !== other }];
}

/** Names the volumes that are not written back as keys. */
export const describeUnclaimed = ({ objects }: Restoration): readonly string[] =>
  listUnclaimedVolumes(objects).map(
    ({ name }) =>
      `Left out: persistentvolume ${safeText(name)}; if its claim is gone, Kubernetes would delete its storage. Restore it without --keys.`,
  );
