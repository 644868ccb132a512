/**
 * Decides whether two sets of data belong to the same cluster. A cluster id cannot decide that: etcd derives
 * it from peer URLs and a token, so clusters with the same flags are twins with one id, a restore usually
 * keeps the id, and a rescue changes it. History decides where the samples overlap. Rescues, ids and members
 * decide the rest.
 */

import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { formatNumber } from '../../base/text/quantities.js';
import {
  compareMembers,
  type MemberIdentity,
  type MemberOverlap,
  type Membership,
} from './compare-members.js';
import { compareHistories, type HistoryOverlap, type HistorySample } from './history-sample.js';

/** Leave out each part that was not read. */
export interface ClusterIdentity extends Membership {
  /** A snapshot has none, unless its file name has it. */
  readonly clusterId?: bigint | undefined;
  readonly revision?: number | undefined;
  readonly history?: HistorySample | undefined;
}

export interface Rescue {
  readonly clusterId: bigint;
  /** The revision of its source, before any bump. */
  readonly revision: number;
  /** The revision with which the new cluster begins, after any bump. Records before 0.6.0 lack it. */
  readonly firstRevision?: number | undefined;
  /** The cluster whose data it continues. */
  readonly previous: {
    readonly clusterId: bigint | undefined;
    readonly members: readonly MemberIdentity[];
  };
  /** The working members that `repair --from` has removed beforehand, and that `previous` therefore lacks. */
  readonly removed?: readonly { readonly name: string; readonly peerUrls: readonly string[] }[] | undefined;
  /** Wall time in milliseconds. */
  readonly atMs: number;
}

/** Finds the rescue that has made this data, if the data has taken no write since. It then still equals its source. */
export const findUnusedRescue = (
  data: Pick<ClusterIdentity, 'clusterId' | 'revision'>,
  rescues: readonly Rescue[],
): Rescue | undefined =>
  rescues.find(
    ({ clusterId, firstRevision }) =>
      clusterId === data.clusterId && firstRevision !== undefined && firstRevision === data.revision,
  );

export interface Comparison {
  /**
   * - `same`: `later` is the cluster of `earlier`, at the same revision or a higher one.
   * - `ancestor`: `later` continues the data of `earlier` under other ids, as after a rescue.
   * - `diverged`: `earlier` has writes that `later` lacks. They have a common past, unless `mayBeTwin` is set.
   * - `unrelated`: they are two clusters, and no common past was found.
   * - `unknown`: the parts that were read do not decide it.
   */
  readonly relation: 'same' | 'ancestor' | 'diverged' | 'unrelated' | 'unknown';
  /** A clause about both, such as "their histories differ at revision 7". It has no text from a cluster. */
  readonly reason: string;
  /** Set if a rescue separates them: the last revision that both can have in common. */
  readonly rescuedRevision?: number;
  /** Set for `diverged` if both have written since the fork: the lowest revision at which a difference was found. */
  readonly conflictRevision?: number;
  /** True if no equal write supports the relation. A twin can have the same ids, and create the same keys in the same order. */
  readonly mayBeTwin?: boolean;
}

interface Evidence extends HistoryOverlap, MemberOverlap {
  /** The cluster ids are equal or, if either is unknown, a member id is equal. */
  readonly hasSameId: boolean;
}

const noHistory: HistorySample = { puts: [], listings: [], spans: [] };

/**
 * Samples can prove a difference, but can also miss a difference: `same` and `ancestor` do not say that all
 * keys were compared.
 * @param earlier a backup, or the side that was not rescued
 * @param rescues this host's record. Without a record, a rescue is recognized by the id of `later`
 */
