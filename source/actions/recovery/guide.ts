/** The guide for a cluster that has lost its quorum. It says what is left and what to type, and changes nothing. */

import { formatList } from '../../base/text/format-list.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { capitalize } from '../../base/text/sentence.js';
import { listStopCommands } from '../../etcd/distributions/printed-steps.js';
import { distributionOf } from '../../etcd/distributions/registry.js';
import { adaptSettings } from '../../etcd/distributions/setting-forms.js';
import {
  adaptScript,
  adaptText,
  type CommandFlags,
  commandText,
  etcdscopeCommand,
} from '../../etcd/distributions/typed-command.js';
import {
  describeWrongClusterRisk,
  findDownMember,
  isDamaged,
  isListComplete,
  listBrokenVoterPaths,
} from '../../triage/etcd/down-member.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { commandsOf, findHostEtcd, findMemberOnHost, isManagedCluster } from '../../triage/etcd/host.js';
import { measureMargin } from '../../triage/etcd/margin.js';
import { findMountFault } from '../../triage/etcd/mount-fault.js';
import { findFailure, findValue } from '../../triage/etcd/probe-result.js';
import {
  findRespondingMembers,
  findVoters,
  isUnstarted,
  mayBeHealthy,
  memberLabel,
  type RespondingMember,
} from '../../triage/etcd/responding-members.js';
import { judgePeerPaths } from '../../triage/etcd/rules/peer-paths.js';
import { isLoginImpossible, isQuorumLost } from '../../triage/etcd/rules/quorum.js';
import { findSplitBrain } from '../../triage/etcd/split-brain.js';
import { isMisdirected, isPending } from '../../triage/etcd/start/cause.js';
import { explainAbsentMounts } from '../../triage/etcd/start/mount-cause.js';
import { joinSteps, type Verdict } from '../../triage/finding.js';
import type { RepairAdvice } from '../../triage/repair-advice.js';
import { describeDataDoubt, describeDifferentData, type KeyCounts } from './different-data.js';
import { describeLeftCluster, describeManagedRejoin } from './left-cluster.js';
import { nameProcedure, type RecoveryGuide, type RecoveryProcedure } from './outline.js';
import { offersChoice, preferRepair } from './prefer-repair.js';
import {
  describeDistributionRestore,
  describeRejoinProcedure,
  listLostQuorumProcedures,
  listProceduresAfterRescue,
} from './procedures.js';
import { describeReplacedCluster } from './replaced-cluster.js';
import { describeSplitBrain } from './split-brain.js';
import { formatSteps } from './steps.js';

/** @param advice what `repair` would do. Without it, the guide has the steps to type by hand */
export function describeRecovery(
  evidence: ClusterEvidence,
  flags: CommandFlags,
  advice?: RepairAdvice,
  keyCounts: KeyCounts = new Map(),
): RecoveryGuide {
  const split = findSplitBrain(evidence);
  const guide =
    split === undefined
      ? (describeDifferentData(evidence, flags, keyCounts) ?? describeQuorum(evidence, flags))
      : describeSplitBrain(split, evidence, flags, offersChoice(advice, '--join'));
  return preferRepair(
    adaptGuide(
      {
        ...addAbsentMounts(addEndpointNote(guide, evidence), evidence, flags),
        ...describeWrongDirectory(evidence, flags),
      },
      flags,
    ),
    advice,
    evidence,
    flags,
  );
}

/** A command for another member has no connection flags, and alone would find another etcd or none. */
function addEndpointNote(guide: RecoveryGuide, evidence: ClusterEvidence): RecoveryGuide {
  const note =
    'On a host with several instances of etcd, each command needs --endpoints and the certificates of the member that it is for. Add them where they are missing.';
  return findHostEtcd(evidence)?.isChosenByEndpoint && guide.first.length > 0
    ? { ...guide, first: [...guide.first, note] }
    : guide;
}

