/** Describes the parts that all kinds of objects have in common: deletion, finalizers and conditions. */

import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { type KubeMap, type KubeTree, listAt, textAt, valueAt } from '../../kubernetes/codec/tree.js';

/** The paths that `describeLifecycle` describes completely. */
export const lifecyclePaths = /^metadata\.(?:deletionTimestamp|deletionGracePeriodSeconds|finalizers)$/;

const readGracePeriod = (object: KubeMap): number =>
  Number(valueAt(object, 'metadata', 'deletionGracePeriodSeconds')) || 0;

const readFinalizers = (object: KubeMap): readonly string[] =>
  listAt(object, 'metadata', 'finalizers').filter((each) => typeof each === 'string');

function describeStartOfDeletion(object: KubeMap): readonly string[] {
  const [seconds, finalizers] = [readGracePeriod(object), readFinalizers(object)];
  return [
    'being deleted',
    ...(seconds === 0 ? [] : [`grace period ${seconds} s`]),
    ...(finalizers.length === 0 ? [] : [`waits for ${finalizers.join(', ')}`]),
  ];
}

export function describeLifecycle(before: KubeMap, after: KubeMap): readonly string[] {
  if (isBeingDeleted(after) !== isBeingDeleted(before)) {
    return isBeingDeleted(after) ? describeStartOfDeletion(after) : ['no longer being deleted'];
  }
  const [oldPeriod, period] = [readGracePeriod(before), readGracePeriod(after)];
  const [old, now] = [new Set(readFinalizers(before)), new Set(readFinalizers(after))];
  return [
    ...(oldPeriod === period ? [] : [`grace period ${oldPeriod}→${period} s`]),
    ...[...now].filter((name) => !old.has(name)).map((name) => `+finalizer ${name}`),
    ...[...old].filter((name) => !now.has(name)).map((name) => `−finalizer ${name}`),
  ];
}

const readConditions = (object: KubeMap): ReadonlyMap<string, KubeTree> =>
  new Map(listAt(object, 'status', 'conditions').map((each) => [textAt(each, 'type'), each]));

/** Returns phrases such as `Available True→False (MinimumReplicasUnavailable)`. */
export function describeConditions(before: KubeMap, after: KubeMap): readonly string[] {
  const old = readConditions(before);
  return [...readConditions(after)].flatMap(([type, condition]) => {
    const [oldStatus, status] = [textAt(old.get(type), 'status'), textAt(condition, 'status')];
    const [oldReason, reason] = [textAt(old.get(type), 'reason'), textAt(condition, 'reason')];
    if (oldStatus !== status) {
      return [`${type} ${oldStatus || '–'}→${status || '–'}${reason === '' ? '' : ` (${reason})`}`];
    }
    return oldReason === reason ? [] : [`${type} ${oldReason || '–'}→${reason || '–'}`];
  });
}
