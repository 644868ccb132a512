import { filterInSteps, finishSteps, type Steps } from '../../base/steps.js';
import { rowText } from '../../base/text/rows.js';
import { createRowTest, includesOutsideAges } from '../objects/list-filter.js';
import type { PodSort } from './pod-order.js';
import { createCells, joinCellWords } from './pod-rows.js';
import { type PodView, tallyPods } from './pod-view.js';
import { isUnhealthy } from './selection.js';
import { drawName, listNews, type TailMoment } from './workload-lines.js';
import { identifyPod, type WorkloadView } from './workload-view.js';
import { describeProgress, nameStage } from './workload-words.js';

/** The operator's choice and order of the lines. */
export interface TailArrangement {
  /** The id of the workload to show alone, with all its pods. */
  readonly opened?: string | undefined;
  /** Applies to each pod's labels, and to the words in its row and in its workload's row. */
  readonly filter?: string | undefined;
  readonly onlyUnhealthy?: boolean | undefined;
  /** Undefined while the pods are grouped by workload. */
  readonly sort?: PodSort | undefined;
}

/** The sum of the pods is left out: its `1 pending` must find only the pending pod. */
const readWorkloadWords = (view: WorkloadView, nowMs: number): string =>
  [
    view.id,
    rowText(drawName(view)),
    describeProgress(view),
    ...listNews(view, nowMs).map(({ text }) => text),
    ...[view.trouble, view.blocker].flatMap((each) => [each?.cause, each?.brief, each?.detail]),
  ].join(' ');

function readPodWords(view: WorkloadView, pod: PodView, { nowMs, logLines }: TailMoment): string {
  const { facts, trouble } = pod;
  const cells = finishSteps(createCells(view, [pod], trouble, nowMs));
  return [
    ...[facts.name, facts.node, facts.status, trouble?.cause, nameStage(pod)],
    joinCellWords(cells),
    logLines.get(identifyPod(facts)),
  ].join(' ');
}

/**
 * Keeps the pods that match. A workload without pods is matched by its own words and labels. So is an unhealthy
 * workload whose pods are all healthy, such as one that cannot create more pods.
 */
export function* filterViews(
  views: readonly WorkloadView[],
  { filter = '', onlyUnhealthy = false }: TailArrangement,
  moment: TailMoment,
): Steps<readonly WorkloadView[]> {
  if (filter === '' && !onlyUnhealthy) {
    return views;
  }
  const matches = createRowTest(filter, true, includesOutsideAges);
  const found: WorkloadView[] = [];
  for (const view of views) {
    const candidates = onlyUnhealthy
      ? yield* filterInSteps(view.pods, (pod) => isUnhealthy(pod.trouble))
      : view.pods;
    const isCandidate = !onlyUnhealthy || candidates.length > 0 || isUnhealthy(view.trouble);
    const own = isCandidate ? readWorkloadWords(view, moment.nowMs).toLowerCase() : '';
    const pods = yield* filterInSteps(
      candidates,
      (pod) =>
        filter === '' ||
        matches(`${own} ${readPodWords(view, pod, moment).toLowerCase()}`, pod.facts.labels, pod.facts.node),
    );
    if (candidates.length === 0 ? isCandidate && matches(own, view.facts?.labels) : pods.length > 0) {
      found.push({ ...view, pods, tally: yield* tallyPods(pods) });
    }
    yield;
  }
  return found;
}
