/** The graphs of a member's load, and which of them get room. */

import {
  byteSize,
  formatNumber,
  percent,
  perSecond,
  shortDuration,
} from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { LoadFigures, LoadSample } from '../../../../etcd/metrics/load-history.js';

export interface Graph {
  readonly label: string;
  /** When rows run short, the lower rank is shown. */
  readonly rank: number;
  /** The full height stands for at least this value, so that a quiet member has low bars. */
  readonly scaleMin: number;
  /** Higher values are drawn as a warning. */
  readonly warnsAbove?: number;
  /** A column of several samples shows their highest value, and not their mean. */
  readonly isLatency?: true;
  /** Set for a share of the graph above it. It is indented, and one row high. */
  readonly isPart?: true;
  read(figures: LoadFigures): number | undefined;
  format(value: number): string;
}

export interface SizedGraph extends Graph {
  readonly height: number;
}

const rate = { scaleMin: 10, format: perSecond };
const traffic = { scaleMin: 10_000, format: (bytes: number) => `${byteSize(bytes)}/s` };

export const failuresGraph: Graph = {
  ...rate,
  label: 'failures',
  rank: 4,
  warnsAbove: 0,
  read: (each) => each.failures,
};

/** @param usualMs the limit in etcd's guidance */
const defineLatency = (usualMs: number) =>
  ({
    scaleMin: usualMs,
    warnsAbove: usualMs,
    isLatency: true,
    format: (ms: number) => (ms === 0 ? 'idle' : shortDuration(ms)),
  }) as const;

const add = (one: number | undefined, other: number | undefined): number | undefined =>
  one === undefined || other === undefined ? undefined : one + other;

/** The ranks of the busiest method, the second busiest, and so on. */
const methodRanks = [5, 10, 11, 14];

function listMethodGraphs(samples: readonly LoadSample[]): readonly Graph[] {
  const totals = new Map<string, number>();
  for (const { figures } of samples) {
    for (const [method, { requests }] of figures?.calls ?? []) {
      totals.set(method, (totals.get(method) ?? 0) + requests * (figures?.seconds ?? 0));
    }
  }
  return [...totals]
    .toSorted(([, one], [, other]) => other - one)
    .slice(0, methodRanks.length)
    .map(([method], index) => ({
      ...rate,
      label: safeText(method),
      rank: methodRanks[index] ?? 0,
      isPart: true,
      read: ({ calls }) => calls && (calls.get(method)?.requests ?? 0),
    }));
}

/** From top to bottom. */
function listGraphs(samples: readonly LoadSample[], hasPeers: boolean): readonly Graph[] {
  const peerGraphs: readonly Graph[] = [
    {
      ...traffic,
      label: 'peer traffic',
      rank: 9,
      read: (each) => add(each.peerSentBytes, each.peerReceivedBytes),
    },
    { ...defineLatency(50), label: 'round trip p99', rank: 12, read: (each) => each.roundTripMs },
  ];
  return [
    { ...rate, label: 'requests', rank: 0, read: (each) => each.requests },
    ...listMethodGraphs(samples),
    failuresGraph,
    {
      ...traffic,
      label: 'client traffic',
      rank: 3,
      read: (each) => add(each.clientSentBytes, each.clientReceivedBytes),
    },
    { ...traffic, label: 'to clients', rank: 13, isPart: true, read: (each) => each.clientSentBytes },
    ...(hasPeers ? peerGraphs : []),
    { label: 'watchers', rank: 6, scaleMin: 100, format: formatNumber, read: (each) => each.watchers },
    { ...defineLatency(10), label: 'fsync p99', rank: 1, read: (each) => each.fsyncMs },
    { ...defineLatency(25), label: 'commit p99', rank: 7, read: (each) => each.commitMs },
    { label: 'CPU', rank: 2, scaleMin: 0.25, format: percent, read: (each) => each.cpuCores },
    { label: 'memory', rank: 8, scaleMin: 500e6, format: byteSize, read: (each) => each.residentBytes },
  ];
}

const heightMax = 4;
/** The mean height of a graph. Lower graphs touch each other, and hardly show a change. */
const graphRows = 2.5;

/** Chooses the graphs that fit into `rows`, at least one, and shares the remaining rows among them by rank. */
export function chooseGraphs(
  samples: readonly LoadSample[],
  hasPeers: boolean,
  rows: number,
): { readonly graphs: readonly SizedGraph[]; readonly omitted: readonly Graph[] } {
  const all = listGraphs(samples, hasPeers);
  const ranked = all.toSorted((one, other) => one.rank - other.rank);
  const shown: Graph[] = [];
  let freeRows = rows;
  for (const graph of ranked) {
    freeRows -= graph.isPart === true ? 1 : graphRows;
    if (freeRows >= 0 || shown.length === 0) {
      shown.push(graph);
    }
  }
  const growing = shown.filter(({ isPart }) => isPart !== true);
  const spareRows = rows - shown.length;
  const measureHeight = (place: number): number =>
    place < 0 ? 1 : Math.min(heightMax, 1 + Math.ceil((spareRows - place) / growing.length));
  const graphs = all
    .filter((graph) => shown.includes(graph))
    .map((graph) => ({ ...graph, height: measureHeight(growing.indexOf(graph)) }));
  return { graphs, omitted: ranked.slice(shown.length).filter(({ isPart }) => isPart !== true) };
}
