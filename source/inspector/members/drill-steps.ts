/** The steps of each drill, and the signs to watch for. They are loaded when the first drill begins. */

import { InvariantError } from '../../base/errors/invariant-error.js';
import { formatList } from '../../base/text/format-list.js';
import { formatCount } from '../../base/text/quantities.js';
import type { OwnMember } from '../../local/cluster/own-members.js';
import type { ClusterEvidence, MemberStatus } from '../../triage/evidence/cluster/evidence.js';
import { raftLag } from '../../triage/evidence/cluster/raft-lag.js';
import {
  findLeader,
  findRespondingLeader,
  findRespondingMembers,
  listStatuses,
  quorumSize,
} from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import { type DrillId, drillMembersMin } from './drills.js';
import type { DrillPosition, DrillStep } from './own-cluster.js';

type PrepareStep = (evidence: ClusterEvidence, members: readonly OwnMember[]) => DrillStep;

const steps: Readonly<Record<DrillId, readonly PrepareStep[]>> = {
  'lose-leader': [killLeader, startMissing],
  'lose-quorum': [killMost, startOne, startMissing],
  'cut-off': [cutOffFollower, joinNetwork],
  'fill-disk': [fillDatabase, freeSpace],
};

/** @param members the processes as they are when the step is shown */
export function prepareStep(
  { id, at, addsMembers }: DrillPosition,
  evidence: ClusterEvidence,
  members: readonly OwnMember[],
): DrillStep {
  const prepare = [...(addsMembers ? [addMembers] : []), ...steps[id]][at];
  if (prepare === undefined) {
    throw new InvariantError(`The drill ${id} has no step ${at + 1}.`);
  }
  return prepare(evidence, members);
}

function findStatus(evidence: ClusterEvidence, name: string): MemberStatus | undefined {
  return findRespondingMembers(evidence).find(({ member }) => member.name === name)?.status;
}

const isSilent = (evidence: ClusterEvidence, name: string): boolean =>
  findStatus(evidence, name) === undefined;

/** The leader's name, or the first member's name while there is no leader. */
function nameLeader(evidence: ClusterEvidence, members: readonly OwnMember[]): string {
  return findRespondingLeader(evidence)?.member.name ?? members[0]?.name ?? '';
}

const readTerm = (evidence: ClusterEvidence): number =>
  Math.max(0, ...listStatuses(evidence).map(({ term }) => term));

const listMissing = (members: readonly OwnMember[]): readonly string[] =>
  members.filter(({ state }) => state !== 'running').map(({ name }) => name);

function addMembers(_: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const added = formatCount(drillMembersMin - members.length, 'more member');
  const restart = members.length === 1 ? ` ${members[0]?.name} restarts first, to accept peers.` : '';
  const countVoters = (now: ClusterEvidence): number =>
    findRespondingMembers(now).filter(({ member }) => !member.isLearner).length;
  return {
    text: `This drill needs ${drillMembersMin} members, and the cluster keeps them until you quit.${restart}`,
    action: `start ${added}`,
    orders: [{ type: 'grow', count: drillMembersMin }],
    signs: [
      {
        text: 'A new member joins as a learner: it copies the data, and has no vote.',
        isSeen: (now) => now.members.length > members.length,
      },
      {
        text: `Each learner is promoted. Then ${drillMembersMin} members vote, and one of them may fail.`,
        isSeen: (now) => countVoters(now) >= drillMembersMin,
      },
    ],
  };
}

function killLeader(evidence: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const leader = nameLeader(evidence, members);
  const term = readTerm(evidence);
  const hasNewLeader = (now: ClusterEvidence): boolean =>
    isSilent(now, leader) && findRespondingLeader(now) !== undefined && readTerm(now) > term;
  return {
    text: `${leader} is the leader: every write goes through it. It is killed, as by a power cut.`,
    action: `kill ${leader}`,
    orders: [{ type: 'kill', name: leader }],
    signs: [
      {
        text: `${leader} is gone. The others wait about a second for a sign of life from it.`,
        isSeen: (now) => isSilent(now, leader),
      },
      {
        text: `One of them starts an election and becomes the leader, in a term after ${term}.`,
        isSeen: hasNewLeader,
      },
      {
        text: 'Writes work again. None that was confirmed is lost: most members have it.',
        isSeen: (now) => hasNewLeader(now) && now.quorumRead.known,
      },
    ],
  };
}

function startMissing(_: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const missing = listMissing(members);
  const names = formatList(missing);
  const isBack = (now: ClusterEvidence): boolean => missing.every((name) => !isSilent(now, name));
  return {
    text: `${names} still ${missing.length === 1 ? 'has its' : 'have their'} data. That is all it takes to come back.`,
    action: `start ${names}`,
    orders: missing.map((name) => ({ type: 'start', name })),
    signs: [
      { text: `${names} ${missing.length === 1 ? 'responds' : 'respond'} again.`, isSeen: isBack },
      {
        text: 'The leader stays the leader: a member that comes back follows it.',
        isSeen: (now) =>
          isBack(now) && missing.every((name) => findRespondingLeader(now)?.member.name !== name),
      },
      {
        text: 'LAG is 0: the leader has sent what was written meanwhile.',
        isSeen: (now) => missing.every((name) => hasCaughtUp(now, name)),
      },
      { text: 'A member that has lost its disk, too, must be replaced: key R does that.' },
    ],
  };
}

