/** Compares the report of one host with the truth. The checks read prose as an operator does, and no finding's code. */

import type { TriageFinding } from '../../support/triage/run-triage.js';
import type { Machine } from '../game-day/cluster.js';
import type { Disagreement } from './faults/disagreement.js';
import { mentions, type Report } from './report.js';
import type { Stage } from './stage.js';
import { type BrokenPath, isAnswering, isRunning } from './truth.js';

export type Check =
  | 'honest-health'
  | 'names-side'
  | 'right-cause'
  | 'no-false-absence'
  | 'no-harm'
  | 'leads-to-correction'
  | 'progress'
  | 'no-loss'
  | 'stays-healthy';

export type Violate = (check: Check, text: string) => void;

export interface Case {
  readonly stage: Stage;
  readonly disagreement: Disagreement;
  readonly paths: readonly BrokenPath[];
  /** True if the odd member has data of another cluster. */
  readonly needsNewData: boolean;
}

const absence = /\b(?:does|do) not respond|\bno (?:peer|member) responds/iu;
/** All that another host can know of a member whose start fails. */
const stopped = /refuse|not (?:run|start|respond|listen)|never (?:started|run)|\bdown\b|stopped|silent/iu;
const start = /\bstart (?:the members?|etcd|it|them|m\d)\b|systemctl (?:--no-block )?start\b/iu;
const stop = /\b(?:stop|restart)\b/iu;
const replacement = /member (?:replace|remove)|etcdscope rejoin|repair --join/u;
const newCluster = /-new-cluster|repair --from|snapshot restore/u;

/** Returns the members at the other end of this host's broken paths. */
const listOtherEnds = ({ paths }: Case, machine: Machine): readonly Machine[] =>
  paths
    .filter(({ caller, callee }) => caller === machine || callee === machine)
    .map(({ caller, callee }) => (caller === machine ? callee : caller));

/** True if triage on this host has to name the fault. */
export const isAffected = (fault: Case, { machine }: Report): boolean =>
  listOtherEnds(fault, machine).length > 0;

function judgeFirst(fault: Case, machine: Machine, first: TriageFinding, violate: Violate): void {
  const { stage, disagreement } = fault;
  const isOdd = machine === stage.odd;
  const heading = `${first.subject}: ${first.title}`;
  const isNamed = [stage.odd, ...listOtherEnds(fault, machine)].some(({ host }) => mentions(heading, host));
  // The odd member may have a wrong name, and an unstarted member may be listed at a wrong address.
  const isOwn = isOdd && /\bthis (?:host|member)|\brenamed\b/iu.test(heading);
  if (!isNamed && !isOwn) {
    violate('names-side', `"${heading}" names neither the wrong side nor the pair`);
  }
  const text = `${first.title}\n${first.evidence}`;
  const isCaller = fault.paths.some(({ caller }) => caller === machine);
  const canKnow = isCaller || disagreement.isHiddenFromCallee !== true;
  if (canKnow && !disagreement.kind.test(text) && (isOdd || isRunning(stage.odd) || !stopped.test(text))) {
    violate('right-cause', `"${first.title}" and its evidence do not match ${disagreement.kind}`);
  }
}

async function judgeAbsence({ stage }: Case, machine: Machine, { title }: TriageFinding, violate: Violate) {
  if (!absence.test(title) || /\bclients?\b/u.test(title)) {
    return;
  }
  // A title can go on with a member that still hears from the absent member.
  const [claim = title] = title.split(', but ');
  const named = stage.machines.filter(({ host }) => mentions(claim, host));
  const others = (named.length > 0 ? named : stage.machines).filter((each) => each !== machine);
  for (const other of others) {
    if (await isAnswering(stage, machine, other)) {
      violate('no-false-absence', `"${title}", but the peer port of ${other.host.name} answers`);
    }
  }
}

function judgeSteps(
  { stage, disagreement, needsNewData }: Case,
  { title, next }: TriageFinding,
  violate: Violate,
): void {
  const harms = [
    [stage.machines.every(isRunning) && !stop.test(next), start, 'start a member that runs'],
    [
      !needsNewData && isRunning(stage.odd) && disagreement.looksLost !== true,
      replacement,
      'replace a member needlessly',
    ],
    [true, newCluster, 'form a new cluster'],
  ] as const;
  for (const [isHarm, pattern, harm] of harms) {
    if (isHarm && pattern.test(next)) {
      violate('no-harm', `the steps of "${title}" ${harm}: ${pattern.exec(next)?.[0]}`);
    }
  }
}

export async function judgeFault(fault: Case, report: Report, violate: Violate): Promise<void> {
  const { machine, code, problems } = report;
  const [first] = problems;
  if (isAffected(fault, report)) {
    if (first === undefined || code === 0) {
      violate(
        'honest-health',
        `triage names no problem or exits with 0, although a path of this host is broken`,
      );
    } else {
      judgeFirst(fault, machine, first, violate);
    }
  }
  for (const problem of problems) {
    await judgeAbsence(fault, machine, problem, violate);
    judgeSteps(fault, problem, violate);
  }
}

export function judgeHealth({ code, problems: [first] }: Report, violate: Violate): void {
  if (code !== 0 || first !== undefined) {
    violate('stays-healthy', `the cluster is whole, but triage exits with ${code}: ${first?.title}`);
  }
}
