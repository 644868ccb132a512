import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { CopyResult } from './key-copy.js';

/** Says in one sentence what the comparison at the end found. */
export function describeCopyResult(result: CopyResult): string {
  const { equal, different, sourceRevision, targetRevision } = result;
  const at = `source at revision ${formatNumber(sourceRevision)}, target at ${formatNumber(targetRevision)}`;
  return different === 0
    ? `${formatCount(equal, 'key')} equal (${at})`
    : `${formatCount(different, 'key')} ${different === 1 ? 'differs' : 'differ'}, ${formatNumber(equal)} equal (${at})`;
}

/** Lists every key that has lost its lease, as lines. The locks come last, so they stay on the screen. */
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
