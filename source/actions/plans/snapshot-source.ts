import type { ClusterEvidence, MemberStatus } from '../../triage/evidence/cluster/evidence.js';
import { raftLag, raftLagWarning } from '../../triage/evidence/cluster/raft-lag.js';
import {
  describeMissingMembers,
  findLeader,
  findRespondingMembers,
  findVoters,
  quorumSize,
  type RespondingMember,
} from '../../triage/evidence/cluster/responding-members.js';

/** The member that sends a snapshot, or the reason why none may. */
export type SnapshotSource =
  | {
      readonly kind: 'member';
      readonly responding: RespondingMember;
      readonly endpoint: string;
      /** The reason why the newest changes may be missing, as a clause. Undefined when all is healthy. */
      readonly doubt: string | undefined;
    }
  | { readonly kind: 'none'; readonly reason: string };

/**
 * Chooses the member to ask for a snapshot: a follower that is up to date, because reading a whole database
 * slows the leader down for all. A member without contact to the leader is asked only when the cluster has no
 * quorum. Then the member with the newest data is asked.
 */
export function chooseSnapshotSource(evidence: ClusterEvidence): SnapshotSource {
  if (evidence.isUndecided) {
    return {
      kind: 'none',
      reason:
        'the endpoints belong to several clusters, and none has a majority: name one member in --endpoints',
    };
  }
  const voters = findRespondingMembers(evidence).filter(({ member }) => !member.isLearner);
  const leader = findLeader(voters.map(({ status }) => status));
  const connected = voters.filter(
    ({ status }) => status.leader !== undefined && status.leader === leader?.id && !hasCorruptData(status),
  );
  // The linearizable read may have failed only because an isolated member was asked for it.
  const isMajority = connected.length >= quorumSize(findVoters(evidence).length);
  const isSure = connected.some(maySendData) && (isMajority || evidence.quorumRead.known);
  const ranked = isSure
    ? rankConnected(evidence, connected, leader?.id)
    : voters.toSorted((a, b) => b.status.appliedIndex - a.status.appliedIndex);
  const chosen = ranked.find(maySendData);
  if (chosen?.member.endpoint === undefined) {
    const inTheClear =
      'only members without TLS respond, and their snapshot would travel in the clear: to allow that, name one of them in --endpoints';
    return { kind: 'none', reason: ranked.length > 0 ? inTheClear : describeMissingMembers(evidence) };
  }
  return {
    kind: 'member',
    responding: chosen,
    endpoint: chosen.member.endpoint,
    doubt: isSure ? undefined : 'no healthy majority responds, so the newest changes may be missing',
  };
}

/** Puts the followers first, then the leader, and then the members that lag. The fastest member leads each group. */
function rankConnected(
  evidence: ClusterEvidence,
  connected: readonly RespondingMember[],
  leaderId: bigint | undefined,
): readonly RespondingMember[] {
  const byLatency = connected.toSorted((a, b) => a.status.latencyMs - b.status.latencyMs);
  const groups = Object.groupBy(byLatency, ({ status }) => {
    const lag = raftLag(evidence, status);
    if (lag !== undefined && lag >= raftLagWarning) {
      return 'lagging';
    }
    return status.memberId === leaderId ? 'leader' : 'followers';
  });
  const { followers = [], leader = [], lagging = [] } = groups;
  return [...followers, ...leader, ...lagging];
}

const maySendData = ({ member }: RespondingMember): boolean => member.isOutsideTls !== true;

const hasCorruptData = ({ alarms, memberId }: MemberStatus): boolean =>
  alarms.some((each) => each.alarm === 'CORRUPT' && each.memberId === memberId);
