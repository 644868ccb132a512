import { formatCount, formatNumber } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { findOldestReadableRevision } from '../../../../etcd/client/history-edge.js';
import { timelineRevisionsMax } from '../../replay/budgets.js';
import { countRevisions } from '../cluster-marks.js';
import { readTimeline, type TimelinePorts } from '../read-timeline.js';
import { boundRevisions, formatBounds } from '../time-bounds.js';
import type { IncidentMark, Timeline } from '../timeline.js';

export interface IncidentList extends Pick<Timeline, 'fromRevision' | 'toRevision'> {
  /** The newest first. */
  readonly marks: readonly IncidentMark[];
  /** Sentences about the searched history, and about its gaps. */
  readonly extent: readonly string[];
}

/**
 * Reads the WAL, or etcd's own history if that reaches further back. Rejects as `readTimeline` does.
 * @param wanted the first revision of an incident. `timeline` reads only the WAL, and may print an incident that is
 *   routine in the longer history.
 */
export async function readIncidents(ports: TimelinePorts, wanted?: number): Promise<IncidentList> {
  const first = await readTimeline(undefined, ports);
  const { origin, toRevision } = first;
  const readable = await findOldestReadableRevision(ports.client, toRevision, ports.signal);
  const isShorter =
    origin.kind === 'log' && Math.max(readable, toRevision - timelineRevisionsMax) + 1 < first.fromRevision;
  const longest = isShorter ? await readTimeline(undefined, { ...ports, openHistory: undefined }) : first;
  const timeline = hasIncidentAt(first, wanted) && !hasIncidentAt(longest, wanted) ? first : longest;
  return {
    fromRevision: timeline.fromRevision,
    toRevision: timeline.toRevision,
    marks: timeline.marks.filter((mark): mark is IncidentMark => mark.incident !== undefined).toReversed(),
    extent: [...describeExtent(timeline), ...(origin.kind === 'cluster' ? [safeText(origin.reason)] : [])],
  };
}

const hasIncidentAt = ({ marks }: Timeline, wanted: number | undefined): boolean =>
  marks.some(
    ({ incident }) =>
      incident !== undefined &&
      (incident.fromRevision === wanted || incident.deletions.some(({ revision }) => revision === wanted)),
  );

function describeExtent({ origin, fromRevision, clock, endMs, holes }: Timeline): readonly string[] {
  const source = origin.kind === 'log' ? 'the write-ahead log' : "etcd's history";
  const { latestMs } = clock.samples.length === 0 ? {} : boundRevisions(clock, fromRevision);
  const revision = `rev ${formatNumber(fromRevision)}`;
  // Both bounds of the beginning would read as the beginning and the end of the search.
  const start =
    latestMs === undefined
      ? revision
      : `${formatBounds({ earliestMs: undefined, latestMs }, endMs)} (${revision})`;
  const unknown = countRevisions(holes);
  return [
    `Searched ${source} since ${start}.`,
    ...(unknown === 0 ? [] : [`It is unknown what ${formatCount(unknown, 'revision')} in it changed.`]),
  ];
}
