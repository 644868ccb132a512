/** Finds why a member cannot join. etcd compares `--initial-cluster` with the member list, and does not log the difference. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseInitialCluster, sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findValue } from '../../../host/probe-result.js';
import { fatalMessages } from '../../causes/etcd.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findVoters, namesOf } from '../cluster/responding-members.js';
import { findHostEtcd, findLocal, findMemberOnHost, isManagedCluster } from '../host/own-member.js';
import { listBrokenPaths } from '../peers/broken-paths.js';
import type { OwnCalls } from '../peers/evidence.js';
import { findPeerRow, findPeerTable } from '../peers/responses.js';
import type { StartCause } from './cause.js';
import {
  type Addition,
  findAddition,
  findOtherInitialList,
  haveSameUrls,
  judgeMemberPast,
} from './member-past.js';

export const isSetToJoin = ({ settings }: HostEtcd): boolean =>
  settings?.get('initial-cluster-state') === 'existing';

/** Returns the cause if this host's member was added, has never started, and cannot join with its `--initial-cluster`. */
export function findJoinMismatch(
  evidence: ClusterEvidence,
  causes: readonly StartCause[],
): StartCause | undefined {
  const [etcd, addition] = [findHostEtcd(evidence), findAddition(evidence)];
  if (
    etcd === undefined ||
    addition === undefined ||
    judgeMemberPast(evidence) !== 'added' ||
    isManagedCluster(evidence)
  ) {
    return undefined;
  }
  // `rejoin` works with any settings, but needs a quorum.
  const canRejoin = evidence.quorumRead.known;
  if (!isSetToJoin(etcd)) {
    return canRejoin ? undefined : wrongState;
  }
  const logged = causes.find(({ id }) => id === 'member-list');
  const { size } = parseInitialCluster(etcd);
  // etcd resolves host names before it compares URLs, so without its log only the number of members is certain.
  if (size === 0 || (logged === undefined && size === addition.members.length)) {
    return undefined;
  }
  const { wanted, differences } = compareLists(addition, etcd);
  const isEqual = differences.length === 0;
  return {
    id: 'member-list',
    concerns: 'configuration',
    title: fatalMessages['member-list'].title,
    evidence: isEqual ? 'its log says so, but the lists agree now' : differences,
    details: { kind: 'other-members', listed: wanted, isEqual, hasQuorum: canRejoin },
  };
}

/** True if this host's member is set to join a cluster with a quorum, and only its entry in the member list is missing. */
export function lacksOnlyAddition(evidence: ClusterEvidence): boolean {
  const etcd = findHostEtcd(evidence);
  const isUnlisted = evidence.membership.known && findMemberOnHost(evidence) === undefined;
  if (etcd === undefined || !isUnlisted || !isSetToJoin(etcd) || !evidence.quorumRead.known) {
    return false;
  }
  const own = { id: undefined, name: '', peerUrls: etcd.peerUrls, clientUrls: [], isLearner: true };
  return compareLists({ members: [...evidence.members, own] }, etcd).differences.length === 0;
}

