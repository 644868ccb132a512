import { formatList } from '../../../base/text/format-list.js';
import { byteSize, percent } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { AlarmEvidence, ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  findRespondingMembers,
  labelOf,
  type RespondingMember,
} from '../../evidence/cluster/responding-members.js';
import {
  alarmsOf,
  findSmallerQuota,
  fullRatio,
  hasAlarm,
  measureKnownUse,
} from '../../evidence/cluster/storage.js';
import type { Facts } from '../../evidence/facts.js';
import { buildTitle } from '../../evidence/title.js';
import { describeFillingLeases } from '../../evidence/writes/lease-space.js';
import { wholeCluster } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { buildSubject, type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import {
  adviseMissingVoters,
  freeSpaceCommands,
  revokeUnusedAdvice,
  saveSnapshotCommand,
} from '../steps/advised-commands.js';
import { adviseEqualQuota, describeSmallerQuota } from '../steps/raise-quota.js';

const codes = {
  'nospace-alarm': {
    severities: ['critical'],
    when: 'The NOSPACE alarm is raised, and a member is still full.',
  },
  'stale-nospace-alarm': {
    severities: ['critical'],
    when: 'The NOSPACE alarm is still raised, although the members that raised it have space again, or were removed.',
    threshold: 'These members use less than 80 % of their quota, and all other members use less than 95 %.',
  },
  'corrupt-alarm': {
    severities: ['critical'],
    when: 'The CORRUPT alarm is raised.',
  },
  'other-alarm': {
    severities: ['critical'],
    when: 'An unknown alarm is raised.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const alarmsRule = defineRule({
  id: 'alarms',
  link: 'consensus',
  provesLink: true,
  subject: 'storage',
  section: 'consensus',
  traits: ['independent', 'blames-no-file'],
  codes,
  judge: judgeAlarms,
});

/** Returns one finding for each kind of alarm, however many members have it. */
function judgeAlarms(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  if (findRespondingMembers(evidence).length === 0) {
    return [reportUnknown('alarms', 'no member returned its status')];
  }
  const byKind = Map.groupBy(alarmsOf(evidence), ({ alarm }) => alarm);
  if (byKind.size === 0) {
    return [reportOk('no alarms')];
  }
  return [...byKind].map(([kind, alarms]) => judgeKind(evidence, kind, alarms));
}

function judgeKind(evidence: ClusterEvidence, kind: string, alarms: readonly AlarmEvidence[]): Verdict<Code> {
  const common = {
    severity: 'critical',
    ...subjectOf(evidence, alarms),
    evidence: `alarm ${safeText(kind)} of ${ownersOf(evidence, alarms)}`,
  } as const;
  switch (kind) {
    case 'NOSPACE':
      return { ...common, ...judgeNoSpace(evidence, alarms) };
    case 'CORRUPT':
      return { ...common, ...judgeCorrupt(evidence, alarms) };
    default:
      return {
        ...common,
        code: 'other-alarm',
        title: `alarm ${safeText(kind)} of ${ownersOf(evidence, alarms)}`,
        why: 'an alarm stays until it is disarmed, and the cluster may refuse requests until then',
        next: 'look up this alarm in the documentation of your etcd version before you do anything else',
      };
  }
}

function subjectOf(evidence: ClusterEvidence, alarms: readonly AlarmEvidence[]) {
  return alarms.some(({ memberId }) => memberId === 0n)
    ? { subject: wholeCluster }
    : buildSubject(alarms.map(({ memberId }) => labelOf(evidence, memberId)));
}

/**
 * Names the members that have the alarms. An alarm stays when its member is removed, so such a member is
 * marked.
 */
function ownersOf(evidence: ClusterEvidence, alarms: readonly AlarmEvidence[]): string {
  return formatList(
    alarms.map((alarm) => {
      if (alarm.memberId === 0n) {
        return 'the cluster';
      }
      const label = labelOf(evidence, alarm.memberId);
      return isRemoved(evidence, alarm) ? `${label} (removed)` : label;
    }),
  );
}

function isRemoved({ membership, members }: ClusterEvidence, { memberId }: AlarmEvidence): boolean {
  return memberId !== 0n && membership.known && !members.some(({ id }) => id === memberId);
}

type Judgement = Pick<Verdict, 'title' | 'titleParts' | 'why' | 'next' | 'commands'> & {
  code: Code;
  evidence?: Facts;
};

function judgeNoSpace(evidence: ClusterEvidence, alarms: readonly AlarmEvidence[]): Judgement {
  const owners = ownersOf(evidence, alarms);
  const isOne = alarms.length === 1;
  const hasRoomAgain = alarms.every((alarm) => isRemoved(evidence, alarm) || hasRoom(evidence, alarm));
  const isFull = !hasRoomAgain || findRespondingMembers(evidence).some(isAtQuota);
  const common = {
    code: isFull ? 'nospace-alarm' : 'stale-nospace-alarm',
    why: 'only reads, deletes and compaction work until there is space and the alarm is disarmed',
    evidence: [`alarm NOSPACE of ${owners}`, ...describeQuotaUse(evidence)],
  } as const;
  const leftOver = alarms.every((alarm) => isRemoved(evidence, alarm))
    ? 'a removed member left a NOSPACE alarm'
    : `${owners} ${isOne ? 'has' : 'have'} space again, but NOSPACE is active`;
  const title = buildTitle(
    isFull ? `${owners} ${isOne ? 'is' : 'are'} out of space` : leftOver,
    'writes are refused',
  );
  // etcd refuses to compact while the CORRUPT alarm is active. NOSPACE comes last, because etcd 3.4 and 3.5
  // accept writes as soon as it is disarmed, even while CORRUPT is active.
  if (hasAlarm(evidence, 'CORRUPT')) {
    const rest = isFull ? 'compact, defragment, and disarm NOSPACE last' : 'disarm NOSPACE';
    return { ...common, ...title, next: ['resolve the CORRUPT alarm', rest] };
  }
  const disarm = onExamined('disarm');
  if (!isFull) {
    return { ...common, ...title, next: 'there is enough space: disarm the alarm', commands: [disarm] };
  }
  const smaller = findSmallerQuota(evidence);
  if (smaller !== undefined) {
    return {
      ...common,
      ...buildTitle(`${describeSmallerQuota(smaller)}, and it is full`, 'writes are refused'),
      why: 'the smallest quota stops all writes. The data fits the larger quota, so nothing has to be deleted',
      ...joinAdvice(
        adviseMissingVoters(evidence),
        adviseEqualQuota(evidence, smaller),
        buildStep('disarm the alarm', disarm),
      ),
    };
  }
  const commands = freeSpaceCommands(evidence);
  const advice = joinAdvice(
    adviseMissingVoters(evidence),
    describeFillingLeases(evidence) === undefined
      ? buildStep('see what uses the space', ...commands.slice(0, -1))
      : revokeUnusedAdvice,
    buildStep(
      'run reclaim: it saves a snapshot, compacts, defragments, and disarms the alarm',
      ...commands.slice(-1),
    ),
  );
  return { ...common, ...title, ...advice };
}

/** A member that uses less than this share of its quota has free space again. */
const roomAgainRatio = 0.8;

function hasRoom(evidence: ClusterEvidence, { memberId }: AlarmEvidence): boolean {
  const own = findRespondingMembers(evidence).find(({ status }) => status.memberId === memberId);
  const use = own && measureKnownUse(own);
  return use !== undefined && use.ratio < roomAgainRatio;
}

const isAtQuota = (responding: RespondingMember): boolean =>
  (measureKnownUse(responding)?.ratio ?? 0) >= fullRatio;

/** Returns a text such as `quota used: m1 98 % of 2.1 GB`, with each member whose quota is known. */
function describeQuotaUse(evidence: ClusterEvidence): readonly string[] {
  const uses = findRespondingMembers(evidence).flatMap((responding) => {
    const use = measureKnownUse(responding);
    if (use === undefined) {
      return [];
    }
    return `${labelOf(evidence, responding.status.memberId)} ${percent(use.ratio)} of ${byteSize(use.bytes)}`;
  });
  return uses.length === 0 ? [] : [`quota used: ${uses.join(', ')}`];
}

/**
 * Reads still work, and each member responds with its own data. etcd's periodic check compares the other
 * members with the leader, and blames them. Its check after a compaction blames a minority, or no member if
 * there is no majority (etcd: server/etcdserver/corrupt.go).
 */
function judgeCorrupt(evidence: ClusterEvidence, alarms: readonly AlarmEvidence[]): Judgement {
  const isNamed = alarms.every(({ memberId }) => memberId !== 0n);
  return {
    code: 'corrupt-alarm',
    ...buildTitle(
      isNamed
        ? `${ownersOf(evidence, alarms)} ${alarms.length === 1 ? 'holds' : 'hold'} different data`
        : 'members hold different data',
      'writes are refused',
    ),
    why: isNamed
      ? 'the same read returns different data on different members. The alarm may name the wrong member, because etcd can assume that its leader is right'
      : 'the same read returns different data on different members. No majority holds the same data, so etcd names no member',
    ...joinAdvice(
      buildStep(
        'do not compact or defragment. Save a snapshot and compare the data. The comparison shows how to save each version of the data and how to choose which version to keep: the majority is not automatically right',
        saveSnapshotCommand(evidence),
        onExamined('triage', '--data'),
      ),
      buildStep('disarm the alarm once all members hold the same data', onExamined('disarm', 'CORRUPT')),
    ),
  };
}
