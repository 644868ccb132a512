/** The phrases of the tail, for screens and for appended lines. */

import { filterInSteps, groupInSteps, mapInSteps, type Steps, sortInSteps } from '../../base/steps.js';
import { cellWidth } from '../../base/text/cells.js';
import {
  duration,
  formatAge,
  formatCount,
  formatNumber,
  minuteMs,
  secondMs,
} from '../../base/text/quantities.js';
import type { Row, Span } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { severitySign } from '../../base/text/severity-sign.js';
import { recentMs, type Trouble } from './pod-trouble.js';
import { findTalliedStage, type PodView } from './pod-view.js';
import { describeImages } from './rollout.js';
import { isAutoscaler, type Scaler } from './scaling.js';
import { leftWords } from './selection.js';
import type { TailedPod } from './tail-model.js';
import { listPodTimes, type PodTime, type WorkloadState, type WorkloadView } from './workload-view.js';

export function stateSign(state: WorkloadState): Span {
  if (state === 'rolling' || state === 'starting') {
    return span('▸', 'accent');
  }
  const { text, tone } = severitySign(state === 'critical' || state === 'warning' ? state : 'ok');
  return state === 'idle' || state === 'past' ? span('·', 'dim') : span(text, tone);
}

/** @param unowned the words for the pods of a namespace that have no workload */
export function nameWorkload(
  { namespace, workload }: WorkloadView,
  unowned = 'pods without a workload',
): Row {
  if (workload === undefined) {
    return [span(safeText(namespace), 'plain', true), span(` ${unowned}`, 'dim')];
  }
  const name = span(safeText(`${namespace}/${workload.name}`), 'plain', true);
  return workload.kind === 'Deployment' ? [name] : [name, span(` ${safeText(workload.kind)}`, 'dim')];
}

/** `1.4.2 → 1.5.0`, `rollback 1.5.0 → 1.4.2`, or the version alone. */
export function describeVersion({ images, rollout, facts }: WorkloadView, label = ''): string {
  const tags = describeImages(rollout?.current?.images ?? images, rollout?.previous);
  const change = `${rollout?.isRollback === true ? 'rollback ' : ''}${tags && label}${tags}`;
  return safeText(facts?.hold === undefined ? change : `${change} (${facts.hold})`.trimStart());
}

/** The controller manager writes the Jobs of every CronJob, which is no news. */
const shortWriters: ReadonlyMap<string, string> = new Map([
  ['kubectl-client-side-apply', 'kubectl apply'],
  ['kube-controller-manager', ''],
]);

/** `by kubectl-set 38 s ago`. Empty without a recent change. */
export function describeAuthor({ rollout }: WorkloadView, nowMs: number): string {
  const writer = shortWriters.get(rollout?.writer ?? '') ?? rollout?.writer;
  return [
    ...(rollout !== undefined && rollout.previous === undefined ? ['created'] : []),
    ...(writer ? [`by ${safeText(writer)}`] : []),
    ...(rollout?.atMs === undefined ? [] : [`${formatAge(nowMs - rollout.atMs)} ago`]),
  ].join(' ');
}

const nameScaler = (scaler: Scaler): string =>
  isAutoscaler(scaler) ? 'an HPA' : safeText(shortWriters.get(scaler.name) || scaler.name);

/** `scaled 2 → 5 by kubectl 12 s ago`, or `last scaled by an HPA` if the tail did not see the change. */
export function describeScaling({ scaling }: WorkloadView, nowMs: number): string {
  if (scaling === undefined) {
    return '';
  }
  const { to, scaler, change } = scaling;
  const author = `by ${scaler === undefined ? 'an unknown client' : nameScaler(scaler)}`;
  return change === undefined
    ? `last scaled ${author}`
    : `scaled ${formatNumber(change.from)} → ${formatNumber(to)} ${author} ${formatAge(nowMs - change.atMs)} ago`;
}

export function describeProgress(view: WorkloadView): string {
  const { ready, newReady, facts } = view;
  const { desired } = view.replicas;
  if (view.isPartial) {
    return `${formatCount(view.pods.length, 'pod')} so far`;
  }
  if ((facts === undefined || facts.kind === 'CronJob') && desired === 0) {
    return '';
  }
  const noun = newReady === undefined ? (facts?.kind === 'Job' ? 'done' : 'ready') : 'new ready';
  const earlier = view.earlierJobs ? `, +${formatCount(view.earlierJobs, 'Job')}` : '';
  return `${formatNumber(newReady ?? ready)}/${formatNumber(desired)} ${noun}${earlier}`;
}

