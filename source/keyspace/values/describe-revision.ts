import type { ByteString } from '../../base/bytes/byte-string.js';
import { diffObjects } from '../../kubernetes/codec/diff.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { type CompareValues, describeStep } from '../history/describe-step.js';
import type { HistoryEnd, HistoryStep } from '../history/key-history.js';
import { decodeObject } from '../history/object-changes.js';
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