/** The guides write their commands for a root shell, and without a login. */
const adaptGuide = (guide: RecoveryGuide, flags: CommandFlags): RecoveryGuide => ({
  ...guide,
  first: guide.first.map((text) => adaptText(text, flags)),
  ways: guide.ways.map((procedure) => adaptProcedure(procedure, flags)),
  restore: guide.ways.length === 0 && guide.restore ? adaptProcedure(guide.restore, flags) : undefined,
});

const adaptProcedure = ({ title, steps }: RecoveryProcedure, flags: CommandFlags): RecoveryProcedure => ({
  title,
  steps: steps.map(({ text, lines }) => ({ text: adaptText(text, flags), lines: adaptScript(lines, flags) })),
});

/** `rescue` and `rejoin` refuse while a volume is not mounted. */
function addAbsentMounts(
  guide: RecoveryGuide,
  evidence: ClusterEvidence,
  flags: CommandFlags,
): RecoveryGuide {
  const [etcd, fault] = [findHostEtcd(evidence), findMountFault(evidence)];
  if (etcd === undefined || fault === undefined) {
    const absent = guide.ways.length === 0 ? [] : (findValue(evidence.host?.absentMounts) ?? []);
    return absent.length === 0
      ? guide
      : { ...guide, first: [`${explainAbsentMounts(absent)}.`, ...guide.first] };
  }
  const commands = [...listStopCommands(etcd), ...(fault.commands ?? []), etcdscopeCommand('triage')];
  const text = 'Here: stop etcd, mount the disk, and see how to start the member';
  return {
    ...guide,
    title: fault.title,
    first: [`Do not recover anything yet: ${fault.evidence}.`, `${capitalize(joinSteps(fault.next))}.`],
    ways: [
      {
        title: 'Mount the disk first',
        steps: [{ text, lines: commands.map((each) => commandText(each, flags)) }],
      },
    ],
  };
}

/** A member that looks for its data in the wrong directory needs no recovery. */
function describeWrongDirectory(
  evidence: ClusterEvidence,
  flags: CommandFlags,
): Partial<RecoveryGuide> | undefined {
  const cause = (findDownMember(evidence) ?? evidence.hostChecks?.setup)?.causes.find(isMisdirected);
  const text = 'Here: see how to correct the setting and start the member';
  const lines = [commandText(etcdscopeCommand('triage'), flags)];
  return (
    cause && {
      title: cause.title,
      first: [`Do not recover anything yet: ${cause.evidence}.`],
      ways: [{ title: 'Correct the setting first', steps: [{ text, lines }] }],
    }
  );
}

const describeSilence = (evidence: ClusterEvidence): string =>
  isLoginImpossible(evidence) ? 'the members that respond see no leader' : 'no member responds';

function describeQuorum(evidence: ClusterEvidence, flags: CommandFlags): RecoveryGuide {
  const margin = measureMargin(evidence);
  const counts = `${margin.responding} of ${formatCount(margin.voters, 'voting member')} ${margin.responding === 1 ? 'responds' : 'respond'}, ${margin.needed} ${margin.needed === 1 ? 'is' : 'are'} needed`;
  const best = findNewestMember(evidence);
  const common = { members: describeMembers(evidence, best), best: best && memberLabel(best.member) };
  const joinable = findClusterWithoutHost(evidence) ?? findClusterForDamaged(evidence);
  const rejoin = joinable === undefined ? [] : [describeRejoinProcedure(joinable, evidence, flags)];
  if (evidence.quorumRead.known) {
    const managed = describeManagedRejoin(evidence);
    return {
      ...common,
      quorum: 'held',
      ...describeWorkingCluster(evidence, flags, counts, managed ? [managed] : rejoin),
    };
  }
  const doubt = explainPossibleQuorum(evidence, best, counts);
  if (doubt !== undefined) {
    const first = [...describeOwnCauses(evidence), ...doubt.first];
    return { ...common, quorum: 'unknown', ...doubt, first, ways: rejoin };
  }
  return {
    ...common,
    quorum: best === undefined ? 'unknown' : 'lost',
    title: best === undefined ? describeSilence(evidence) : `the quorum is lost: ${counts}`,
    first: [...describeOwnCauses(evidence), ...describeFirstSteps(evidence)],
    ways: listLostQuorumProcedures(evidence, best?.member, flags),
  };
}

