/** The guide for a cluster that has lost its quorum. It says what is left and what to type, and changes nothing. */

import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { capitalize } from '../../base/text/sentence.js';
import { listStopCommands } from '../../etcd/distributions/printed-steps.js';
import { distributionOf } from '../../etcd/distributions/registry.js';
import { chooseMember } from '../../etcd/identity/choose-side.js';
import { findFailure, findValue } from '../../host/probe-result.js';
import { editProse, message, setting, type Text } from '../../messages/message.js';
import { placeSettings } from '../../messages/render.js';
import { onExamined, onOtherHost } from '../../messages/typed-command.js';
import {
  commandsOf,
  describeCorrection,
  describeWrongClusterRisk,
  explainAbsentMounts,
} from '../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { mayRun, measureMargin } from '../../triage/evidence/cluster/margin.js';
import {
  isInState,
  isRunning,
  isUnstarted,
  mayBeHealthy,
} from '../../triage/evidence/cluster/member-state.js';
import { describeTunnelView, isLoginImpossible } from '../../triage/evidence/cluster/quorum.js';
import {
  findCutOffVoters,
  findRespondingMembers,
  findVoters,
  hasNeverRun,
  isUnpublished,
  memberLabel,
  namesOf,
  type RespondingMember,
} from '../../triage/evidence/cluster/responding-members.js';
import { findSilentEndpoints } from '../../triage/evidence/cluster/silent-endpoints.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import { findDownMember, isDamaged } from '../../triage/evidence/host/down-member.js';
import { isLocalDown } from '../../triage/evidence/host/local-down.js';
import { isMissingHere } from '../../triage/evidence/host/missing-member.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findStatefulSet,
  hasSeveralLocal,
  isManagedCluster,
  listLocalViews,
} from '../../triage/evidence/host/own-member.js';
import {
  belongsHere,
  findSharedView,
  focusOnFailure,
  nameLocal,
  nameOwn,
} from '../../triage/evidence/host/shared-host.js';
import { findWayBack } from '../../triage/evidence/host/way-back.js';
import { isResponding } from '../../triage/evidence/peers/responses.js';
import { findRivalOfData, findSplitBrain } from '../../triage/evidence/split-brain/sides.js';
import { hasCorrection, isMisdirected } from '../../triage/evidence/start/cause.js';
import { joinSteps } from '../../triage/result/finding.js';
import type { RepairAdvice } from '../../triage/result/repair-advice.js';
import { findMountFault } from '../../triage/single-rules.js';
import { describeDataDoubt, describeDifferentData, type KeyCounts } from './different-data.js';
import { hasForeignMember, protectForeignMember } from './foreign-member.js';
import { describeLeftCluster, describeManagedRejoin } from './left-cluster.js';
import {
  describeLocalMember,
  describeLocalRecovery,
  describeLocalSides,
  findLocalSurvivor,
} from './local-members.js';
import { selectInGuide } from './local-steps.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';
import { adaptToPods } from './pods.js';
import { offersChoice, preferRepair } from './prefer-repair.js';
import {
  describeDistributionRestore,
  describeRejoinProcedure,
  listLostQuorumProcedures,
  listProceduresAfterRescue,
} from './procedures.js';
import { explainPossibleQuorum } from './quorum-doubts.js';
import { describeReplacedCluster } from './replaced-cluster.js';
import { describeKnownData } from './restore-source.js';
import { describeForeignSilence, describeTunnelDoubt } from './silent-endpoints.js';
import { describeSplitBrain } from './split-brain.js';

/** @param advice what `repair` would do. Without it, the guide has the steps to type by hand */
export function describeRecovery(
  examined: ClusterEvidence,
  advice?: RepairAdvice,
  keyCounts: KeyCounts = new Map(),
): RecoveryGuide {
  const evidence = focusOnFailure(examined);
  const split = findSplitBrain(evidence);
  const ofLocalData = split === undefined ? describeLocalSides(evidence) : undefined;
  if (ofLocalData !== undefined) {
    return ofLocalData;
  }
  const guide =
    split === undefined
      ? (describeDifferentData(evidence, keyCounts) ?? describeQuorum(evidence))
      : describeSplitBrain(split, evidence, offersChoice(advice, '--join'));
  const set = findStatefulSet(evidence);
  if (set !== undefined) {
    return adaptToPods(guide, evidence, set);
  }
  const silent = findSilentEndpoints(evidence);
  if (silent?.isForeign) {
    return describeForeignSilence(guide, silent);
  }
  if (hasForeignMember(evidence)) {
    return protectForeignMember(guide);
  }
  const whole = {
    ...addAbsentMounts(addEndpointNote(guide, evidence), evidence),
    ...describeWrongDirectory(evidence),
  };
  const restore = whole.ways.length === 0 ? whole.restore : undefined;
  const known = whole.quorum === 'held' && restore === undefined ? [] : describeKnownData(evidence);
  const first = [...describeTunnelDoubt(silent), ...whole.first, ...known];
  return preferRepair(selectInGuide({ ...whole, first, restore }, evidence), advice, evidence);
}