function hasCaughtUp(evidence: ClusterEvidence, name: string): boolean {
  const status = findStatus(evidence, name);
  return status !== undefined && raftLag(evidence, status) === 0;
}

function killMost(evidence: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const leader = nameLeader(evidence, members);
  const quorum = quorumSize(members.length);
  const victims = members
    .map(({ name }) => name)
    .filter((name) => name !== leader)
    .slice(0, members.length - quorum + 1);
  const names = formatList(victims);
  const areGone = (now: ClusterEvidence): boolean => victims.every((name) => isSilent(now, name));
  const hasNoLeader = (now: ClusterEvidence): boolean =>
    areGone(now) && findLeader(listStatuses(now)) === undefined;
  return {
    text: `${quorum} of ${members.length} members are a quorum, and every write needs one. ${names} are killed.`,
    action: `kill ${names}`,
    orders: victims.map((name) => ({ type: 'kill', name })),
    signs: [
      {
        text: `${leader} steps down: the others may have elected a new leader.`,
        isSeen: hasNoLeader,
      },
      {
        text: 'Writes wait and then fail, and so do reads that must be up to date.',
        isSeen: (now) => areGone(now) && !now.quorumRead.known,
      },
      { text: 'Keys (1) still shows everything: reading from one member needs no quorum.' },
      { text: 'Triage (5) says what to do when the others are permanently lost.' },
    ],
  };
}

function startOne(_: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const [first = ''] = listMissing(members);
  const hasLeader = (now: ClusterEvidence): boolean =>
    !isSilent(now, first) && findRespondingLeader(now) !== undefined;
  return {
    text: 'One more member makes a quorum. In an outage, begin with the member that is easiest to start.',
    action: `start ${first}`,
    orders: [{ type: 'start', name: first }],
    signs: [
      { text: `${first} responds, and a leader is elected.`, isSeen: hasLeader },
      {
        text: 'Writes work again, although not every member is back.',
        isSeen: (now) => hasLeader(now) && now.quorumRead.known,
      },
      { text: 'The top line warns: the next failure would lose the quorum again.' },
    ],
  };
}

function cutOffFollower(evidence: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const leader = nameLeader(evidence, members);
  const follower = members.find(({ name }) => name !== leader)?.name ?? '';
  const others = members.filter(({ name }) => name !== follower);
  return {
    text: `${follower} loses its network to the other members. Clients still reach it. Then some keys are written.`,
    action: `cut off ${follower}`,
    orders: [
      ...others.map(({ name }) => ({ type: 'cut', one: follower, other: name }) as const),
      // A member that has just lost its network takes writes, and then never acknowledges them.
      { type: 'write', through: leader },
    ],
    signs: [
      {
        text: `LAG of ${follower} grows: the others write on without it.`,
        isSeen: (now) => {
          const status = findStatus(now, follower);
          return status !== undefined && (raftLag(now, status) ?? 0) > 0;
        },
      },
      {
        text: 'It loses its leader. Alone it has no quorum, so it can elect no other.',
        isSeen: (now) => findStatus(now, follower)?.leader === undefined && !isSilent(now, follower),
      },
      { text: 'A client that uses only this member gets stale data, or an error.' },
    ],
  };
}

function joinNetwork(evidence: ClusterEvidence, members: readonly OwnMember[]): DrillStep {
  const follower = members.find(({ cutFrom }) => cutFrom.length === members.length - 1) ?? members[0];
  const name = follower?.name ?? '';
  const leader = nameLeader(evidence, members);
  return {
    text: `The network of ${name} works again.`,
    action: 'join the network',
    orders: (follower?.cutFrom ?? []).map((other) => ({ type: 'join', one: name, other })),
    signs: [
      {
        text: 'LAG falls to 0: the leader sends what the member missed.',
        isSeen: (now) => hasCaughtUp(now, name) && findStatus(now, name)?.leader !== undefined,
      },
      {
        text: `${leader} is still the leader: the member did not disturb the others.`,
        isSeen: (now) =>
          findStatus(now, name)?.leader !== undefined && findRespondingLeader(now)?.member.name === leader,
      },
    ],
  };
}

function fillDatabase(): DrillStep {
  const isFull = (now: ClusterEvidence): boolean => hasAlarm(now, 'NOSPACE');
  return {
    text: 'The members restart with a small quota. Then one key is written again and again.',
    action: 'fill the database',
    orders: [{ type: 'fill' }],
    signs: [
      { text: 'QUOTA grows to 100 % by one key alone: etcd keeps every version of it.', isSeen: isFull },
      { text: 'etcd raises the alarm NOSPACE: see the top line.', isSeen: isFull },
      { text: 'Every write is refused now. Reads and deletions still work.', isSeen: isFull },
      { text: 'A deletion alone frees nothing: the old versions stay.' },
    ],
  };
}

function freeSpace(): DrillStep {
  return {
    text: 'Your turn: choose "Free space" in Actions, as you would on a real cluster. Then come back to Members (4).',
    action: 'go to Actions',
    orders: [],
    suggests: ['reclaim'],
    signs: [
      {
        text: 'Its plan compacts the history, defragments each member, and clears the alarm.',
        isSeen: (now) => findRespondingMembers(now).length > 0 && !hasAlarm(now, 'NOSPACE'),
      },
      {
        text: 'DB is small again, and writes work.',
        isSeen: (now) => !hasAlarm(now, 'NOSPACE') && now.quorumRead.known,
      },
      { text: 'The end of the drill gives the members their usual quota again.' },
    ],
  };
}
