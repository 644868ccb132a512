import { toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { CopyResult } from './key-copy.js';

/** Says in one sentence what the comparison at the end found. Safe text. */
export function describeCopyResult(result: CopyResult): string {
  const { equal, different, sourceRevision, targetRevision } = result;
  const at = `source at revision ${formatNumber(sourceRevision)}, target at ${formatNumber(targetRevision)}`;
  return different === 0
    ? `${formatCount(equal, 'key')} equal (${at})`
    : `${formatCount(different, 'key')} ${different === 1 ? 'differs' : 'differ'}, ${formatNumber(equal)} equal (${at})`;
}

const namedLocksMax = 20;

/** Returns a warning of safe text, or nothing if no lock was copied. */
export function describeLocks({ locks }: CopyResult): string {
  const names = locks.slice(0, namedLocksMax).map((key) => keyText(toBytes(key)));
  return locks.length === 0
    ? ''
    : `▲ ${formatCount(locks.length, 'copied lock has', 'copied locks have')} no lease on the target, and would block its clients forever. Delete there before the switch: ${names.join(' ')}${locks.length > names.length ? ' …' : ''}\n`;
}
