import { compareNaturally } from '../../base/text/natural-order.js';
import type { PodView } from './pod-view.js';

type Compare = (one: PodView, other: PodView) => number;

const severityRanks = { critical: 0, warning: 1, none: 2 };
const rankStatus = ({ severity }: PodView): number => severityRanks[severity ?? 'none'];

function compareTexts(one: string, other: string): number {
  return one === other ? 0 : compareNaturally(one, other);
}

/**
 * The orders, named after the headings of their columns. The largest counts, the latest times and the worst statuses
 * come first. The list begins with the order that is wanted most.
 */
const orders = {
  restarts: (one, other) => other.facts.restarts - one.facts.restarts,
  'last crash': (one, other) => (other.facts.crashMs ?? 0) - (one.facts.crashMs ?? 0),
  since: (one, other) => (other.facts.sinceMs ?? 0) - (one.facts.sinceMs ?? 0),
  node: (one, other) => compareTexts(one.facts.node, other.facts.node),
  name: (one, other) =>
    compareTexts(one.facts.namespace, other.facts.namespace) ||
    compareTexts(one.facts.name, other.facts.name),
  status: (one, other) =>
    rankStatus(one) - rankStatus(other) || compareTexts(one.facts.status, other.facts.status),
  image: (one, other) => compareTexts(one.facts.image, other.facts.image),
} satisfies Record<string, Compare>;

export interface PodSort {
  readonly by: keyof typeof orders;
  readonly isReversed: boolean;
}

/** Returns undefined after the last order. */
export function findNextSort(sort: PodSort | undefined): PodSort | undefined {
  const names = Object.keys(orders) as readonly PodSort['by'][];
  const by = names[sort === undefined ? 0 : names.indexOf(sort.by) + 1];
  return by && { by, isReversed: false };
}

/** Equal pods are in the order of their keys, so that they keep their places from one picture to the next. */
export function createPodOrder({ by, isReversed }: PodSort): Compare {
  const compare: Compare = orders[by];
  const sign = isReversed ? -1 : 1;
  return (one, other) => sign * compare(one, other) || (one.facts.key < other.facts.key ? -1 : 1);
}
