import { toBytes } from '../../../base/bytes/byte-string.js';
import { clockTime } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { findIdentifyingValue } from '../../../keyspace/watch/changed-object.js';
import type { LogEntry, LoggedChange } from '../../../keyspace/watch/log-entry.js';
import type { LogExcerpt } from '../../../keyspace/watch/log-excerpt.js';
import { isCleared } from '../../../keyspace/watch/log-position.js';
import { nameScope, type PodScope } from '../../../keyspace/watch/pod-scope.js';
import { changeRow } from '../../../keyspace/watch/rows/change-row.js';
import type { KeyName } from '../../../keyspace/watch/rows/key-name.js';
import { markRow } from '../../../keyspace/watch/rows/mark-row.js';
import { shortKeyName } from '../../../keyspace/watch/rows/name-spans.js';
import type { PaneLine, PaneSize } from '../../components/pane-model.js';
import type { WatchState } from '../state.js';
import { isTailNarrowed } from '../tail.js';
import { foldRepeats, maskPodSuffix, type Repeats } from './fold-repeats.js';
import { clearedSpans, insertMarkers, type Marker, markerRow, placeMarkers } from './markers.js';

function headingRow(title: Row, hint: Row, columns: number): Row {
  const right = rowWidth([...title, ...hint]) + 5 <= columns ? [span(' '), ...hint] : [];
  const left = cutRow([span('─ ', 'accent'), ...title, span(' ')], columns);
  return [
    ...left,
    span('─'.repeat(Math.max(0, columns - rowWidth([...left, ...right]))), 'accent'),
    ...right,
  ];
}

const hintRow = (key: string, text: string): Row => [span(key, 'accent'), span(` ${text}`, 'dim')];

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

function listEntries(state: WatchState, { entries }: LogExcerpt): readonly (LogEntry | Marker)[] {
  const kept = entries.filter((entry) => !isCleared(entry, state.filter.cleared));
  return insertMarkers<LogEntry | Marker>(kept, placeMarkers(state, kept), (marker) => marker);
}

const excerptRows = (
  entries: readonly (LogEntry | Marker)[],
  scope: PodScope,
  rows: number,
  columns: number,
): readonly Row[] =>
  foldRepeats(entries, rows).map((repeats) => {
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

/** Says why no change is listed. Empty if there are changes. */
export function explainNoChanges({ stream, file, tailChanges }: WatchState): Span {
  const { entries = [], sinceMs } = tailChanges?.selected ?? {};
  if (entries.length > 0) {
    return span('');
  }
  if ('reason' in stream) {
    return span(`unknown: ${safeText(stream.reason)}`, 'warning');
  }
  if (sinceMs === undefined || tailChanges?.isSearching) {
    return span('searching…', 'dim');
  }
  return span(file === undefined ? `none since ${clockTime(sinceMs)}` : 'none at the end of the file', 'dim');
}

/** The other changes need a heading and two rows to be of use. */
const otherRowsMin = 3;
const spaciousRows = 8;

/** Draws all changes in the scope, or the changes of the selection and the others in the rows that are left. */
export function tailChangeLines(state: WatchState, { rows, columns }: PaneSize): readonly PaneLine[] {
  if (state.tailChanges === undefined || rows < 2) {
    return [];
  }
  const { selected, others } = state.tailChanges;
  const title = (name: string, { scope }: LogExcerpt): Row => [
    span(name, 'accent', true),
    span(' ─ ', 'accent'),
    span(nameScope(scope)),
    span(' ─ ', 'accent'),
    span('newest last', 'dim'),
    ...clearedSpans(state),
  ];
  const limit = span(`▲ Only keys below ${keyText(toBytes(state.prefix))} are watched.  `, 'warning');
  const isNarrowed = isTailNarrowed(state.tail);
  const shortcut = isNarrowed ? '*' : 'p';
  const hints = [...(isNarrowed ? [] : hintRow('↑↓', 'select a workload  ')), ...hintRow(shortcut, 'open')];
  const head = [
    headingRow(title('Changes', selected), hints, columns),
    ...(state.prefix === '' ? [] : [[limit, ...hintRow('W', 'watch all')]]),
  ];
  const top = [...head, ...(selected.entries.length === 0 ? [[explainNoChanges(state)]] : [])];
  const own = [
    ...top,
    ...excerptRows(listEntries(state, selected), selected.scope, rows - top.length, columns),
  ];
  const gap = rows - own.length >= spaciousRows ? [[]] : [];
  const left = rows - own.length - gap.length;
  const otherEntries = others === undefined ? [] : listEntries(state, others);
  const rest =
    others === undefined || otherEntries.every(({ kind }) => kind === 'marker') || left < otherRowsMin
      ? []
      : [
          ...gap,
          headingRow(title('Other changes', others), hintRow('p', 'open'), columns),
          ...excerptRows(otherEntries, others.scope, left - 1, columns),
        ];
  return [
    ...own.map((row, at) => ({ key: `change ${at}`, row, shortcut })),
    ...rest.map((row, at) => ({ key: `other change ${at}`, row, shortcut: 'p' })),
  ];
}
