import { type Change, pathText } from './diff.js';
import { isSecretPlace, maskBase64, maskText } from './mask.js';
import { isMap, type KubeTree } from './tree.js';

function maskValues(value: KubeTree | undefined, mask: (value: KubeTree) => KubeTree): KubeTree | undefined {
  if (value === undefined) {
    return undefined;
  }
  return isMap(value) ? new Map(Array.from(value, ([name, each]) => [name, mask(each)])) : mask(value);
}

/**
 * Hides the values in a difference between two Secrets. The difference is found first and masked afterwards,
 * so that another password of the same length still counts as a change.
 */
export function maskChange(change: Change): Change {
  const place = pathText(change.path);
  if (!isSecretPlace(place)) {
    return change;
  }
  const mask = /^data\b/.test(place) ? maskBase64 : maskText;
  return { ...change, before: maskValues(change.before, mask), after: maskValues(change.after, mask) };
}
