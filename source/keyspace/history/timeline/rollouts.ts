import type { LoggedChange } from '../../../../node-core/offline/history/log-history.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { safeText } from '../../../base/text/safe-text.js';
import { selectFields } from '../../../kubernetes/codec/field-selection.js';
import {
  isList,
  isMap,
  type KubeMap,
  type KubeTree,
  textAt,
  valueAt,
} from '../../../kubernetes/codec/tree.js';
import { findWriter } from '../../../kubernetes/codec/writer.js';
import { numberAt } from '../../../kubernetes/objects/tables/read-fields.js';
import { type Images, readImages, readOwner } from '../../../kubernetes/tail/object-facts.js';
import { describeImages, hasImages } from '../../../kubernetes/tail/rollout.js';
import { readTemplateWriter, revisionAnnotation } from '../../../kubernetes/tail/workload-facts.js';
import type { ChangeReader } from './change-reader.js';
import { formatKey, spellKey, suggestDiff } from './key-commands.js';
import { findRegistryPlace, type RegistryPlace } from './registry-places.js';
import type { RevisionRange, UntimedMark } from './timeline.js';

export const workloadResources: readonly string[] = ['deployments', 'statefulsets', 'daemonsets'];

export interface RolloutPorts {
  readonly reader: ChangeReader;
  readonly roots: readonly ByteString[];
  readonly newestRevision: number;
  /** Reads the first keys below a prefix as they are now. */
  readLive(prefix: ByteString): Promise<readonly KeyValue[]>;
}

const generationFields = selectFields(['metadata.generation', 'status.observedGeneration']);
/** The old ReplicaSet is scaled down within this many revisions, if it is at all. */
const laterRevisionsMax = 20_000;

/** @param directory the directory of a workload kind */
export async function readRollouts(
  directory: ByteString,
  range: RevisionRange,
  ports: RolloutPorts,
): Promise<readonly UntimedMark[]> {
  const marks: UntimedMark[] = [];
  for await (const { revision, changes } of ports.reader.readRevisions(
    { prefix: directory },
    range,
    'both',
  )) {
    for (const change of changes) {
      const mark = (await hasNewSpec(change, ports.reader)) && (await describeWrite(change, revision, ports));
      if (mark) {
        marks.push(mark);
      }
    }
  }
  return marks;
}

/** Most writes change only the status, and are not decoded further. */
async function hasNewSpec(
  { isDeletion, kv, previous }: LoggedChange,
  reader: ChangeReader,
): Promise<boolean> {
  const after = isDeletion || previous === 'absent' ? undefined : await reader.decode(kv, generationFields);
  const before = after && (await reader.decode(previous, generationFields));
  const known = before
    ? numberAt(before, 'metadata', 'generation')
    : numberAt(after, 'status', 'observedGeneration');
  return after !== undefined && numberAt(after, 'metadata', 'generation') !== known;
}

const findTemplate = (object: KubeMap): KubeTree | undefined =>
  valueAt(object, 'spec', 'template') ?? valueAt(object, 'data', 'spec', 'template');

function isSameTree(one: KubeTree | undefined, other: KubeTree | undefined): boolean {
  if (isMap(one) && isMap(other)) {
    return one.size === other.size && [...one].every(([name, value]) => isSameTree(value, other.get(name)));
  }
  if (isList(one) && isList(other)) {
    return one.length === other.length && one.every((value, index) => isSameTree(value, other[index]));
  }
  return one === other;
}

