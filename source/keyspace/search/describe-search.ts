import { toBytes } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { SearchReport } from './key-search.js';

/**
 * `searched 4,200 of 951,400`, `searched all 951,400 keys`. The total gets a `~` when the revision has
 * changed.
 */
export function describeSearched({ searched, of, isDone, shifts, unreadable }: SearchReport): string {
  if (isDone && unreadable !== undefined) {
    return `searched ${formatNumber(searched - unreadable.count)} of ${formatCount(searched, 'key')}`;
  }
  if (isDone) {
    return `searched all ${formatCount(searched, 'key')}`;
  }
  return `searched ${formatNumber(searched)} of ${shifts.length > 0 ? '~' : ''}${formatNumber(of)}`;
}

/** Says which revisions were searched. */
export function describeRevision({ revision, shifts }: SearchReport): string {
  const [first] = shifts;
  const now = revision === undefined ? 'a later revision' : `rev ${formatNumber(revision)}`;
  if (first === undefined) {
    return `as of ${now}`;
  }
  const last = shifts.at(-1) ?? first;
  return `up to ${keyText(toBytes(last.key))} as of rev ${formatNumber(first.fromRevision)} and later, until that was compacted; from there on as of ${now}`;
}

/** Says where an unfinished search has stopped. */
export function describeNotSearched({ searched, position }: SearchReport): string {
  if (searched === 0) {
    return 'Nothing was searched yet';
  }
  // The position is the last searched key and one zero byte.
  return `Not searched after ${keyText(toBytes(position.slice(0, -1)))}`;
}

/** Says how many keys were searched, at which revision, and what a large search has cost. */
export function summarizeSearch(report: SearchReport): string {
  const { requests, bytes } = report.cost;
  const cost = isLargeRead({ requests, bytes, keys: report.searched })
    ? ` (${formatCount(requests, 'request')}, ${byteSize(bytes)} read)`
    : '';
  return `${describeSearched(report)} ${describeRevision(report)}${cost}`;
}
