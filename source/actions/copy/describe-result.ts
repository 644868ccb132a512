import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { CopyResult } from './key-copy.js';

/** Says in one sentence what the comparison at the end found. Safe text. */
export function describeCopyResult(result: CopyResult): string {
  const { equal, different, sourceRevision, targetRevision } = result;
  const at = `source at revision ${formatNumber(sourceRevision)}, target at ${formatNumber(targetRevision)}`;
  return different === 0
    ? `${formatCount(equal, 'key')} equal (${at})`
    : `${formatCount(different, 'key')} ${different === 1 ? 'differs' : 'differ'}, ${formatNumber(equal)} equal (${at})`;
}
