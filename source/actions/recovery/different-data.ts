/**
 * The guide for members of one cluster that hold different data. It has one procedure for each side, and
 * recommends none.
 */

import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { message } from '../../messages/message.js';
import { comment } from '../../messages/script.js';
import { onExamined, onOtherHost, withoutCluster } from '../../messages/typed-command.js';
import { saveGroupCommand } from '../../triage/advise.js';
import { type DataGroup, findDataGroups } from '../../triage/evidence/cluster/data-groups.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  findRespondingMembers,
  findVoters,
  memberLabel,
  namesOf,
  quorumSize,
} from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import { describeData, findDownMember } from '../../triage/evidence/host/down-member.js';
import { findHostEtcd, findLocalOf, isManagedCluster } from '../../triage/evidence/host/own-member.js';
import { nameOwn } from '../../triage/evidence/host/shared-host.js';
import { judgeData } from '../../triage/single-rules.js';
import { describeLocalRescue, findViewCalled } from './local-steps.js';
import type { RecoveryGuide } from './outline.js';
import {
  beforeChoice,
  describeStop,
  listJoinSteps,
  listRemovalSteps,
  type SideMembers,
} from './split-brain.js';

/** The number of keys by member id, for the members that were counted. */
export type KeyCounts = ReadonlyMap<bigint, number>;

type Members = readonly MemberEvidence[];

/** Returns this host's member if it is stopped, and has later revisions than the cluster. */
function findMemberAhead(evidence: ClusterEvidence) {
  const down = findDownMember(evidence);
  return down?.data === 'ahead' && down.member !== undefined ? down : undefined;
}

/** Returns undefined unless the data is proven to differ. */
export function describeDifferentData(
  evidence: ClusterEvidence,
  keyCounts: KeyCounts,
): RecoveryGuide | undefined {
  const groups = findDataGroups(evidence);
  const ahead = findMemberAhead(evidence);
  if (groups.length === 0 && ahead === undefined) {
    return undefined;
  }
  const running =
    groups.length > 0
      ? groups
      : [{ ids: findRespondingMembers(evidence).map(({ status }) => status.memberId) }];
  const sides = [...running, ...(ahead === undefined ? [] : [{ ids: [ahead.member?.id] }])];
  const save = {
    text: 'Here: save each side, unless you have these files already',
    lines: [
      ...running.map((group) => saveGroupCommand(evidence, group)),
      ...(ahead === undefined
        ? []
        : [
            comment(
              `${nameOwn(evidence, 'This host’s member')} is stopped: copy its data directory to a safe place.`,
            ),
          ]),
    ],
  };
  const disarm = hasAlarm(evidence, 'CORRUPT')
    ? [{ text: 'Here: disarm the alarm', lines: [onExamined('disarm', 'CORRUPT')] }]
    : [];
  const check = {
    text: 'Here: check that all members hold the same data. Then start the clients',
    lines: [onExamined('triage', '--data')],
  };
  return {
    quorum: evidence.quorumRead.known ? 'held' : 'unknown',
    title: 'members hold different data',
    members: evidence.members.map((member) =>
      member === ahead?.member
        ? `${memberLabel(member)}: ${describeData(evidence, ahead)}`
        : describeMember(member, groups, keyCounts),
    ),
    best: undefined,
    first: [
      ...beforeChoice,
      'If clients were writing, run this again: members are read at different times.',
      'Restart no member before it is saved: the leader may overwrite its data.',
      message`To see the keys of a side, open its snapshot: ${withoutCluster('open', 'FILE')}`,
    ],
    ways: sides.map(({ ids }) => {
      const kept = evidence.members.filter(({ id = 0n }) => ids.includes(id));
      const others = evidence.members.filter((member) => !kept.includes(member));
      return {
        title: `Keep the data of ${namesOf(kept)}; give up the data of ${namesOf(others)}`,
        steps: [save, ...listKeepSteps(kept, evidence), ...disarm, check],
      };
    }),
  };
}

