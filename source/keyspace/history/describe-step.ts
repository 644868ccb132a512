import { describeUnseen } from './describe-end.js';
import { isCreation } from './is-creation.js';
import type { HistoryEnd, HistoryStep } from './key-history.js';
import { decodeObject } from './object-changes.js';
import { summariseObject } from './summarise-object.js';
import { describeDiff, diffValues, isAboutEncryption } from './value-diff.js';

const unreadValues: Partial<Record<HistoryEnd['kind'], string>> = {
  compacted: 'the value before it is compacted',
  unknown: 'the value before it is not in the WAL',
};

/**
 * Describes in a few words what a step did to the key. The text is as hostile as the values. `older` is the
 * step before it in time, and `end` the reason if there is none. For a secret it says only whether the value
 * changed.
 */
export function describeStep(
  step: HistoryStep,
  older: HistoryStep | undefined,
  end: HistoryEnd | undefined,
  isSecret: boolean,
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
  const words = describeValueChange(older.kv.value, step.kv.value, isSecret);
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
function describeValueChange(before: Uint8Array, after: Uint8Array, isSecret: boolean): string {
  const diff = diffValues(before, after);
  if (diff.kind === 'same' || isAboutEncryption(diff)) {
    return describeDiff(diff);
  }
  const [old, now] = isSecret ? [] : [decodeObject(before), decodeObject(after)];
  if (old === undefined || now === undefined) {
    return isSecret ? 'value changed, masked' : describeDiff(diff);
  }
  const { words, writer } = summariseObject(old, now);
  return `${words.join(' · ')}${writer === undefined ? '' : ` by ${writer}`}`;
}