function describeWorkingCluster(
  evidence: ClusterEvidence,
  flags: CommandFlags,
  counts: string,
  rejoin: readonly RecoveryProcedure[],
): Omit<RecoveryGuide, 'quorum' | 'members' | 'best'> {
  const left = findDownMember(evidence) === undefined ? describeLeftCluster(evidence) : undefined;
  if (left !== undefined) {
    return { hasLostData: true, ...left };
  }
  const margin = measureMargin(evidence);
  const dataDoubt = describeDataDoubt(evidence, flags);
  const need = rejoin.length === 0 ? 'nothing has to be recovered:' : 'without this host’s member,';
  const state = dataDoubt === undefined ? need : `${dataDoubt.title}, although`;
  const title = `${state} a quorum works together (${counts})`;
  const needsTriage =
    rejoin.length === 0 && (margin.responding < margin.voters || (evidence.split?.rivals ?? []).length > 0);
  const triage = `Not every member is part of it: ${commandText(etcdscopeCommand('triage'), flags)}`;
  const first = [
    dataDoubt?.advice ?? [],
    describeWrongClusterRisk(evidence) ?? [],
    needsTriage ? triage : [],
  ].flat();
  const ways = rejoin.length > 0 ? rejoin : listProceduresAfterRescue(evidence);
  const replaced =
    ways.length === 0 && dataDoubt === undefined ? describeReplacedCluster(evidence, flags) : undefined;
  return replaced === undefined
    ? { title, first, ways, restore: describeDistributionRestore(evidence) }
    : { hasLostData: true, ...replaced, first: [...first, ...replaced.first] };
}

/** Returns the members of a responding cluster to which this host's data does not belong. */
function findClusterWithoutHost(evidence: ClusterEvidence): readonly string[] | undefined {
  const { host, otherClusters, clusterId, members, membership } = evidence;
  if (
    host?.etcd === undefined ||
    host.stored?.known !== true ||
    distributionOf(host.etcd.installation).isManaged
  ) {
    return undefined;
  }
  const stored = host.stored.value;
  const isListed = stored?.clusterId === clusterId && members.some(({ id }) => id === stored?.memberId);
  const isKnown = stored === undefined || stored.clusterId !== undefined;
  if (membership.known && !isListed && isKnown && (evidence.quorumRead.known || evidence.isUndecided)) {
    return findRespondingMembers(evidence).map(({ member }) => member.name);
  }
  return evidence.quorumRead.known
    ? undefined
    : otherClusters.find((other) => other.clusterId !== stored?.clusterId)?.memberNames;
}

/** Returns the members of a quorum that can give this host's damaged member their data. */
function findClusterForDamaged(evidence: ClusterEvidence): readonly string[] | undefined {
  const down = findDownMember(evidence);
  return evidence.quorumRead.known &&
    down !== undefined &&
    isDamaged(down) &&
    !distributionOf(down.etcd.installation).isManaged
    ? findRespondingMembers(evidence).map(({ member }) => member.name)
    : undefined;
}

const wait = 'Do not recover anything yet.';

/**
 * Returns the reason why a quorum may exist, although no linearizable read has succeeded. The guide then offers no new
 * cluster.
 */
