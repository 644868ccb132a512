import { toBytes } from '../../../base/bytes/byte-string.js';
import { clockTime, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import type { LogEntry } from '../../../keyspace/watch/log-entry.js';
import type { LogExcerpt } from '../../../keyspace/watch/log-excerpt.js';
import { isCleared } from '../../../keyspace/watch/log-position.js';
import { nameScope } from '../../../keyspace/watch/pod-scope.js';
import type { Routine } from '../../../keyspace/watch/routines/routine.js';
import type { Marker } from '../../../keyspace/watch/rows/marker-row.js';
import {
  describeReach,
  drawPodChanges,
  headingRow,
  isPodRoutine,
} from '../../../keyspace/watch/rows/pod-changes.js';
import { markGone, withGoneRow } from '../../components/list-cursor.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneSize } from '../../components/pane-model.js';
import { filterField } from '../../components/text-field.js';
import type { WatchState } from '../state.js';
import { countWorkloadRows, isTailNarrowed, layOutTail, placeCursor, type TailState } from '../tail.js';
import { insertMarkers, placeMarkers } from './markers.js';

const separator = span(' ─ ', 'dim');

function streamSpan({ picture, problem, isPaused }: TailState, isFile: boolean): Span {
  if (problem !== undefined || isPaused) {
    return isPaused ? span('paused', 'warning') : span('✖ not followed', 'critical');
  }
  return isFile && picture?.stream.kind === 'live'
    ? span('as stored in the file', 'dim')
    : (picture?.status ?? span('reading', 'dim'));
}

function visibleLines(watch: WatchState, size: PaneSize): readonly PaneLine[] {
  const state = watch.tail;
  if (state.problem !== undefined) {
    return messageLines(safeText(state.problem), 'warning', size.columns);
  }
  const { index, top, gone } = placeCursor(state, size);
  const { pinned, lines } = layOutTail(state, size);
  const rowsMax = countWorkloadRows(state, size);
  const workloads: readonly PaneLine[] = [
    ...pinned.map(({ key, row }) => ({ key, row })),
    ...withGoneRow(lines.slice(top, top + rowsMax), {
      cursor: index - top,
      gone: gone && { ...gone, row: markGone(gone.row, size.columns, 'unlisted') },
    })
      .slice(0, rowsMax - pinned.length)
      .map(({ key, row }, at) => ({ key, row, selected: top + at === index })),
  ];
  const rows = Math.min(rowsMax, Math.max(state.linesMax, workloads.length) + 1);
  return [
    ...Array.from({ length: rows }, (_, at) => workloads[at] ?? { key: `blank ${at}`, row: [] }),
    ...tailChangeLines(watch, { columns: size.columns, rows: size.rows - rows - (state.isTyping ? 1 : 0) }),
  ];
}

function noteText(state: TailState, size: PaneSize): string {
  const { picture } = state;
  if (picture?.views === undefined) {
    return '';
  }
  const { pinned, lines } = layOutTail(state, size);
  const below = pinned.length + lines.length - placeCursor(state, size).top - countWorkloadRows(state, size);
  return `${below > 0 ? `↓ ${formatNumber(below)} · ` : ''}${picture.summary}`;
}

export function tailContent(watch: WatchState, size: PaneSize): PaneContent {
  const state = watch.tail;
  const { namespace, filter, isTyping, picture, hasLogLines } = state;
  const logs = `${formatCount(picture?.logLines.size ?? 0, 'crash log')} on this host`;
  return {
    title: [
      span(nameScope({ namespace })),
      separator,
      streamSpan(state, watch.file !== undefined),
      ...(filter === '' ? [] : [separator, span(`/${safeText(filter)}`, 'accent')]),
      ...(hasLogLines ? [separator, span(logs, 'dim')] : []),
      ...(picture?.isLargeRead ? [separator, span(picture.cost, 'dim')] : []),
    ],
    note: [span(noteText(state, size), 'dim')],
    lines: visibleLines(watch, size),
    ...(isTyping ? { prompt: filterField(filter, true) } : {}),
  };
}

const hintRow = (key: string, text: string): Row => [span(key, 'accent'), span(` ${text}`, 'dim')];

function listEntries(state: WatchState, { entries }: LogExcerpt): readonly (LogEntry | Marker)[] {
  const kept = entries.filter((entry) => !isCleared(entry, state.filter.cleared));
  return insertMarkers<LogEntry | Marker>(kept, placeMarkers(state, kept), (marker) => marker);
}

const listRoutines = (
  { tailChanges, filter }: WatchState,
  excerpt: LogExcerpt | undefined,
): readonly Routine[] =>
  (tailChanges?.routines ?? []).filter(
    (routine) => excerpt && isPodRoutine(routine, excerpt.scope) && !isCleared(routine.last, filter.cleared),
  );

/** Says why no change is listed. Empty if there are changes. */
export function explainNoChanges(state: WatchState): Span {
  const { stream, file, tailChanges } = state;
  const { entries = [], oldest } = tailChanges?.selected ?? {};
  if (entries.some(({ kind }) => kind !== 'edge') || listRoutines(state, tailChanges?.selected).length > 0) {
    return span('');
  }
  if ('reason' in stream) {
    return span(`unknown: ${safeText(stream.reason)}`, 'warning');
  }
  if (oldest === undefined || tailChanges?.isSearching) {
    return span('searching…', 'dim');
  }
  return span(
    file === undefined
      ? `none ${describeReach(oldest) || `since ${clockTime(oldest.atMs)}`}`
      : 'none at the end of the file',
    'dim',
  );
}

/** The other changes need a heading and two rows to be of use. */
const otherRowsMin = 3;
const spaciousRows = 8;

/** Draws all changes in the scope, or the changes of the selection and the others in the rows that are left. */
function tailChangeLines(state: WatchState, { rows, columns }: PaneSize): readonly PaneLine[] {
  if (state.tailChanges === undefined || rows < 2) {
    return [];
  }
  const { selected, others } = state.tailChanges;
  const heading = (name: string, { scope, oldest }: LogExcerpt, hints: readonly Row[]): Row => {
    const cleared = span(state.filter.cleared ? 'cleared' : '', 'accent');
    const reach = cleared.text === '' ? span(describeReach(oldest), 'dim') : cleared;
    return headingRow(name, [span(nameScope(scope)), reach, span('newest last', 'dim')], columns, hints);
  };
  const limit = span(`▲ Only keys below ${keyText(toBytes(state.prefix))} are watched.  `, 'warning');
  const isNarrowed = isTailNarrowed(state.tail);
  const shortcut = isNarrowed ? '*' : 'p';
  const open = hintRow(shortcut, 'open');
  const selects = isNarrowed ? [] : ['select a workload  ', 'select  '];
  const hints = [...selects.map((text) => [...hintRow('↑↓', text), ...open]), open];
  const head = [
    heading('Changes', selected, hints),
    ...(state.prefix === '' ? [] : [[limit, ...hintRow('W', 'watch all')]]),
  ];
  const none = explainNoChanges(state);
  const top = [...head, ...(none.text === '' ? [] : [[none]])];
  const own = [
    ...top,
    ...drawPodChanges(
      listEntries(state, selected),
      selected.scope,
      rows - top.length,
      columns,
      listRoutines(state, selected),
    ),
  ];
  const gap = rows - own.length >= spaciousRows ? [[]] : [];
  const left = rows - own.length - gap.length;
  const otherEntries = others === undefined ? [] : listEntries(state, others);
  const otherRoutines = listRoutines(state, others);
  const hasOthers = otherRoutines.length > 0 || otherEntries.some(({ kind }) => kind !== 'marker');
  const rest =
    others === undefined || !hasOthers || left < otherRowsMin
      ? []
      : [
          ...gap,
          heading('Other changes', others, [hintRow('p', 'open')]),
          ...drawPodChanges(otherEntries, others.scope, left - 1, columns, otherRoutines),
        ];
  return [
    ...own.map((row, at) => ({ key: `change ${at}`, row, shortcut })),
    ...rest.map((row, at) => ({ key: `other change ${at}`, row, shortcut: 'p' })),
  ];
}
