/** The sides of a split brain, for the finding about it and for `recover`. */

import { formatList } from '../../../base/text/format-list.js';
import { formatCount, formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { isOfOtherCluster } from '../cluster/member-state.js';
import { findRespondingMembers, findVoters, quorumSize } from '../cluster/responding-members.js';
import type { ClusterSide, Fork, KeySummary, Rival, SideWrites } from './evidence.js';

/** Two or more clusters that accept writes, of which only the operator can choose one. */
export interface SplitBrain {
  readonly own: ClusterSide;
  readonly rivals: readonly Rival[];
}

export function findSplitBrain({ split }: ClusterEvidence): SplitBrain | undefined {
  const rivals = split?.rivals.filter(({ hasQuorum, wiped }) => hasQuorum && wiped === undefined) ?? [];
  return split?.own?.hasQuorum === true && rivals.length > 0 ? { own: split.own, rivals } : undefined;
}

export const isClusterResponding = (evidence: ClusterEvidence): boolean =>
  evidence.membership.known && findRespondingMembers(evidence).length > 0;

/** Finds a quorum that this host's data does not belong to, and that was seen only at its peer ports. */
export const findRivalOfData = ({ split }: ClusterEvidence): Rival | undefined =>
  split?.own === undefined ? split?.rivals[0] : undefined;

export const describeRunning = (side: ClusterSide): string =>
  `${nameSide(side)} ${side.running.length === 1 ? 'runs' : 'run'}`;

/** Finds the cluster that still has the data, if the probed cluster has started without it. */
export function findSurvivingSide({ split }: ClusterEvidence): Rival | undefined {
  const sides = split?.rivals.filter(({ wiped }) => wiped === 'own') ?? [];
  return sides.find(({ hasQuorum }) => hasQuorum) ?? sides[0];
}

/**
 * Lists the members that may belong to a second cluster. If both clusters have the same id, the only sign is a second
 * leader.
 */
export function listSplitCandidates(evidence: ClusterEvidence): readonly MemberEvidence[] {
  const leaders = new Set(findRespondingMembers(evidence).flatMap(({ status }) => status.leader ?? []));
  return evidence.members.filter((member) =>
    member.status.known ? leaders.size > 1 : isOfOtherCluster(member),
  );
}

const markAsOtherSide = (member: MemberEvidence): MemberEvidence => ({
  ...member,
  status: { known: false, why: { reason: 'other-cluster', message: 'it runs as another cluster' } },
});

/** Drops the status of members that have another leader than the majority, as after `--force-new-cluster`. */
export function omitSecededMembers(evidence: ClusterEvidence): ClusterEvidence {
  const leaderOf = ({ status }: MemberEvidence) => (status.known ? status.value.leader : undefined);
  const voters = findVoters(evidence);
  const [leader] =
    [...Map.groupBy(voters, leaderOf)].find(([, { length }]) => length >= quorumSize(voters.length)) ?? [];
  const hasSeceded = (member: MemberEvidence): boolean =>
    leader !== undefined && !member.isLearner && (leaderOf(member) ?? leader) !== leader;
  return {
    ...evidence,
    members: evidence.members.map((member) => (hasSeceded(member) ? markAsOtherSide(member) : member)),
  };
}

/**
 * Removes the other sides of a split brain from the evidence. The rules assume one cluster, and would advise replacing
 * those members.
 */
export function omitOtherSides(evidence: ClusterEvidence): ClusterEvidence {
  const rivals = findSplitBrain(evidence)?.rivals;
  if (rivals === undefined) {
    return evidence;
  }
  const urls = rivals.flatMap(({ running }) => running.map(({ peerUrl }) => peerUrl));
  return {
    ...evidence,
    members: evidence.members.map((member) =>
      member.peerUrls.some((url) => urls.includes(url)) ? markAsOtherSide(member) : member,
    ),
    otherClusters: evidence.otherClusters.filter(
      (other) => !rivals.some(({ clusterId }) => clusterId === other.clusterId),
    ),
    isUndecided: false,
    strangers: [],
    revisionConflict: [],
    dataCheck: undefined,
    seenBefore: undefined,
  };
}

export const listNames = ({ running }: Pick<ClusterSide, 'running'>): readonly string[] =>
  running.map(({ name }) => safeText(name));

export const nameSide = (side: Pick<ClusterSide, 'running'>): string => formatList(listNames(side));

/** Returns a sentence about the fork, and one about each side. */
export function describeSides({ own, rivals }: SplitBrain): readonly string[] {
  const sentences = rivals.flatMap((rival) => {
    const { fork } = rival;
    return 'reason' in fork
      ? [
          `the writes since the fork are unknown: ${dropPeriod(safeText(fork.reason))}`,
          describeSide(own),
          describeSide(rival),
        ]
      : [
          describeFork(fork),
          `${describeSide(own)} ${describeWrites(fork.own, fork)}`,
          `${describeSide(rival)} ${describeWrites(fork.rival, fork)}`,
        ];
  });
  return [...new Set(sentences)];
}

function describeFork({ revision, isComplete }: Fork): string {
  const fork =
    revision === undefined
      ? 'no common write was found'
      : `the last known common revision is ${formatNumber(revision)}`;
  return isComplete ? fork : `${fork}, but only the first keys were compared`;
}

export function describeSide(side: ClusterSide): string {
  const revision = side.revision === undefined ? '' : `, revision ${formatNumber(side.revision)}`;
  return `${nameSide(side)} (cluster ${hexId(side.clusterId)}${revision})`;
}

function describeWrites({ written, deleted }: SideWrites, { isComplete, revision }: Fork): string {
  const describe = (verb: string, { count, examples }: KeySummary): readonly string[] => {
    const names =
      examples.length === 0 ? '' : ` (${examples.join(', ')}${count > examples.length ? ', …' : ''})`;
    return count === 0
      ? []
      : [`${verb} ${isComplete ? '' : 'at least '}${formatCount(count, 'key')}${names}`];
  };
  const changes = [...describe('wrote', written), ...describe('deleted', deleted)].join(' and ');
  const nothing = isComplete ? 'changed no key' : 'changed none of these keys';
  return `${revision === undefined ? '' : 'then '}${changes || nothing}`;
}

/** Returns the evidence without names of keys, which a support report must not have. */
export function omitKeyNames(evidence: ClusterEvidence): ClusterEvidence {
  const { split } = evidence;
  const omit = ({ written, deleted }: SideWrites): SideWrites => ({
    written: { ...written, examples: [] },
    deleted: { ...deleted, examples: [] },
  });
  const rivals = (split?.rivals ?? []).map(({ fork, ...rival }) => ({
    ...rival,
    fork: 'reason' in fork ? fork : { ...fork, own: omit(fork.own), rival: omit(fork.rival) },
  }));
  return { ...evidence, split: split && { ...split, rivals } };
}
