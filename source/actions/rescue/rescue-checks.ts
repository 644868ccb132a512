/** Decides from the state of all members whether this one may bootstrap a new cluster. */

import { formatList } from '../../base/text/format-list.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { chooseMember, hasNoKeys, isAhead } from '../../etcd/identity/choose-side.js';
import { quorumSize } from '../../triage/evidence/cluster/responding-members.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, passCheck } from '../plans/plan-checks.js';
import { describeRival } from './cluster-claim.js';
import { isRunning, type ProbedMember } from './probe-members.js';
import type { Situation } from './situation.js';

/** The data that the new cluster would have. */
export interface RescueSource {
  readonly isSnapshot: boolean;
  /** Undefined while it could not be read. */
  readonly revision: number | undefined;
  /** True if this member's data is damaged or gone, so that it counts for no quorum. */
  readonly cannotStart?: boolean;
  /** True for a salvage that is not complete. */
  readonly isPartial?: boolean;
  /** True if the operator has said that the members behind a firewall are lost. */
  readonly allowsBlocked?: boolean;
}

/** A reason against the rescue, and the command that helps. */
export interface Obstacle {
  readonly text: string;
  readonly command: 'triage' | 'recover' | 'rejoin';
  /** The member on whose host to type it. Missing for this host. */
  readonly on?: ProbedMember;
}

export const namesOf = (members: readonly ProbedMember[]): string =>
  formatList(members.map(({ label }) => label));

const isVoter = ({ member }: ProbedMember): boolean => !member.isLearner;

export const countVoters = ({ own, others }: Situation): number => [own, ...others].filter(isVoter).length;

/** Returns the first reason why a new cluster must not be made here. A member that runs is never taken for lost. */
export function findObstacle(situation: Situation, source: RescueSource): Obstacle | undefined {
  const { member, own, others } = situation;
  const rival = others.find(({ claimant }) => claimant !== undefined);
  if (rival !== undefined) {
    return { text: describeRival(rival.label), command: 'triage' };
  }
  const running = others.filter(isRunning);
  const ownCluster = member.stored?.clusterId;
  const foreign = running.find(
    ({ clusterId }) => ownCluster !== undefined && (clusterId ?? ownCluster) !== ownCluster,
  );
  if (foreign !== undefined) {
    const override =
      foreign.member.isHint === true
        ? '. If that host has left this cluster permanently, add --allow-other-cluster'
        : '';
    return {
      text: `${foreign.label} runs in another cluster (${hexId(foreign.clusterId ?? 0n)})${atRevision(foreign)}, and there must never be two: join that cluster, or stop it if it was bootstrapped by accident${override}`,
      command: 'rejoin',
    };
  }
  const led = [own, ...others].filter(({ hasLeader }) => hasLeader);
  if (led.length > 0) {
    return describeWorking(led, source, situation);
  }
  const [first] = running;
  if (source.isSnapshot && first !== undefined) {
    return {
      text: `${first.label} still runs${atRevision(first)}: continue with its data, or stop etcd on all hosts to go back to the snapshot`,
      command: 'recover',
      on: first,
    };
  }
  const cannotStart = source.cannotStart === true && !isRunning(own);
  return (
    findPossibleQuorum(situation, cannotStart) ??
    findNewerMember(running, source.revision ?? own.revision) ??
    (cannotStart ? findSoundMember(running, source) : undefined) ??
    (source.allowsBlocked === true ? undefined : findBlockedMembers(others))
  );
}

