/** Reads `fieldsV1`, the set of fields that an entry of `managedFields` owns. */

import { diffObjects } from './diff.js';
import { tryParseJson } from './json.js';
import { isList, isMap, type KubeMap, type KubeTree } from './tree.js';

/** Returns the member `f:NAME`, or the item `k:{"KEY":VALUE}`. Items of sets are not looked up. */
function selectChild(value: KubeTree | undefined, step: string): KubeTree | undefined {
  if (step.startsWith('f:')) {
    return isMap(value) ? value.get(step.slice(2)) : undefined;
  }
  const keys = step.startsWith('k:') ? tryParseJson(step.slice(2)) : undefined;
  return isMap(keys) && isList(value)
    ? value.find((item) => isMap(item) && [...keys].every(([name, key]) => item.get(name) === key))
    : undefined;
}

/** A scalar or a list that was added or replaced. A map can change without its owner, and so can anything vanish. */
function isSet(before: KubeTree | undefined, after: KubeTree | undefined): boolean {
  if (after === undefined || after === null || isMap(after)) {
    return false;
  }
  return isList(before) && isList(after)
    ? diffObjects(before, after, { isPositional: true, changesMax: 1 }).changes.length > 0
    : before !== after;
}

/**
 * True if `fields` has a field that got a new value.
 * @param all the same place in all field sets, before and after. A list that any of them reaches into has an owner
 * for each item, so the owner of the list itself has not set it.
 */
export function ownsNewValue(
  fields: KubeMap,
  all: readonly KubeMap[],
  before: KubeTree | undefined,
  after: KubeTree | undefined,
): boolean {
  if (fields.size === 0) {
    return all.every(({ size }) => size === 0) && isSet(before, after);
  }
  for (const [step, inner] of fields) {
    const child = selectChild(after, step);
    if (child !== undefined && isMap(inner)) {
      const allInner = all.map((each) => each.get(step)).filter(isMap);
      if (ownsNewValue(inner, allInner, selectChild(before, step), child)) {
        return true;
      }
    }
  }
  return false;
}
