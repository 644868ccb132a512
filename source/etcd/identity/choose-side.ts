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

/** Returns true if `one` is to be kept in place of `other`. */
type Rule = (one: Side, other: Side, history: History) => boolean;

export const hasNoKeys = ({ revision, mayHaveMore }: Side): boolean => revision === 1 && !mayHaveMore;

/** Revisions that a cluster may seem to be behind, because a member that lags may respond. */
const revisionSlack = 1_000;

export const isFarBelow = (revision: number, seen: number): boolean => revision + revisionSlack < seen;

const isAbove = (one: number | undefined, other: number | undefined): boolean =>
  one !== undefined && other !== undefined && one > other;

const rescuedAt = ({ clusterId }: Side): number => findRescuedRevision(clusterId) ?? 0;

const isLater = (one: Side, other: Side): boolean =>
  !other.isServing && (one.isServing === true || isAbove(one.writtenAtMs, other.writtenAtMs));

const isAsRecent = (one: Side, other: Side): boolean =>
  (one.revision ?? -1) >= (other.revision ?? Infinity) &&
  (one.writtenAtMs ?? -1) >= (other.writtenAtMs ?? Infinity);

const rankUse = ({ isServing, hadLeader }: Side): number => (isServing ? 2 : Number(hadLeader !== false));

/** The first rule that holds for either side decides. No rule holds for both sides. */
const rules = [
  ['no-keys', (one, other) => hasNoKeys(other) && (!hasNoKeys(one) || rankUse(one) > rankUse(other))],
  ['same-log', (one, other, history) => history === 'same' && isAbove(one.revision, other.revision)],
  ['copy', (one, other) => one.hasKeysOfOther === true && isLater(one, other)],
  [
    'started-empty',
    (one, other, history) =>
      history === 'disjoint' &&
      rescuedAt(other) === 0 &&
      isAbove(one.revision, other.revision) &&
      // A cluster that has started empty soon passes the revision of a small cluster.
      !isAbove(one.createdAtMs, other.createdAtMs),
  ],
  [
    'rescue',
    (one, other, history) =>
      history === 'unknown' &&
      rescuedAt(one) > 0 &&
      (rescuedAt(one) === rescuedAt(other) ? isLater(one, other) : rescuedAt(one) > rescuedAt(other)),
  ],
  ['last-write', (one, other) => !other.isServing && isAsRecent(one, other) && !isAsRecent(other, one)],
] as const satisfies readonly (readonly [string, Rule])[];

export interface SideChoice {
  /** `either`: both have the same keys. `undecided`: each may have writes that the other lacks, so the operator chooses. */
  readonly keep: 'own' | 'other' | 'either' | 'undecided';
  /** Only `no-keys` and `same-log` prove that no key is lost. The other rules show which side has replaced the other. */
  readonly basis?: (typeof rules)[number][0];
}

export function chooseSide(own: Side, other: Side, history: History = 'unknown'): SideChoice {
  for (const [basis, holds] of rules) {
    const isOwn = holds(own, other, history);
    if (isOwn || holds(other, own, history)) {
      return { keep: isOwn ? 'own' : 'other', basis };
    }
  }
  const isLevel =
    history === 'same'
      ? own.revision !== undefined && own.revision === other.revision
      : isAsRecent(own, other) && isAsRecent(other, own);
  return { keep: isLevel || (hasNoKeys(own) && hasNoKeys(other)) ? 'either' : 'undecided' };
}

/** Finds the member of one cluster with the newest data. Of members with the same data, the first is returned. */
export const chooseMember = <T>(members: readonly T[], revisionOf: (member: T) => number | undefined) =>
  members.find((one) => !members.some((other) => isAhead(revisionOf(other), revisionOf(one))));

/** Compares two members of one cluster. A member whose revision is unknown or 0 is behind every other member. */
export const isAhead = (own: number | undefined, other: number | undefined): boolean =>
  Boolean(own) && (!other || chooseSide({ revision: own }, { revision: other }, 'same').keep === 'own');
