/** Draws the changes below the workloads of the pod tail, for the inspector and for the command. */

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { clockTime, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { findIdentifyingValue } from '../changed-object.js';
import type { LogEntry, LoggedChange } from '../log-entry.js';
import { isPastChange, isSummarized, thinOutNews } from '../pod-news.js';
import { mayBeInScope, type PodScope } from '../pod-scope.js';
import { chooseRoutines, type Routine } from '../routines/routine.js';
import { changeRow } from './change-row.js';
import type { KeyName } from './key-name.js';
import { markRow } from './mark-row.js';
import { type Marker, markerRow } from './marker-row.js';
import { shortKeyName } from './name-spans.js';
import { routineRow } from './routine-row.js';
import { describeForRow } from './row-words.js';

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
function shortenName({ resource, name }: KeyName, scope: PodScope, columns: number): KeyName {
  const hasNamespace = scope.namespaces.length !== 1 && columns >= namespaceColumnsMin;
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

function drawLine(repeats: Repeats, scope: PodScope, columns: number): Row {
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
  const key = repeats.isOfSiblings
    ? shortKeyName(maskPodSuffix(entry.key))
    : shortKeyName(entry.key, findIdentifyingValue(entry));
  const row = changeRow(entry, columns, { name: shortenName(key, scope, columns), count });
  drawnChanges.set(entry, { shape, row });
  return row;
}

/** True if the list of this scope has a row for the routine, in place of its changes. */
export const isPodRoutine = ({ name, last }: Routine, scope: PodScope): boolean =>
  name.resource !== undefined && isSummarized(scope) && mayBeInScope(last.key, scope);

/** Returns the rows of the newest entries, oldest first. A routine stands at the place of its last change. */
export function drawPodChanges(
  entries: readonly (LogEntry | Marker)[],
  scope: PodScope,
  rows: number,
  columns: number,
  routines: readonly Routine[] = [],
): readonly Row[] {
  const all = chooseLines(entries, scope, rows);
  const chosen = chooseRoutines(routines, rows, all.length).toSorted(
    (one, other) => other.number - one.number,
  );
  const lines = all.length + chosen.length > rows ? chooseLines(entries, scope, rows - chosen.length) : all;
  const drawn = lines.map((line) => drawLine(line, scope, columns));
  for (const routine of chosen) {
    const later = lines.findIndex(
      ({ entry }) => entry.kind === 'change' && entry.revision > routine.last.revision,
    );
    const row = routineRow(routine, columns, shortenName(routine.name, scope, columns));
    drawn.splice(later < 0 ? lines.length : later, 0, row);
  }
  return drawn;
}

/** The newest of the entries that say the same. */
interface Repeats {
  readonly entry: LogEntry | Marker;
  count: number;
  /** True if they are about several pods, whose names differ only after the last dash. */
  isOfSiblings: boolean;
}

const maskPodSuffix = (key: ByteString): ByteString => key.replace(/-[^/-]+$/u, '-*');

/** Pods share a line only for trouble, because a rollout is read pod by pod. Undefined for a change that is never folded. */
function identifyRepeat(change: LoggedChange, isSummary: boolean): string | undefined {
  const isPod = change.key.includes('/pods/');
  const words = change.type === 'created' ? undefined : describeForRow(change);
  const isEvicted = words?.isEviction === true;
  if (change.type !== 'updated') {
    const isFolded = isPod && (isEvicted || (isSummary && change.isReplayed === true));
    return isFolded ? `${change.type} ${isEvicted} ${maskPodSuffix(change.key)}` : undefined;
  }
  if (words === undefined) {
    return undefined;
  }
  const isFailing = isPod && (isEvicted || words.ratings?.includes('critical') === true);
  const text = (words.repeatedParts ?? words.parts).join('\n');
  return `${isFailing ? maskPodSuffix(change.key) : change.key}\n${words.writer}\n${text}`;
}

/**
 * Returns the newest `count` lines, oldest first. A line counts its repeats back to the first line, so that no more
 * changes are described than are shown. Nothing is folded across a gap or a marker.
 * @param isSummary true to fold also the pods of a workload that were created or deleted in the past
 */
function foldRepeats(
  entries: readonly (LogEntry | Marker)[],
  count: number,
  isSummary: boolean,
): readonly Repeats[] {
  const lines: Repeats[] = [];
  const known = new Map<string | undefined, Repeats & { readonly entry: LoggedChange }>();
  for (const entry of entries.toReversed()) {
    const id = entry.kind === 'change' ? identifyRepeat(entry, isSummary) : undefined;
    const newer = id === undefined ? undefined : known.get(id);
    if (newer !== undefined && entry.kind === 'change') {
      newer.count += 1;
      newer.isOfSiblings ||= entry.key !== newer.entry.key;
    } else if (lines.length >= count) {
      break;
    } else if (entry.kind === 'change') {
      const line = { entry, count: 1, isOfSiblings: false };
      known.set(id, line);
      lines.push(line);
    } else {
      known.clear();
      lines.push({ entry, count: 1, isOfSiblings: false });
    }
  }
  return lines.reverse();
}
