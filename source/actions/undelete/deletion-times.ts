/** Says when restored objects were deleted. All texts are safe for a terminal. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { explainError } from '../../base/errors/explain-error.js';
import { listSome } from '../../base/text/list-some.js';
import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { IncidentList } from '../../keyspace/history/timeline/incidents/read-incidents.js';
import { formatBounds } from '../../keyspace/history/timeline/time-bounds.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { labelSources } from './describe-sources.js';
import type { DeletionTime, FoundDeletion } from './search-result.js';
import type { UndeleteTarget } from './target.js';

/**
 * Finds the incident of each object of a namespace or a prefix, which may have deletions that were intended.
 * The objects are still restored if the incidents cannot be read.
 */
export async function addIncidents<Deletion extends FoundDeletion>(
  deletion: Deletion,
  target: UndeleteTarget,
  readIncidents: () => Promise<IncidentList>,
  signal: AbortSignal,
): Promise<Deletion> {
  const { found, restoration } = deletion;
  if ((target.kind !== 'namespace' && target.kind !== 'prefix') || restoration.objects.length === 0) {
    return deletion;
  }
  try {
    const { marks } = await readIncidents();
    const lost = new Set(found.lost.map(({ key }) => key));
    const times = new Map<ByteString, DeletionTime>();
    // The newest incident comes first, so each key ends with its first deletion after the restored value.
    for (const incident of marks) {
      for (const { key, revision } of incident.incident.deletions) {
        if (lost.has(key) && revision > found.revisionOf(key)) {
          times.set(key, { revision, incident });
        }
      }
    }
    return { ...deletion, times };
  } catch (error) {
    signal.throwIfAborted();
    return { ...deletion, noTimes: safeText(explainError(error)) };
  }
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

/** Older incidents are only counted. */
const incidentsMax = 10;

/** Warns if the objects are from several incidents. */
export function describeIncidents(deletion: FoundDeletion): readonly Text[] {
  const { restoration, times, noTimes } = deletion;
  if (noTimes !== undefined) {
    return [`The times of the deletions are unknown, and some deletions may have been intended. ${noTimes}`];
  }
  const groups = Map.groupBy(restoration.objects, ({ key }) => times?.get(key)?.incident);
  const known = [...groups.keys()]
    .filter((incident) => incident !== undefined)
    .sort((one, other) => other.fromRevision - one.fromRevision);
  if (known.length < 2) {
    return [];
  }
  const lines = known.slice(0, incidentsMax).map((incident) => {
    const names = listSome(groups.get(incident) ?? [], ({ kind, name }) =>
      safeText(`${kind.singular} ${name}`),
    );
    return `  ${formatBounds(incident.time, undefined)}, --incident=${incident.fromRevision}: ${names}`;
  });
  return [
    `▲ These objects are from ${formatNumber(known.length)} incidents, and some deletions may have been intended:`,
    ...lines,
    ...(known.length > incidentsMax
      ? [`  and ${formatNumber(known.length - incidentsMax)} older incidents`]
      : []),
    message`To restore only one incident, run ${onExamined('undelete', '--incident', 'REVISION')}.`,
  ];
}
