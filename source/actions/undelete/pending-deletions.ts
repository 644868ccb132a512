/** Describes objects that Kubernetes is still deleting, and how to keep their data. Nothing cancels such a deletion. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { kubectlLine } from '../../kubernetes/codec/kubectl.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';
import { type KubeMap, textAt, textsAt } from '../../kubernetes/codec/tree.js';
import { formatRetainCommand, isDeletedWithClaim } from '../../kubernetes/objects/apply-form.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { type ObjectKind, qualifiedPlural } from '../../kubernetes/objects/kind.js';
import type { ObjectRange } from '../../kubernetes/objects/object-source.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import { isMostlyRecreated } from '../../kubernetes/objects/recreated.js';
import { joinTexts, message, safeMessage, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { UndeletePorts } from './ports.js';
import { findTerminating, readNow, readTree } from './present-objects.js';
import { findKeeper, type Restoration } from './restore-objects.js';
import type { UndeleteTarget } from './target.js';

interface LivingObject {
  readonly kind: ObjectKind;
  readonly tree: KubeMap;
}

/** Further objects are only counted. */
const namedMax = 10;

export const hasEndingDefinition = ({ definition }: ObjectKind): boolean =>
  definition !== undefined && isBeingDeleted(definition);

/** Returns lines about the Terminating CRDs of restored objects, and the Terminating objects of a namespace. */
export async function describePending(
  target: UndeleteTarget,
  { root, objects }: Restoration,
  ports: UndeletePorts,
): Promise<readonly Text[]> {
  const kinds = objects.map(({ kind }) => kind);
  // The remaining objects of a Terminating namespace are among the restored objects.
  if (
    target.kind !== 'namespace' ||
    (await findTerminating(target.root, [target.namespace], ports)).length > 0
  ) {
    return describeAll(root, kinds, [], ports);
  }
  const catalog = await readCatalog(new EtcdObjects(ports.client, target.root), ports.signal);
  const marked: LivingObject[] = [];
  for (const kind of catalog.kinds) {
    if (kind.isNamespaced && kind.plural !== 'events' && !isMostlyRecreated(kind)) {
      const living = await readLiving(target.root, { kind, namespace: target.namespace }, ports);
      marked.push(...living.filter(({ tree }) => isBeingDeleted(tree)));
    }
  }
  return describeAll(target.root, kinds, marked, ports);
}

/** Says what to do instead of undeleting an object that exists. Undefined for any other key. */
export async function explainExisting(key: ByteString, ports: UndeletePorts): Promise<Text | undefined> {
  const [stored] = await readNow([key], ports);
  const place = stored && findKeeper(stored) === 'object' ? registryKey(key, stored.content) : undefined;
  if (stored === undefined || place === undefined) {
    return undefined;
  }
  const { root, resource, namespace, name } = place;
  const tree = readTree(stored.content);
  if (isBeingDeleted(tree)) {
    const { kinds } = await readCatalog(new EtcdObjects(ports.client, root), ports.signal);
    const defined = textAt(tree, 'kind') === 'CustomResourceDefinition' ? name : undefined;
    const definedKinds = kinds.filter((kind) => qualifiedPlural(kind) === defined);
    const kind = kinds.find(({ directory }) => key.startsWith(root + directory));
    if (kind !== undefined) {
      const marked = definedKinds.length === 0 ? [{ kind, tree }] : [];
      return joinTexts(await describeAll(root, definedKinds, marked, ports), '\n');
    }
  }
  const words = [`${resource}/${name}`, ...(namespace === undefined ? [] : ['-n', namespace])];
  return message`${keyText(toBytes(key))} exists; for an earlier state, run: ${onExamined('kube', 'history', ...words)}`;
}

const readFields = selectFields([
  ...['name', 'namespace', 'deletionTimestamp', 'finalizers'].map((name) => `metadata.${name}`),
  'spec.volumeName',
]);

async function readLiving(root: ByteString, range: ObjectRange, { client, signal }: UndeletePorts) {
  const living: LivingObject[] = [];
  for await (const { objects } of new EtcdObjects(client, root).readPages(range, { signal })) {
    living.push(...objects.map(({ value }) => ({ kind: range.kind, tree: readTree(value, readFields) })));
  }
  return living;
}

