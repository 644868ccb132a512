/** Works out the state of this host's member while it does not serve, and whether it may be started. */

import { formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { isAhead } from '../../../etcd/identity/choose-side.js';
import type { ManifestProof } from '../../../host/last-run/last-run.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import { isDefragmenting } from '../cluster/defragmentation.js';
import type { ClusterEvidence, LocalInstallation, MemberEvidence } from '../cluster/evidence.js';
import { isInState, isLost } from '../cluster/member-state.js';
import { findVoters, newestRevision } from '../cluster/responding-members.js';
import { contradictsServing } from '../data-directories/local-data.js';
import { hasNoWrites } from '../data-directories/own-data.js';
import { findRivalOfData } from '../split-brain/sides.js';
import { isOutOfConnections, needsReplacementData, type StartCause } from '../start/cause.js';
import { judgeMemberPast, type MemberPast } from '../start/member-past.js';
import { type DataState, selectCauses } from '../start/select-causes.js';
import { findHostEtcd, findLocal, findMemberOnHost, hasSeveralLocal } from './own-member.js';

export interface DownMember {
  readonly etcd: HostEtcd;
  /** Undefined when the cluster does not list it. */
  readonly member: MemberEvidence | undefined;
  readonly data: DataState;
  /** Set if it has no data, or only the data of a failed first start. */
  readonly past?: MemberPast | undefined;
  /** The reasons why it does not serve. Empty when no reason is known. */
  readonly causes: readonly StartCause[];
  /** True when its client port accepts connections: the process runs, or is frozen. */
  readonly isRunning: boolean;
  /**
   * Whether its manifest is the one that ran last. Only set if the manifest was moved out of the kubelet's directory.
   */
  readonly manifestProof?: ManifestProof | undefined;
}

/** Returns undefined when this host's member responds or may be healthy, and when its data directory is not known. */
export function findDownMember(evidence: ClusterEvidence): DownMember | undefined {
  const [etcd, member] = [findHostEtcd(evidence), findMemberOnHost(evidence)];
  const { stored, isListening = false } = findLocal(evidence) ?? {};
  if (etcd?.dataDirectory === undefined || stored === undefined) {
    return undefined;
  }
  const data = classifyData(evidence, member);
  // This host's files may name a member that is listed in another way, for example by a DNS name.
  const isDown =
    member === undefined
      ? !isListening || data === 'other-cluster' || data === 'unlisted'
      : isLost(member) || isUnprobedAndClosed(evidence, member);
  if (!isDown) {
    return undefined;
  }
  // A member that defragments has started, whatever older lines of its log say.
  const causes = isDefragmenting(evidence)
    ? []
    : selectCauses(evidence, data, () => describeData(evidence, { etcd, data }));
  // The kernel drops new connections once the backlog is full.
  const isRunning = isListening || causes.some(isOutOfConnections);
  return {
    etcd,
    member,
    data,
    past: judgeMemberPast(evidence),
    causes,
    isRunning,
    manifestProof: findLocal(evidence)?.start?.manifestProof,
  };
}

/** True if a join gives the member the data that it cannot get by a start. */
export const needsClusterData = (down: DownMember | undefined): boolean =>
  down?.causes.some(
    (cause) => needsReplacementData(cause) || (cause.id === 'member-list' && down.data === 'empty'),
  ) === true;

/** True if the cluster does not list the member. Without data, a retired member looks like a new member. */
export const mayBeRetired = (down: DownMember | undefined): boolean =>
  down !== undefined && down.member === undefined;

/** True if the cluster has removed the member, and nobody has added it again. */
export const isRemoved = (down: DownMember | undefined): boolean =>
  mayBeRetired(down) && down?.data === 'unlisted';

export const isDamaged = (down: DownMember | undefined): boolean =>
  down?.causes.some(({ concerns }) => concerns === 'data') === true;

/** These faults show only when etcd runs. `rejoin` finds the files intact, and so needs this flag. */
export const listRejoinFlags = (down: DownMember | undefined): readonly string[] =>
  down?.causes.some(({ id }) => ['lost-entries', 'inconsistent-data', 'downgrade-enabled'].includes(id))
    ? ['--allow-intact-data']
    : [];

/**
 * True if the members are known from the member list or the data directory. A configuration is not enough, because on
 * kubeadm's first master it names no other member.
 */
export function isListComplete(evidence: ClusterEvidence): boolean {
  const { knownFrom, members, installations = [] } = evidence;
  const listed = members.flatMap(({ peerUrls }) => peerUrls);
  // The list comes from the first local member, whose data may be lost.
  const isConfirmed = ({ stored }: LocalInstallation): boolean => {
    const known = findValue(stored)?.members ?? [];
    return known.length === members.length && known.every(({ peerUrls }) => sharesUrl(peerUrls, listed));
  };
  return (
    knownFrom.includes('cluster') || knownFrom.includes('data') || installations.slice(1).some(isConfirmed)
  );
}

/** True when it is certain that the cluster has no other voting member. */
export function isAlone(evidence: ClusterEvidence, { member }: DownMember): boolean {
  return isListComplete(evidence) && findVoters(evidence).every((voter) => voter === member);
}

/** True for a member that was not probed, because its advertised URL is outdated, and whose own port is closed. */
const isUnprobedAndClosed = (evidence: ClusterEvidence, member: MemberEvidence): boolean =>
  isInState(member, 'not-asked') &&
  evidence.host?.isSource === true &&
  findLocal(evidence)?.isListening === false;

function classifyData(evidence: ClusterEvidence, member: MemberEvidence | undefined): DataState {
  const { membership, members, clusterId } = evidence;
  const local = findLocal(evidence);
  if (local?.stored?.known !== true) {
    return 'unreadable';
  }
  const stored = local?.stored.value;
  if (stored === undefined) {
    return 'empty';
  }
  if (!membership.known) {
    return 'intact';
  }
  if (stored.clusterId !== undefined && stored.clusterId !== clusterId) {
    return 'other-cluster';
  }
  const memberId = stored.memberId ?? member?.id;
  if (!members.some(({ id }) => id === memberId)) {
    return 'unlisted';
  }
  // A member that runs may have applied more since the others were asked.
  const hasLaterWrites =
    evidence.quorumRead.known &&
    local?.isListening === false &&
    isAhead(stored.revision, newestRevision(evidence));
  return hasLaterWrites || contradictsServing(evidence) ? 'ahead' : 'intact';
}

export function describeData(evidence: ClusterEvidence, down: Pick<DownMember, 'etcd' | 'data'>): string {
  const { clusterId = 0n } = evidence;
  const local = findLocal(evidence);
  const directory = safeText(down.etcd.dataDirectory ?? '');
  const stored = findValue(local?.stored);
  switch (down.data) {
    case 'intact':
      return `${hasSeveralLocal(evidence) ? 'it' : 'this host'} has its data in ${directory}`;
    case 'ahead':
      return `${directory} on this host has revision ${formatNumber(stored?.revision ?? 0)}, so its data has diverged from the data of the cluster`;
    case 'unreadable':
      return findFailure(local?.stored) ?? '';
    case 'empty': {
      const places = (findValue(local?.newerData) ?? []).map(({ path }) => safeText(path));
      return `${directory} on this host is empty or missing${places.length === 0 ? '' : `, but there is data in ${places.join(', ')}`}`;
    }
    case 'other-cluster':
      return `${directory} on this host ${hasNoWrites(evidence) ? 'has no keys. It ' : ''}belongs to cluster ${hexId(stored?.clusterId ?? 0n)}, and cluster ${hexId(clusterId)} responds`;
    case 'unlisted':
      return `${directory} on this host belongs to ${stored?.memberId === undefined ? 'a member' : `member ${hexId(stored.memberId)}`}, which the cluster does not list`;
  }
}

export const nameOf = ({ member, etcd }: Pick<DownMember, 'member' | 'etcd'>): string =>
  safeText(member?.name || etcd.name || 'the member of this host');

/**
 * True when another cluster responds in place of a member. If it is the result of a recovery, a quorum of the old
 * members would be a second cluster that accepts writes.
 */
export const hasCompetingCluster = (evidence: ClusterEvidence): boolean =>
  (evidence.host?.isSource === true && evidence.otherClusters.length > 0) ||
  findRivalOfData(evidence) !== undefined;
