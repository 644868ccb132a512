/** Decides whether an unfinished repair continues, and with which steps. */

import { hourMs } from '../../base/text/quantities.js';
import { formatChoices, isSameChoice } from './choices.js';
import type { Journal } from './journal.js';
import type { Choices, RemedyStep } from './remedy.js';
import type { RepairPorts } from './run-step.js';

export const replacesData = ({ command: { program, words } }: RemedyStep): boolean =>
  program === 'etcdscope' && ['rescue', 'rejoin'].includes(words[0] ?? '');

export const createsCluster = (step: RemedyStep): boolean =>
  replacesData(step) && step.command.words[0] === 'rescue';

export const changesMembers = ({ command }: RemedyStep): boolean => command.words[0] === 'member';

export const changesState = (step: RemedyStep): boolean =>
  replacesData(step) || (step.changes ?? []).length > 0;

/** Leaves out the moves of a manifest that only stop and start etcd. */
export const changesContent = (step: RemedyStep): boolean => changesState(step) && step.etcd === undefined;

export const actsOnOtherMember = ({ effects = [] }: RemedyStep): boolean =>
  effects.some(({ kind }) => kind === 'on-other-member');

/** The operator must repeat the flags of a repair until the step that they have chosen is done. */
export const needsChoices = ({ choices, earlierSteps }: Journal, remaining: readonly RemedyStep[]): boolean =>
  earlierSteps === undefined && remaining.some(choices.change === undefined ? replacesData : changesContent);

export const hasReplacedData = ({ remedy }: Journal, remaining: readonly RemedyStep[]): boolean =>
  remedy.steps.some(replacesData) && !remaining.some(replacesData);

/**
 * Returns the steps from the first step that is not done. If they need a stopped etcd that runs again, its stop comes
 * first.
 */
export async function listRemainingSteps(
  { remedy: { steps }, step: first }: Journal,
  { holds }: Pick<RepairPorts, 'holds'>,
): Promise<readonly RemedyStep[]> {
  const isDone = async ({ doneIf, until }: RemedyStep | Partial<RemedyStep> = {}): Promise<boolean> =>
    doneIf !== undefined && (await holds(doneIf)) && (until === undefined || (await holds(until)));
  let at = first;
  while (await isDone(steps[at])) {
    at += 1;
  }
  const remaining = steps.slice(at);
  const last = steps.slice(0, at).findLast(({ etcd }) => etcd !== undefined);
  const startAt = remaining.findIndex(({ etcd }) => etcd !== undefined);
  const needsStop =
    last?.etcd === 'stops' && remaining.slice(0, startAt < 0 ? undefined : startAt).some(changesState);
  // A reboot, or the operator, may have started etcd again.
  const stops = needsStop
    ? steps.slice(0, at).filter((step) => step.etcd === 'stops' || actsOnOtherMember(step))
    : [];
  return (await Promise.all(stops.map(isDone))).includes(false) ? [...stops, ...remaining] : remaining;
}

/** True if the steps have stopped etcd, and not started it again. */
export function isEtcdLeftStopped({ remedy: { steps }, step }: Journal): boolean {
  const isStopping = steps[step]?.etcd === 'stops';
  return isStopping || steps.slice(0, step).findLast(({ etcd }) => etcd !== undefined)?.etcd === 'stops';
}

/** True if an interrupted repair has built a new cluster, and the remaining steps start it. */
export const isNewClusterPending = ({ remedy }: Journal, remaining: readonly RemedyStep[]): boolean =>
  remedy.steps.some(createsCluster) &&
  !remaining.some(replacesData) &&
  remaining.some(({ etcd }) => etcd === 'starts');

export interface CurrentState {
  readonly choices: Choices;
  /** True if no link of the chain is broken. */
  readonly isHealthy: boolean;
  /** True if this host's member serves a linearizable read. */
  readonly isServing: boolean;
  /** True if a quorum works that this host's data does not belong to. */
  readonly hasRival: boolean;
  readonly nowMs: number;
}

/** Says why the remaining steps must not run any more. A new diagnosis then decides. */
export function explainStale(
  journal: Journal,
  remaining: readonly RemedyStep[],
  { choices, isHealthy, isServing, hasRival, nowMs }: CurrentState,
): string | undefined {
  // After the clock was set back, the age is not known.
  const ageMs = Math.abs(nowMs - journal.updatedAtMs);
  const isReplacing = remaining.some(replacesData);
  if (ageMs > 24 * hourMs) {
    return 'it is more than a day old';
  }
  if (
    !isSameChoice(choices, journal.choices) &&
    (needsChoices(journal, remaining) || formatChoices(choices).length > 0)
  ) {
    return 'it was started with other flags';
  }
  if (isReplacing && isServing) {
    return 'this host’s member serves again';
  }
  if (hasRival && !isReplacing && remaining.some(({ etcd }) => etcd === 'starts')) {
    return 'the other members work without this host’s data, and a start could lead to a second cluster';
  }
  // Restarts and a promotion may be due although no link is broken.
  const isHarmless = !remaining.some((step) => changesState(step) || step.etcd === 'stops');
  return isHealthy && !(isHarmless && journal.step > 0 && ageMs < hourMs)
    ? 'no link is broken any more'
    : undefined;
}
