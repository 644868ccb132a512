/**
 * Decides which of two sides has the data to continue with. A side is a running cluster, a member or a data directory.
 * Neither an id nor a revision decides that alone: a new member can derive another id, and a restore can lower the revision.
 */

import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';

/** Leave out each part that was not read. */
export interface Side {
  readonly clusterId?: bigint | undefined;
  readonly revision?: number | undefined;
  /** True if it may have writes after `revision`, as a damaged database may. */
  readonly mayHaveMore?: boolean | undefined;
  /** The wall time of its last write, in milliseconds. */
  readonly writtenAtMs?: number | undefined;
  /** The wall time at which its database was created, in milliseconds. Only comparable on one host. */
  readonly createdAtMs?: number | undefined;
  readonly hadLeader?: boolean | undefined;
  /** True if a quorum serves it now. */
  readonly isServing?: boolean | undefined;
  /** True if it has the long-lived keys of the other side, with the same values. */
  readonly hasKeysOfOther?: boolean | undefined;
}

/** `same`: both follow one Raft log. `disjoint`: a comparison of their keys found no common past. */
type History = 'same' | 'disjoint' | 'unknown';

/** A new cluster is at revision 1 until its first write. */
export const hasNoKeys = ({ revision, mayHaveMore }: Side): boolean => revision === 1 && !mayHaveMore;

/** Revisions that a cluster may seem to be behind, because a member that lags may respond. */
const revisionSlack = 1_000;

export const isFarBelow = (revision: number, seen: number): boolean => revision + revisionSlack < seen;

export interface SideChoice {
  /** `either`: both have the same keys. `undecided`: each may have writes that the other lacks, so the operator chooses. */
  readonly keep: 'own' | 'other' | 'either' | 'undecided';
  /** Only `no-keys` and `same-log` prove that no key is lost. The other rules show which side has replaced the other. */
  readonly basis?: (typeof rules)[number][0];
}

/** Returns true if `one` is to be kept in place of `other`. No rule holds in both directions. */
type Rule = (one: Side, other: Side, history: History) => boolean;

/** The first rule that holds for either side decides. */
const rules = [
  ['no-keys', replacesEmptySide],
  ['same-log', isAheadInSameLog],
  ['copy', isLaterCopy],
  ['started-empty', predatesEmptyStart],
  ['rescue', isNewerRescue],
  ['last-write', hasLastWrite],
] as const satisfies readonly (readonly [string, Rule])[];

export function chooseSide(own: Side, other: Side, history: History = 'unknown'): SideChoice {
  for (const [basis, holds] of rules) {
    if (holds(own, other, history)) {
      return { keep: 'own', basis };
    }
    if (holds(other, own, history)) {
      return { keep: 'other', basis };
    }
  }
  return { keep: haveSameKeys(own, other, history) ? 'either' : 'undecided' };
}

/** Giving up a side without keys loses nothing. */
function replacesEmptySide(one: Side, other: Side): boolean {
  if (!hasNoKeys(other)) {
    return false;
  }
  if (!hasNoKeys(one)) {
    return true;
  }
  // Both are empty. A side that serves is kept, and otherwise a side that never had a leader is given up.
  if (one.isServing || other.isServing) {
    return !other.isServing;
  }
  return other.hadLeader === false && one.hadLeader !== false;
}

/** In one Raft log, the side with the higher revision has every write of the other side. */
function isAheadInSameLog(one: Side, other: Side, history: History): boolean {
  return history === 'same' && compare(one.revision, other.revision) === 'above';
}

/** A copy of the keys can have a lower revision than its source, so the revisions are not compared. */
function isLaterCopy(one: Side, other: Side): boolean {
  return one.hasKeysOfOther === true && wasUsedLater(one, other);
}

/** Without a common past, the side with the lower revision is taken for a member that lost its data and started empty. */
function predatesEmptyStart(one: Side, other: Side, history: History): boolean {
  // A rescue was made on purpose, and from data.
  if (history !== 'disjoint' || findRescueSource(other) !== 'not-rescued') {
    return false;
  }
  // If `one` was created later, it may itself have started empty, and passed the revision of a small cluster.
  if (compare(one.createdAtMs, other.createdAtMs) === 'above') {
    return false;
  }
  return compare(one.revision, other.revision) === 'above';
}

/** An operator has made a rescued cluster to replace the old cluster. A known history outweighs that. */
function isNewerRescue(one: Side, other: Side, history: History): boolean {
  const [source, otherSource] = [findRescueSource(one), findRescueSource(other)];
  if (history !== 'unknown' || source === 'not-rescued') {
    return false;
  }
  if (otherSource === 'not-rescued') {
    return true;
  }
  // Both are rescues. The rescue of the newer data is kept or, for the same data, the rescue that was used later.
  return source === otherSource ? wasUsedLater(one, other) : source > otherSource;
}

/** The revision and the time of the last write must both be known, and must not point to different sides. */
function hasLastWrite(one: Side, other: Side): boolean {
  // A side that serves can take a write at any moment.
  if (other.isServing) {
    return false;
  }
  const orders = [compare(one.revision, other.revision), compare(one.writtenAtMs, other.writtenAtMs)];
  return orders.includes('above') && !orders.includes('below') && !orders.includes('unknown');
}

function haveSameKeys(one: Side, other: Side, history: History): boolean {
  if (hasNoKeys(one) && hasNoKeys(other)) {
    return true;
  }
  if (compare(one.revision, other.revision) !== 'equal') {
    return false;
  }
  // Two logs can reach the same revision by different writes.
  return history === 'same' || compare(one.writtenAtMs, other.writtenAtMs) === 'equal';
}

/** A side that serves is in use now, so no side was used later. */
function wasUsedLater(one: Side, other: Side): boolean {
  if (other.isServing) {
    return false;
  }
  return one.isServing === true || compare(one.writtenAtMs, other.writtenAtMs) === 'above';
}

/** Returns the revision of the data that a rescue has made this side from. Revisions begin at 1, so 0 is no source. */
const findRescueSource = ({ clusterId }: Side): number | 'not-rescued' =>
  findRescuedRevision(clusterId) || 'not-rescued';

function compare(
  one: number | undefined,
  other: number | undefined,
): 'above' | 'equal' | 'below' | 'unknown' {
  if (one === undefined || other === undefined) {
    return 'unknown';
  }
  if (one === other) {
    return 'equal';
  }
  return one > other ? 'above' : 'below';
}

/** Finds the member of one cluster with the newest data. Of members with the same data, the first is returned. */
export const chooseMember = <T>(members: readonly T[], revisionOf: (member: T) => number | undefined) =>
  members.find((one) => !members.some((other) => isAhead(revisionOf(other), revisionOf(one))));

/** Compares the revisions of two members of one cluster. A known revision is ahead of an unknown revision. */
export function isAhead(own: number | undefined, other: number | undefined): boolean {
  if (!isKnownRevision(own)) {
    return false;
  }
  return !isKnownRevision(other) || own > other;
}

/** Revisions begin at 1, so a response with 0 has no revision. */
const isKnownRevision = (revision: number | undefined): revision is number =>
  revision !== undefined && revision > 0;
