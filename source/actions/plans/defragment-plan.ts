import { formatList } from '../../base/text/format-list.js';
import { byteSize, duration, formatCount, hexId } from '../../base/text/quantities.js';
import type { Limits } from '../../etcd/client/errors.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  describeRefusal,
  findRespondingLeader,
  findRespondingMembers,
  findVoters,
  memberLabel,
  type RespondingMember,
} from '../../triage/evidence/cluster/responding-members.js';
import { reclaimableBytes } from '../../triage/evidence/cluster/storage.js';
import { confirmationFor } from './confirmation.js';
import { checkDiskSpace } from './disk-checks.js';
import {
  type ClusterPlan,
  noEndpoint,
  noMemberId,
  type PlanMember,
  type PlanResult,
  type PlanStep,
  refusePlan,
} from './plan.js';
import { checkDefragment, checkReclaimableSpace } from './plan-checks.js';
import { defragmentPauseMs, estimateSpace } from './space-estimate.js';

type DefragmentStep = Extract<PlanStep, { kind: 'defragment' | 'move-leader' }>;

/** All voting members, or the members with these ids. */
export type ChosenMembers = 'all' | ReadonlySet<bigint>;

export interface DefragmentFacts {
  readonly evidence: ClusterEvidence;
  /** The operator's name for the cluster. */
  readonly contextName: string;
  /**
   * The limits of this user, or undefined when there are none. etcd lets only root defragment, and would
   * refuse others only after the confirmation.
   */
  readonly limits?: Limits | undefined;
}

/**
 * Plans to defragment one member at a time: followers first, and the leader last, after it has handed over
 * the leadership.
 */
export function planDefragment(facts: DefragmentFacts, members: ChosenMembers): PlanResult<ClusterPlan> {
  const { evidence, contextName, limits } = facts;
  if (limits !== undefined) {
    return refusePlan(`only root may defragment: ${limits.inWords}`);
  }
  const named =
    members === 'all' ? [] : evidence.members.filter(({ id }) => id !== undefined && members.has(id));
  const learner = named.find(({ isLearner }) => isLearner);
  if (learner !== undefined) {
    return refusePlan(
      `${memberLabel(learner)} is a learner, and a learner refuses to be defragmented: promote it first`,
    );
  }
  const chosen = orderMembers(evidence, members);
  if (evidence.clusterId === undefined || chosen.length === 0) {
    return refusePlan(describeMissingMembers(evidence));
  }
  if (members !== 'all' && chosen.length < members.size) {
    const missing = members.size - chosen.length;
    return refusePlan(
      describeRefusal(named) ??
        `${formatCount(missing, 'chosen member')} ${missing === 1 ? 'does' : 'do'} not respond`,
    );
  }
  const steps = planSteps(evidence, chosen);
  const ids = new Set(chosen.map(({ status }) => status.memberId));
  return {
    kind: 'plan',
    plan: {
      action: 'defragment',
      title: titleOf(chosen),
      happens: describeEffects(chosen, steps),
      space: estimateSpace(chosen.map(({ status }) => status)),
      sameAs: steps.map(etcdctlCommand),
      checks: [
        ...checkDefragment(evidence),
        ...checkDiskSpace(evidence, steps),
        ...checkReclaimableSpace(evidence, ids),
      ],
      undo: 'Cannot be undone, but no data is lost.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps,
    },
  };
}

function titleOf(chosen: readonly RespondingMember[]): string {
  const [only] = chosen;
  return chosen.length === 1 && only !== undefined
    ? `Defragment ${memberLabel(only.member)}`
    : `Defragment ${formatCount(chosen.length, 'member')}`;
}

/** Returns the chosen voters that respond, with the leader last. */
function orderMembers(evidence: ClusterEvidence, members: ChosenMembers): readonly RespondingMember[] {
  const leader = findRespondingLeader(evidence);
  const isLeader = ({ status }: RespondingMember): boolean => status === leader?.status;
  const chosen = findRespondingMembers(evidence).filter(
    ({ member, status }) => !member.isLearner && (members === 'all' || members.has(status.memberId)),
  );
  return [...chosen.filter((each) => !isLeader(each)), ...chosen.filter(isLeader)];
}

