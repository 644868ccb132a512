/** The pods of all workloads as one sorted list. */

import { type Steps, sortInSteps, visitInSteps } from '../../base/steps.js';
import { formatCount } from '../../base/text/quantities.js';
import { span } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import { createPodOrder, type PodSort } from './pod-order.js';
import { planColumns } from './pod-rows.js';
import type { PodView } from './pod-view.js';
import {
  createEntry,
  drawEntry,
  type Entry,
  pinHeader,
  type TailLayout,
  type TailLine,
  type TailMoment,
} from './workload-lines.js';
import type { WorkloadView } from './workload-view.js';

/** Each picture draws the whole list again, so the list ends here. */
const podsMax = 1_000;

export function* layOutSortedPods(
  views: readonly WorkloadView[],
  sort: PodSort,
  total: number,
  moment: TailMoment,
): Steps<TailLayout> {
  const all: { readonly view: WorkloadView; readonly pod: PodView }[] = [];
  const namespaces = new Set<string>();
  for (const view of views) {
    namespaces.add(view.namespace);
    yield* visitInSteps(view.pods, (pod) => all.push({ view, pod }));
    yield;
  }
  const compare = createPodOrder(sort);
  const sorted = yield* sortInSteps(all, (one, other) => compare(one.pod, other.pod));
  const listed: { readonly view: WorkloadView; readonly entry: Entry }[] = [];
  for (const { view, pod } of sorted.slice(0, podsMax)) {
    const entry = yield* createEntry(view, { id: '', pods: [pod], trouble: pod.trouble }, moment);
    const name = safeText(namespaces.size > 1 ? `${view.namespace}/${pod.facts.name}` : pod.facts.name);
    const cells = { ...entry.cells, columns: entry.cells.columns.with(0, [span(name)]) };
    listed.push({ view, entry: { ...entry, cells } });
    yield;
  }
  const columns = yield* planColumns(
    listed.map(({ entry }) => entry.cells),
    0,
    total,
    true,
    sort,
  );
  const lines: TailLine[] = [];
  for (const { view, entry } of listed) {
    const drawn = drawEntry(view, entry, columns);
    lines.push(...(drawn.crowded ?? drawn.lines));
    yield;
  }
  if (all.length > podsMax) {
    const more = formatCount(all.length - podsMax, 'more pod');
    lines.push({
      key: 'more',
      row: [span(`  ${more}: reverse the order or set a filter to see them`, 'dim')],
    });
  }
  return { pinned: pinHeader(columns), lines };
}
