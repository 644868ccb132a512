import { dayMs } from '../../../../base/text/quantities.js';
import { archiveClasses, type LifecycleRule, type ListedObject } from '../../../../etcd/s3/bucket.js';
import type { LifecycleThreat } from '../../../evidence/backups/stores.js';

/**
 * Finds the earliest lifecycle rule that deletes one of the objects, and a rule that archives an object before that.
 */
export function findThreats(
  rules: readonly LifecycleRule[],
  target: LifecycleThreat['target'],
  objects: readonly Pick<ListedObject, 'key' | 'bytes' | 'modifiedAtMs'>[],
): readonly LifecycleThreat[] {
  const threats = objects
    .flatMap((object) =>
      rules.filter((rule) => isMatch(rule, object)).flatMap((rule) => listActions(rule, target, object)),
    )
    .toSorted((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0));
  const removal = threats.find(({ storageClass }) => storageClass === undefined);
  const [first] = threats;
  return [...new Set([removal, first])].filter((threat) => threat !== undefined);
}

/** None of the programs that upload backups sets tags. */
const isMatch = (rule: LifecycleRule, { key, bytes }: Pick<ListedObject, 'key' | 'bytes'>): boolean =>
  rule.isEnabled &&
  !rule.hasTagFilter &&
  key.startsWith(rule.prefix) &&
  bytes > (rule.bytesAbove ?? -1) &&
  bytes < (rule.bytesBelow ?? Number.POSITIVE_INFINITY);

function listActions(
  { id: ruleId, expiration, transitions, transitionBytesMin = 0 }: LifecycleRule,
  target: LifecycleThreat['target'],
  { bytes, modifiedAtMs: storedAtMs }: Pick<ListedObject, 'bytes' | 'modifiedAtMs'>,
): readonly LifecycleThreat[] {
  // S3 rounds up to the next midnight in UTC.
  const after = (days: number | undefined) =>
    days === undefined ? {} : { days, atMs: Math.ceil(storedAtMs / dayMs + days) * dayMs };
  return [
    ...(expiration === undefined ? [] : ['days' in expiration ? after(expiration.days) : expiration]),
    ...transitions
      .filter(({ storageClass }) => archiveClasses.has(storageClass) && bytes >= transitionBytesMin)
      .map(({ days, storageClass }) => ({ ...after(days), storageClass })),
  ].map((action) => ({ ruleId, target, ...action }));
}
