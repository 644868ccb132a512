/**
 * A supervisor retries a member that fails, so the member starts as soon as any step has corrected its fault. If the
 * advice withholds the start, or gives it a condition, the first step must therefore stop the member.
 */

import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { listStopCommands } from '../../../etcd/distributions/printed-steps.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { findParkingPath } from '../../../host/manifests/directory.js';
import { joinTexts, listParts, message, stopMark, type Text } from '../../../messages/message.js';
import { onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import {
  type DownMember,
  findDownMember,
  hasCompetingCluster,
  isDamaged,
  nameOf,
} from '../../evidence/host/down-member.js';
import { findLocal } from '../../evidence/host/own-member.js';
import {
  hasCorrection,
  isFrozenOrBlocked,
  isMisdirected,
  mayBeOtherMember,
} from '../../evidence/start/cause.js';
import { canJoinByStart, listStartDoubts } from '../../evidence/start/start-doubt.js';
import { type Finding, listSteps, type Step, toAdvice, toSteps } from '../../result/finding.js';
import { isProblem } from '../../result/severity.js';
import { hasTrait } from '../../result/traits.js';
import { buildStep } from '../advice.js';
import { adviseOnCause } from '../start/correction.js';

/** True if the member may start only after a check or a choice of the operator, or not at all. */
function isStartWithheld(evidence: ClusterEvidence, down: DownMember): boolean {
  const { causes, data, etcd } = down;
  if (
    etcd.forceNewClusterIn !== undefined ||
    isDamaged(down) ||
    causes.some(mayBeOtherMember) ||
    causes.some(({ id }) => id === 'unmounted-directory' || id === 'missing-wal') ||
    listStartDoubts(evidence, down).length > 0 ||
    (hasCompetingCluster(evidence) && !hasQuorum(evidence))
  ) {
    return true;
  }
  if (causes.some(isMisdirected)) {
    // The correction of a second cause would let etcd start on the wrong directory.
    return causes.length > 1 || !causes.every((cause) => 'leadsToData' in cause);
  }
  return data !== 'intact' && !canJoinByStart(down);
}

/** An open client port may belong to another program, or to a start that is about to fail. */
function isAlive(evidence: ClusterEvidence, down: DownMember): boolean {
  const fails =
    findLocal(evidence)?.start?.lastRun?.fatal !== undefined ||
    isDamaged(down) ||
    down.causes.some(({ id }) => id === 'port-in-use');
  return down.causes.some(isFrozenOrBlocked) || (down.isRunning && !fails);
}

/** Returns this host's member if it must not start by itself, although a step of the advice could make it start. */
export function findMemberToStop(evidence: ClusterEvidence): DownMember | undefined {
  const found = findDownMember(evidence);
  if (found === undefined || found.etcd.parkedManifest !== undefined) {
    return undefined;
  }
  const down = { ...found, isRunning: false };
  // A mount would hide the files of an etcd that runs.
  if (down.causes.some(({ id }) => id === 'unmounted-directory')) {
    return down;
  }
  // The findings about Kubernetes know further reasons why the kubelet does not start a pod.
  const isWaitingPod = supervisorOf(down.etcd).manifest !== undefined && down.data === 'empty';
  const mayStart = down.causes.some(hasCorrection) || isWaitingPod;
  return mayStart && !isAlive(evidence, found) && isStartWithheld(evidence, down) ? down : undefined;
}

/** Returns the member as it is after the stop. The steps that start it again depend on that state. */
export const afterStop = (down: DownMember): DownMember => ({
  ...down,
  etcd: { ...down.etcd, parkedManifest: findParking(down.etcd)?.parked },
});

/** Returns the path at which the operator finds a file once the first step has stopped the member. */
export function locateAfterStop(path: string, evidence: ClusterEvidence): string {
  const down = findMemberToStop(evidence);
  const parking = down && findParking(down.etcd);
  return parking?.manifest === path ? parking.parked : path;
}

function findParking(etcd: HostEtcd) {
  const { manifest } = supervisorOf(etcd);
  return manifest === undefined ? undefined : { manifest, parked: findParkingPath(manifest) };
}

/** True if a step of the finding may remove the reason why the member fails, or may restart the member. */
function mayLetStart(finding: Finding, { causes }: DownMember): boolean {
  const { rule, severity, link, program, cause, next } = finding;
  if (!isProblem(severity) || listSteps(next).length === 0 || rule === 'repair') {
    return false;
  }
  if (rule === 'start-failure') {
    return causes.some((each) => each.id === cause && hasCorrection(each));
  }
  return (
    link === 'host' ||
    program === 'etcd' ||
    hasTrait(finding, 'may-let-start') ||
    hasTrait(finding, 'about-certificate')
  );
}

/**
 * Returns the finding whose first step is the stop. Later findings repeat it with a condition, because the operator may
 * follow any finding alone.
 * @param isAfterEtcd true if the findings about etcd are shown before these findings
 */
export function findLeadingStop(
  findings: readonly Finding[],
  evidence: ClusterEvidence | undefined,
  isAfterEtcd: boolean,
): Finding | undefined {
  const down = evidence && findMemberToStop(evidence);
  return down === undefined || (isAfterEtcd && down.causes.some(hasCorrection))
    ? undefined
    : findings.find((each) => mayLetStart(each, down));
}

/** Puts the stop before the steps that need it. */
export function addStop(
  steps: readonly Step[],
  finding: Finding,
  evidence: ClusterEvidence,
  isLeading: boolean,
): readonly Step[] {
  const down = findMemberToStop(evidence);
  if (down === undefined) {
    return keepParked(steps, finding, evidence);
  }
  if (!mayLetStart(finding, down)) {
    return steps;
  }
  // The finding about the last cause says how to continue.
  const last = isLeading && !down.causes.some(hasCorrection) ? toSteps(triageAgain) : [];
  return [isLeading ? buildStop(down) : buildReminder(down), ...adaptSteps(steps, down), ...last];
}

/** True if the member must be stopped before the steps of this finding. */
export function needsStop(finding: Finding, evidence: ClusterEvidence): boolean {
  const down = findMemberToStop(evidence);
  return down !== undefined && mayLetStart(finding, down);
}

/** Puts the stop back into a finding whose steps were replaced. */
export function restoreStop(finding: Finding, evidence: ClusterEvidence): Finding {
  const down = findMemberToStop(evidence);
  if (down === undefined || !mayLetStart(finding, down)) {
    return finding;
  }
  const steps = toSteps(finding);
  return steps.some(({ text }) => listParts(text).includes(stopMark))
    ? finding
    : { ...finding, ...toAdvice([buildStop(down), ...adaptSteps(steps, down), ...toSteps(triageAgain)]) };
}

export const triageAgain = buildStep(
  'run triage again, which shows how to start the member',
  onExamined('triage'),
);

/** The kubelet would run a copy of the manifest in place of the parked file. */
const listStop = ({ causes, etcd }: DownMember): readonly TypedCommand[] => [
  ...causes.flatMap((cause) => adviseOnCause(cause, etcd).copyMoves ?? []),
  ...listStopCommands(etcd),
];

export function describeStop({ etcd }: Pick<DownMember, 'etcd'>): Text {
  const parking = findParking(etcd);
  const note = parking === undefined ? '' : `. Make any edit of its manifest in ${safeText(parking.parked)}`;
  return `stop etcd, so that it does not start by itself${note}`;
}

const buildStop = (down: DownMember): Step => ({
  text: message`${describeStop(down)}${stopMark}`,
  commands: listStop(down),
});

function buildReminder(down: DownMember): Step {
  const commands = listStop(down);
  const text = message`unless you have stopped etcd already, stop it first${stopMark}`;
  return {
    text: commands.length === 0 ? text : message`${text}: ${joinTexts(commands, '; ')}`,
    commands: [],
  };
}

/** Returns the steps as they are after the stop: without a second stop, and with the path of the parked manifest. */
function adaptSteps(steps: readonly Step[], { etcd }: DownMember): readonly Step[] {
  const { manifest, parked } = findParking(etcd) ?? {};
  const rename = (command: TypedCommand): TypedCommand => {
    // The command that brings the manifest back names both paths.
    if (manifest === undefined || parked === undefined || command.controls !== undefined) {
      return command;
    }
    const quote = (path: string) => (command.program === 'shell' ? shellWord(safeText(path)) : path);
    return {
      ...command,
      words: command.words.map((word) => (word === quote(manifest) ? quote(parked) : word)),
    };
  };
  return steps.map(({ text, commands }) => ({
    text,
    commands: commands.filter(({ controls }) => controls?.action !== 'stop').map(rename),
  }));
}

/** The rule about missing manifests would move a parked manifest back, which starts the member. */
function keepParked(
  steps: readonly Step[],
  { code, program }: Finding,
  evidence: ClusterEvidence,
): readonly Step[] {
  const down = code === 'manifest-missing' && program === 'etcd' ? findDownMember(evidence) : undefined;
  if (down?.etcd.parkedManifest === undefined || !isStartWithheld(evidence, down)) {
    return steps;
  }
  const text = `do not move it back yet, because etcd would start at once. Follow the steps for ${nameOf(down)}`;
  return [{ text, commands: [] }];
}