/** A command for another member has no connection flags, and alone would find another etcd or none. */
function addEndpointNote(guide: RecoveryGuide, evidence: ClusterEvidence): RecoveryGuide {
  const note =
    'On a host with several instances of etcd, each command needs --endpoints and the certificates of the member that it is for. Add them where they are missing.';
  return findHostEtcd(evidence)?.isChosenByEndpoint && guide.first.length > 0 && !hasSeveralLocal(evidence)
    ? { ...guide, first: [...guide.first, note] }
    : guide;
}

/** `rescue` and `rejoin` refuse while a volume is not mounted. */
function addAbsentMounts(guide: RecoveryGuide, evidence: ClusterEvidence): RecoveryGuide {
  const [etcd, fault] = [findHostEtcd(evidence), findMountFault(evidence)];
  if (etcd === undefined || fault === undefined) {
    const absent = guide.ways.length === 0 ? [] : (findValue(findLocal(evidence)?.absentMounts) ?? []);
    return absent.length === 0
      ? guide
      : { ...guide, first: [message`${explainAbsentMounts(absent)}.`, ...guide.first] };
  }
  const mount = describeCorrection(fault, etcd);
  const commands = [...listStopCommands(etcd), ...mount.commands, onExamined('triage')];
  const text = 'Here: stop etcd, mount the disk, and see how to start the member';
  return {
    ...guide,
    title: fault.title,
    first: [
      `Do not recover anything yet: ${formatFacts(fault.evidence)}.`,
      message`${editProse(joinSteps(mount.next), 0, capitalize)}.`,
    ],
    ways: [
      {
        title: 'Mount the disk first',
        steps: [{ text, lines: commands }],
      },
    ],
  };
}

/** A member that looks for its data in the wrong directory needs no recovery. */
function describeWrongDirectory(evidence: ClusterEvidence): Partial<RecoveryGuide> | undefined {
  const cause = (findDownMember(evidence) ?? findLocal(evidence)?.checks?.setup)?.causes.find(isMisdirected);
  const text = 'Here: see how to correct the setting and start the member';
  const lines = [onExamined('triage')];
  return (
    cause && {
      title: cause.title,
      first: [`Do not recover anything yet: ${formatFacts(cause.evidence)}.`],
      ways: [{ title: 'Correct the setting first', steps: [{ text, lines }] }],
    }
  );
}

const describeSilence = (evidence: ClusterEvidence): string =>
  isLoginImpossible(evidence) ? 'the members that respond see no leader' : 'no member responds';

function describeQuorum(evidence: ClusterEvidence): RecoveryGuide {
  const margin = measureMargin(evidence);
  const counts = `${margin.responding} of ${formatCount(margin.voters, 'voting member')} ${margin.responding === 1 ? 'responds' : 'respond'}, ${margin.needed} ${margin.needed === 1 ? 'is' : 'are'} needed`;
  const best = findNewestMember(evidence);
  const survivor = evidence.quorumRead.known ? undefined : findLocalSurvivor(evidence, best);
  const common = {
    members: describeMembers(evidence, best, survivor),
    best: survivor === undefined ? best && memberLabel(best.member) : nameLocal(survivor),
  };
  const rejoin = listRejoinProcedures(evidence);
  if (evidence.quorumRead.known) {
    const managed = describeManagedRejoin(evidence);
    return {
      ...common,
      quorum: 'held',
      ...describeWorkingCluster(evidence, counts, managed ? [managed] : rejoin),
    };
  }
  const doubt = explainPossibleQuorum(evidence, counts);
  if (doubt !== undefined) {
    const first = [...describeOwnCauses(evidence), ...doubt.first];
    return { ...common, quorum: 'unknown', ...doubt, first, ways: rejoin };
  }
  return {
    ...common,
    quorum: best === undefined ? 'unknown' : 'lost',
    title:
      best === undefined
        ? describeSilence(evidence)
        : `${describeTunnelView(evidence) ?? 'the quorum is lost'}: ${counts}`,
    first: [...describeOwnCauses(evidence), ...describeFirstSteps(evidence)],
    ways: hasSeveralLocal(evidence)
      ? [describeLocalRecovery(evidence, best)]
      : listLostQuorumProcedures(evidence, best?.member),
  };
}

