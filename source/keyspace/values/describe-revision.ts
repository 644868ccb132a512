import type { ByteString } from '../../base/bytes/byte-string.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { diffObjects } from '../../kubernetes/codec/diff.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { describeUnseen } from '../history/describe-end.js';
import { isCreation } from '../history/is-creation.js';
import type { HistoryEnd, HistoryStep } from '../history/key-history.js';
import { decodeObject } from '../history/object-changes.js';
import { summariseObject } from '../history/summarise-object.js';
import { describeDiff, diffValues, isAboutEncryption, type ValueDiff } from '../history/value-diff.js';
import { detectNature } from './document.js';

/** A step of a history, and the step before it in time. `end` says why there is no older step. */
export interface StepPair {
  readonly step: HistoryStep;
  readonly older: HistoryStep | undefined;
  readonly end: HistoryEnd | undefined;
}

/** Says what a revision changed. */
export function describeRevision(
  key: ByteString,
  { step, older, end }: StepPair,
  showsSecrets: boolean,
  compare?: CompareValues,
): string {
  const isSecret = (each: HistoryStep | undefined): boolean =>
    each?.kind === 'written' && detectNature(key, each.kv.value).isSecret;
  return describeStep(step, older, end, !showsSecrets && (isSecret(step) || isSecret(older)), compare);
}

/** Kinds without a `spec`, such as a ConfigMap or a Role, have their desired state in other members. */
function readDesiredState(step: HistoryStep | undefined): KubeMap | undefined {
  const tree = step?.kind === 'written' ? decodeObject(step.kv.value)?.tree : undefined;
  return tree && new Map([...tree].filter(([name]) => !['apiVersion', 'metadata', 'status'].includes(name)));
}

/** True if both revisions are known, and differ in more than metadata and status. */
export function changesSpec({ step, older }: StepPair): boolean {
  const [before, after] = [readDesiredState(older), readDesiredState(step)];
  return before !== undefined && after !== undefined && diffObjects(before, after).changes.length > 0;
}

/** Returns the difference of two values, and both values decoded, as far as a description may show them. */
type CompareValues = (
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
