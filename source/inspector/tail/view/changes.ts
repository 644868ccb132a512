import { toBytes } from '../../../base/bytes/byte-string.js';
import { clockTime } from '../../../base/text/quantities.js';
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
import { insertMarkers, placeMarkers } from '../../components/markers.js';
import type { PaneLine } from '../../components/pane-model.js';
import { isNarrowed } from '../changes.js';
import type { TailState } from '../state.js';

const hintRow = (key: string, text: string): Row => [span(key, 'accent'), span(` ${text}`, 'dim')];

/** False while Watch follows only some keys. The tail then cannot tell that nothing has changed, or since when. */
const seesAllChanges = ({ shared }: TailState): boolean => shared.prefix === '' && shared.only === undefined;

function listEntries(state: TailState, { entries }: LogExcerpt): readonly (LogEntry | Marker)[] {
  const kept = entries.filter(
    (entry) => !isCleared(entry, state.shared.cleared) && (entry.kind !== 'edge' || seesAllChanges(state)),
  );
  return insertMarkers<LogEntry | Marker>(kept, placeMarkers(state.shared, kept), (marker) => marker);
}

const listRoutines = ({ changes, shared }: TailState, excerpt: LogExcerpt | undefined): readonly Routine[] =>
  (changes?.routines ?? []).filter(
    (routine) => excerpt && isPodRoutine(routine, excerpt.scope) && !isCleared(routine.last, shared.cleared),
  );

/** Says why no change is listed. Empty if there are changes. */
export function explainNoChanges(state: TailState): Span {
  const { shared, isFile, changes } = state;
  const { entries = [], oldest } = changes?.selected ?? {};
  if (entries.some(({ kind }) => kind !== 'edge') || listRoutines(state, changes?.selected).length > 0) {
    return span('');
  }
  if (shared.problem !== undefined) {
    return span(`unknown: ${safeText(shared.problem)}`, 'warning');
  }
  if (!seesAllChanges(state)) {
    return span('unknown, because only some keys are watched', 'dim');
  }
  if (oldest === undefined || changes?.isSearching) {
    return span('searching…', 'dim');
  }
  const reach = describeReach(oldest) || `since ${clockTime(oldest.atMs)}`;
  return span(isFile ? 'none at the end of the file' : `none ${reach}`, 'dim');
}

/** The other changes need a heading and two rows to be of use. */
const otherRowsMin = 3;
const spaciousRows = 8;

/** Draws all changes in the scope, or the changes of the selection and the others in the rows that are left. */
export function drawChanges(state: TailState, rows: number): readonly PaneLine[] {
  const { columns } = state;
  if (state.changes === undefined || rows < 2) {
    return [];
  }
  const { selected, others } = state.changes;
  const heading = (name: string, { scope, oldest }: LogExcerpt, hints: readonly Row[]): Row => {
    const cleared = span(state.shared.cleared ? 'cleared' : '', 'accent');
    const since = span(seesAllChanges(state) ? describeReach(oldest) : '', 'dim');
    const reach = cleared.text === '' ? since : cleared;
    return headingRow(name, [span(nameScope(scope)), reach, span('newest last', 'dim')], columns, hints);
  };
  const limit = span(`▲ Only keys below ${keyText(toBytes(state.shared.prefix))} are watched.  `, 'warning');
  const shortcut = isNarrowed(state) ? '*' : 'w';
  const open = hintRow(shortcut, 'open');
  const selects = isNarrowed(state) ? [] : ['select a workload  ', 'select  '];
  const hints = [...selects.map((text) => [...hintRow('↑↓', text), ...open]), open];
  const head = [
    heading('Changes', selected, hints),
    ...(state.shared.prefix === '' ? [] : [[limit, ...hintRow('W', 'watch all')]]),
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
          heading('Other changes', others, [hintRow('w', 'open')]),
          ...drawPodChanges(otherEntries, others.scope, left - 1, columns, otherRoutines),
        ];
  return [
    ...own.map((row, at) => ({ key: `change ${at}`, row, shortcut })),
    ...rest.map((row, at) => ({ key: `other change ${at}`, row, shortcut: 'w' })),
  ];
}