const stageWords: ReadonlyMap<PodView['stage'] | 'waiting', string> = new Map([
  ['ready', 'ready'],
  ['running', 'not ready'],
  ['starting', 'starting'],
  ['waiting', 'waiting'],
  ['pending', 'pending'],
  ['terminating', 'terminating'],
  ['failed', 'failed'],
  ['succeeded', 'completed'],
]);

/** The word with which `sumUpPods` counts the pod. */
export const nameStage = (pod: PodView): string => stageWords.get(findTalliedStage(pod)) ?? '';

/** `500 pods: 380 ready (260 old) · 100 starting · 20 terminating`. The total goes if it exceeds `width`. */
export function sumUpPods(view: WorkloadView, width = Number.POSITIVE_INFINITY): string {
  if (view.hasLeft) {
    return leftWords;
  }
  const { selected, oldReady } = view.tally;
  const parts = [...stageWords].flatMap(([stage, word]) => {
    const some = selected.get(stage);
    const old = stage === 'ready' && oldReady > 0 ? ` (${formatNumber(oldReady)} old)` : '';
    return some === undefined ? [] : [`${formatNumber(some)} ${word}${old}`];
  });
  const count = [...selected].reduce((sum, [stage, some]) => sum + (stage === 'gone' ? 0 : some), 0);
  const text = count === 0 ? 'no pods' : `${formatCount(count, 'pod')}: ${parts.join(' · ')}`;
  return text.length <= width ? text : parts.join(', ');
}

function formatTime({ milestone, ms, isObserved }: PodTime): string {
  const seconds = (ms / secondMs).toFixed(isObserved ? 1 : 0);
  return `${milestone} ${ms < 2 * minuteMs ? `${seconds} s` : duration(ms)}`;
}

export const listTimes = (pod: TailedPod): readonly string[] => listPodTimes(pod).map(formatTime);

/** Says why a pod or a workload will leave the screen. Empty for a pod that is starting or stopping. */
export function describeLeaving({
  isMatch,
  stage = 'ready',
}: Partial<Pick<PodView, 'isMatch' | 'stage'>>): string {
  return isMatch ? (stage === 'ready' ? 'recovered' : '') : 'no longer matches';
}

/** `scheduled 0.1 s · started 4.2 s · ready 6.0 s`, or how far a pod without trouble is. */
export function describePod({ facts, stage, hasLeft, wait }: PodView, nowMs: number): string {
  const word = stageWords.get(stage) ?? stage;
  if (hasLeft) {
    return `${word}, ${leftWords}`;
  }
  const { createdMs = nowMs, sinceMs = nowMs, reachedMs } = facts;
  if (stage !== 'ready') {
    return wait ? `${word} for ${formatAge(nowMs - sinceMs)}, ${safeText(wait.brief ?? wait.cause)}` : word;
  }
  // The condition of an old pod has the time at which it last became ready, not the first.
  if (nowMs - createdMs > recentMs) {
    return reachedMs.ready === undefined ? word : `ready for ${formatAge(nowMs - reachedMs.ready)}`;
  }
  return listTimes(facts).join(' · ') || word;
}

/** Pods that fail alike. `trouble` belongs to the first pod. */
export interface Fold {
  readonly id: string;
  readonly trouble: Trouble;
  readonly pods: readonly PodView[];
}

const severities: readonly Trouble['severity'][] = ['critical', 'warning', 'past'];

export const compareNames = (one: PodView, other: PodView): number =>
  one.facts.name < other.facts.name ? -1 : 1;

/** The pods of a fold are all old or all new. */
export const areOutdated = (fold: readonly PodView[]): boolean => fold[0]?.isOutdated === true;

/**
 * Returns the worst first, but new pods before old pods: they decide whether a rollout continues.
 * @param isByStatus true to fold only pods with the same status and colour
 */
export function* foldTroubles(pods: readonly PodView[], isByStatus = false): Steps<readonly Fold[]> {
  const troubled = yield* filterInSteps(pods, ({ trouble }) => trouble !== undefined);
  const groups = yield* groupInSteps(
    yield* sortInSteps(troubled, compareNames),
    ({ trouble, stage, isOutdated, hasLeft, facts, severity }) =>
      `${trouble?.severity} ${trouble?.cause} ${stage === 'gone'} ${isOutdated} ${hasLeft}${isByStatus ? ` ${facts.status} ${severity} ${trouble?.brief}` : ''}`,
  );
  const rank = ({ trouble: { severity }, pods }: Fold): number =>
    severities.indexOf(severity) + (severity === 'past' || areOutdated(pods) ? severities.length : 0);
  const folds = yield* mapInSteps(groups, ([id, some]) => {
    const trouble = some[0]?.trouble;
    return trouble && { id, trouble, pods: some };
  });
  return yield* sortInSteps(folds, (one, other) => rank(one) - rank(other) || (one.id < other.id ? -1 : 1));
}

