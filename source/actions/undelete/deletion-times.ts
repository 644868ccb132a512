/** Says when restored objects were deleted. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { formatBounds } from '../../keyspace/history/timeline/time-bounds.js';
import type { IncidentMark } from '../../keyspace/history/timeline/timeline.js';
import { labelSources } from './describe-sources.js';
import type { DeletionTime, FoundDeletion } from './search-result.js';

/** @param marks the newest first, so that each key ends with its first deletion after the restored value */
export function dateDeletions(
  { found }: FoundDeletion,
  marks: readonly IncidentMark[],
): ReadonlyMap<ByteString, DeletionTime> {
  const deleted = new Set([found.lost, found.withoutValue, found.again].flat().map(({ key }) => key));
  const times = new Map<ByteString, DeletionTime>();
  for (const incident of marks) {
    for (const { key, revision } of incident.incident.deletions) {
      if (deleted.has(key) && revision > found.revisionOf(key)) {
        times.set(key, { revision, incident });
      }
    }
  }
  return times;
}

export function findDeletionTime({ found, times }: FoundDeletion, key: ByteString): DeletionTime | undefined {
  const revision = found.deletedAt(key);
  return times?.get(key) ?? (revision === undefined ? undefined : { revision });
}

/** `rev 4,711, start of the incident: 2026-11-21 10:32:05` */
export function formatDeletionTime({ revision, incident }: DeletionTime): string {
  const isDated = (incident?.time.earliestMs ?? incident?.time.latestMs) !== undefined;
  return `rev ${formatNumber(revision)}${incident && isDated ? `, start of the incident: ${formatBounds(incident.time, undefined)}` : ''}`;
}

/** Returns the comments above an object in the YAML: when it was deleted, and where its value comes from. */
export function labelObjects(deletion: FoundDeletion): (key: ByteString) => readonly string[] {
  const sources = labelSources(deletion);
  return (key) => {
    const time = findDeletionTime(deletion, key);
    return [time && `deleted at ${formatDeletionTime(time)}`, sources.get(key)].filter(
      (label) => label !== undefined,
    );
  };
}