export function compareClusters(
  earlier: ClusterIdentity,
  later: ClusterIdentity,
  rescues: readonly Rescue[],
): Comparison {
  const evidence: Evidence = {
    ...compareHistories(earlier.history ?? noHistory, later.history ?? noHistory),
    ...compareMembers(earlier, later),
    hasSameId: haveSameId(earlier, later),
  };
  const rescuedRevision = findRescueBetween(earlier, later, rescues, evidence);
  if (evidence.conflictRevision !== undefined) {
    return judgeConflict(evidence.conflictRevision, rescuedRevision, evidence);
  }
  if (rescuedRevision !== undefined) {
    return compareAcrossRescue(earlier, rescuedRevision);
  }
  // Twins can create the same keys in the same order, so an equal creation counts only with ids that not every host has.
  const hasTellingCreation = evidence.sharesCreation && evidence.hasSameId && !evidence.isGeneric;
  if (evidence.sharedRevision !== undefined || hasTellingCreation) {
    return compareWithCommonPast(earlier, later, evidence);
  }
  // The histories neither agree nor conflict, so only ids and members are left.
  return evidence.hasSameId
    ? compareEqualIds(earlier, later, evidence)
    : compareOtherIds(earlier, later, evidence);
}

/** Histories that conflict have forked if anything shows a common past. Otherwise they are of two clusters. */
function judgeConflict(
  conflictRevision: number,
  rescuedRevision: number | undefined,
  { sharedRevision, sharesCreation }: Evidence,
): Comparison {
  const differ = `their histories differ at revision ${formatNumber(conflictRevision)}`;
  const isAfterRescue = rescuedRevision !== undefined && conflictRevision > rescuedRevision;
  if (!sharesCreation && !isAfterRescue) {
    return { relation: 'unrelated', reason: `${differ}, and no common past was found` };
  }
  return {
    ...describeDivergence(differ, sharedRevision),
    conflictRevision,
    ...(rescuedRevision !== undefined && { rescuedRevision }),
  };
}

function describeDivergence(difference: string, sharedRevision: number | undefined): Comparison {
  if (sharedRevision === undefined) {
    const reason = `${difference}, and no write was found that both have`;
    return { relation: 'diverged', reason, mayBeTwin: true };
  }
  return { relation: 'diverged', reason: `they have a common past, but ${difference}` };
}

const haveSameId = (one: ClusterIdentity, other: ClusterIdentity): boolean =>
  one.clusterId === undefined || other.clusterId === undefined
    ? compareMembers(one, other).sharesId
    : one.clusterId === other.clusterId;

/** Returns the last revision that both can have in common, or undefined if no rescue is known to separate them. */
function findRescueBetween(
  earlier: ClusterIdentity,
  later: ClusterIdentity,
  rescues: readonly Rescue[],
  evidence: Evidence,
): number | undefined {
  // Every rescue changes the ids.
  if (evidence.hasSameId) {
    return undefined;
  }
  const recorded = followRescues(earlier, later, rescues) ?? followRescues(later, earlier, rescues);
  return recorded ?? inferRescue(earlier, later, evidence);
}

/**
 * Follows the recorded rescues from `result` back to `source`.
 * @returns the highest revision of `source` that they have carried into `result`, or undefined if they do not lead there
 */
function followRescues(
  source: ClusterIdentity,
  result: ClusterIdentity,
  rescues: readonly Rescue[],
): number | undefined {
  const rescue = rescues.find(({ clusterId }) => clusterId === result.clusterId);
  if (rescue === undefined) {
    return undefined;
  }
  if (haveSameId(source, rescue.previous)) {
    return rescue.revision;
  }
  const otherRescues = rescues.filter((each) => each !== rescue);
  const carriedBefore = followRescues(source, rescue.previous, otherRescues);
  return carriedBefore === undefined ? undefined : Math.min(carriedBefore, rescue.revision);
}