async function describeAll(
  root: ByteString,
  kinds: readonly ObjectKind[],
  marked: readonly LivingObject[],
  ports: UndeletePorts,
): Promise<readonly Text[]> {
  const lines: Text[] = [];
  const ending = [...kinds, ...marked.map(({ kind }) => kind)].filter(hasEndingDefinition);
  for (const kind of new Map(ending.map((each) => [each.directory, each])).values()) {
    lines.push(...describeEndingDefinition(kind, await readLiving(root, { kind }, ports)));
  }
  for (const object of marked.filter(({ kind }) => !hasEndingDefinition(kind))) {
    const name =
      object.kind.kind === 'PersistentVolumeClaim' ? textAt(object.tree, 'spec', 'volumeName') : '';
    const [volume] = await readNow(name === '' ? [] : [`${root}persistentvolumes/${name}`], ports);
    lines.push(...describeMarked(object, volume ? readTree(volume.content) : object.tree));
  }
  return lines;
}

const listFinalizers = (tree: KubeMap): readonly string[] => textsAt(tree, 'metadata', 'finalizers');

const formatName = ({ tree }: LivingObject): string =>
  [textAt(tree, 'metadata', 'namespace'), textAt(tree, 'metadata', 'name')].filter(Boolean).join('/');

const finalizerEnds: ReadonlyMap<string, string> = new Map([
  ['kubernetes.io/pvc-protection', ' (until no pod uses the claim)'],
  ['kubernetes.io/pv-protection', ' (until its claim is gone)'],
]);

/** @param volume the volume of a claim, or else the object itself */
function describeMarked(object: LivingObject, volume: KubeMap): readonly Text[] {
  const holders = listFinalizers(object.tree).map((name) => `${name}${finalizerEnds.get(name) ?? ''}`);
  const held = holders.length === 0 ? '' : `, and is held by ${holders.join(', ')}`;
  return [
    safeMessage`${object.kind.singular} ${formatName(object)} is being deleted${held}. That cannot be cancelled, and all objects that it owns are deleted with it. When it is gone, run ${onExamined('undelete')}.`,
    ...(isDeletedWithClaim(volume)
      ? [
          'Its data is deleted too, unless you run now, with the kubeconfig of this cluster:',
          safeMessage`  ${formatRetainCommand(textAt(volume, 'metadata', 'name'))}`,
        ]
      : []),
  ];
}

function describeEndingDefinition(kind: ObjectKind, remaining: readonly LivingObject[]): readonly Text[] {
  const name = qualifiedPlural(kind);
  const start = `the CRD ${safeText(name)} is still being deleted, and kubectl creates no such object.`;
  const again = message`When the CRD is gone, run ${onExamined('undelete')} again, and save to a new file.`;
  if (remaining.length === 0) {
    return [message`${start} ${again}`];
  }
  const named = remaining.slice(0, namedMax);
  const more =
    remaining.length > namedMax
      ? ` The first ${namedMax} are named here; undelete names the others when these are gone.`
      : '';
  return [
    `${start} It waits for ${formatCount(remaining.length, 'object')}: ${safeText(named.map(formatName).join(', '))}.${more}`,
    'Removing their finalizers deletes them, and all objects that they own. To keep what they own, with the kubeconfig of this cluster:',
    '1. Stop their operator, because it may destroy what they manage.',
    '2. Save them:',
    safeMessage`  kubectl get ${shellWord(name)} -A -o yaml > ${shellWord(`remaining-${kind.plural}.yaml`)}`,
    '3. Orphan their dependents, and only then remove their finalizers:',
    ...named.flatMap(formatOrphaning),
    message`4. ${again} Then start the operator.`,
  ];
}

/**
 * A second deletion appends the finalizer `orphan`, and drops `foregroundDeletion`. The patch removes only the other
 * finalizers, so the object stays until the garbage collector has orphaned its dependents.
 */
function formatOrphaning({ kind, tree }: LivingObject): readonly string[] {
  const [namespace, name] = [textAt(tree, 'metadata', 'namespace'), textAt(tree, 'metadata', 'name')];
  const place = { root: '', resource: qualifiedPlural(kind), namespace: namespace || undefined, name };
  const path = '/metadata/finalizers/0';
  const patch = listFinalizers(tree)
    .filter((finalizer) => finalizer !== 'orphan' && finalizer !== 'foregroundDeletion')
    .flatMap((value) => [
      { op: 'test', path, value },
      { op: 'remove', path },
    ]);
  const orphan = kubectlLine('delete', place, undefined, ['--cascade=orphan', '--wait=false']);
  const release = kubectlLine('patch', place, undefined, [
    '--type=json',
    '-p',
    shellWord(JSON.stringify(patch)),
  ]);
  return orphan === undefined
    ? []
    : [`  ${safeText(patch.length === 0 ? orphan : `${orphan} && ${release}`)}`];
}