/**
 * Returns a warning for a cluster with a quorum whose data is not proven to differ: the comparison failed, or the
 * CORRUPT alarm is set.
 */
export function describeDataDoubt(evidence: ClusterEvidence) {
  const [compared] = judgeData(evidence);
  if (compared !== undefined && compared.severity !== 'ok') {
    return {
      title: 'the data could not be compared',
      advice: message`See why: ${onExamined('triage', '--data')}`,
    };
  }
  const advice =
    compared === undefined
      ? message`Compare the data of the members: ${onExamined('recover', '--data')}`
      : message`The members that respond hold the same data: ${onExamined('disarm', 'CORRUPT')}`;
  return hasAlarm(evidence, 'CORRUPT') ? { title: 'the CORRUPT alarm stops all writes', advice } : undefined;
}

function describeMember(member: MemberEvidence, groups: readonly DataGroup[], keyCounts: KeyCounts): string {
  if (!member.status.known) {
    return `${memberLabel(member)}: its data is unknown, because it does not respond`;
  }
  const { memberId, revision, dbSize, dbSizeInUse } = member.status.value;
  const keys = keyCounts.get(memberId);
  const facts = [
    keys === undefined ? [] : formatCount(keys, 'key'),
    `revision ${formatNumber(revision)}`,
    groups.find(({ ids }) => ids.includes(memberId))?.mark ?? [],
    `${byteSize(dbSizeInUse ?? dbSize)} in use`,
  ];
  return `${memberLabel(member)}: ${[...new Set(facts.flat())].join(', ')}`;
}

/** A side with a quorum keeps running. Any other side continues as a new cluster, from one of its members. */
function listKeepSteps(kept: Members, evidence: ClusterEvidence): readonly ProcedureStep[] {
  const voters = kept.filter(({ isLearner }) => !isLearner);
  const hasQuorum = voters.length >= quorumSize(findVoters(evidence).length);
  const staying = hasQuorum ? voters : [...voters, ...kept].slice(0, 1);
  const leaving = evidence.members.filter((member) => !staying.includes(member));
  const present = leaving.filter((member) => isPresent(member, evidence));
  const side = buildSide(staying, leaving, evidence);
  const stop = (member: MemberEvidence): ProcedureStep =>
    describeStop(memberLabel(member), evidence, isPresent(member, evidence) ? '' : ', if it still exists');
  return [
    ...(hasQuorum
      ? [...present.map(stop), ...listRemovalSteps(side, evidence, present[0]?.peerUrls[0])]
      : [...[...staying, ...leaving].map(stop), describeRescue(namesOf(staying), evidence)]),
    ...listJoinSteps(side, [buildSide(present, [], evidence)], evidence),
  ];
}

const buildSide = (running: Members, absent: Members, evidence: ClusterEvidence): SideMembers => ({
  running: running.map((member) => ({ name: memberLabel(member), peerUrl: member.peerUrls[0] ?? '' })),
  absent: absent.map((member) => ({
    id: member.id ?? 0n,
    name: memberLabel(member),
    peerUrls: member.peerUrls,
    isSilent: !isPresent(member, evidence),
  })),
});

const isPresent = (member: MemberEvidence, evidence: ClusterEvidence): boolean =>
  member.status.known || findLocalOf(evidence, member) !== undefined;

function describeRescue(name: string, evidence: ClusterEvidence): ProcedureStep {
  const view = findViewCalled(evidence, name);
  if (view !== undefined) {
    return describeLocalRescue(view);
  }
  const distribution = findHostEtcd(evidence)?.installation.kind;
  return {
    text: `On the host of ${name}: make it a new cluster of one`,
    lines: isManagedCluster(evidence)
      ? [comment(`Reset the cluster to this member as the manual of ${distribution} says.`)]
      : [
          onOtherHost('rescue'),
          comment(`Start only ${name}, as it says. Then continue with the steps below.`),
        ],
  };
}
