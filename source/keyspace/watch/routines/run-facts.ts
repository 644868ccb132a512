/** Reads what one change says about a run. It knows the conventions of Kubernetes' API, and no kinds. */

import { isDeepStrictEqual } from 'node:util';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../../kubernetes/codec/deletion.js';
import { selectFields } from '../../../kubernetes/codec/field-selection.js';
import { type KubeMap, textAt } from '../../../kubernetes/codec/tree.js';
import { isConditionTrue, numberAt } from '../../../kubernetes/objects/tables/read-fields.js';
import { hasPodTrouble } from '../../../kubernetes/tail/change-cause.js';
import { type ObjectName, readOwner } from '../../../kubernetes/tail/object-facts.js';
import { podFields } from '../../../kubernetes/tail/pod-facts.js';
import { readTree } from '../changed-object.js';
import type { LoggedChange } from '../log-entry.js';

/** `other` is no run: a pod that is meant to keep running, or an object that was not read. */
export type RunState = 'running' | 'succeeded' | 'failed' | 'other';

export interface RunFacts {
  readonly owner: ObjectName | undefined;
  readonly state: RunState;
  /** True for a pod that has crashed, cannot start, or is evicted or deleted before its end. */
  readonly hasTrouble: boolean;
  readonly isBeingDeleted: boolean;
  readonly generation: number;
}

const stateFields = [
  'metadata.generation',
  'metadata.deletionTimestamp',
  'status.phase',
  'status.conditions.type',
  'status.conditions.status',
];
const runFields = ['metadata.ownerReferences', 'spec.restartPolicy', ...stateFields];

const isPodThatEnds = (object: KubeMap): boolean =>
  ['Never', 'OnFailure'].includes(textAt(object, 'spec', 'restartPolicy'));

const runSelection = selectFields(runFields);
const podSelection = selectFields(['metadata.deletionTimestamp', ...podFields]);
const ownerSelection = selectFields(['metadata.labels', 'metadata.annotations', ...stateFields]);

function readState(object: KubeMap): RunState {
  const phase = textAt(object, 'status', 'phase');
  // Such a pod also gets the phase Succeeded, when it is shut down.
  if (textAt(object, 'spec', 'restartPolicy') === 'Always') {
    return 'other';
  }
  if (phase === 'Failed' || phase === 'Error' || isConditionTrue(object, 'Failed')) {
    return 'failed';
  }
  return phase === 'Succeeded' || isConditionTrue(object, 'Complete') ? 'succeeded' : 'running';
}

/** Returns undefined if the value is missing, encrypted or damaged. */
export function readRunFacts({ type, before, after }: LoggedChange): RunFacts | undefined {
  const value = type === 'deleted' ? before : after;
  const object = readTree(value, runSelection);
  if (object === undefined) {
    return undefined;
  }
  const pod = isPodThatEnds(object) ? readTree(value, podSelection) : undefined;
  const state = readState(object);
  const isLeaving = type === 'deleted' || isBeingDeleted(object);
  return {
    owner: readOwner(object),
    state,
    hasTrouble: pod !== undefined && (hasPodTrouble(pod) || (isLeaving && state === 'running')),
    isBeingDeleted: isLeaving,
    generation: numberAt(object, 'metadata', 'generation'),
  };
}

/** True for an update of the status that leaves the phase and the conditions as they were. */
export function isBookkeeping({ before, after }: LoggedChange): boolean {
  const now = readTree(after, ownerSelection);
  // Only a generation proves that the spec is the same.
  return (
    now !== undefined &&
    numberAt(now, 'metadata', 'generation') > 0 &&
    isDeepStrictEqual(readTree(before, ownerSelection), now)
  );
}

const renewedBytesMax = 2_048;
/** RFC 3339, and seconds to nanoseconds since 1970. */
const times = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?|(?<!\d)[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?(?!\d)/gu;

const dropTimes = (value: Uint8Array): string => fromBytes(value).replaceAll(times, '');

/** True for a write of the same value, apart from the times in it. */
export function isRenewal({ before, after }: LoggedChange): boolean {
  if (before === undefined || after === undefined) {
    return false;
  }
  const isSmall = Math.max(before.length, after.length) <= renewedBytesMax;
  return Buffer.compare(before, after) === 0 || (isSmall && dropTimes(before) === dropTimes(after));
}