function planSteps(
  evidence: ClusterEvidence,
  chosen: readonly RespondingMember[],
): readonly DefragmentStep[] {
  const leader = findRespondingLeader(evidence);
  return chosen.flatMap((responding): readonly DefragmentStep[] => {
    const member = toPlanMember(responding);
    const defragment: DefragmentStep = {
      kind: 'defragment',
      member,
      pauseMs: defragmentPauseMs(responding.status),
    };
    const successor = responding.status === leader?.status ? findSuccessor(evidence, responding) : undefined;
    return successor === undefined
      ? [defragment]
      : [{ kind: 'move-leader', from: member, to: successor }, defragment];
  });
}

/** The follower with the most complete log, else a follower that is connected and cannot be reached from this host. */
export function findSuccessor(evidence: ClusterEvidence, leader: RespondingMember): PlanMember | undefined {
  const voterIds = new Set(findVoters(evidence).map(({ id }) => id));
  const [best] = findRespondingMembers(evidence)
    .filter(({ member, status }) => status !== leader.status && voterIds.has(member.id))
    .toSorted((a, b) => b.status.raftIndex - a.status.raftIndex);
  if (best !== undefined) {
    return toPlanMember(best);
  }
  const connected = findVoters(evidence).find(({ contact }) => contact?.isConnected === true);
  return connected && { id: connected.id ?? noMemberId, name: memberLabel(connected), endpoint: noEndpoint };
}

function toPlanMember({ member, status }: RespondingMember): PlanMember {
  return { id: status.memberId, name: memberLabel(member), endpoint: member.endpoint ?? noEndpoint };
}

function describeEffects(
  chosen: readonly RespondingMember[],
  steps: readonly DefragmentStep[],
): readonly string[] {
  const longestMs = Math.max(...chosen.map(({ status }) => defragmentPauseMs(status)));
  const largest = Math.max(...chosen.map(({ status }) => status.dbSizeInUse ?? status.dbSize));
  const who =
    chosen.length === 1 ? formatList(chosen.map(({ member }) => memberLabel(member))) : 'Each member';
  const freed = chosen.map((responding) => {
    const bytes = reclaimableBytes(responding);
    return `${memberLabel(responding.member)} ${bytes === undefined ? 'unknown' : byteSize(bytes)}`;
  });
  return [
    ...(steps.length > 1 ? [`${describeOrder(steps)}.`] : []),
    `${who} serves no requests while it works: about ${duration(longestMs)} for ${byteSize(largest)} in use.`,
    `${who} needs about ${byteSize(largest)} of free disk space for the new file.`,
    `Frees at least: ${freed.join(', ')}.`,
  ];
}

/** Returns a text such as `m1, then m3, then the leader m2 after leadership moves to m1`. */
export function describeOrder(steps: readonly PlanStep[]): string {
  const parts = steps.flatMap((step, index) => {
    if (step.kind !== 'defragment') {
      return [];
    }
    const before = steps[index - 1];
    return before?.kind === 'move-leader'
      ? [`the leader ${step.member.name} after leadership moves to ${before.to.name}`]
      : [step.member.name];
  });
  return parts.join(', then ');
}

function etcdctlCommand(step: DefragmentStep): TypedCommand {
  switch (step.kind) {
    case 'defragment': {
      const seconds = Math.ceil(defragmentTimeoutMs(step.pauseMs) / 1000);
      const settings = { endpoints: step.member.endpoint, 'command-timeout': `${seconds}s` };
      return { program: 'etcdctl', words: ['defrag'], settings };
    }
    case 'move-leader':
      return {
        program: 'etcdctl',
        words: ['move-leader', hexId(step.to.id)],
        settings: { endpoints: step.from.endpoint },
      };
  }
}

/**
 * The time to wait for the response, in milliseconds. It is long, because a member continues to defragment,
 * unseen, after the client gives up.
 */
export function defragmentTimeoutMs(pauseMs: number): number {
  return Math.max(60_000, pauseMs * 20);
}