/** etcd derives the cluster id from `--initial-cluster`, so new members with different lists reject each other. */
export function findBootstrapMismatch(evidence: ClusterEvidence): StartCause | undefined {
  const peer = findOtherInitialList(evidence);
  if (
    peer !== undefined &&
    haveSameUrls(peer.members, findValue(findLocal(evidence)?.stored)?.members ?? [])
  ) {
    return {
      id: 'initial-cluster',
      concerns: 'configuration',
      title: 'its first start had another token than the first start of a peer',
      evidence: [
        `${safeText(peer.peerUrls.join())} has the same members with other ids`,
        'neither has had a leader, and this host has no keys',
      ],
      details: { kind: 'other-first-token' },
    };
  }
  const format = (members: Addition['members'] = []): string =>
    safeText(
      members
        .flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`))
        .toSorted()
        .join(),
    );
  return (
    peer && {
      id: 'initial-cluster',
      concerns: 'configuration',
      title: 'its first start had other members than the first start of a peer',
      evidence: [
        `this host has ${format(findValue(findLocal(evidence)?.stored)?.members)}`,
        `${safeText(peer.peerUrls.join())} has ${format(peer.members)}`,
        'this host has no keys',
      ],
      details: { kind: 'other-first-members' },
    }
  );
}

const wrongState: StartCause = {
  id: 'member-list',
  concerns: 'configuration',
  title: 'it was added, but is set to create a new cluster',
  evidence: 'the other members list it as unstarted',
  details: { kind: 'new-cluster-state' },
  isNoFailure: true,
};

/** Returns the value that etcd accepts, and how the present value differs. */
function compareLists({ members }: Pick<Addition, 'members'>, etcd: HostEtcd) {
  const entries = [...parseInitialCluster(etcd)];
  const configured = entries.flatMap(([name, urls]) => urls.map((url) => ({ name, url })));
  const listed = members.flatMap(({ name, peerUrls }) => {
    // A member has no name in the list until it has started.
    const ownName = sharesUrl(peerUrls, etcd.peerUrls) ? etcd.name : undefined;
    const given = entries.find(([, urls]) => sharesUrl(urls, peerUrls))?.[0];
    return peerUrls.map((url) => ({ name: name || ownName || given || 'NAME', url }));
  });
  const format = (list: typeof listed) => list.map(({ name, url }) => safeText(`${name}=${url}`));
  const subtract = (list: typeof listed, other: typeof listed) =>
    formatList(format(list.filter(({ url }) => !other.some((each) => each.url === url))));
  const [extra, missing] = [subtract(configured, listed), subtract(listed, configured)];
  const parts = [
    extra && `only --initial-cluster has ${extra}`,
    missing && `only the member list has ${missing}`,
  ];
  return { wanted: format(listed).join(), differences: parts.filter(Boolean) };
}

export const listWorkingVoters = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  findVoters(evidence).filter((each) => each.status.known && each !== findMemberOnHost(evidence));

/**
 * Says why a join is certain to fail: a new member gets no entries until it has connected to the leader. A path that is
 * broken only towards this host does not count, because the leader connects to a member only to send a snapshot.
 */
export function describeJoinObstacle(evidence: ClusterEvidence): string | undefined {
  const calls = findPeerTable(evidence)?.calls;
  const voters = listWorkingVoters(evidence);
  if (calls?.isRejected === true) {
    return describeRejection(voters, calls);
  }
  // A name may resolve in etcd's container.
  const isBlocked = (voter: MemberEvidence): boolean =>
    findPeerRow(evidence, voter)?.response.kind !== 'member' &&
    listBrokenPaths(evidence).some(({ member, fault }) => member === voter && fault.step !== 'name');
  return voters.length > 0 && voters.every(isBlocked)
    ? `this host gets no member list from the peer port of ${namesOf(voters)}`
    : undefined;
}

const describeRejection = (voters: readonly MemberEvidence[], calls: OwnCalls): string =>
  calls.isReached
    ? `${namesOf(voters)} ${voters.length === 1 ? 'rejects' : 'reject'} its calls from ${calls.source}`
    : `${namesOf(voters)} cannot reach its address ${calls.advertised}`;

/**
 * Returns the cause if the peers reject this host's connections, because their source address is not the advertised
 * address. A "call" is a connection to a peer port.
 */
export function findRejection(evidence: ClusterEvidence, isNew: boolean): StartCause | undefined {
  const calls = findPeerTable(evidence)?.calls;
  if (calls?.isRejected !== true) {
    return undefined;
  }
  const { advertised, source, isReached } = calls;
  const voters = listWorkingVoters(evidence);
  const isJoinOfMaster = isNew && distributionOf(findHostEtcd(evidence)?.installation).canIssueCertificates;
  return {
    id: 'peers-unreachable',
    concerns: 'configuration',
    title: describeRejection(voters, calls),
    evidence: [
      ...(isReached ? [] : [`a connection from ${advertised} gets no response`]),
      `calls from ${source} are closed, because the peer certificate lacks that address`,
    ],
    details: isJoinOfMaster
      ? { kind: 'rejected-join', source, memberId: findMemberOnHost(evidence)?.id, voter: voters[0]?.name }
      : { kind: 'rejected-calls', calls },
  };
}
