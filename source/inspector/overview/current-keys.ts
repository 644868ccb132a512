import { sumOf } from '../../base/collections.js';
import type { CurrentKeys } from '../state/current-keys.js';
import type { Usage } from './state.js';

const sums = new WeakMap<Usage, CurrentKeys>();

/** Returns the same object for the same usage. */
export function sumCurrentKeys(usage: Usage): CurrentKeys {
  const sum = sums.get(usage) ?? sumFillers(usage);
  sums.set(usage, sum);
  return sum;
}

const unknown = (reason: string): CurrentKeys => ({ kind: 'unknown', reason });

function sumFillers(usage: Usage): CurrentKeys {
  if (usage.kind !== 'measured') {
    return usage.kind === 'failed' ? unknown(usage.reason) : { kind: 'measuring' };
  }
  if (usage.isRestricted) {
    return unknown('this user may not read all keys');
  }
  if (usage.staleSinceMs !== undefined) {
    return unknown('the watch is interrupted');
  }
  return usage.fillers.every(({ bytes }) => bytes !== undefined)
    ? { kind: 'measured', bytes: sumOf(usage.fillers, ({ bytes = 0 }) => bytes) }
    : unknown('too many keys to read unasked');
}