function findBlockedMembers(others: readonly ProbedMember[]): Obstacle | undefined {
  const voters = others.filter((each) => each.removal === undefined && isVoter(each));
  const hidden = voters.filter(({ blockingRule }) => blockingRule !== undefined);
  const blocked = hidden.length > 0 ? hidden : voters.filter(({ isBlocked }) => isBlocked);
  if (blocked.length === 0) {
    return undefined;
  }
  const [hosts, they] = blocked.length === 1 ? ['host is', 'it'] : ['hosts are', 'they'];
  const rules = [...new Set(hidden.map(({ blockingRule }) => blockingRule))].join('; ');
  const reason = hidden.length > 0 ? ` by this host's firewall (${rules})` : `, but the ${hosts} up`;
  return {
    text: `the peer port of ${namesOf(blocked)} is blocked${reason}, so ${they} may still run: open the port. If you have stopped etcd there, add --allow-blocked-members to the rescue command`,
    command: 'triage',
  };
}

const findNewest = (members: readonly ProbedMember[]): ProbedMember | undefined =>
  chooseMember(members, ({ revision }) => revision);

const atRevision = ({ revision }: ProbedMember): string =>
  revision === undefined ? '' : ` at revision ${formatNumber(revision)}`;

function describeWorking(
  led: readonly ProbedMember[],
  { isSnapshot, cannotStart }: RescueSource,
  { member, own }: Situation,
): Obstacle {
  const newest = findNewest(led);
  const ownRevision = member.stored?.revision ?? 0;
  const works = `the cluster works: ${namesOf(led)} ${led.length === 1 ? 'has' : 'have'} a leader${newest === undefined ? '' : atRevision(newest)}`;
  if (
    !isSnapshot &&
    !hasNoKeys({ revision: ownRevision }) &&
    isAhead(member.stored?.revision, newest?.revision)
  ) {
    return {
      text: `${works}, but this member has revision ${formatNumber(ownRevision)}. If they have lost their data and were re-initialized, stop etcd there first`,
      command: 'triage',
    };
  }
  const needsRejoin = cannotStart === true && !isRunning(own);
  const instead = needsRejoin
    ? `so ${own.label} gets its data from there: rejoin it`
    : 'so nothing has to be rescued';
  return {
    text: isSnapshot
      ? `${works}. To go back to the snapshot on purpose, stop etcd on all hosts first`
      : `${works}, ${instead}`,
    command: needsRejoin ? 'rejoin' : 'triage',
  };
}

function findPossibleQuorum(situation: Situation, cannotStart: boolean): Obstacle | undefined {
  const { own, others, isInUse } = situation;
  const running = others.filter(isRunning).filter(isVoter);
  const voters = countVoters(situation);
  const isCounted = isVoter(own) && !cannotStart;
  const together = isCounted ? [own, ...running] : running;
  if (running.length === 0 || together.length < quorumSize(voters)) {
    return undefined;
  }
  const advice =
    isInUse || !isCounted
      ? 'find out why they do not work together, and restart any member that hangs'
      : `start ${own.label} on its data`;
  return {
    text: `${namesOf(running)} ${running.length === 1 ? 'runs' : 'run'}, and ${namesOf(together)} are a quorum of ${formatCount(voters, 'voting member')}: ${advice}`,
    command: 'triage',
  };
}

function findNewerMember(
  running: readonly ProbedMember[],
  revision: number | undefined,
): Obstacle | undefined {
  const newest = findNewest(running);
  return newest !== undefined && revision !== undefined && isAhead(newest.revision, revision)
    ? {
        text: `${newest.label} has newer data${atRevision(newest)}, and this member ends at ${formatNumber(revision)}: rescue that member`,
        command: 'recover',
        on: newest,
      }
    : undefined;
}

/**
 * Sound data is better than a salvage, unless the salvage is complete and newer. A member at revision 1 has
 * no data.
 */
function findSoundMember(
  running: readonly ProbedMember[],
  { revision, isPartial }: RescueSource,
): Obstacle | undefined {
  const sound = findNewest(running.filter((each) => !hasNoKeys(each)));
  if (
    sound === undefined ||
    (isPartial !== true && sound.revision !== undefined && isAhead(revision, sound.revision))
  ) {
    return undefined;
  }
  const otherwise =
    revision === undefined
      ? ''
      : `. To continue with this member's salvage at revision ${formatNumber(revision)} instead, stop etcd there`;
  return {
    text: `${sound.label} runs on sound data${atRevision(sound)}, and this member has none: rescue that member${otherwise}`,
    command: 'recover',
    on: sound,
  };
}