/** Other hosts and earlier releases have no record. The id says at which revision a cluster was rescued, but not from which cluster. */
function inferRescue(
  earlier: ClusterIdentity,
  later: ClusterIdentity,
  { sharedRevision, sharesPeerUrl, isGeneric }: Evidence,
): number | undefined {
  const rescuedRevision = findRescuedRevision(later.clusterId);
  if (rescuedRevision === undefined) {
    return undefined;
  }
  // Without a common write, only a peer URL that not every host has can link the two.
  if (sharedRevision === undefined) {
    return sharesPeerUrl && !isGeneric ? rescuedRevision : undefined;
  }
  // A snapshot without a cluster id may be of the rescued cluster itself, with members that were replaced since.
  const mayBeAfterRescue = earlier.clusterId === undefined && sharedRevision > rescuedRevision;
  return mayBeAfterRescue ? undefined : rescuedRevision;
}

function compareAcrossRescue({ revision }: ClusterIdentity, rescuedRevision: number): Comparison {
  const rescue = `a rescue continued the data of revision ${formatNumber(rescuedRevision)}`;
  if (revision === undefined) {
    return {
      relation: 'unknown',
      reason: `${rescue}, but the revision of the other side was not read`,
      rescuedRevision,
    };
  }
  if (revision <= rescuedRevision) {
    return { relation: 'ancestor', reason: rescue, rescuedRevision };
  }
  const reason = `${rescue}, and only one side has the later writes up to revision ${formatNumber(revision)}`;
  return { relation: 'diverged', reason, rescuedRevision };
}

/** Revisions only grow, so a lower revision of `later` means lost writes. Undefined unless both were read, and show that. */
function findRevisionDrop({ revision: from }: ClusterIdentity, { revision: to }: ClusterIdentity) {
  return from !== undefined && to !== undefined && from > to ? { from, to } : undefined;
}

function compareWithCommonPast(
  earlier: ClusterIdentity,
  later: ClusterIdentity,
  { sharedRevision, hasSameId }: Evidence,
): Comparison {
  const drop = findRevisionDrop(earlier, later);
  if (drop !== undefined) {
    const difference = `the revision went back from ${formatNumber(drop.from)} to ${formatNumber(drop.to)}`;
    return describeDivergence(difference, sharedRevision);
  }
  if (sharedRevision === undefined) {
    return {
      relation: 'same',
      reason: 'their ids and the creation revision of a key agree, but no write was found that both have',
      mayBeTwin: true,
    };
  }
  return hasSameId
    ? { relation: 'same', reason: 'their ids and the samples of their histories agree' }
    : { relation: 'ancestor', reason: 'the samples of their histories agree, although their ids differ' };
}

function compareEqualIds(
  earlier: ClusterIdentity,
  later: ClusterIdentity,
  { isGeneric }: Evidence,
): Comparison {
  const unknown = (doubt: string): Comparison => ({
    relation: 'unknown',
    reason: `their ids agree, but ${doubt}`,
  });
  if (earlier.revision === 1) {
    return { relation: 'same', reason: 'their ids agree, and nothing had been written yet' };
  }
  if (findRevisionDrop(earlier, later) !== undefined) {
    return unknown('the revision went back');
  }
  if (earlier.history !== undefined && later.history !== undefined) {
    return unknown('the samples of their histories have no write in common');
  }
  return isGeneric
    ? unknown('all clusters with the same flags have these ids, and the histories were not compared')
    : { relation: 'same', reason: 'their ids agree; the histories were not compared' };
}

function compareOtherIds(earlier: ClusterIdentity, later: ClusterIdentity, evidence: Evidence): Comparison {
  const { isKnown, sharesPeerUrl, sharesName, sharesCreation } = evidence;
  if (!isKnown || sharesPeerUrl || sharesName || sharesCreation) {
    return { relation: 'unknown', reason: 'no id or write was found that both have' };
  }
  // All members may have been replaced, which keeps the cluster id, or readdressed during a rescue.
  const areTwo =
    earlier.clusterId !== undefined &&
    later.clusterId !== undefined &&
    findRescuedRevision(later.clusterId) === undefined;
  return areTwo
    ? { relation: 'unrelated', reason: 'they have different cluster ids and no member in common' }
    : { relation: 'unknown', reason: 'no member or write was found that both have' };
}
