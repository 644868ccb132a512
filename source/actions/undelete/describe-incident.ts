import type { ByteString } from '../../base/bytes/byte-string.js';
import { listSome } from '../../base/text/list-some.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { formatKey } from '../../keyspace/history/timeline/key-commands.js';
import { formatBounds } from '../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds } from '../../keyspace/history/timeline/timeline.js';

/** The keys of one incident that a search would bring back. */
export interface LostIncident {
  /** Identifies the incident. */
  readonly fromRevision: number;
  /** Undefined if the incident is older than the timeline, or routine there. */
  readonly time: TimeBounds | undefined;
  readonly keys: readonly ByteString[];
}

/** `rev 4,711, 10:32:05: 31 keys (/app/a, /app/b, …)`. */
export function describeLostIncident({ fromRevision, time, keys }: LostIncident, nowMs: number): string {
  const when = time === undefined ? '' : `, ${formatBounds(time, nowMs, nowMs)}`;
  return `rev ${formatNumber(fromRevision)}${when}: ${formatCount(keys.length, 'key')} (${listSome(keys, formatKey)})`;
}