/** Returns the troubles of a workload and of its pods, in the order in which they explain most. */
export function* listFolds(
  { trouble, blocker, pods, facts }: WorkloadView,
  isByStatus = false,
): Steps<readonly Fold[]> {
  const toFolds = (id: string, own: Trouble | undefined) =>
    own === undefined ? [] : [{ id, trouble: own, pods: [] }];
  // A deadline or a limit of retries is only the effect of the pods' failures.
  const isEffect = trouble?.cause.endsWith('Exceeded') === true;
  return (yield* foldTroubles(pods, isByStatus))
    .toSpliced(isEffect ? 1 : 0, 0, ...toFolds('own', trouble))
    .toSpliced(facts?.kind === 'Job' ? 1 : 0, 0, ...toFolds('blocker', blocker));
}

/** `3` or `3–5` */
export function formatRange(counts: readonly number[]): string {
  const sorted = counts.toSorted((one, other) => one - other);
  const [least = 0, most = 0] = [sorted[0], sorted.at(-1)];
  return least === most ? String(most) : `${least}–${most}`;
}

/** `✖ OOMKilled, exit 137, restart 3` */
export function describeFold({ trouble, pods }: Fold): string {
  const restarts = formatRange(pods.map((pod) => pod.trouble?.restarts ?? 0));
  const isAll = (stage: PodView['stage']): boolean =>
    pods.length > 0 && pods.every((pod) => pod.stage === stage);
  const text = [
    safeText(trouble.cause),
    ...(restarts === '0' ? [] : [`restart ${restarts}`]),
    ...(isAll('gone') ? ['gone'] : []),
    ...(isAll('ready') ? ['ready again'] : []),
    ...(pods[0]?.hasLeft ? [leftWords] : []),
  ].join(', ');
  return `${stateSign(trouble.severity).text} ${text}`;
}

const listedPodsMax = 60;

/** `controller-manager, scheduler`, or `apiserver, etcd +2` in fewer cells. Empty if no name fits, or there are too many. */
export function listPodNames(pods: readonly PodView[], width: number): string {
  const shortNames = (pods.length > listedPodsMax ? [] : pods).map(({ facts: { name, node, owner } }) =>
    owner?.kind === 'Node' && name.endsWith(`-${node}`)
      ? name.slice(0, -node.length - 1).replace(/^kube-/u, '')
      : name,
  );
  const names = [...new Set(shortNames)].sort().map((name) => safeText(name));
  const texts = names.map(
    (_, left) => names.slice(0, names.length - left).join(', ') + (left === 0 ? '' : ` +${left}`),
  );
  return texts.find((text) => cellWidth(text) <= width) ?? '';
}

/** Pods without a workload have only their names to say what they are. */
export function nameFold({ workload }: WorkloadView, pods: readonly PodView[], width: number): string {
  const names = workload === undefined && pods.length > 1 ? listPodNames(pods, width) : '';
  return names || namePods(pods);
}

export const namePods = (pods: readonly PodView[]): string =>
  pods.length === 1 ? safeText(pods[0]?.facts.name ?? '') : formatCount(pods.length, 'pod');

/** The node of the pods, or the number of their nodes. Empty if they have none. */
export const nameNodes = (pods: readonly PodView[]): string =>
  nameNodeSet(new Set(pods.map(({ facts }) => facts.node).filter((node) => node !== '')));

export const nameNodeSet = (nodes: ReadonlySet<string>): string =>
  nodes.size > 1 ? formatCount(nodes.size, 'node') : safeText([...nodes].join(''));

const stateWords: Readonly<Record<WorkloadState, string>> = {
  critical: 'in trouble',
  warning: 'in trouble',
  rolling: 'rolling out',
  starting: 'changing',
  changed: 'ready',
  past: 'with past failures',
  steady: 'ready',
  idle: 'idle',
};

/** `12 pods`, or `3 of 12 pods` */
export const formatShare = (shown: number, total: number, noun: string): string =>
  shown === total ? formatCount(total, noun) : `${formatNumber(shown)} of ${formatCount(total, noun)}`;

/** `12 workloads: 2 in trouble · 1 rolling out · 9 ready` */
export function* sumUpWorkloads(
  views: readonly WorkloadView[],
  noun = 'workload',
  total = views.length,
): Steps<string> {
  const groups = yield* groupInSteps(views, ({ state }) => stateWords[state]);
  const isPartial = views[0]?.isPartial === true;
  const parts = [...groups]
    .filter(([word]) => !isPartial || word === stateWords.critical)
    .map(([word, some]) => `${formatNumber(some.length)} ${word}`);
  const count = `${formatShare(views.length, total, noun)}${isPartial ? ' so far' : ''}`;
  return parts.length === 0 ? count : `${count}: ${parts.join(' · ')}`;
}
