/** Decides how much history `reclaim` drops. Revision numbers alone say little, because a restore can bump them. */

import { revisionsToKeep } from '../../triage/evidence/cluster/default-arguments.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm, measureKnownUse } from '../../triage/evidence/cluster/storage.js';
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
  const { revision } = resolved;
  // A full cluster needs every byte.
  if (hasAlarm(facts.evidence, 'NOSPACE')) {
    return revision;
  }
  const [dropped, kept] = [revision - range.oldest, range.newest - revision];
  if (dropped > worthwhileRevisions && dropped > kept * worthwhilePart) {
    return revision;
  }
  // A few revisions are worth it only if they are large, and are not just the test write of an earlier run.
  return dropped > testWriteRevisions && isLarge(facts, dropped / (dropped + kept)) ? revision : undefined;
}

/** Returns the number of revisions to keep if the operator has named no target. */
function chooseKept(facts: SpaceFacts, range: RevisionRange): number {
  const { evidence } = facts;
  const usual = revisionsToKeep(evidence);
  const readable = range.newest - range.oldest;
  // A second run finds the history that the first run kept. Under NOSPACE, the sizes do not show that compaction yet.
  const isSecondRun = readable >= usual && readable <= usual + testWriteRevisions;
  if (isSecondRun && (hasAlarm(evidence, 'NOSPACE') || !isNearlyFull(evidence))) {
    return usual;
  }
  // If the usual history would itself be large, only a tenth of the readable history stays.
  const keptShare = usual >= readable ? 1 : usual / readable;
  return isLarge(facts, keptShare) ? Math.min(usual, tenthOf(range)) : usual;
}

/** Estimates whether a share of the history takes much of the database. */
function isLarge({ evidence, liveBytes }: SpaceFacts, share: number): boolean {
  const usedBytes = Math.min(
    ...findRespondingMembers(evidence).map(({ status }) => status.dbSizeInUse ?? status.dbSize),
  );
  const largeBytes = usedBytes * largePart;
  // In a nearly full database, all data counts as history, and no gain is too small.
  if (hasAlarm(evidence, 'NOSPACE') || isNearlyFull(evidence)) {
    return usedBytes * share >= largeBytes;
  }
  const historyBytes = liveBytes === undefined ? usedBytes : usedBytes - liveBytes / mostlyLivePart;
  return historyBytes * share >= Math.max(worthwhileBytes, largeBytes);
}

const isNearlyFull = (evidence: ClusterEvidence): boolean =>
  findRespondingMembers(evidence)
    .map(measureKnownUse)
    .some((use) => use !== undefined && use.ratio >= nearlyFullPart);
