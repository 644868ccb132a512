/** Decides which objects are unhealthy. For a failed pod and a pending claim, that depends on other objects. */

import { isBeingDeleted } from '../codec/deletion.js';
import { type FieldSelection, mergeSelections, selectFields } from '../codec/field-selection.js';
import { type KubeMap, listAt, textAt } from '../codec/tree.js';
import { builtInKinds } from './built-in-kinds.js';
import type { ObjectKind } from './kind.js';
import type { ObjectRange, ObjectSource } from './object-source.js';
import { readStoredObject } from './read-stored-object.js';
import type { Selector } from './selectors.js';
import { isConditionTrue } from './tables/read-fields.js';
import { storageClass } from './tables/storage.js';
import { tableOf } from './tables/table.js';

/** Returns the objects of a built-in kind, with undefined for each object that cannot be decoded. */
type ReadRelated = (
  kind: string,
  place: Omit<ObjectRange, 'kind'>,
) => Promise<readonly (KubeMap | undefined)[]>;

/** A state that looks unhealthy, and that other objects can prove harmless. */
interface Exemption {
  /** The kinds that `isProven` reads. */
  readonly kinds: readonly string[];
  isCandidate(object: KubeMap): boolean;
  isProven(object: KubeMap, read: ReadRelated): Promise<boolean>;
}

const attemptOfCompletedJob: Exemption = {
  kinds: ['Job'],
  isCandidate: (pod) => textAt(pod, 'status', 'phase') === 'Failed',
  async isProven(pod, read) {
    const owner = listAt(pod, 'metadata', 'ownerReferences').find((each) => textAt(each, 'kind') === 'Job');
    const place = { namespace: textAt(pod, 'metadata', 'namespace'), name: textAt(owner, 'name') };
    const [job] = owner === undefined ? [] : await read('Job', place);
    return (
      job !== undefined &&
      textAt(job, 'metadata', 'uid') === textAt(owner, 'uid') &&
      isConditionTrue(job, 'Complete')
    );
  },
};

/** A claim with an owner may be the ephemeral volume of a pod, which does not name the claim. */
const claimWithoutConsumer: Exemption = {
  kinds: ['StorageClass', 'Pod'],
  isCandidate: (claim) =>
    ['', 'Pending'].includes(textAt(claim, 'status', 'phase')) &&
    textAt(claim, 'spec', 'volumeName') === '' &&
    textAt(claim, 'metadata', 'annotations', 'volume.kubernetes.io/selected-node') === '',
  async isProven(claim, read) {
    const name = storageClass(claim);
    const [found] = name === '' ? [] : await read('StorageClass', { name });
    const isOfPod = listAt(claim, 'metadata', 'ownerReferences').some(
      (each) => textAt(each, 'kind') === 'Pod',
    );
    if (isOfPod || textAt(found, 'volumeBindingMode') !== 'WaitForFirstConsumer') {
      return false;
    }
    const mayUse = (pod: KubeMap | undefined): boolean =>
      pod === undefined ||
      listAt(pod, 'spec', 'volumes').some(
        (volume) =>
          textAt(volume, 'persistentVolumeClaim', 'claimName') === textAt(claim, 'metadata', 'name'),
      );
    return !(await read('Pod', { namespace: textAt(claim, 'metadata', 'namespace') })).some(mayUse);
  },
};

const exemptions: ReadonlyMap<string, Exemption> = new Map([
  ['/pods', attemptOfCompletedJob],
  ['/persistentvolumeclaims', claimWithoutConsumer],
]);

const findExemption = ({ group, plural }: ObjectKind) => exemptions.get(`${group}/${plural}`);

const relatedFields = selectFields([
  'metadata.uid',
  'status.conditions.type',
  'status.conditions.status',
  'spec.volumes.persistentVolumeClaim',
  'volumeBindingMode',
]);

/** The fields that the table of a kind and `findHarmless` read. */
export function selectHealthFields(kind: ObjectKind): FieldSelection | undefined {
  const exemption = findExemption(kind);
  const more = exemption && {
    selection: selectFields(['metadata.namespace', 'metadata.ownerReferences']),
    isNeeded: exemption.isCandidate,
  };
  return mergeSelections(tableOf(kind).selection, { fields: new Map(), more });
}

/** The kinds whose objects decide whether an object of this kind is harmless. */
export const listDecidingKinds = (kind: ObjectKind): readonly ObjectKind[] =>
  builtInKinds.filter((each) => findExemption(kind)?.kinds.includes(each.kind));

export const mayBeHarmless = (kind: ObjectKind, object: KubeMap | undefined): object is KubeMap =>
  object !== undefined && findExemption(kind)?.isCandidate(object) === true && !isBeingDeleted(object);

/**
 * Finds the objects that only look unhealthy: the failed attempts of a Job that has completed, and the claims that wait
 * for their first consumer and have none. It reads nothing unless there are failed pods or pending claims.
 */
export async function findHarmless(
  source: ObjectSource,
  kind: ObjectKind,
  objects: readonly (KubeMap | undefined)[],
  signal: AbortSignal,
): Promise<ReadonlySet<KubeMap>> {
  const results = new Map<string, readonly (KubeMap | undefined)[]>();
  const read: ReadRelated = async (name, place) => {
    const id = JSON.stringify([name, place]);
    const related = listDecidingKinds(kind).find((each) => each.kind === name);
    if (related !== undefined && !results.has(id)) {
      results.set(id, await readObjects(source, { kind: related, ...place }, signal));
    }
    return results.get(id) ?? [];
  };
  const harmless = new Set<KubeMap>();
  for (const object of objects) {
    if (mayBeHarmless(kind, object) && (await findExemption(kind)?.isProven(object, read))) {
      harmless.add(object);
    }
  }
  return harmless;
}

async function readObjects(source: ObjectSource, range: ObjectRange, signal: AbortSignal) {
  const objects: (KubeMap | undefined)[] = [];
  for await (const page of source.readPages(range, { signal })) {
    objects.push(
      ...page.objects.map((each) => readStoredObject(range.kind, each, relatedFields).object?.tree),
    );
  }
  return objects;
}

/** The selector of `--unhealthy`. */
export function selectUnhealthy(kind: ObjectKind, nowMs: () => number): Selector {
  const table = tableOf(kind);
  return {
    selection: selectHealthFields(kind),
    matches: (object) => !table.isHealthy(object, nowMs()),
    matchesPlace: () => true,
    findExceptions: (source, objects, signal) => findHarmless(source, kind, objects, signal),
  };
}