/** Returns one procedure for all local members that have to join a cluster which responds. */
function listRejoinProcedures(evidence: ClusterEvidence): readonly RecoveryProcedure[] {
  const procedures = listLocalViews(evidence).flatMap((view) => {
    const joinable = findClusterWithoutHost(view) ?? findClusterForDamaged(view);
    return joinable === undefined ? [] : describeRejoinProcedure(joinable, view);
  });
  return procedures
    .slice(0, 1)
    .map(({ title }) => ({ title, steps: procedures.flatMap(({ steps }) => steps) }));
}

function describeWorkingCluster(
  evidence: ClusterEvidence,
  counts: string,
  rejoin: readonly RecoveryProcedure[],
): Omit<RecoveryGuide, 'quorum' | 'members' | 'best'> {
  const left = findDownMember(evidence) === undefined ? describeLeftCluster(evidence) : undefined;
  if (left !== undefined) {
    return { hasLostData: true, ...left };
  }
  const margin = measureMargin(evidence);
  const dataDoubt = describeDataDoubt(evidence);
  const need =
    rejoin.length === 0 || hasSeveralLocal(evidence) ? describeNeed(evidence) : 'without this host’s member,';
  const state = dataDoubt === undefined ? need : `${dataDoubt.title}, although`;
  const title = `${state} a quorum works together (${counts})`;
  const needsTriage =
    rejoin.length === 0 && (margin.responding < margin.voters || (evidence.split?.rivals ?? []).length > 0);
  const triage = message`Not every member is known to be part of it: ${onExamined('triage')}`;
  const first = [
    dataDoubt?.advice ?? [],
    describeWrongClusterRisk(evidence) ?? [],
    needsTriage ? triage : [],
  ].flat();
  const ways = rejoin.length > 0 ? rejoin : listProceduresAfterRescue(evidence);
  const replaced =
    ways.length === 0 && dataDoubt === undefined ? describeReplacedCluster(evidence) : undefined;
  return replaced === undefined
    ? { title, first, ways, restore: describeDistributionRestore(evidence) }
    : { ...replaced, first: [...first, ...replaced.first] };
}

/** Returns the start of the title. A quorum alone does not show that nothing has to be recovered. */
function describeNeed(evidence: ClusterEvidence): string {
  const silent = evidence.members.filter(
    (each) => !each.status.known && (!each.isLearner || isUnstarted(each)),
  );
  const unread = silent.filter((each) => mayBeHealthy(each) || mayRun(evidence, each));
  const absent = silent.filter((each) => !unread.includes(each));
  const describe = (members: readonly MemberEvidence[], one: string, many: string) =>
    members.length === 0 ? [] : `${namesOf(members)} ${members.length === 1 ? one : many}`;
  const faults = [
    describe(absent.filter(isUnpublished), 'has not started', 'have not started'),
    describe(
      absent.filter((each) => !isUnpublished(each)),
      'is down',
      'are down',
    ),
    describe(findCutOffVoters(evidence), 'is cut off', 'are cut off'),
  ].flat();
  // A member that is known to run would only distract from a fault.
  const doubtful = unread.filter((each) => faults.length === 0 || !isRunning(each));
  const all = doubtful.length === 0 ? faults : [...faults, `${namesOf(doubtful)} could not be probed`];
  return all.length === 0 ? 'nothing has to be recovered:' : `${all.join(', ')}, but`;
}

/** Returns the members of a responding cluster to which this host's data does not belong. */
function findClusterWithoutHost(evidence: ClusterEvidence): readonly string[] | undefined {
  const { otherClusters, clusterId, members, membership } = evidence;
  const local = findLocal(evidence);
  if (
    local?.etcd === undefined ||
    local.stored?.known !== true ||
    hasForeignMember(evidence) ||
    distributionOf(local.etcd.installation).isManaged
  ) {
    return undefined;
  }
  const stored = local.stored.value;
  const isListed = stored?.clusterId === clusterId && members.some(({ id }) => id === stored?.memberId);
  const isKnown = stored === undefined || stored.clusterId !== undefined;
  if (membership.known && !isListed && isKnown && (evidence.quorumRead.known || evidence.isUndecided)) {
    return findRespondingMembers(evidence).map(({ member }) => member.name);
  }
  return evidence.quorumRead.known
    ? undefined
    : (otherClusters.find((other) => other.clusterId !== stored?.clusterId)?.memberNames ??
        findRivalOfData(evidence)?.running.map(({ name }) => name));
}

