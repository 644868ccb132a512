/** The columns of the tail's pods, from left to right. The cause follows them, and has the rest of the line. */

import { cutMiddle, fitMiddle } from '../../base/text/cells.js';
import { type Claim, requiredRank } from '../../base/text/fit-columns.js';
import { formatAge, formatCount } from '../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../base/text/row.js';
import { span, spreadRow } from '../../base/text/rows.js';
import { safeText } from '../../base/text/safe-text.js';
import type { PodFacts } from './pod-facts.js';
import type { Trouble } from './pod-trouble.js';
import type { PodView } from './pod-view.js';
import { dropPath } from './rollout.js';
import type { WorkloadView } from './workload-view.js';
import { areOutdated, formatRange, nameFold, nameNodeSet } from './workload-words.js';

/** The subject of a line: one pod, or pods that fail alike. */
export interface LinePods {
  readonly view: WorkloadView;
  readonly pods: readonly PodView[];
  readonly first: PodView;
  readonly trouble: Trouble | undefined;
  readonly nowMs: number;
}

/** The facts about a whole list on which the widths depend. */
export interface ListFacts {
  /** The width of the list. */
  readonly total: number;
  /** The width of the longest name of a workload. */
  readonly headWidth: number;
  readonly hasPods: boolean;
  readonly showsRestarts: boolean;
}

export interface PodColumn<Value = unknown> {
  readonly heading: Row;
  /** Reads the column's value from one pod. */
  pick?(facts: PodFacts): Value | undefined;
  /** @param values the distinct values of the line's pods */
  draw(values: ReadonlySet<Value>, line: LinePods): Row;
  /** @param widest the width of the widest cell, without the heading. It is 0 if all cells are empty. */
  claim(widest: number, list: ListFacts): readonly Claim[];
  /** Makes a cell exactly as wide as the column. By default, a cell loses its end. */
  fit?(cell: Row, width: number, list: ListFacts): Row;
  /** Returns the words that follow the cause if the column has no room. */
  note?(text: string, isStacked: boolean): string;
}

const defineColumn = <Value>(column: PodColumn<Value>): PodColumn => column;

/** The order in which the room is given out. On a narrow screen, the last claims yield first. */
export const ranks = {
  // The operator types the name of a pod, so its age yields first.
  readableName: 1,
  since: 2,
  wholeName: 3,
  cause: 4,
  node: 5,
  crash: 6,
  roomyCause: 7,
  workloadName: 8,
  wholeCause: 9,
  image: 10,
} as const;

const dim = (text: string): Row => [span(text, 'dim')];

export const podIndent = '  ';
const nameWidth = { least: 14, readable: 22, list: 30 };

/** The usual statuses fit, so that the columns do not move during a rollout. */
const statusWidth = 'ContainerCreating'.length;

const imageWidthMax = 32;

const nameColumn = defineColumn({
  heading: dim('NAME'),
  draw: (_, { view, pods }) => [span(podIndent + nameFold(view, pods, nameWidth.list))],
  claim: (ofPods, { total, headWidth, hasPods }) => {
    const least = hasPods ? Math.min(ofPods, nameWidth.least) : Math.min(headWidth, Math.floor(total / 2));
    return [
      { width: Math.max(least, 'NAME'.length), rank: requiredRank },
      { width: Math.min(Math.max(ofPods, headWidth), nameWidth.readable), rank: ranks.readableName },
      { width: Math.max(ofPods, Math.min(headWidth, Math.floor(total / 3))), rank: ranks.wholeName },
      { width: headWidth, rank: ranks.workloadName },
    ];
  },
  fit: (cell, width) => cell.map((part) => ({ ...part, text: fitMiddle(part.text, width) })),
});

/** The status and the restarts share a column, because the longest statuses come with few restarts. */
const stateColumn = defineColumn({
  heading: [...dim('STATUS'), ...dim('RESTARTS')],
  pick: ({ restarts }) => restarts,
  draw: (counts, { pods, first, trouble }) => [
    drawStatus(first),
    span(areOutdated(pods) ? ' (old)' : '', 'dim'),
    span(formatRange([...counts]), chooseRestartsTone(first, trouble)),
  ],
  claim: (widest, { showsRestarts }) => {
    const withRestarts = Math.max(statusWidth + '  RESTARTS'.length, widest + ' '.length);
    const withoutRestarts = Math.max(statusWidth, widest - '0'.length);
    return [{ width: showsRestarts ? withRestarts : withoutRestarts, rank: requiredRank }];
  },
  fit: (cell, width, { showsRestarts }) =>
    spreadRow(cell.slice(0, -1), showsRestarts ? cell.slice(-1) : [], width),
});

export const podColumns: readonly PodColumn[] = [
  nameColumn,
  stateColumn,
  defineColumn({
    heading: dim('SINCE'),
    pick: ({ sinceMs }) => sinceMs,
    draw: (times, { nowMs }) =>
      times.size === 0 ? [] : dim(formatAge(nowMs - findExtreme(times, Math.min))),
    claim: (widest) => [{ width: Math.max(widest, 'SINCE'.length), rank: ranks.since }],
  }),
  defineColumn({
    heading: dim('NODE'),
    pick: ({ node }) => node || undefined,
    draw: (nodes) => dim(shortenNode(nameNodeSet(nodes))),
    claim: (widest) => [{ width: Math.max(widest, 'NODE'.length), rank: ranks.node }],
    note: (text, isStacked) => (isStacked ? `on ${text}` : ''),
  }),
  defineColumn({
    heading: dim('IMAGE'),
    pick: ({ image }) => image || undefined,
    draw: (images) =>
      dim(
        images.size > 1
          ? formatCount(images.size, 'image')
          : cutMiddle(safeText(dropPath([...images].join())), imageWidthMax),
      ),
    claim: (widest) => (widest === 0 ? [] : [{ width: Math.max(widest, 'IMAGE'.length), rank: ranks.image }]),
  }),
  // It stands next to the cause, which is the cause of that crash.
  defineColumn({
    heading: dim('LAST CRASH'),
    pick: ({ crashMs }) => crashMs,
    draw: (times, { nowMs }) =>
      times.size === 0 ? [] : dim(`${formatAge(nowMs - findExtreme(times, Math.max))} ago`),
    claim: (widest) => (widest === 0 ? [] : [{ width: 'LAST CRASH'.length, rank: ranks.crash }]),
    note: (text, isStacked) => (isStacked ? `crashed ${text}` : text),
  }),
];

const findExtreme = (values: ReadonlySet<number>, choose: (one: number, other: number) => number): number =>
  values.values().reduce((one, other) => choose(one, other));

const nodeWidthMax = 24;

/** The nodes of a cloud differ before their domain. */
const shortenNode = (node: string): string =>
  cutMiddle(node.length > nodeWidthMax ? node.replace(/\..*/u, '') : node, nodeWidthMax);

function drawStatus({ facts, stage, severity }: PodView): Span {
  const tone: Tone = severity ?? (stage === 'succeeded' ? 'dim' : 'plain');
  return stage === 'gone' ? span('gone', 'dim') : span(safeText(facts.status), tone);
}

/** Between two crashes the status is Running, so the restarts have the colour. */
function chooseRestartsTone({ severity }: PodView, trouble: Trouble | undefined): Tone | undefined {
  if (severity !== undefined || !trouble?.restarts || trouble.severity === 'past') {
    return undefined;
  }
  return trouble.severity;
}