function explainPossibleQuorum(
  evidence: ClusterEvidence,
  best: RespondingMember | undefined,
  counts: string,
): Pick<RecoveryGuide, 'title' | 'first' | 'restore'> | undefined {
  if (evidence.isUndecided || evidence.otherClusters.length > 0) {
    return {
      title: 'some members run another cluster than the others',
      first: [
        `${wait} After a rescue, the others join the new cluster. If it was bootstrapped by accident, stop its members.`,
      ],
    };
  }
  if (findHostEtcd(evidence) !== undefined && evidence.host?.hungDisk !== undefined) {
    return {
      title: 'the disk of this host’s member does not respond',
      first: [
        `${wait} Its data is probably intact. If the disk is lost permanently, run this on another host, or after you have replaced the disk.`,
      ],
    };
  }
  if (findDownMember(evidence)?.causes.some(isPending) === true) {
    return {
      title: 'the kubelet is about to start this host’s member',
      first: [`${wait} Run this again once it runs.`],
    };
  }
  // A learner starts no election, so it names its last leader forever.
  const led = findRespondingMembers(evidence).find(
    ({ member, status }) => status.leader !== undefined && !member.isLearner,
  );
  if (led !== undefined) {
    return {
      title: `${memberLabel(led.member)} has a leader, but no read was served (${counts})`,
      first: [
        `${wait} Run this again in a few seconds. If that stays so, the cluster works: run etcdscope triage on another host.`,
      ],
    };
  }
  const [path] = listBrokenVoterPaths(evidence).length === 0 ? [] : judgePeerPaths(evidence);
  if (path !== undefined) {
    return describeBrokenPath(evidence, path);
  }
  const unprobed = findVoters(evidence).filter(({ status }) => !status.known && mayBeHealthy(status.why));
  const { spare } = measureMargin(evidence);
  if (unprobed.length > 0 && spare + unprobed.length >= 0) {
    return {
      title: `${formatList(unprobed.map(memberLabel))} could not be probed, and may have a quorum`,
      first: [`${wait} Run etcdscope triage: here it says why, and on their hosts it shows their health.`],
    };
  }
  if (best !== undefined && !isQuorumLost(evidence)) {
    return {
      title: `enough members respond (${counts}), but they do not agree on a leader`,
      first: [
        `${wait} Read the log on their hosts: ${commandsOf(evidence).log}`,
        'Check that the members reach each other on the peer port, usually 2380.',
      ],
    };
  }
  const areMembersKnown = isListComplete(evidence) || evidence.members.some(({ status }) => status.known);
  return areMembersKnown ? undefined : describeUnknownMembers(evidence);
}

function describeBrokenPath(
  evidence: ClusterEvidence,
  path: Verdict,
): Pick<RecoveryGuide, 'title' | 'first' | 'restore'> {
  // Names and routes can disappear together with the hosts.
  const mayBeLost = path.code === 'peer-name-unresolved' || path.code === 'peer-without-route';
  const lastResort = isManagedCluster(evidence)
    ? 'save this member’s data with etcdscope snapshot save, and restore it with the steps below'
    : 'etcdscope rescue --dry-run';
  return {
    title: path.title,
    first: [
      `${wait} The other members may run, and have all data: ${path.evidence}.`,
      `${capitalize(joinSteps(path.next))}.`,
      ...(mayBeLost
        ? [`Only if you have seen that the other hosts are lost permanently: ${lastResort}`]
        : []),
    ],
    restore: mayBeLost ? describeDistributionRestore(evidence) : undefined,
  };
}

function describeUnknownMembers(
  evidence: ClusterEvidence,
): Pick<RecoveryGuide, 'title' | 'first' | 'restore'> {
  const unreadable = findFailure(evidence.host?.stored);
  const backup = isManagedCluster(evidence)
    ? 'restore a backup with the steps below'
    : isDamaged(findDownMember(evidence))
      ? 'save what is left of the damaged files here: etcdscope rescue'
      : 'continue from a backup on one host: etcdscope rescue BACKUP';
  return {
    title: 'no member responds, and this host has no data that names the members',
    restore: describeDistributionRestore(evidence),
    first: [
      ...(unreadable === undefined ? [] : [`On this host, ${unreadable}`]),
      'Other members may have a quorum. Run etcdscope triage as root on each other host of the cluster, or name them with --endpoints.',
      `Only if no host has data, ${backup}`,
    ],
  };
}

/**
 * Finds the member with the newest data. The revision counts first, because it is what a snapshot of the
 * member has. The term does not count: a member that was cut off raises it without any new data.
 */
