/** Looks for deleted keys in etcd's history, and in the member's WAL where that history is compacted. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { NoLogError } from '../../keyspace/history/log/past.js';
import { BeyondReachError } from '../../keyspace/history/log/past-errors.js';
import { message } from '../../messages/message.js';
import { isHistoryCut } from './describe-sources.js';
import { type FoundKeys, findLostKeys, refuseCompacted } from './find-lost.js';
import { findExpiring, LoggedPast } from './log/logged-past.js';
import { completeValues } from './log/value-sources.js';
import { chooseIncident } from './lost-incidents.js';
import { describePending, explainExisting } from './pending-deletions.js';
import { isMarkedObject } from './present-objects.js';
import { addRelated } from './related-objects.js';
import { restoreObjects } from './restore-objects.js';
import type { DeletionSearch, FoundDeletion, SearchPorts, SearchResult } from './search-result.js';
import { resolveTarget, type UndeleteTarget } from './target.js';

/** The keys of one search, before they are turned into objects. */
type Searched = Pick<FoundDeletion, 'log' | 'noLog'> & { readonly found: FoundKeys };

/** Rejects with an EtcdError, or with an ExpectedError when there are too many deletions. */
export async function searchDeleted(search: DeletionSearch, ports: SearchPorts): Promise<SearchResult> {
  const result = await searchTarget(search, ports);
  const { target } = search;
  const cluster = ports.cluster ?? ports.source;
  if (result.kind === 'refused' && target.kind === 'key') {
    return { ...result, reason: (await explainExisting(target.key, cluster)) ?? result.reason };
  }
  if (result.kind !== 'found') {
    return result;
  }
  const choice = await chooseIncident(result, search, ports);
  switch (choice.kind) {
    case 'found':
      return { ...(await completeDeletion(choice, search, ports)), kind: 'found' };
    case 'mixed':
      return { ...choice, all: await completeDeletion(choice.all, search, ports) };
    default:
      return choice;
  }
}

async function completeDeletion(
  deletion: FoundDeletion,
  search: DeletionSearch,
  ports: SearchPorts,
): Promise<FoundDeletion> {
  const { target } = search;
  const related = await addRelated(deletion, search, ports, searchTarget);
  const pending = await describePending(target, related.restoration, ports.cluster ?? ports.source);
  const whole = { ...related, target, restoration: { ...related.restoration, pending } };
  return search.findsExpiring === true
    ? { ...whole, expiring: await findExpiring(whole.found, await openLog(ports)) }
    : whole;
}

/** Reads no file yet. */
async function openLog({ source, older }: SearchPorts): Promise<LoggedPast> {
  const { revision: newest } = await findProbeKey(source.client, source.signal);
  const oldest = await findOldestReadableRevision(source.client, newest, source.signal);
  return new LoggedPast(older, source, { oldest, newest });
}

async function searchTarget(search: DeletionSearch, ports: SearchPorts): Promise<SearchResult> {
  const { found, ...findings } = await searchBoth(search, ports);
  if (found.kind !== 'found') {
    return found;
  }
  const restoration = await restoreObjects(found, ports.cluster ?? ports.source, search);
  return { kind: 'found', found, restoration, ...findings };
}

async function searchBoth(search: DeletionSearch, ports: SearchPorts): Promise<Searched> {
  // The search of the WAL includes etcd's history, so etcd need not replay that twice.
  const isOpenEnded = search.target.kind === 'prefix' && search.revision === undefined;
  const log = isOpenEnded ? await openLog(ports) : undefined;
  const first = log !== undefined && log.oldestStored > 1 ? undefined : await searchStored(search, ports);
  if (first !== undefined && !needsLog(search.target, first)) {
    return { found: first };
  }
  try {
    return await searchLog(search, ports, log ?? (await openLog(ports)));
  } catch (error) {
    if (!(error instanceof NoLogError || error instanceof BeyondReachError)) {
      throw error;
    }
    const noLog = safeText(error instanceof NoLogError ? error.message : error.reason);
    const found = first ?? (await searchStored(search, ports));
    return found.kind === 'refused'
      ? { found: { ...found, reason: message`${found.reason}. ${noLog}` } }
      : { found, noLog };
  }
}

function searchStored(search: DeletionSearch, { source, cluster = source }: SearchPorts): Promise<FoundKeys> {
  const { target, revision, isAgreed } = search;
  const find = async () =>
    findLostKeys({ ...(await resolveTarget(target, revision, isAgreed, source)), isAgreed }, cluster);
  return find().catch((error: unknown) => {
    if (!isCompacted(error)) {
      throw error;
    }
    return refuseCompacted(target.kind === 'deletion' ? target.revision - 1 : revision, source);
  });
}

/** True if the search would have found more, or an earlier value, without the compaction. */
function needsLog(target: UndeleteTarget, found: FoundKeys): boolean {
  if (found.kind !== 'found') {
    return found.kind === 'refused' && found.isCompacted;
  }
  return isHistoryCut(found) && (target.kind !== 'key' || found.lost.some(isMarkedObject));
}

async function searchLog(
  search: DeletionSearch,
  { source, older, cluster }: SearchPorts,
  log: LoggedPast,
): Promise<Searched> {
  const { target, revision, isAgreed } = search;
  const request = await resolveTarget(target, revision, isAgreed, log.ports);
  const partial = await findLostKeys({ ...request, isAgreed }, cluster ?? log.ports);
  if (partial.kind === 'refused' && target.kind === 'key') {
    return {
      found: { ...partial, reason: (await explainDoubt(target.key, revision, log)) ?? partial.reason },
    };
  }
  if (partial.kind !== 'found') {
    return { found: partial };
  }
  const ports = { log, older, cluster: cluster ?? source };
  const { found, findings } = await completeValues(partial, request, ports, search);
  return { found, log: findings };
}

/** Says why the WAL cannot rule out that a key was deleted. Undefined if it can. */
async function explainDoubt(
  key: ByteString,
  revision: number | undefined,
  log: LoggedPast,
): Promise<string | undefined> {
  if (log.undecided.has(key)) {
    return 'the WAL does not prove whether the key existed then: try another moment, or a backup';
  }
  if (revision !== undefined) {
    return undefined;
  }
  const { oldestRevision } = await log.past.reachBack(0, log.ports.signal);
  const changes = await log.readChanges({ prefixes: [], keys: [key] }, oldestRevision);
  const unproven = changes.unproven + changes.unplaced;
  return unproven === 0 || changes.deletions.size > 0
    ? undefined
    : `the WAL proves no value of ${keyText(toBytes(key))}, which ${formatCount(unproven, 'revision')} may have deleted without naming it, or without proof; add --backups PATH, or take it from a backup with --file SNAPSHOT`;
}
