/** The guide for a host with several members, whose data can be compared even while they are stopped. */

import { compareHostNames } from '../../base/text/natural-order.js';
import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { supervisorOf } from '../../etcd/distributions/registry.js';
import { hasNoKeys, isAhead } from '../../etcd/identity/choose-side.js';
import { message } from '../../messages/message.js';
import { comment } from '../../messages/script.js';
import {
  onExamined,
  onOtherHost,
  onThisHost,
  type TypedCommand,
  withoutCluster,
} from '../../messages/typed-command.js';
import {
  describeLocalState,
  hasRivalData,
  listSafeStartCommands,
  listStartable,
  saveGroupCommand,
} from '../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isRunning } from '../../triage/evidence/cluster/member-state.js';
import { hasQuorum } from '../../triage/evidence/cluster/quorum.js';
import {
  findVoters,
  memberLabel,
  quorumSize,
  type RespondingMember,
} from '../../triage/evidence/cluster/responding-members.js';
import {
  chooseDataSide,
  type DataSide,
  describeLocalData,
  findNewestLocal,
  listDataSides,
} from '../../triage/evidence/data-directories/local-data.js';
import { hasNoWrites } from '../../triage/evidence/data-directories/own-data.js';
import { findDownMember } from '../../triage/evidence/host/down-member.js';
import { type LocalDown, listLocalDown } from '../../triage/evidence/host/local-down.js';
import { isMissingHere } from '../../triage/evidence/host/missing-member.js';
import {
  findLocal,
  findLocalOf,
  findMemberOnHost,
  findViewOf,
  listLocalViews,
} from '../../triage/evidence/host/own-member.js';
import { nameLocal, nameLocals } from '../../triage/evidence/host/shared-host.js';
import { hasCorrection } from '../../triage/evidence/start/cause.js';
import { listStartDoubts } from '../../triage/evidence/start/start-doubt.js';
import { joinSteps } from '../../triage/result/finding.js';
import {
  describeLocalJoin,
  describeLocalRescue,
  findPeerUrl,
  listStopLines,
  placeStep,
} from './local-steps.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';
import { beforeChoice, describeStop } from './split-brain.js';
import { describeRejoining } from './steps.js';

export const describeLocalMember = (view: ClusterEvidence, isBest: boolean): string =>
  `${nameLocal(view)}${isBest ? ' (keep its data)' : ''}: ${describeLocalState(view)}`;

/** Undefined unless a quorum has, or could get, other data than a local member. */
export function describeLocalSides(evidence: ClusterEvidence): RecoveryGuide | undefined {
  const sides = listDataSides(evidence);
  const hasMemberAhead = listLocalDown(evidence).some(({ down }) => down.data === 'ahead');
  if (sides.length < 2 || !(hasQuorum(evidence) ? hasMemberAhead : hasRivalData(evidence))) {
    return undefined;
  }
  const kept = chooseDataSide(sides);
  const others = sides.filter((side) => side !== kept);
  const serving = others.find(isServing);
  const names = kept && `${nameLocals(kept.views)} ${kept.views.length === 1 ? 'has' : 'have'}`;
  const stopped = (kept ?? others.find((side) => !isServing(side)))?.newest;
  return {
    quorum: hasQuorum(evidence) ? 'held' : 'unknown',
    title:
      kept === undefined
        ? 'members hold different data'
        : `members hold different data, and ${names} the data to keep`,
    members: listLocalViews(evidence)
      .map((view) => describeLocalMember(view, view.focus === kept?.newest.focus))
      .toSorted(compareHostNames),
    best: kept && nameLocal(kept.newest),
    first: [
      ...(kept === undefined ? beforeChoice : [beforeChoice[0]]),
      'Start no member, and remove no volume, except as the steps say.',
      message`To see the keys of a stopped member: ${withoutCluster('open', findDirectory(stopped))}`,
      ...(kept !== undefined && serving !== undefined
        ? [
            message`Only if the cluster was emptied on purpose, give up the data of ${nameLocals(kept.views)} instead: ${onThisHost(...(canRepair(evidence) ? ['repair', '--join'] : ['rejoin', '--accept-loss']), findPeerUrl(serving.newest), '--data-dir', findDirectory(kept.newest))}`,
          ]
        : []),
    ],
    ways: (kept === undefined ? sides : [kept]).map((side) => keepSide(evidence, side, sides)),
    ...(serving && kept && { hasLostData: true }),
  };
}

