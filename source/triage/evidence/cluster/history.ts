import type {
  ClusterEvidence,
  ClusterHistory,
  LeaderChange,
  LeaderSeen,
  MemberChange,
  MemberEvidence,
  MemberStatus,
  Reconnection,
  Sample,
  SizeSample,
} from './evidence.js';
import { isOfOtherCluster, isRunning, isUnprobed, isUnstarted } from './member-state.js';
import { findLeader, memberLabel } from './responding-members.js';

/** At least ten minutes of samples, at up to one probe every two seconds. */
const samplesMax = 300;
const changesMax = 50;
/** Four hours of sizes, the time that etcd's own alert rules look back. */
const sizesMax = 240;
const sizesEveryMs = 60_000;

/** The members as one probe of the cluster found them. */
export interface MembersProbe {
  readonly atMs: number;
  readonly members: readonly MemberEvidence[];
}

/** The history so far, and the members as the previous probe found them. */
export type PreviousProbe = Pick<ClusterEvidence, 'history' | 'members'>;

/** Adds one probe to the history: what changed since the previous probe, and the figures of this probe. */
export function extendHistory(before: PreviousProbe | undefined, probe: MembersProbe): ClusterHistory {
  const statuses = probe.members.flatMap((member) => (member.status.known ? [member.status.value] : []));
  const { history, members = [] } = before ?? {};
  const {
    leaderChanges = [],
    memberChanges = [],
    reconnections = [],
    samples = [],
    sizes = [],
  } = history ?? {};
  const leader = updateLeader(history?.leader, statuses, probe.atMs);
  return {
    sinceMs: history?.sinceMs ?? probe.atMs,
    probes: (history?.probes ?? 0) + 1,
    leader,
    leaderChanges: [...leaderChanges, ...findLeaderChange(history?.leader, leader)].slice(-changesMax),
    memberChanges: [...memberChanges, ...findMemberChanges(members, probe)].slice(-changesMax),
    reconnections: [...reconnections, ...findReconnections(members, probe)].slice(-changesMax),
    samples: [...samples, ...sampleOf(probe, statuses)].slice(-samplesMax),
    sizes: [...sizes, ...sizesOf(sizes.at(-1), probe, statuses)].slice(-sizesMax),
    ...(history?.lastBreak && { lastBreak: history.lastBreak }),
  };
}

/** A newer term counts as a new leader even if the same member won again, because there was an election. */
function updateLeader(
  earlier: LeaderSeen | undefined,
  statuses: readonly MemberStatus[],
  atMs: number,
): LeaderSeen | undefined {
  const now = findLeader(statuses);
  if (now === undefined || (earlier !== undefined && now.term <= earlier.term)) {
    return earlier;
  }
  return { ...now, sinceMs: atMs };
}

function findLeaderChange(
  earlier: LeaderSeen | undefined,
  now: LeaderSeen | undefined,
): readonly LeaderChange[] {
  if (earlier === undefined || now === undefined || now === earlier) {
    return [];
  }
  return [{ atMs: now.sinceMs, from: earlier.id, to: now.id, terms: now.term - earlier.term }];
}

/**
 * True when the missing response says nothing about the member's health, and no peer connection does
 * either. Such a member is neither lost nor, later, back.
 */
function isInconclusiveMember(member: MemberEvidence): boolean {
  return isUnprobed(member) && member.contact === undefined;
}

function findMemberChanges(earlier: readonly MemberEvidence[], probe: MembersProbe): readonly MemberChange[] {
  const indexById = (members: readonly MemberEvidence[]) =>
    new Map(members.flatMap((member) => (member.id === undefined ? [] : [[member.id, member] as const])));
  const was = indexById(earlier);
  const is = indexById(probe.members);
  if (was.size === 0) {
    return [];
  }
  const buildMemberChange = (member: MemberEvidence, what: MemberChange['what']): MemberChange => ({
    atMs: probe.atMs,
    id: member.id ?? 0n,
    name: memberLabel(member),
    what,
  });
  const seenNow = [...is].flatMap(([id, member]) => {
    const earlierMember = was.get(id);
    if (earlierMember === undefined) {
      return [buildMemberChange(member, 'added')];
    }
    if (isRunning(earlierMember) === isRunning(member)) {
      return [];
    }
    if (isInconclusiveMember(earlierMember) || isInconclusiveMember(member)) {
      return [];
    }
    if (isUnstarted(earlierMember)) {
      return [buildMemberChange(member, 'started')];
    }
    if (isOfOtherCluster(member)) {
      return [buildMemberChange(member, 'strayed')];
    }
    return [buildMemberChange(member, isRunning(member) ? 'back' : 'lost')];
  });
  const gone = [...was].flatMap(([id, member]) => (is.has(id) ? [] : [buildMemberChange(member, 'removed')]));
  return [...seenNow, ...gone];
}

/** Finds members that were restarted between two probes, and so were never seen to be down. */
function findReconnections(earlier: readonly MemberEvidence[], probe: MembersProbe): readonly Reconnection[] {
  const connectionsOf = (members: readonly MemberEvidence[]) =>
    members.flatMap(({ id, status }) =>
      id !== undefined && status.known && status.value.connectedSinceMs !== undefined
        ? [[id, status.value.connectedSinceMs] as const]
        : [],
    );
  const was = new Map(connectionsOf(earlier));
  return connectionsOf(probe.members)
    .filter(([id, sinceMs]) => was.has(id) && was.get(id) !== sinceMs)
    .map(([id]) => ({ atMs: probe.atMs, id }));
}

/** Returns no sample when no member responded, so that the gap is not mistaken for zeros. */
function sampleOf(probe: MembersProbe, statuses: readonly MemberStatus[]): readonly Sample[] {
  if (statuses.length === 0) {
    return [];
  }
  const members = statuses.map((status) => ({
    id: status.memberId,
    atMs: status.respondedAtMs,
    latencyMs: status.latencyMs,
    raftIndex: status.raftIndex,
    dbSize: status.dbSize,
  }));
  return [{ atMs: probe.atMs, revision: Math.max(...statuses.map(({ revision }) => revision)), members }];
}

/** Returns the sizes of this probe if the last ones are old enough. */
function sizesOf(
  last: SizeSample | undefined,
  { atMs }: MembersProbe,
  statuses: readonly MemberStatus[],
): readonly SizeSample[] {
  const isDue = last === undefined || atMs - last.atMs >= sizesEveryMs;
  return isDue && statuses.length > 0
    ? [{ atMs, members: statuses.map(({ memberId, dbSize }) => ({ id: memberId, dbSize })) }]
    : [];
}
