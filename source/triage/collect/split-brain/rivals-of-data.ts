/**
 * Compares the clusters at the peer ports with this host's data directory, for when no member returns its status. A peer
 * port names its cluster without a login.
 */

import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { StoredCluster } from '../../../host/member-data/stored-cluster.js';
import { buildProbeFailure } from '../../../host/probe-result.js';
import { isOnlyVoter } from '../../evidence/data-directories/own-data.js';
import type { SplitEvidence } from '../../evidence/split-brain/evidence.js';
import { groupResponses } from './compare-sides.js';
import { collectResponses, type MemberResponse, type ProbePorts, probeFormerMember } from './probe-member.js';

interface Candidates {
  readonly members: readonly KnownMember[];
  /** The members that only a restored backup names. */
  readonly ofBackup: readonly KnownMember[];
}

const reason = 'only the peer ports were asked';
const furtherMembersMax = 16;

/** Returns only clusters with enough running voters for a quorum, so hosts that are silent prevent nothing. */
export async function findRivalsOfData(
  stored: StoredCluster,
  { members, ofBackup }: Candidates,
  ports: Omit<ProbePorts, 'connect'>,
): Promise<SplitEvidence> {
  const connect = async () => buildProbeFailure('not-asked', reason);
  const probe = (list: readonly KnownMember[]) =>
    collectResponses(
      list.map((each) => probeFormerMember({ ...each, clientUrls: [] }, { ...ports, connect })),
    );
  const found = await probe(members);
  const foreign = found.filter((each) => isRival(each, stored));
  // The quorum may depend on members that this host has never heard of.
  const unasked = foreign
    .flatMap((each) => each.members)
    .filter(({ peerUrls }) => !members.some((each) => sharesUrl(each.peerUrls, peerUrls)));
  const further = [...new Map(unasked.map((each) => [each.id, each])).values()].slice(0, furtherMembersMax);
  const all = [...found, ...(await probe(further))];
  const listQuorums = (firsts: readonly MemberResponse[]) =>
    groupResponses(firsts, all).flatMap(({ side }) => (side.hasQuorum ? [side] : []));
  const isOfBackup = ({ asked }: MemberResponse): boolean =>
    ofBackup.some(({ peerUrls }) => sharesUrl(peerUrls, asked.peerUrls));
  const rivals = listQuorums(foreign.filter((each) => !isOfBackup(each)));
  return {
    rivals: rivals.map((side) => ({ ...side, wiped: undefined, fork: { reason } })),
    backupOrigin: listQuorums(foreign.filter(isOfBackup))[0],
  };
}

function isRival({ clusterId, members, asked, itself }: MemberResponse, stored: StoredCluster): boolean {
  if (clusterId === stored.clusterId) {
    // `--force-new-cluster` keeps the id, and removes the other members.
    const wasRemoved = isOnlyVoter(stored) && !stored.members.some(({ id }) => id === itself.id);
    return wasRemoved || !members.some(({ id }) => id === stored.memberId);
  }
  // An unrelated cluster may use the address of a former member by now.
  return (
    members.some(({ peerUrls }) => stored.members.some((each) => sharesUrl(each.peerUrls, peerUrls))) ||
    (isOnlyVoter(stored) && (asked.name === '' || asked.name === itself.name))
  );
}
