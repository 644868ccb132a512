/** Draws the changes below the workloads of the pod tail, for the inspector and for the command. */

import { clockTime, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { findIdentifyingValue } from '../changed-object.js';
import type { LogEntry, LoggedChange } from '../log-entry.js';
import { isPastChange, isSummarized, thinOutNews } from '../pod-news.js';
import type { PodScope } from '../pod-scope.js';
import { changeRow } from './change-row.js';
import { foldRepeats, maskPodSuffix, type Repeats } from './fold-repeats.js';
import type { KeyName } from './key-name.js';
import { markRow } from './mark-row.js';
import { type Marker, markerRow } from './marker-row.js';
import { shortKeyName } from './name-spans.js';

/** @param hints from long to short. The first that fits is shown. */
export function headingRow(name: string, notes: Row, columns: number, hints: readonly Row[] = []): Row {
  const title = [
    span(name, 'accent', true),
    ...notes.flatMap((note) => (note.text === '' ? [] : [span(' ─ ', 'accent'), note])),
  ];
  const hint = hints.find((each) => rowWidth([...title, ...each]) + 5 <= columns);
  const right = hint === undefined ? [] : [span(' '), ...hint];
  const left = cutRow([span('─ ', 'accent'), ...title, span(' ')], columns);
  return [
    ...left,
    span('─'.repeat(Math.max(0, columns - rowWidth([...left, ...right]))), 'accent'),
    ...right,
  ];
}

/** Says how far a list sees into the past: `since ~12:51`, or `since rev 812` without a clock. Empty without a past. */
export function describeReach(oldest: LogEntry | undefined): string {
  const since = (estimatedMs: number | undefined, revision: number): string =>
    estimatedMs ? `since ~${clockTime(estimatedMs).slice(0, 5)}` : `since rev ${formatNumber(revision)}`;
  if (oldest?.kind === 'edge') {
    return since(oldest.sinceMs, oldest.revision + 1);
  }
  return oldest !== undefined && isPastChange(oldest) ? since(oldest.writtenAfterMs, oldest.revision) : '';
}

const namespaceColumnsMin = 100;

/** Leaves out what the heading says already: that these are pods, and their namespace. */
function nameChange(
  change: LoggedChange,
  { isOfSiblings }: Repeats,
  scope: PodScope,
  columns: number,
): KeyName {
  const { resource, name } = isOfSiblings
    ? shortKeyName(maskPodSuffix(change.key))
    : shortKeyName(change.key, findIdentifyingValue(change));
  const hasNamespace = scope.namespace === undefined && columns >= namespaceColumnsMin;
  return {
    resource: resource === 'pods' ? undefined : resource,
    name: hasNamespace ? name : name.slice(name.indexOf('/') + 1),
  };
}

/** Each entry belongs to one excerpt, so only a new width or count changes its row. */
const drawnChanges = new WeakMap<LogEntry, { readonly shape: string; readonly row: Row }>();

function chooseLines(
  entries: readonly (LogEntry | Marker)[],
  scope: PodScope,
  rows: number,
): readonly Repeats[] {
  const isSummary = isSummarized(scope);
  const lines = foldRepeats(entries, rows + 1, isSummary);
  const isCrowded = isSummary && lines.length > rows && lines.some(({ entry }) => isPastChange(entry));
  return foldRepeats(isCrowded ? thinOutNews(entries, Math.floor(rows / 3)) : entries, rows, isSummary);
}

/** Returns the rows of the newest entries, oldest first. */
export const drawPodChanges = (
  entries: readonly (LogEntry | Marker)[],
  scope: PodScope,
  rows: number,
  columns: number,
): readonly Row[] =>
  chooseLines(entries, scope, rows).map((repeats) => {
    const { entry, count } = repeats;
    if (entry.kind === 'marker') {
      return markerRow(entry, columns);
    }
    if (entry.kind !== 'change') {
      return markRow(entry, columns);
    }
    const shape = `${columns} ${count}`;
    const drawn = drawnChanges.get(entry);
    if (drawn?.shape === shape) {
      return drawn.row;
    }
    const row = changeRow(entry, columns, { name: nameChange(entry, repeats, scope, columns), count });
    drawnChanges.set(entry, { shape, row });
    return row;
  });
