/** Tells the changes of people from the work of controllers, by the shape and the managers of any kind of object. */

import { cutEnd } from '../../../../base/text/cells.js';
import { listSome } from '../../../../base/text/list-some.js';
import { secondMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { isBeingDeleted } from '../../../../kubernetes/codec/deletion.js';
import { type Change, diffObjects, pathText } from '../../../../kubernetes/codec/diff.js';
import { ownersOf } from '../../../../kubernetes/codec/owners.js';
import { type KubeMap, listAt, mapAt, textAt, valueAt } from '../../../../kubernetes/codec/tree.js';
import { findLastWriteMs, findOwner, findWriter, isEvicted } from '../../../../kubernetes/codec/writer.js';
import { numberAt } from '../../../../kubernetes/objects/tables/read-fields.js';
import { timeAt } from '../../../../kubernetes/tail/object-facts.js';
import type { Edit, ObjectWrite } from './activity.js';

/** The programs of Kubernetes, and the usual names of other controllers. controller-runtime's default is `manager`. */
export const isController = (writer: string | undefined): boolean =>
  /^(?:kube-|kubelet|k3s|rke2)|controller|operator|manager|autoscaler/u.test(writer ?? '');

export const isKubectl = (writer: string | undefined): boolean => writer?.startsWith('kubectl') === true;

/** All other fields of an object are its spec or its data. */
const bookkeeping = ['apiVersion', 'kind', 'metadata', 'status'];

const selectContent = (object: KubeMap): KubeMap =>
  new Map([...object].filter(([name]) => !bookkeeping.includes(name)));

/** The allocators of the API server have no uid. The controller of an owner writes its dependents. */
const mayBeEdited = (object: KubeMap, writer: string | undefined): boolean =>
  textAt(object, 'metadata', 'uid') !== '' &&
  !isBeingDeleted(object) &&
  !isController(writer) &&
  (isKubectl(writer) || ownersOf(object).references.length === 0);

/** The API server records no writer of a removal, so the manager who had set the field has to be no controller. */
function mayBeByPerson({ path, after: value }: Change, before: KubeMap, after: KubeMap): boolean {
  const owner = findOwner(value === undefined ? before : after, path);
  return !isController(owner) && (value !== undefined || owner !== undefined);
}

const changesMax = 20;
const pathWidthMax = 48;

function formatPath({ path }: Change): string {
  const whole = pathText(path);
  return cutEnd(safeText(whole.length > pathWidthMax ? pathText(path.slice(0, 2)) : whole), pathWidthMax);
}

export function findEdit(write: ObjectWrite, before: KubeMap, after: KubeMap): Edit | undefined {
  const writer = findWriter(before, after);
  if (!mayBeEdited(after, writer)) {
    return undefined;
  }
  const { changes } = diffObjects(selectContent(before), selectContent(after), { changesMax });
  const own = changes.filter((change) => writer !== undefined || mayBeByPerson(change, before, after));
  const paths = own.map(({ path }) => pathText(path));
  const edit = { ...write, writer: writer && safeText(writer) };
  switch (paths.join()) {
    case '':
      return undefined;
    case 'spec.replicas':
      return { ...edit, ...describeScaling(numberAt(before, 'spec', 'replicas'), after) };
    case 'spec.unschedulable':
      return valueAt(after, 'spec', 'unschedulable') === true
        ? { ...edit, action: 'cordoned', drain: { step: 'cordon', node: safeText(write.place.name) } }
        : { ...edit, action: 'uncordoned' };
    default:
      return { ...edit, action: `changed (${listSome(own, formatPath, 2)})`, hasDetails: true };
  }
}

const describeScaling = (from: number, object: KubeMap): Pick<Edit, 'action' | 'hasDetails'> => ({
  action: `scaled ${from} → ${numberAt(object, 'spec', 'replicas')}`,
  hasDetails: true,
});

/** A manager's time is in whole seconds, and on the clock of any API server. */
const stampSlackMs = 10 * secondMs;

/**
 * Judges an object at rest, whose previous value is older than the history. A controller that has not yet seen the
 * generation proves a new spec, and so does a manager of the content whose time is the time of the write.
 */
export function guessEdit(write: ObjectWrite, after: KubeMap): Edit | undefined {
  const writtenMs = findLastWriteMs(after);
  const isStamped =
    writtenMs >= (write.time.earliestMs ?? Infinity) - stampSlackMs &&
    writtenMs > (timeAt(after, 'metadata', 'creationTimestamp') ?? 0) + stampSlackMs;
  const entries = listAt(after, 'metadata', 'managedFields');
  const entry = entries.find((each) => isStamped && timeAt(each, 'time') === writtenMs);
  const scaler = entries.find((each) => textAt(each, 'subresource') === 'scale');
  const writer = textAt(entry ?? scaler, 'manager') || undefined;
  if (!mayBeEdited(after, writer)) {
    return undefined;
  }
  const edit = { ...write, writer: entry === undefined ? undefined : writer && safeText(writer) };
  const observed = numberAt(after, 'status', 'observedGeneration');
  if (observed === 0) {
    const hasContent = [...mapAt(entry, 'fieldsV1').keys()].some(
      (name) => !bookkeeping.includes(name.slice(2)),
    );
    return hasContent ? { ...edit, action: 'changed' } : undefined;
  }
  if (observed === numberAt(after, 'metadata', 'generation')) {
    return undefined;
  }
  const running = numberAt(after, 'status', 'replicas');
  const isScaled = entry === undefined && running !== numberAt(after, 'spec', 'replicas');
  return isScaled ? { ...edit, ...describeScaling(running, after) } : { ...edit, action: 'changed' };
}

/** @param before undefined if it is not known */
export function findEviction(
  write: ObjectWrite,
  before: KubeMap | undefined,
  after: KubeMap,
): Edit | undefined {
  const node = safeText(textAt(after, 'spec', 'nodeName'));
  // The eviction marks the pod first, and deletes it in a second write.
  return isEvicted(after) && !isBeingDeleted(after) && !(before && isEvicted(before))
    ? { ...write, action: `evicted from ${node}`, writer: undefined, drain: { step: 'eviction', node } }
    : undefined;
}
