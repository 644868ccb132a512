/** Compares the data of the members on a host with several, whether they run or not. */

import { chooseMember, chooseSide, hasNoKeys, type Side } from '../../../etcd/identity/choose-side.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findLocal, findMemberOnHost, hasSeveralLocal, listLocalViews } from '../host/own-member.js';
import { describeOwnSide, hasNoWrites } from './own-data.js';

/** Local members whose data belongs to one history. */
export interface DataSide {
  /** The view of its member with the newest data. Damaged data counts last. */
  readonly newest: ClusterEvidence;
  readonly views: readonly ClusterEvidence[];
}

/** Undefined if this host's member has no data, or if its data was not read. */
export function describeLocalData(view: ClusterEvidence): Side | undefined {
  const [local, status] = [findLocal(view), findValue(findMemberOnHost(view)?.status)];
  const createdAtMs = local?.comparison?.createdAtMs;
  if (status !== undefined) {
    const isServing = view.quorumRead.known && status.leader !== undefined;
    return { clusterId: status.clusterId, revision: status.revision, isServing, createdAtMs };
  }
  return findValue(local?.stored) && { ...describeOwnSide(view), createdAtMs };
}

const findConflict = (one: ClusterEvidence, other: ClusterEvidence) =>
  findLocal(one)?.comparison?.conflicts.find(({ key }) => key === findLocal(other)?.key);

/** A member without keys next to a member with keys has lost them, so it is on another side. */
function isSameSide(one: ClusterEvidence, other: ClusterEvidence): boolean {
  const [a = {}, b = {}] = [one, other].map(describeLocalData);
  return (
    (a.clusterId === undefined || b.clusterId === undefined || a.clusterId === b.clusterId) &&
    hasNoKeys(a) === hasNoKeys(b) &&
    findConflict(one, other) === undefined
  );
}

/** Leaves out the members without data. Empty on a host with one member. */
export function listDataSides(evidence: ClusterEvidence): readonly DataSide[] {
  const sides: ClusterEvidence[][] = [];
  for (const view of hasSeveralLocal(evidence) ? listLocalViews(evidence).filter(describeLocalData) : []) {
    const side = sides.find((views) => views.every((each) => isSameSide(each, view)));
    if (side === undefined) {
      sides.push([view]);
    } else {
      side.push(view);
    }
  }
  return sides.flatMap((views) => {
    const sound = views.filter((view) => describeLocalData(view)?.mayHaveMore !== true);
    const newest = chooseMember(
      sound.length > 0 ? sound : views,
      (view) => describeLocalData(view)?.revision,
    );
    return newest === undefined ? [] : { newest, views };
  });
}

/** Undefined if each side may have writes that another lacks, so that the operator chooses. */
export function chooseDataSide(sides: readonly DataSide[]): DataSide | undefined {
  const outweighs = ({ newest: one }: DataSide, { newest: other }: DataSide): boolean => {
    const history = findConflict(one, other)?.isDisjoint ? 'disjoint' : 'unknown';
    return chooseSide(describeLocalData(one) ?? {}, describeLocalData(other) ?? {}, history).keep === 'own';
  };
  return sides.find((side) => sides.every((other) => other === side || outweighs(side, other)));
}

/** Returns the view of the local member whose data is to be kept. Undefined if a member's data was not read, or the operator must choose. */
export function findNewestLocal(evidence: ClusterEvidence): ClusterEvidence | undefined {
  const isUnread = listLocalViews(evidence).some((view) => {
    const { stored, start } = findLocal(view) ?? {};
    const isDamaged = start?.causes.some(({ concerns }) => concerns === 'data') === true;
    return stored?.known === false && !isDamaged && describeLocalData(view) === undefined;
  });
  return isUnread ? undefined : chooseDataSide(listDataSides(evidence))?.newest;
}

/** True if this host's member has keys, and local members that serve have another history. */
export const contradictsServing = (view: ClusterEvidence): boolean =>
  listLocalViews(view).some(
    (other) => findConflict(view, other) !== undefined && describeLocalData(other)?.isServing === true,
  ) && !hasNoWrites(view);
