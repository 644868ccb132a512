import { mapInSteps, type Steps, visitInSteps } from '../../base/steps.js';
import { type PodHealth, ratePod } from '../objects/tables/pods.js';
import { isUnreported, type PodStage } from './pod-facts.js';
import type { PodSet } from './pod-set.js';
import { explainMissingNode, explainPod, type Trouble, type Wait } from './pod-trouble.js';
import { isOutdated, type Rollout } from './rollout.js';
import type { TailedPod, TailModel } from './tail-model.js';

export interface PodView {
  readonly facts: TailedPod;
  readonly stage: PodStage | 'gone';
  readonly isOutdated: boolean;
  readonly trouble: Trouble | undefined;
  /** The reason why a pod without trouble waits. */
  readonly wait?: Wait | undefined;
  /** The colour of its status, as in the table of pods. Undefined for a healthy pod. */
  readonly severity?: PodHealth['severity'] | undefined;
  /** True if the pod was selected a short time ago, and no longer is. */
  readonly hasLeft: boolean;
  /** True if it has names, labels and fields that are asked for. If it has left, it is no longer unhealthy. */
  readonly isMatch: boolean;
}

function viewPod(facts: TailedPod, isOld: boolean, model: TailModel, nowMs: number): PodView {
  const { stage, containers } = facts;
  const events =
    stage === 'ready' && containers.length === 0
      ? []
      : [...model.findEvents('Pod', facts), ...model.findReboots(facts.node)];
  const lacksNode = isUnreported(facts) && model.missingNodes.has(facts.node);
  const cause = lacksNode ? explainMissingNode(facts) : explainPod(facts, events, nowMs);
  return {
    facts,
    stage,
    isOutdated: isOld,
    trouble: cause?.severity === 'usual' ? undefined : cause,
    wait: cause?.severity === 'usual' ? cause : undefined,
    severity: ratePod(facts.health, nowMs),
    hasLeft: false,
    isMatch: true,
  };
}

/** The views of calm pods stay valid until their set changes, or a rollout outdates it. */
const calmViews = new WeakMap<
  PodSet<TailedPod>,
  { readonly version: number; readonly isOld: boolean; readonly views: readonly PodView[] }
>();

/** Returns the views of all pods in the sets, as if each pod were selected. */
export function* viewPodSets(
  sets: readonly PodSet<TailedPod>[],
  rollout: Rollout | undefined,
  model: TailModel,
  nowMs: number,
): Steps<readonly PodView[]> {
  const views: PodView[] = [];
  for (const set of sets) {
    const isOld = rollout !== undefined && isOutdated(set.sample, rollout);
    const view = (pod: TailedPod): PodView => viewPod(pod, isOld, model, nowMs);
    let calm = calmViews.get(set);
    if (calm?.version !== set.calmVersion || calm.isOld !== isOld) {
      calm = { version: set.calmVersion, isOld, views: yield* mapInSteps(set.calm.values(), view) };
      calmViews.set(set, calm);
    }
    yield* visitInSteps(calm.views, (pod) => views.push(pod));
    yield* visitInSteps(set.others.values(), (pod) => views.push(view(pod)));
    yield;
  }
  return views;
}

export const findTalliedStage = ({ stage, trouble }: Pick<PodView, 'stage' | 'trouble'>) =>
  stage === 'starting' && trouble ? 'waiting' : stage;

/** Sums up the pods of a workload once, so that neither a line nor a key press has to visit them. */
export class PodTally {
  /** The pods that are still selected, by stage. `waiting` is `starting` with a trouble. */
  readonly selected = new Map<PodView['stage'] | 'waiting', number>();
  /** The ready pods among them that have an earlier template. */
  oldReady = 0;
  hasLeavingPods = false;
  /** True if a pod is ready after a recent crash that is over. */
  hasRecoveredPods = false;
  readonly stages = new Set<PodView['stage']>();
  readonly severities = new Set<Trouble['severity']>();
  /** It has undefined if a pod has no trouble. */
  readonly causes = new Set<string | undefined>();
  areStatic = true;
  /** The last crash, or change of a stage. */
  changedMs = 0;
  /** The number of pods that are not gone, and the key of one of them. */
  existing = 0;
  existingKey: string | undefined;

  add({ facts, stage, trouble, isOutdated, hasLeft }: PodView): void {
    if (hasLeft) {
      this.hasLeavingPods = true;
    } else {
      const word = findTalliedStage({ stage, trouble });
      this.selected.set(word, (this.selected.get(word) ?? 0) + 1);
      this.oldReady += stage === 'ready' && isOutdated ? 1 : 0;
    }
    this.stages.add(stage);
    this.causes.add(trouble?.cause);
    if (trouble !== undefined) {
      this.severities.add(trouble.severity);
    }
    this.hasRecoveredPods ||= stage === 'ready' && trouble?.severity === 'past';
    this.areStatic &&= facts.owner?.kind === 'Node';
    this.changedMs = Math.max(this.changedMs, facts.sinceMs ?? 0, facts.crashMs ?? 0);
    if (stage !== 'gone') {
      this.existing += 1;
      this.existingKey = facts.key;
    }
  }
}

export function* tallyPods(pods: readonly PodView[]): Steps<Readonly<PodTally>> {
  const tally = new PodTally();
  yield* visitInSteps(pods, (pod) => tally.add(pod));
  return tally;
}
