import { toBytes } from '../../base/bytes/byte-string.js';
import { duration, formatCount } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { ExpiringKey } from './target-leases.js';

function formatTimeLeft({ expiresAtMs }: ExpiringKey, nowMs: number): string {
  const seconds = Math.max(1, Math.round((expiresAtMs - nowMs) / 1_000));
  return seconds < 60 ? `${seconds} s` : duration(seconds * 1_000);
}

/** Says when the keys expire. @param keys in the order of their expiry */
export function describeExpiry(keys: readonly ExpiringKey[], nowMs: number): string {
  const times = new Set([keys[0], keys.at(-1)].flatMap((key) => (key ? formatTimeLeft(key, nowMs) : [])));
  return `${formatCount(keys.length, 'key with a lease expires', 'keys with a lease expire')} on the target in ${[...times].join(' to ')}`;
}

const listedMax = 20;

/** Lists the keys that expire first. */
export function listExpiring(keys: readonly ExpiringKey[], nowMs: number): readonly string[] {
  if (keys.length === 0) {
    return [];
  }
  const more = keys.length - listedMax;
  return [
    `  ${describeExpiry(keys, nowMs)}, because nothing renews the leases there:`,
    ...keys
      .slice(0, listedMax)
      .map((each) => `    ${keyText(toBytes(each.key))} in ${formatTimeLeft(each, nowMs)}`),
    ...(more > 0 ? [`    … ${formatCount(more, 'more key')}, which --json lists`] : []),
  ];
}
