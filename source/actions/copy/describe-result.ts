import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { duration, formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { CopyResult } from './key-copy.js';
import type { ExpiringKey } from './target-leases.js';

/** Says in one sentence what the comparison at the end found. Safe text. */
export function describeCopyResult(result: CopyResult): string {
  const { equal, different, sourceRevision, targetRevision } = result;
  const at = `source at revision ${formatNumber(sourceRevision)}, target at ${formatNumber(targetRevision)}`;
  return different === 0
    ? `${formatCount(equal, 'key')} equal (${at})`
    : `${formatCount(different, 'key')} ${different === 1 ? 'differs' : 'differ'}, ${formatNumber(equal)} equal (${at})`;
}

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

/** Lists the keys that expire first, as lines of safe text. */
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

/** Lists every key that has lost its lease, as lines of safe text. The locks come last, so they stay on the screen. */
export function describeLostLeases({ locks, unleased }: CopyResult): readonly string[] {
  const list = (keys: readonly ByteString[], warning: string) =>
    keys.length === 0 ? [] : [`▲ ${warning}`, ...keys.map((key) => `    ${keyText(toBytes(key))}`)];
  return [
    ...list(
      unleased,
      `${formatCount(unleased.length, 'key expires', 'keys expire')} on the source, but never on the target. Delete leader keys and registrations there before the switch:`,
    ),
    ...list(
      locks,
      `${formatCount(locks.length, 'copied lock has', 'copied locks have')} no lease on the target, and would block the target's clients forever. Delete there before the switch:`,
    ),
  ];
}