const findDirectory = (view: ClusterEvidence | undefined): string =>
  findLocal(view)?.etcd?.dataDirectory ?? 'DIRECTORY';

const isServing = ({ views }: DataSide): boolean => views.some((view) => describeLocalData(view)?.isServing);

const canRepair = (evidence: ClusterEvidence): boolean =>
  (evidence.installations ?? []).every(({ etcd }) => supervisorOf(etcd).isRepairable);

const listOthers = (
  evidence: ClusterEvidence,
  kept: readonly ClusterEvidence[],
): readonly ClusterEvidence[] =>
  listLocalViews(evidence).filter((view) => kept.every(({ focus }) => focus !== view.focus));

function keepSide(evidence: ClusterEvidence, side: DataSide, sides: readonly DataSide[]): RecoveryProcedure {
  const rivals = sides.filter((each) => each !== side);
  const title = `Keep the data of ${nameLocals(side.views)}; give up the data of ${nameLocals(rivals.flatMap(({ views }) => views))}`;
  if (isServing(side)) {
    return { title, steps: listJoinSteps(evidence, side) };
  }
  const saves = rivals.filter(isServing).flatMap(({ newest }) => {
    const id = findMemberOnHost(newest)?.id;
    const text = `Here: save the data of ${nameLocal(newest)}, unless you have that file already`;
    return id === undefined ? [] : { text, lines: [saveGroupCommand(evidence, { ids: [id] })] };
  });
  return { title, steps: [...saves, ...listNewClusterSteps(evidence, side.newest, ['--accept-loss'])] };
}

function listJoinSteps(evidence: ClusterEvidence, side: DataSide): readonly ProcedureStep[] {
  const peerUrl = findPeerUrl(side.newest);
  const others = listOthers(evidence, side.views);
  if (!canRepair(evidence)) {
    return others.map((view) => describeLocalJoin(view, peerUrl, ['--accept-loss']));
  }
  return others.map((view) => ({
    text: `Here: have ${nameLocal(view)} join. This shows its plan, asks first, and keeps the old files`,
    lines: [repairMember(view, '--join', peerUrl)],
  }));
}

const repairMember = (view: ClusterEvidence, ...flags: readonly string[]): TypedCommand =>
  onThisHost('repair', ...flags, '--data-dir', findDirectory(view));

const listRemote = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter(
    (member) => member.peerUrls.length > 0 && findLocalOf(evidence, member) === undefined,
  );

/** @param flags for `rejoin` */
function listNewClusterSteps(
  evidence: ClusterEvidence,
  survivor: ClusterEvidence,
  flags: readonly string[] = [],
): readonly ProcedureStep[] {
  const [others, remote] = [listOthers(evidence, [survivor]), listRemote(evidence)];
  const peerUrl = findPeerUrl(survivor);
  const stops = [
    { text: `Here: stop ${nameLocals(others)}`, lines: others.flatMap(listStopLines) },
    ...remote.filter(isRunning).map((member) => describeStop(memberLabel(member), evidence)),
  ];
  const byRepair = {
    text: `Here: continue with the data of ${nameLocal(survivor)}, and have ${nameLocals(others)} join. This shows its plan, asks first, and keeps the old files`,
    lines: [repairMember(survivor, '--new-cluster')],
  };
  return [
    ...stops,
    ...(canRepair(evidence)
      ? [byRepair]
      : [describeLocalRescue(survivor), ...others.map((view) => describeLocalJoin(view, peerUrl, flags))]),
    ...remote.map((member) => describeRejoining({ ...member, label: memberLabel(member) }, [peerUrl], flags)),
  ];
}