function findNewestMember(evidence: ClusterEvidence): RespondingMember | undefined {
  return findRespondingMembers(evidence).toSorted(
    (a, b) =>
      // A learner may be far behind, and cannot continue alone.
      Number(a.member.isLearner) - Number(b.member.isLearner) ||
      b.status.revision - a.status.revision ||
      b.status.raftIndex - a.status.raftIndex,
  )[0];
}

function describeMembers(evidence: ClusterEvidence, best: RespondingMember | undefined): readonly string[] {
  const stored = findValue(evidence.host?.stored)?.revision;
  return evidence.members.map((member) => {
    const { status } = member;
    const name = `${memberLabel(member)}${member.isLearner ? ', a learner' : ''}`;
    if (!status.known) {
      const isOwn = stored !== undefined && member === findMemberOnHost(evidence);
      const reason = isUnstarted(member) ? 'it was added, and has never started.' : findFailure(status);
      return `${name}: ${reason}${isOwn ? ` Its database here has revision ${formatNumber(stored)}.` : ''}`;
    }
    const { revision, raftIndex, term } = status.value;
    const data = `revision ${formatNumber(revision)}, raft index ${formatNumber(raftIndex)}, term ${formatNumber(term)}`;
    return `${name}: ${data}${member === best?.member ? ' (the newest data that responds)' : ''}`;
  });
}

function describeOwnCauses(evidence: ClusterEvidence): readonly string[] {
  return (findDownMember(evidence)?.causes ?? []).map((cause) => {
    const isCorrectable = 'next' in cause && cause.concerns !== 'unknown';
    const advice = isCorrectable ? ' That needs no recovery: etcdscope triage shows the correction.' : '';
    return `This host’s member is down: ${cause.title}.${advice}`;
  });
}

function describeFirstSteps(evidence: ClusterEvidence): readonly string[] {
  const down = findDownMember(evidence);
  const explained = (down?.causes.length ?? 0) > 0 ? down?.member : undefined;
  if (explained !== undefined && evidence.members.length === 1) {
    return [];
  }
  const silent = findVoters(evidence).filter(
    (member) =>
      !member.status.known &&
      member.status.why.reason !== 'not-permitted' &&
      !isUnstarted(member) &&
      member !== explained,
  );
  const names = formatList(silent.map(memberLabel));
  const startAdded = findVoters(evidence).some(isUnstarted)
    ? [
        adaptSettings(
          'If the member that was added can be started, with --initial-cluster-state=existing, do that: nothing is lost then.',
          findHostEtcd(evidence),
        ),
      ]
    : [];
  const start =
    silent.length === 0
      ? startAdded
      : [
          `If ${names} can be started on the old data, do that: nothing is lost then. To see why a member is down: ${commandsOf(evidence).log}`,
        ];
  return evidence.members.length === 1
    ? start
    : [
        'This host may be partitioned from the others. Run etcdscope triage on the other hosts before you make a new cluster.',
        ...start,
        'A new cluster is for members whose hosts or disks are lost permanently. Make it on the host with the highest revision. Writes of the last moment before the failure may be missing.',
      ];
}

/** The whole guide as lines. Commands are not indented, so that they can be copied as they are. */
export function recoveryLines({ title, members, first, ways, restore }: RecoveryGuide): readonly string[] {
  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ['', `# ${heading}`, ...lines.map((line) => `#   ${line}`)];
  return [
    `# ${title}`,
    ...members.map((line) => `#   ${line}`),
    ...section('First', first),
    ...ways.flatMap((procedure) => [
      '',
      `# ${nameProcedure(procedure, ways)}`,
      '',
      ...formatSteps(procedure.steps),
    ]),
    // These steps are comments, so that a pasted guide gives up no write.
    ...section(
      'Only to go back to a backup, and to give up all later writes. BACKUP is its path or URL',
      restore === undefined ? [] : [`# ${restore.title}`, ...formatSteps(restore.steps).filter(Boolean)],
    ),
  ];
}