/** Returns the members of a quorum that can give this host's damaged member their data. */
function findClusterForDamaged(evidence: ClusterEvidence): readonly string[] | undefined {
  const down = findDownMember(evidence);
  return down !== undefined &&
    isDamaged(down) &&
    findWayBack(evidence, down) === 'join' &&
    !isManagedCluster(evidence)
    ? findRespondingMembers(evidence).map(({ member }) => member.name)
    : undefined;
}

/**
 * Finds the member with the newest data. The revision counts first, because it is what a snapshot of the
 * member has. The term does not count: a member that was cut off raises it without any new data.
 */
function findNewestMember(evidence: ClusterEvidence): RespondingMember | undefined {
  const all = findRespondingMembers(evidence).toSorted((a, b) => b.status.raftIndex - a.status.raftIndex);
  // A learner may be far behind, and cannot continue alone.
  const voters = all.filter(({ member }) => !member.isLearner);
  return chooseMember(voters.length > 0 ? voters : all, ({ status }) => status.revision);
}

function describeMembers(
  evidence: ClusterEvidence,
  best: RespondingMember | undefined,
  survivor: ClusterEvidence | undefined,
): readonly string[] {
  const stored = findValue(findLocal(evidence)?.stored)?.revision;
  return evidence.members.map((member) => {
    const view = findSharedView(evidence, member);
    if (view !== undefined) {
      return describeLocalMember(view, view.focus === survivor?.focus);
    }
    const { status } = member;
    const name = `${memberLabel(member)}${member.isLearner ? ', a learner' : ''}`;
    if (!status.known) {
      const isOwn = stored !== undefined && member === findMemberOnHost(evidence);
      const reason = hasNeverRun(evidence, member)
        ? 'it was added, and has never started.'
        : findFailure(status);
      return `${name}: ${reason}${isResponding(evidence, member) ? ' It runs: its peer port answers.' : ''}${isOwn ? ` Its database here has revision ${formatNumber(stored)}.` : ''}`;
    }
    const { revision, raftIndex, term } = status.value;
    const data = `revision ${formatNumber(revision)}, raft index ${formatNumber(raftIndex)}, term ${formatNumber(term)}`;
    return `${name}: ${data}${member === best?.member && survivor === undefined ? ' (the newest data that responds)' : ''}`;
  });
}

const describeOwnCauses = (evidence: ClusterEvidence): readonly Text[] =>
  listLocalViews(evidence).flatMap(describeCauses);

function describeCauses(view: ClusterEvidence): readonly Text[] {
  return (findDownMember(view)?.causes ?? []).map((cause) => {
    const isCorrectable = hasCorrection(cause) && cause.concerns !== 'unknown';
    const advice = isCorrectable
      ? message` That needs no recovery: ${onExamined('triage')} shows the correction.`
      : '';
    return message`${nameOwn(view, 'This host’s member')} is down: ${cause.title}.${advice}`;
  });
}

function describeFirstSteps(evidence: ClusterEvidence): readonly Text[] {
  const down = findDownMember(evidence);
  const explained = (down?.causes.length ?? 0) > 0 ? down?.member : undefined;
  if (explained !== undefined && evidence.members.length === 1) {
    return [];
  }
  const silent = findVoters(evidence).filter(
    (member) =>
      !isInState(member, 'responding', 'not-permitted', 'out-of-reach', 'not-started') &&
      !isResponding(evidence, member) &&
      member !== explained &&
      // The procedure starts the members that share this host.
      !isLocalDown(evidence, member) &&
      !isMissingHere(evidence, member),
  );
  const startAdded = findVoters(evidence).some((each) => isUnstarted(each) && !isResponding(evidence, each))
    ? [
        placeSettings(
          message`If the member that was added can be started, with ${setting('initial-cluster-state', 'existing')}, do that: nothing is lost then.`,
          findHostEtcd(evidence)?.settingPlace,
        ),
      ]
    : [];
  const start =
    silent.length === 0
      ? startAdded
      : [
          message`If ${namesOf(silent)} can be started on the old data, do that: nothing is lost then. To see why a member is down: ${commandsOf(evidence, silent).log}`,
        ];
  return evidence.members.length === 1 || evidence.members.every((member) => belongsHere(evidence, member))
    ? start
    : [
        message`This host may be partitioned from the others. Run ${onOtherHost('triage')} on the other hosts before you make a new cluster.`,
        ...start,
        'A new cluster is for members whose hosts or disks are lost permanently. Make it on the host with the highest revision. Writes of the last moment before the failure may be missing.',
      ];
}
