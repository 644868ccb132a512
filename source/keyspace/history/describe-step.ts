import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { describeUnseen } from './describe-end.js';
import { isCreation } from './is-creation.js';
import type { HistoryEnd, HistoryStep } from './key-history.js';
import { summariseObject } from './summarise-object.js';
import { describeDiff, diffValues, isAboutEncryption, type ValueDiff } from './value-diff.js';

/** Returns the difference of two values, and both values decoded, as far as a description may show them. */
export type CompareValues = (
  before: Uint8Array,
  after: Uint8Array,
) => { readonly diff: ValueDiff; readonly sides: readonly (KubeValue | undefined)[] };

const compareUnmasked: CompareValues = (before, after) => ({
  diff: diffValues(before, after),
  sides: [describeValue(before), describeValue(after)],
});

const unreadValues: Partial<Record<HistoryEnd['kind'], string>> = {
  compacted: 'the value before it is compacted',
  unknown: 'the value before it is not in the WAL',
};

/**
 * Describes in a few words what a step did to the key. `older` is the step before it in time, and `end` the reason
 * if there is none. For a secret it says only whether the value changed.
 */
export function describeStep(
  step: HistoryStep,
  older: HistoryStep | undefined,
  end: HistoryEnd | undefined,
  isSecret: boolean,
  compare = compareUnmasked,
): string {
  if (step.kind === 'deleted') {
    const words = describeDeletion(step.isLeaseEnd, older);
    return step.unseen === 0 ? words : `${words}; afterwards ${describeUnseen(step.unseen)}`;
  }
  if (isCreation(step.kv)) {
    return 'created';
  }
  if (older?.kind !== 'written') {
    return (end && unreadValues[end.kind]) ?? 'the value before it was not read';
  }
  const words = describeValueChange(compare(older.kv.value, step.kv.value), isSecret);
  return step.kv.lease === older.kv.lease ? words : `${words}; lease changed`;
}

function describeDeletion(isLeaseEnd: boolean | undefined, older: HistoryStep | undefined): string {
  if (isLeaseEnd !== undefined) {
    return isLeaseEnd ? 'lease ended' : 'deleted';
  }
  return older?.kind === 'written' && older.kv.lease !== 0n ? 'lease ended, or deleted' : 'deleted';
}

/**
 * Describes what happened to a Kubernetes object, and who wrote it. For other values it shows the first
 * difference.
 */
function describeValueChange({ diff, sides }: ReturnType<CompareValues>, isSecret: boolean): string {
  if (diff.kind === 'same' || isAboutEncryption(diff)) {
    return describeDiff(diff);
  }
  const [old, now] = isSecret ? [] : sides;
  if (old?.kind !== 'object' || now?.kind !== 'object') {
    return isSecret ? 'value changed, masked' : describeDiff(diff);
  }
  const { words, writer } = summariseObject(old, now);
  return `${words.join(' · ')}${writer === undefined ? '' : ` by ${writer}`}`;
}
