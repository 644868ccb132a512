import { toBytes } from '../../../base/bytes/byte-string.js';
import { clockTime } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import type { LogEntry } from '../../../keyspace/watch/log-entry.js';
import type { LogExcerpt } from '../../../keyspace/watch/log-excerpt.js';
import { isCleared } from '../../../keyspace/watch/log-position.js';
import { nameScope } from '../../../keyspace/watch/pod-scope.js';
import type { Marker } from '../../../keyspace/watch/rows/marker-row.js';
import { describeReach, drawPodChanges, headingRow } from '../../../keyspace/watch/rows/pod-changes.js';
import type { PaneLine, PaneSize } from '../../components/pane-model.js';
import type { WatchState } from '../state.js';
import { isTailNarrowed } from '../tail.js';
import { insertMarkers, placeMarkers } from './markers.js';

const hintRow = (key: string, text: string): Row => [span(key, 'accent'), span(` ${text}`, 'dim')];

function listEntries(state: WatchState, { entries }: LogExcerpt): readonly (LogEntry | Marker)[] {
  const kept = entries.filter((entry) => !isCleared(entry, state.filter.cleared));
  return insertMarkers<LogEntry | Marker>(kept, placeMarkers(state, kept), (marker) => marker);
}

/** Says why no change is listed. Empty if there are changes. */
export function explainNoChanges({ stream, file, tailChanges }: WatchState): Span {
  const { entries = [], oldest } = tailChanges?.selected ?? {};
  if (entries.some(({ kind }) => kind !== 'edge')) {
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
export function tailChangeLines(state: WatchState, { rows, columns }: PaneSize): readonly PaneLine[] {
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
    ...drawPodChanges(listEntries(state, selected), selected.scope, rows - top.length, columns),
  ];
  const gap = rows - own.length >= spaciousRows ? [[]] : [];
  const left = rows - own.length - gap.length;
  const otherEntries = others === undefined ? [] : listEntries(state, others);
  const rest =
    others === undefined || otherEntries.every(({ kind }) => kind === 'marker') || left < otherRowsMin
      ? []
      : [
          ...gap,
          heading('Other changes', others, [hintRow('p', 'open')]),
          ...drawPodChanges(otherEntries, others.scope, left - 1, columns),
        ];
  return [
    ...own.map((row, at) => ({ key: `change ${at}`, row, shortcut })),
    ...rest.map((row, at) => ({ key: `other change ${at}`, row, shortcut: 'p' })),
  ];
}
