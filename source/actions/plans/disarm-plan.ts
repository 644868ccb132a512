import { formatList } from '../../base/text/format-list.js';
import { duration, formatCount, percent } from '../../base/text/quantities.js';
import { message } from '../../messages/message.js';
import type {
  AlarmEvidence,
  ClusterEvidence,
  MemberEvidence,
} from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  describeRefusal,
  findRespondingMembers,
  findVoters,
  labelOf,
  memberLabel,
} from '../../triage/evidence/cluster/responding-members.js';
import { alarmsOf, fullRatio, measureKnownUse } from '../../triage/evidence/cluster/storage.js';
import { listPlanMembers } from './compact-plan.js';
import { confirmationFor } from './confirmation.js';
import {
  type ClusterStep,
  noEndpoint,
  noMemberId,
  type PlanCheck,
  type PlanMember,
  type PlanResult,
  refusePlan,
} from './plan.js';
import {
  cautionCheck,
  checkCorruptAlarm,
  checkQuorum,
  checkResponding,
  failCheck,
  passCheck,
} from './plan-checks.js';
import { defragmentPauseMs } from './space-estimate.js';

/** Alarms that etcd raises by itself and never clears. */
export const alarmKinds = ['NOSPACE', 'CORRUPT'] as const;
export type AlarmKind = (typeof alarmKinds)[number];

export interface DisarmFacts {
  readonly evidence: ClusterEvidence;
  /** The operator's name for the cluster. */
  readonly contextName: string;
}

/** Disarms every alarm of one kind, each by a request of its own. Alarms of the other kind stay. */
export function planDisarm({ evidence, contextName }: DisarmFacts, kind: AlarmKind): PlanResult {
  if (evidence.clusterId === undefined || findRespondingMembers(evidence).length === 0) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const raised = alarmsOf(evidence).filter(({ alarm }) => alarm === kind);
  if (raised.length === 0) {
    return { kind: 'needless', reason: `there is no ${kind} alarm to disarm` };
  }
  const members = raised.map((alarm) => memberOf(evidence, alarm));
  const names = formatList(members.map(({ name }) => name));
  const disarm = members.map((member): ClusterStep => ({ kind: 'disarm', alarm: kind, member }));
  const isAlone = raised.length === alarmsOf(evidence).length;
  return {
    kind: 'plan',
    plan: {
      action: 'disarm',
      title: `Disarm ${kind} of ${members.length === 1 ? names : formatCount(members.length, 'member')}`,
      happens: kind === 'CORRUPT' ? corruptSentences(evidence) : noSpaceSentences(names),
      // etcdctl can only disarm all alarms at once.
      sameAs: isAlone ? [{ program: 'etcdctl', words: ['alarm', 'disarm'] }] : [],
      checks: checkDisarm(evidence, kind),
      undo: 'No data is lost. etcd raises the alarm again if the cause is still there.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: kind === 'CORRUPT' ? [compareStep(evidence), ...disarm] : disarm,
    },
  };
}

function memberOf(evidence: ClusterEvidence, { memberId }: AlarmEvidence): PlanMember {
  const name = memberId === noMemberId ? 'the cluster' : labelOf(evidence, memberId);
  return { id: memberId, name, endpoint: noEndpoint };
}

function noSpaceSentences(names: string): readonly string[] {
  return [
    `The NOSPACE alarm of ${names} is cleared, and the cluster accepts writes again.`,
    'A member that is still full raises it again with the next write.',
  ];
}

function corruptSentences(evidence: ClusterEvidence): readonly string[] {
  const longestMs = Math.max(
    ...findRespondingMembers(evidence).map(({ status }) => defragmentPauseMs(status)),
  );
  return [
    `First every voting member computes a hash over all its data, which takes about ${duration(longestMs)} and reads its whole database.`,
    'If all hashes are the same, the alarm is cleared and the cluster accepts writes again. If not, the alarm stays.',
  ];
}

/** The cluster accepts no writes while the alarm is active, so all members have the same newest revision. */
function compareStep(evidence: ClusterEvidence): ClusterStep {
  const voting = { ...evidence, members: findVoters(evidence) };
  const revision = Math.min(...findRespondingMembers(voting).map(({ status }) => status.revision));
  return { kind: 'compare-data', revision, members: listPlanMembers(voting) };
}

/** @param isReclaimed is true once the run has compacted and defragmented, so that no member will shrink further */
export function checkDisarm(
  evidence: ClusterEvidence,
  kind: AlarmKind,
  isReclaimed = false,
): readonly PlanCheck[] {
  const common = checkQuorum(evidence);
  return kind === 'CORRUPT'
    ? [...common, checkResponding(evidence)]
    : [...common, checkCorruptFirst(evidence), ...checkRoom(evidence, isReclaimed)];
}

/**
 * Fails while members hold different data, because etcd 3.4 and 3.5 accept writes again once NOSPACE is
 * disarmed.
 */
function checkCorruptFirst(evidence: ClusterEvidence): PlanCheck {
  const check = checkCorruptAlarm(evidence);
  return check.result !== 'failed'
    ? check
    : failCheck(message`${check.text}; once NOSPACE is disarmed, etcd 3.4 and 3.5 accept writes anyway`);
}

const nearlyFullRatio = 0.8;

/** Checks every member, because each of them can raise the alarm. */
function checkRoom(evidence: ClusterEvidence, isReclaimed: boolean): readonly PlanCheck[] {
  return evidence.members.map((member) => checkMemberQuota(member, isReclaimed));
}

function checkMemberQuota(member: MemberEvidence, isReclaimed: boolean): PlanCheck {
  const name = memberLabel(member);
  if (!member.status.known) {
    return cautionCheck(`${describeRefusal([member]) ?? `${name} does not respond`}: it may still be full`);
  }
  const use = measureKnownUse({ member, status: member.status.value });
  if (use === undefined) {
    return cautionCheck(`the quota of ${name} is not known: it may still be full`);
  }
  const text = `${name} uses ${percent(use.ratio)} of its quota`;
  if (use.ratio >= fullRatio && isReclaimed) {
    const advice =
      'delete keys that are not needed, revoke unused leases, keep less history, or raise the quota';
    return { ...failCheck(`${text}: ${advice}`), isFinal: true };
  }
  if (use.ratio >= fullRatio) {
    return failCheck(`${text}: compact and defragment first`);
  }
  return use.ratio >= nearlyFullRatio ? cautionCheck(`${text}: it will soon be full again`) : passCheck(text);
}