/** Undefined if the local members' data was not read, or a member on another host has newer data. */
export function findLocalSurvivor(
  evidence: ClusterEvidence,
  best: RespondingMember | undefined,
): ClusterEvidence | undefined {
  const newest = findNewestLocal(evidence);
  const data = newest && describeLocalData(newest);
  return data === undefined || hasNoKeys(data) || isAhead(best?.status.revision, data.revision)
    ? undefined
    : newest;
}

/** The procedure after a loss of the quorum. It makes a new cluster only if the members that can start are too few. */
export function describeLocalRecovery(
  evidence: ClusterEvidence,
  best: RespondingMember | undefined,
): RecoveryProcedure {
  const startable = listStartable(evidence);
  const correctable = listLocalDown(evidence).filter(({ down }) => down.causes.some(hasCorrection));
  const nameAll = (some: readonly LocalDown[]): string => nameLocals(some.map(({ view }) => view));
  const start = {
    text: message`Here: ${joinSteps(
      startable.flatMap(({ view, down }) => listStartDoubts(view, down)),
      `start ${nameAll(startable)} on the existing data`,
    )}`,
    lines: startable.flatMap(({ down }) => listSafeStartCommands(down)),
  };
  const correct = {
    text: `Here: correct the fault of ${nameAll(correctable)}. If a quorum works then, stop here`,
    lines: [onExamined('triage')],
  };
  const checks = listRemote(evidence)
    .filter(({ status }) => !status.known)
    .map((member) => ({
      text: `${isMissingHere(evidence, member) ? 'Here, for' : 'On the host of'} ${memberLabel(member)}, if it still exists: see whether it can be started. If a quorum works then, stop here`,
      lines: [onOtherHost('triage')],
    }));
  const survivor = findLocalSurvivor(evidence, best);
  const ready = findVoters(evidence).filter(
    (member) =>
      member.status.known ||
      startable.some(({ down }) => down.member === member) ||
      isWaiting(evidence, member),
  );
  if (startable.length > 0 && ready.length >= quorumSize(findVoters(evidence).length)) {
    return { title: `Start ${nameAll(startable)}`, steps: [start] };
  }
  const first = [...(correctable.length > 0 ? [correct] : []), ...checks];
  const steps = first.length > 0 && startable.length > 0 ? [start, ...first] : first;
  if (survivor !== undefined) {
    const title = `${steps.length === 0 ? 'Continue' : 'Start what is left, or else continue'} with ${nameLocal(survivor)}`;
    return { title, steps: [...steps, ...listNewClusterSteps(evidence, survivor)] };
  }
  return { title: 'Start what is left', steps: [...steps, ...listStepsWithoutSurvivor(evidence, best)] };
}

/** A member that was started without a quorum serves no client. */
function isWaiting(evidence: ClusterEvidence, member: MemberEvidence): boolean {
  const view = findViewOf(evidence, member);
  const down = view && findDownMember(view);
  return (
    view !== undefined &&
    down?.isRunning === true &&
    down.data === 'intact' &&
    down.causes.length === 0 &&
    !hasNoWrites(view)
  );
}

function listStepsWithoutSurvivor(
  evidence: ClusterEvidence,
  best: RespondingMember | undefined,
): readonly ProcedureStep[] {
  if (best === undefined || findLocalOf(evidence, best.member) !== undefined) {
    const restore = canRepair(evidence)
      ? repairMember(evidence, '--from', 'BACKUP')
      : onThisHost('rescue', 'BACKUP', '--data-dir', findDirectory(evidence));
    return [{ text: 'Here: only if no member has data, continue from a backup', lines: [comment(restore)] }];
  }
  return [
    placeStep(
      evidence,
      memberLabel(best.member),
      ': make it a new cluster of one. This says how to stop it first',
      [onOtherHost('rescue')],
    ),
    ...listLocalViews(evidence).map((view) => describeLocalJoin(view, best.member.peerUrls[0] ?? 'PEER_URL')),
  ];
}
