/** Keeps apart the incidents of a prefix or a namespace, whose history may also have intended deletions. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { explainError } from '../../base/errors/explain-error.js';
import { formatNumber } from '../../base/text/quantities.js';
import { buildClock } from '../../keyspace/history/timeline/build-clock.js';
import { groupIncidents } from '../../keyspace/history/timeline/incidents/group.js';
import type { Deletion } from '../../keyspace/history/timeline/incidents/incident.js';
import type { IncidentMark } from '../../keyspace/history/timeline/timeline.js';
import { message } from '../../messages/message.js';
import { chooseByLease } from '../keys/former-leases.js';
import { dateDeletions } from './deletion-times.js';
import type { RecreatedKey } from './find-lost.js';
import { repeatSearch } from './repeat-search.js';
import { chooseKeys, restoreObjects } from './restore-objects.js';
import type { DeletionSearch, FoundDeletion, SearchPorts, SearchResult } from './search-result.js';

/**
 * Narrows a search to the chosen incident. Without a chosen incident or moment, the keys that would come back must
 * be from one incident, and no newer incident may be restored already. Rejects with an EtcdError.
 */
export async function chooseIncident(
  searched: FoundDeletion,
  search: DeletionSearch,
  ports: SearchPorts,
): Promise<SearchResult> {
  const { target, drops = 'none' } = search;
  const { found, restoration } = searched;
  if ((target.kind !== 'prefix' && target.kind !== 'namespace') || ports.cluster !== undefined) {
    return { ...searched, kind: 'found' };
  }
  const isOpen = found.revision === undefined && target.incident !== 'all';
  const wanted = isOpen ? chooseKeys(found.lost, restoration, search) : [];
  const { puts } = await chooseByLease(ports.source, wanted, { drops });
  const first = puts.reduce(
    (least, { key }) => Math.min(least, found.revisionOf(key)),
    Number.POSITIVE_INFINITY,
  );
  // If the values of a later incident are lost, an earlier incident must not come back in its place.
  const missing = (searched.log?.missing ?? []).filter((key) => found.revisionOf(key) > first);
  const keys = [...puts.map(({ key }) => key), ...missing];
  const returned = listReturned(searched, search).filter((key) => found.revisionOf(key) > first);
  const isMixed = returned.length > 0 || keys.some((key) => found.revisionOf(key) > first);
  const isNarrowed = typeof target.incident === 'number';
  const marks = isMixed || isNarrowed || restoration.objects.length > 0 ? await readMarks(ports) : [];
  const deletion = { ...searched, times: dateDeletions(searched, marks) };
  if (!(isMixed || isNarrowed)) {
    return { ...deletion, kind: 'found' };
  }
  const findIncident = assignIncidents(deletion, marks);
  if (!isNarrowed) {
    const times = new Map(marks.map(({ fromRevision, time }) => [fromRevision, time]));
    const listIncidents = (all: readonly ByteString[]) =>
      [...Map.groupBy(all, findIncident)]
        .map(([fromRevision, own]) => ({ fromRevision, time: times.get(fromRevision), keys: own }))
        .sort((one, other) => other.fromRevision - one.fromRevision);
    const incidents = listIncidents(keys);
    const newestLost = incidents[0]?.fromRevision ?? 0;
    const restored = listIncidents(returned).find(({ fromRevision }) => fromRevision > newestLost);
    return incidents.length > 1 || restored !== undefined
      ? { kind: 'mixed', incidents, restored, all: deletion }
      : { ...deletion, kind: 'found' };
  }
  const narrowed = narrowDeletion(deletion, (key) => findIncident(key) === target.incident);
  const { lost, again, withoutValue } = narrowed.found;
  if (lost.length + again.length + withoutValue.length === 0) {
    const reason = message`no incident of these keys begins at rev ${formatNumber(Number(target.incident))}; ${repeatSearch(target, '--dry-run')} shows what was deleted`;
    return { kind: 'refused', reason, isCompacted: false };
  }
  return {
    ...narrowed,
    restoration: await restoreObjects(narrowed.found, ports.source, search),
    kind: 'found',
  };
}

/**
 * Lists the deleted keys that an earlier command may have restored. Their values do not show that, because a client
 * may have changed them since. A key with a new lease has registered itself again.
 */
function listReturned(
  { found, restoration }: FoundDeletion,
  { withNeedless }: DeletionSearch,
): readonly ByteString[] {
  const needed = new Set(restoration.again.map(({ key }) => key));
  const hasNewLease = ({ values }: RecreatedKey): boolean =>
    values !== undefined && ![0n, values.past.lease].includes(values.present.lease);
  return found.again
    .filter((each) => (withNeedless || needed.has(each.key)) && !hasNewLease(each))
    .map(({ key }) => key);
}

/** Without the timeline, as for a user who may not read all keys, the revisions alone decide. */
function readMarks({ readIncidents, source }: SearchPorts): Promise<readonly IncidentMark[]> {
  return readIncidents().then(
    ({ marks }) => marks,
    (error: unknown) => {
      source.signal.throwIfAborted();
      // This records the error in the debug log.
      explainError(error);
      return [];
    },
  );
}

const noClock = buildClock({ renewals: [], stamps: [], checks: [] }, [], undefined);

/**
 * Returns the first revision of each key's incident. The timeline lacks old and routine deletions, so these are
 * grouped here. Keys that exist again count too, so that restoring one incident does not regroup the others.
 */
function assignIncidents(
  { found, times }: FoundDeletion,
  marks: readonly IncidentMark[],
): (key: ByteString) => number {
  const starts = new Map<ByteString, number>();
  const others: Deletion[] = [];
  for (const { key } of [found.lost, found.withoutValue, found.again].flat()) {
    const revision = found.deletedAt(key);
    const { incident = revision === undefined ? findUnnamed(key, marks) : undefined } = times?.get(key) ?? {};
    if (incident !== undefined) {
      starts.set(key, incident.fromRevision);
    } else if (revision !== undefined) {
      const unknown = { place: undefined, writtenAt: 0, isRoutine: false, isLeaseEnd: false };
      others.push({ key, revision, fromRevision: revision, ...unknown });
    }
  }
  const deletions = others.sort((one, other) => one.revision - other.revision);
  for (const { fromRevision, toRevision, deletions: own } of groupIncidents(
    { deletions, writes: [], unnamed: [] },
    noClock,
  )) {
    const around = marks.find((mark) => mark.fromRevision <= fromRevision && toRevision <= mark.toRevision);
    for (const { key } of own) {
      starts.set(key, (around ?? { fromRevision }).fromRevision);
    }
  }
  return (key) => starts.get(key) ?? found.revisionOf(key) + 1;
}

/** A key that only a backup names may have gone with a range whose keys are older than the WAL. */
const findUnnamed = (key: ByteString, marks: readonly IncidentMark[]): IncidentMark | undefined =>
  marks.findLast(
    ({ incident: { unnamedPrefix } }) => unnamedPrefix !== undefined && key.startsWith(unnamedPrefix),
  );

function narrowDeletion(deletion: FoundDeletion, includes: (key: ByteString) => boolean): FoundDeletion {
  const { found, log } = deletion;
  const select = <Item extends { readonly key: ByteString }>(items: readonly Item[]) =>
    items.filter(({ key }) => includes(key));
  return {
    ...deletion,
    found: {
      ...found,
      lost: select(found.lost),
      again: select(found.again),
      withoutValue: select(found.withoutValue),
    },
    ...(log && {
      log: {
        ...log,
        sources: new Map([...log.sources].filter(([key]) => includes(key))),
        missing: log.missing.filter(includes),
      },
    }),
  };
}
