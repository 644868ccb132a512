/** Decides how much history `reclaim` drops. Revision numbers alone say little, because a restore can bump them. */

import { revisionsToKeep } from '../../triage/evidence/cluster/default-arguments.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm, measureQuotaUse } from '../../triage/evidence/cluster/storage.js';
import { type DatedTarget, type RevisionRange, resolveTarget, tenthOf } from './compact-target.js';

interface SpaceFacts {
  readonly evidence: ClusterEvidence;
  readonly liveBytes?: number | undefined;
}

export const nearlyFullPart = 0.8;
/** Keys and partly filled pages can take as much again as the values. */
export const mostlyLivePart = 0.5;
/** Less history is not worth a defragmentation of all members, unless the cluster is full. */
const worthwhileRevisions = 100;
const worthwhilePart = 0.1;
/** A few writes of large values can add a megabyte to the pages in use, because each commit copies the last leaf. */
const worthwhileBytes = 2 * 1000 ** 2;
/** History that takes more of the database is large. */
const largePart = 0.25;
/** A run ends by writing and deleting a test key. */
export const testWriteRevisions = 2;

/** Returns the revision to compact at, or undefined if there is too little to drop. */
export function chooseCompaction(
  facts: SpaceFacts,
  range: RevisionRange,
  target: DatedTarget | undefined,
): number | undefined {
  const resolved = resolveTarget(target ?? { kind: 'keep', revisions: chooseKept(facts, range) }, range);
  if (resolved.kind !== 'revision') {
    return undefined;
  }
  const dropped = resolved.revision - range.oldest;
  const kept = range.newest - resolved.revision;
  const isWorthwhile =
    hasAlarm(facts.evidence, 'NOSPACE') ||
    dropped > Math.max(worthwhileRevisions, kept * worthwhilePart) ||
    (dropped > testWriteRevisions && isLarge(facts, dropped / (dropped + kept)));
  return isWorthwhile ? resolved.revision : undefined;
}

function chooseKept(facts: SpaceFacts, range: RevisionRange): number {
  const { evidence } = facts;
  const usual = revisionsToKeep(evidence);
  const readable = range.newest - range.oldest;
  // A second run finds what the first has kept. Under NOSPACE, the sizes do not show that compaction yet.
  const isSecondRun = readable >= usual && readable <= usual + testWriteRevisions;
  if (isSecondRun && (hasAlarm(evidence, 'NOSPACE') || !isNearlyFull(evidence))) {
    return usual;
  }
  return isLarge(facts, Math.min(1, usual / readable)) ? Math.min(usual, tenthOf(range)) : usual;
}

/** Estimates whether a share of the history takes much of the database. In a nearly full database, all data counts. */
function isLarge({ evidence, liveBytes = 0 }: SpaceFacts, share: number): boolean {
  const usedBytes = Math.min(
    ...findRespondingMembers(evidence).map(({ status }) => status.dbSizeInUse ?? status.dbSize),
  );
  const isTight = hasAlarm(evidence, 'NOSPACE') || isNearlyFull(evidence);
  const historyBytes = isTight ? usedBytes : usedBytes - liveBytes / mostlyLivePart;
  return historyBytes * share >= Math.max(isTight ? 0 : worthwhileBytes, usedBytes * largePart);
}

const isNearlyFull = (evidence: ClusterEvidence): boolean =>
  findRespondingMembers(evidence)
    .map(measureQuotaUse)
    .some((use) => use !== undefined && !use.assumed && use.ratio >= nearlyFullPart);
