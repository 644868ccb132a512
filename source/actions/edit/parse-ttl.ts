import { parseAge } from '../../base/text/parse-age.js';

/** etcd's limit for the TTL of a lease. */
const ttlSecondsMax = 9_000_000_000;

export const ttlForms = 'whole seconds, or a time such as 90s, 10m or 2h';

/** Parses `60` or `10m` into seconds. Undefined unless that is a TTL which etcd grants. */
export function parseTtl(text: string): number | undefined {
  const seconds = /^\d+$/u.test(text) ? Number(text) : (parseAge(text) ?? 0) / 1_000;
  return Number.isInteger(seconds) && seconds > 0 && seconds <= ttlSecondsMax ? seconds : undefined;
}
