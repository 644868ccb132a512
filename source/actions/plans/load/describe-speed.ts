import { shortDuration } from '../../../base/text/quantities.js';
import type { MemberSpeed } from './find-limit.js';

/** How fast a member was, for any result. */
export function describeSpeed({
  logMs,
  logBeforeMs,
  databaseMs,
  roundTripMs,
  processors,
}: MemberSpeed): string {
  const parts = [
    logMs === undefined
      ? ''
      : `WAL fsync ${shortDuration(logMs)}${logBeforeMs === undefined ? '' : ` (before ${shortDuration(logBeforeMs)})`}`,
    databaseMs === undefined ? '' : `commit ${shortDuration(databaseMs)}`,
    roundTripMs === undefined ? '' : `round trips ${shortDuration(roundTripMs)}`,
    processors === undefined ? '' : `${processors.toFixed(1)} CPUs`,
  ].filter((part) => part !== '');
  return parts.length === 0 ? 'no metrics' : parts.join(', ');
}