async function describeWrite(
  { kv, previous }: LoggedChange,
  revision: number,
  ports: RolloutPorts,
): Promise<UntimedMark | undefined> {
  const key = fromBytes(kv.key);
  const place = findRegistryPlace(ports.roots, key);
  const [before, after] = [await ports.reader.decode(previous), await ports.reader.decode(kv)];
  if (place === undefined || after === undefined) {
    return undefined;
  }
  const range = { fromRevision: revision, toRevision: revision };
  const images = readImages(findTemplate(after));
  if (before !== undefined) {
    const change = { images, previous: readImages(findTemplate(before)), writer: findWriter(before, after) };
    return isSameTree(findTemplate(before), findTemplate(after))
      ? undefined
      : { ...range, ...describeRollout(place, change), key, command: suggestDiff(key, false, range) };
  }
  // A workload at rest was last written before the history begins. Its controller keeps the old template.
  const version = await findRunningVersion(after, place, revision, ports);
  const old = version && readImages(findTemplate(version));
  if (old === undefined || hasImages({ images: old }, { images })) {
    return undefined;
  }
  const change = { images, previous: old, writer: readTemplateWriter(after)?.name };
  return { ...range, ...describeRollout(place, change), key, command: ['history', ...spellKey(key)] };
}

/**
 * Finds the ReplicaSet or ControllerRevision that the workload had until this write. Undefined if in doubt.
 * So if the previous workload is older than the WAL, the timeline misses a rollout that changes no image, or whose
 * old version is gone.
 */
async function findRunningVersion(
  workload: KubeMap,
  { root, resource, namespace, name }: RegistryPlace,
  revision: number,
  { reader, readLive, newestRevision }: RolloutPorts,
): Promise<KubeMap | undefined> {
  const prefix = `${root}${resource === 'deployments' ? 'replicasets' : 'controllerrevisions'}/${namespace}/${name}-`;
  const versions: { readonly kv: KeyValue; readonly object: KubeMap }[] = [];
  const add = async (kv: KeyValue): Promise<void> => {
    const object = await reader.decode(kv);
    const owner = object && readOwner(object);
    if (object !== undefined && owner?.name === name && owner.kind === textAt(workload, 'kind')) {
      versions.push({ kv, object });
    }
  };
  for (const kv of await readLive(prefix)) {
    await add(kv);
  }
  if (resource === 'daemonsets') {
    // A rollback gives an old version a new number.
    const older = versions.filter(({ kv }) => kv.createRevision < revision);
    const isSure = older.length === 1 || older.every(({ kv }) => kv.modRevision < revision);
    const byNumber = older.map(({ object }) => object);
    byNumber.sort((one, other) => numberAt(one, 'revision') - numberAt(other, 'revision'));
    return isSure ? byNumber.at(-1) : undefined;
  }
  const findRunning = () => versions.find(({ object }) => isRunningVersion(object, workload))?.object;
  const later = {
    fromRevision: revision,
    toRevision: Math.min(newestRevision, revision + laterRevisionsMax),
  };
  for await (const { changes } of findRunning() ? [] : reader.readRevisions({ prefix }, later, 'new')) {
    await Promise.all(changes.map(({ kv }) => add(kv)));
    if (findRunning() !== undefined) {
      break;
    }
  }
  return findRunning();
}

/** The controller has not yet seen the write, so the workload still names its old version. */
function isRunningVersion(version: KubeMap, workload: KubeMap): boolean {
  const readNumber = (object: KubeMap): string =>
    textAt(object, 'metadata', 'annotations', revisionAnnotation);
  return readNumber(workload) === ''
    ? textAt(version, 'metadata', 'name') === textAt(workload, 'status', 'updateRevision')
    : readNumber(version) === readNumber(workload);
}

interface TemplateChange {
  readonly images: Images;
  readonly previous: Images;
  readonly writer: string | undefined;
}

function describeRollout(
  { resource, namespace = '', name }: RegistryPlace,
  { images, previous, writer }: TemplateChange,
): Pick<UntimedMark, 'kind' | 'text' | 'facts'> {
  const workload = `${resource.slice(0, -1)} ${formatKey(`${namespace}/${name}`)}`;
  const listImages = (all: Images): readonly string[] => [...all.values()].map((image) => safeText(image));
  return {
    kind: 'rollout',
    text: `rollout of ${workload}: ${safeText(describeImages(images, previous))}${writer ? `, by ${safeText(writer)}` : ''}`,
    facts: {
      workload,
      namespace: formatKey(namespace),
      images: listImages(images),
      previousImages: listImages(previous),
      ...(writer && { writer: safeText(writer) }),
    },
  };
}
