/** Finds the table that shows an object's owner, its pods, or what it owns. */

import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { formatCount } from '../../../base/text/quantities.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { explainOpaqueValue, explainUnreadable } from '../../../kubernetes/codec/explain-unreadable.js';
import { selectFields } from '../../../kubernetes/codec/field-selection.js';
import { groupOf } from '../../../kubernetes/codec/kind-path.js';
import { type OwnerReference, ownersOf } from '../../../kubernetes/codec/owners.js';
import { type KubeMap, listAt, textAt } from '../../../kubernetes/codec/tree.js';
import { UnreadableTally } from '../../../kubernetes/codec/unreadable-tally.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { EtcdObjects, keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { findPodsTest, type ObjectsQuery, type QueryTarget } from '../query.js';

export interface FoundTable {
  readonly query: ObjectsQuery;
  readonly selected: ByteString | undefined;
}

const toList = (namespace: string | undefined): readonly string[] =>
  namespace === undefined ? [] : [namespace];

interface RelatedSearch extends Extract<QueryTarget, { by: 'relation' }> {
  readonly root: ByteString;
  readonly revision: number | undefined;
  readonly signal: AbortSignal;
  /** Reads the custom kinds, if they are needed. */
  readonly readKinds: () => Promise<KindCatalog>;
}

interface Subject {
  readonly object: KubeMap;
  /** `deployment web` */
  readonly text: string;
  readonly namespace: string;
  readonly name: string;
}

const builtIn = new KindCatalog();
const pods = builtIn.find('pods');

/** Kinds that are made by owners of any kind. Kinds that have owned objects themselves come first. */
const ownedKinds = ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'cronjobs', 'jobs', 'pods'];

/** Objects of one kind that are searched for their owner. */
const searchedMax = 5_000;

/** Returns the table, or a sentence that says why there is none. */
export async function findRelated(services: Services, search: RelatedSearch): Promise<FoundTable | string> {
  const subject = await readSubject(services, search);
  if (typeof subject === 'string') {
    return subject;
  }
  switch (search.relation) {
    case 'owner':
      return findOwner(services, search, subject);
    case 'pods':
      return findPods(search, subject);
    case 'owned':
      return findOwned(services, search, subject);
  }
}

async function readSubject(services: Services, search: RelatedSearch): Promise<Subject | string> {
  const { key, root, kind, revision = 0, signal } = search;
  const { kvs } = await getDecryptingClient(services).kv.range(
    { key: toBytes(key), serializable: true, revision },
    { signal },
  );
  const value = kvs[0] && describeValue(kvs[0].value);
  if (value === undefined) {
    return 'The object does not exist any more.';
  }
  if (value.kind !== 'object') {
    return `The object cannot be read: ${explainUnreadable(value)}.`;
  }
  const place = placeOf(key, root, kind);
  return { object: value.tree, text: `${kind.singular} ${place.name}`, ...place };
}

async function findOwner(
  { client }: Services,
  search: RelatedSearch,
  { object, text, namespace }: Subject,
): Promise<FoundTable | string> {
  const [owner] = ownersOf(object).references;
  if (owner === undefined) {
    return `No object owns ${text}.`;
  }
  const kind = findOwnerKind(builtIn, owner) ?? findOwnerKind(await search.readKinds(), owner);
  if (kind === undefined) {
    const { gap = 'this cluster has no such kind any more' } = await search.readKinds();
    return `The owner is ${owner.kind} ${owner.name}, but ${gap}.`;
  }
  const { root, revision = 0, signal } = search;
  const scope = kind.isNamespaced ? namespace : undefined;
  const { from } = keysOf(root, { kind, namespace: scope, name: owner.name });
  const { count } = await client.kv.range(
    { key: toBytes(from), countOnly: true, serializable: true, revision },
    { signal },
  );
  return count === 0
    ? `The owner, ${kind.singular} ${owner.name}, does not exist any more.`
    : { query: { root, kind, namespaces: toList(scope), belonging: undefined }, selected: from };
}

const findOwnerKind = (
  { kinds }: KindCatalog,
  { apiVersion, kind }: OwnerReference,
): ObjectKind | undefined => kinds.find((each) => each.kind === kind && each.group === groupOf(apiVersion));

function findPods(
  { root, kind }: RelatedSearch,
  { object, text, namespace, name }: Subject,
): FoundTable | string {
  if (pods === undefined) {
    return 'Pods are no kind.';
  }
  if (kind.group === '' && kind.plural === 'namespaces') {
    return { query: { root, kind: pods, namespaces: [name], belonging: undefined }, selected: undefined };
  }
  const test = findPodsTest(kind, object);
  if (test === undefined) {
    return `${text} selects no pods.`;
  }
  const scope = kind.isNamespaced ? namespace : undefined;
  return {
    query: { root, kind: pods, namespaces: toList(scope), belonging: { to: text, test } },
    selected: undefined,
  };
}

const ownerFields = selectFields(['metadata.ownerReferences.uid']);

/** Looks for objects that name this one as their owner, kind by kind, and returns the first kind that has any. */
async function findOwned(
  services: Services,
  { root, kind, revision, signal }: RelatedSearch,
  { object, text, namespace }: Subject,
): Promise<FoundTable | string> {
  const uid = textAt(object, 'metadata', 'uid');
  const source = new EtcdObjects(getDecryptingClient(services), root, revision);
  const scope = kind.isNamespaced ? namespace : undefined;
  const unreadable = new UnreadableTally();
  let unread = 0;
  for (const name of ownedKinds) {
    const owned = builtIn.find(name);
    if (owned === undefined || uid === '') {
      continue;
    }
    const range = { kind: owned, namespace: scope };
    let left = 0;
    for await (const { objects, total = 0 } of source.readPages(range, { signal, limit: searchedMax })) {
      left = Math.max(left, total - searchedMax);
      if (objects.some(({ value }) => isOwnedBy(value, uid))) {
        const belonging = { to: text, test: { kind: 'owner', uid } } as const;
        return { query: { root, kind: owned, namespaces: toList(scope), belonging }, selected: undefined };
      }
      for (const reason of objects.flatMap(({ value }) => explainOpaqueValue(value) ?? [])) {
        unreadable.add(reason);
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    unread += left;
  }
  const gaps = [
    ...(unread === 0
      ? []
      : [`${formatCount(unread, 'object')} beyond the limit of this search were not read`]),
    ...(unreadable.count === 0 ? [] : [unreadable.describe('object')]),
  ];
  return gaps.length === 0
    ? `${text} owns no workloads and no pods.`
    : `Nothing was found that ${text} owns, but ${gaps.join(', and ')}.`;
}

function isOwnedBy(value: Uint8Array, uid: string): boolean {
  // Decoding is only needed where the uid stands in the value.
  if (!Buffer.from(value.buffer, value.byteOffset, value.byteLength).includes(uid)) {
    return false;
  }
  const described = describeValue(value, ownerFields);
  return (
    described.kind === 'object' &&
    listAt(described.tree, 'metadata', 'ownerReferences').some((owner) => textAt(owner, 'uid') === uid)
  );
}