/** Says what is known about the others once there is no obstacle. Silence does not show that a member is lost. */
export function checkOthers(situation: Situation): readonly PlanCheck[] {
  const { member } = situation;
  const others = situation.others.filter(({ removal }) => removal === undefined);
  if (others.length === 0 && situation.others.length > 0) {
    return [passCheck(`after their removal, ${namesOf(situation.others)} cannot form a quorum`)];
  }
  if (others.length === 0) {
    return [
      member.stored === undefined
        ? cautionCheck(
            'no other member is known, but without data of its own this host cannot tell: make sure that none runs',
          )
        : passCheck('the cluster has no other member'),
    ];
  }
  const hidden = others.filter(({ blockingRule }) => blockingRule !== undefined);
  const probed = others.filter(({ blockingRule }) => blockingRule === undefined);
  const blocked = probed.filter(({ isBlocked }) => isBlocked);
  const closed = probed.filter(({ port, isBlocked, local }) => port === 'closed' && !isBlocked && !local);
  const stopped = probed.filter(({ port, local }) => port === 'closed' && local);
  const unreachable = probed.filter(({ port, isBlocked }) => port === 'unreachable' && !isBlocked);
  const withoutRevision = others.filter((each) => isRunning(each) && each.revision === undefined);
  const caution = (members: readonly ProbedMember[], text: string) =>
    members.length === 0 ? [] : [cautionCheck(`${namesOf(members)}: ${text}`)];
  return [
    passCheck('no quorum responds'),
    ...caution(
      closed,
      'the host is up, but etcd does not run there. If it can be started on its data, do that instead: nothing is lost then',
    ),
    ...caution(
      stopped,
      'on this host too. If a quorum can start on intact data, do that instead: nothing is lost then',
    ),
    ...caution(
      unreachable,
      'unreachable. If only this host is cut off, the cluster still works there, and you would have two',
    ),
    ...caution(blocked, 'the host is up behind a firewall. If etcd runs there, you would have two clusters'),
    ...caution(hidden, "blocked by this host's firewall. If etcd runs there, you would have two clusters"),
    ...caution(withoutRevision, 'runs, but does not report its revision, so it may have newer data'),
    ...listSilences(situation).map((text) => cautionCheck(text)),
  ];
}

/** Has at most one sentence. */
export function listSilences({ others }: Situation): readonly string[] {
  const silent = others.filter((each) => isRunning(each) && each.isSilent);
  return silent.length === 0
    ? []
    : [
        `${namesOf(silent)}: the peer port is open and does not respond, so it is unknown whether etcd or another rescue holds it`,
      ];
}

/** One line for each other member. */
export const describeOthers = ({ others }: Situation): readonly string[] =>
  others.map((each) => `${each.label}${each.member.isLearner ? ', a learner,' : ''} ${describeState(each)}.`);

function describeState(probed: ProbedMember): string {
  if (probed.claimant !== undefined) {
    return 'is being rescued';
  }
  if (probed.removal !== undefined) {
    return probed.removal === 'done' ? 'was removed from the cluster' : 'is removed from the cluster first';
  }
  if (probed.local !== undefined && probed.port === 'closed') {
    return `is stopped${probed.isAboutToStop ? ' first' : ''}${atRevision(probed)}`;
  }
  if (probed.isBlocked === true || probed.blockingRule !== undefined) {
    return 'is behind a firewall';
  }
  switch (probed.port) {
    case 'open':
      return `runs${atRevision(probed)}`;
    case 'closed':
      return 'refuses connections';
    case 'unreachable':
      return 'cannot be reached';
  }
}
