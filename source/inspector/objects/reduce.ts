import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { listWindow } from '../../base/text/list-window.js';
import { helmReleases } from '../../kubernetes/objects/tables/helm.js';
import type { ObjectTable } from '../../kubernetes/objects/tables/table.js';
import { followRow, isChoosingMove, moveInList } from '../components/list-cursor.js';
import type { Intent } from '../state/intent.js';
import { openValue } from '../state/open-value.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { type Arrangement, arrangeRows, firstSort, plainArrangement, rearrangeRows } from './arrange.js';
import {
  type ColumnChoice,
  type ColumnId,
  chooseColumns,
  findMessageColumn,
  growWidths,
  headingWidths,
  listByPriority,
} from './columns.js';
import { reduceLogs } from './logs.js';
import { type ObjectsQuery, offerFormat, type QueryTarget, type Relation, showsNamespace } from './query.js';
import type { ObjectRow } from './row.js';
import { type AppliedChanges, applyRowChanges, applyVerdicts, judgeAgain } from './rows.js';
import {
  type ObjectsEffect,
  type ObjectsEvent,
  type ObjectsState,
  type OpenTable,
  selectedRow,
  type Visit,
} from './state.js';

type ObjectsStep = Step<ObjectsState, ObjectsEffect>;
type Opening = NonNullable<ObjectsState['opening']>;
type EventOf<Type extends ObjectsEvent['type']> = Extract<ObjectsEvent, { type: Type }>;

/** The maximum number of tables that the user can go back to. */
const trailMax = 20;

/** Time between two checks for rows that became unhealthy by waiting, in milliseconds. */
const judgeEveryMs = 5_000;

const plainVisit: Omit<Visit, 'query'> = {
  cursor: undefined,
  arrangement: plainArrangement,
  columnsSkipped: 0,
};

const visitOf = ({ query, cursor, arrangement, columnsSkipped }: OpenTable): Visit => ({
  query,
  cursor,
  arrangement,
  columnsSkipped,
});

const notify = (text: string): Intent => ({ type: 'notify', tone: 'warning', text });

/** Opens another table. The old table stays on the screen until the new table is found. */
function openTable(
  state: ObjectsState,
  root: ByteString,
  target: QueryTarget,
  { visit, trail, choosesNamespace = false }: Pick<Opening, 'visit' | 'trail'> & Partial<Opening>,
  isChosen = false,
): ObjectsStep {
  const run = state.run + 1;
  const opening = { visit, trail, isChosen, choosesNamespace, isPending: target.by !== 'query' };
  return step({ ...state, run, opening }, [
    { type: 'open-objects', run, root, target, moment: state.moment },
  ]);
}

/** The tables to go back to from the next table. */
const trailFrom = ({ open, trail }: ObjectsState, isOpener = false): readonly Visit[] =>
  open === undefined ? trail : [...trail, { ...visitOf(open), isOpener }].slice(-trailMax);

/** Shows a table that the user left, unless it is still open. */
function returnTo(state: ObjectsState, { query, cursor }: EventOf<'table-wanted'>): ObjectsStep {
  if (state.open?.query === query) {
    return step(state);
  }
  const target: QueryTarget = { by: 'query', query, selected: cursor };
  return openTable(state, query.root, target, { visit: plainVisit, trail: [] });
}

function openWanted(state: ObjectsState, { root, target, rows }: EventOf<'objects-wanted'>): ObjectsStep {
  const trail = trailFrom(state);
  if (target.by !== 'name') {
    return openTable(state, root, target, { visit: plainVisit, trail });
  }
  const visit = { ...plainVisit, arrangement: { ...plainArrangement, ...rows } };
  return openTable(
    state,
    root,
    { namespaces: state.namespaces, ...target },
    { visit, trail, choosesNamespace: true },
    true,
  );
}

function showObjects(state: ObjectsState, event: EventOf<'show-objects'>): ObjectsStep {
  const { root, kind: name, argument, selected: cursor, onlyUnhealthy = false, filter = '' } = event;
  const arrangement =
    onlyUnhealthy || filter !== '' ? { ...plainArrangement, onlyUnhealthy, filter } : plainArrangement;
  const visit = { ...plainVisit, cursor, arrangement };
  return openTable(state, root, { by: 'name', name, argument }, { visit, trail: [] });
}

/** Opens a table that the current table leads to. */
function goOn(
  state: ObjectsState,
  target: QueryTarget,
  visit = plainVisit,
  choosesNamespace = false,
): ObjectsStep {
  const { open } = state;
  if (open === undefined) {
    return step(state);
  }
  return openTable(state, open.query.root, target, {
    visit,
    trail: trailFrom(state, true),
    choosesNamespace,
  });
}

/** Opens the same table again, for example at another moment. */
function reopen(state: ObjectsState): ObjectsStep {
  const { open, trail } = state;
  if (open === undefined) {
    return step(state);
  }
  const { query, cursor } = open;
  const target: QueryTarget = { by: 'query', query, selected: cursor };
  return openTable(state, query.root, target, { visit: visitOf(open), trail });
}

/** A table of all namespaces ends the choice, however the user came to it. A jump to an object chooses nothing. */
function findChosenNamespaces({ namespaces, opening }: ObjectsState, query: ObjectsQuery): readonly string[] {
  if (!query.kind.isNamespaced) {
    return namespaces;
  }
  const showsAll = query.namespaces.length === 0 && query.belonging === undefined;
  return showsAll || opening?.choosesNamespace === true ? query.namespaces : namespaces;
}

function showOpened(
  state: ObjectsState,
  { run, query, table, selected }: EventOf<'objects-opened'>,
): ObjectsStep {
  if (run !== state.run) {
    return step(state);
  }
  const { visit, trail, isPending } = state.opening ?? { visit: plainVisit, trail: [], isPending: false };
  const before = selectedRow(state);
  const isReadAgain = state.moment === undefined && query === state.open?.query && before?.key === selected;
  const gone = isReadAgain ? before : undefined;
  const open: OpenTable = {
    run,
    query,
    table,
    rows: [],
    shown: [],
    arrangement: { ...visit.arrangement, sort: visit.arrangement.sort ?? firstSort(table) },
    isTyping: false,
    widths: growWidths(headingWidths(table), gone === undefined ? [] : [gone]),
    gone,
    columnsSkipped: visit.columnsSkipped,
    cursor: selected ?? visit.cursor,
    cursorIndex: 0,
    top: 0,
    reading: { kind: 'reading' },
    following: 'starting',
    cost: { objects: 0, bytes: 0, ms: 0 },
    judgedMs: 0,
  };
  const next = { ...state, open, trail, opening: undefined, namespaces: findChosenNamespaces(state, query) };
  return step(
    next,
    [],
    isPending ? [{ type: 'focus', pane: 'objects', isOpened: state.opening?.isChosen !== true }] : [],
  );
}

/** The row of a Helm release gets another key with each revision. */
const findSameRelease = (
  { query, cursor, shown }: OpenTable,
  row: ObjectRow | undefined,
): ObjectRow | undefined =>
  query.kind === helmReleases &&
  row !== undefined &&
  row.key === cursor &&
  !shown.some(({ key }) => key === cursor)
    ? shown.find(({ namespace, name }) => namespace === row.namespace && name === row.name)
    : undefined;

/** Puts the cursor on its row. A row that is gone stays, unless the operator has hidden it with a filter. */
function placeCursor(state: ObjectsState, open: OpenTable): ObjectsState {
  const { shown, reading } = open;
  const before = selectedRow(state);
  const cursor = findSameRelease(open, before)?.key ?? open.cursor;
  const wanted = cursor === undefined ? undefined : { key: cursor };
  const found = followRow(wanted, open.cursorIndex, shown, ({ key }) => key);
  const isKept = before?.key === cursor && open.arrangement === state.open?.arrangement;
  const gone = found.gone !== undefined && isKept ? before : undefined;
  const length = shown.length + (gone === undefined ? 0 : 1);
  const cursorIndex = Math.max(0, Math.min(found.cursor, length - 1));
  const isAwaited = found.gone !== undefined && reading.kind === 'reading';
  const { top } = listWindow(open.top, cursorIndex, length, pageRows(state.rows, open.table));
  return {
    ...state,
    open: { ...open, top, cursorIndex, gone, cursor: isAwaited ? cursor : (gone ?? shown[cursorIndex])?.key },
  };
}

/** A cursor on the latest event stays at the top, or new events would soon arrive out of sight. */
export const followsFirstRow = ({ cursorIndex, isRowChosen, reading, table }: OpenTable): boolean =>
  cursorIndex === 0 && isRowChosen !== true && reading.kind !== 'reading' && firstSort(table) !== undefined;

/** The number of objects that fit below the heading. An event has a second line for its message. */
export const pageRows = (rows: number, table: ObjectTable | undefined): number =>
  Math.max(1, Math.floor((rows - 1) / (table === undefined || findMessageColumn(table) < 0 ? 1 : 2)));

/** Asks the Value pane to show the selected object. */
function showSelected(state: ObjectsState): ObjectsStep {
  const key = selectedRow(state)?.key;
  if (key === undefined || key === state.shownKey) {
    return step(state);
  }
  return step(
    { ...state, shownKey: key },
    [],
    [{ type: 'show-key', key: toBytes(key), format: offerFormat(state.open?.query.kind) }],
  );
}

function addRead(state: ObjectsState, open: OpenTable, event: EventOf<'objects-read'>): ObjectsStep {
  const { rows, isAfresh, reading, cost, nowMs } = event;
  const before = isAfresh ? [] : open.rows;
  const all = [...before, ...rows];
  const { table, arrangement } = open;
  const added = { written: rows, touched: new Set<ByteString>() };
  const isFirst = open.rows.length === 0;
  const next = placeCursor(state, {
    ...open,
    rows: all,
    shown:
      before.length === 0
        ? arrangeRows(all, table, arrangement)
        : rearrangeRows(open.shown, added, table, arrangement),
    widths: growWidths(open.widths, rows),
    reading,
    cost,
    judgedMs: isFirst ? nowMs : open.judgedMs,
  });
  return step(next);
}

function showLeft(
  state: ObjectsState,
  open: OpenTable,
  { run, left }: EventOf<'objects-counted'>,
): ObjectsState {
  if (run !== open.run || open.reading.kind !== 'paused' || open.reading.left === left) {
    return state;
  }
  return { ...state, open: { ...open, reading: left === 0 ? { kind: 'done' } : { kind: 'paused', left } } };
}

function showChanges(state: ObjectsState, open: OpenTable, applied: AppliedChanges): ObjectsState {
  if (applied.touched.size === 0) {
    return state;
  }
  return placeCursor(state, {
    ...open,
    cursor: followsFirstRow(open) ? undefined : open.cursor,
    rows: applied.rows,
    shown: rearrangeRows(open.shown, applied, open.table, open.arrangement),
    widths: growWidths(open.widths, applied.written),
  });
}

function judgeRows(state: ObjectsState, nowMs: number): ObjectsState {
  const { open } = state;
  if (open === undefined || state.moment !== undefined || nowMs - open.judgedMs < judgeEveryMs) {
    return state;
  }
  const judged = judgeAgain(open.rows, open.table, nowMs);
  const current = { ...open, judgedMs: nowMs };
  return judged.touched.size === 0 ? { ...state, open: current } : showChanges(state, current, judged);
}

function arrange(state: ObjectsState, open: OpenTable, change: Partial<Arrangement>): ObjectsState {
  const agesAtMs = state.moment === undefined ? open.judgedMs : undefined;
  const arrangement = { ...open.arrangement, ...change, agesAtMs };
  const shown = arrangeRows(open.rows, open.table, arrangement);
  return placeCursor(state, { ...open, arrangement, shown });
}

/** Sorts by the next column. After the last column, it sorts by key again. */
function sortByColumn({ table, arrangement, query }: OpenTable): Arrangement['sort'] {
  const namespace: readonly ColumnId[] = showsNamespace(query) ? ['namespace'] : [];
  const columns = [undefined, ...namespace, ...listByPriority(table)];
  const at = Math.max(0, columns.indexOf(arrangement.sort?.column));
  const column = columns.at((at + 1) % columns.length);
  return column === undefined ? undefined : { column, isReversed: false };
}

/** Shows only the namespace of the selected row, or all namespaces again. */
function toggleNamespace(state: ObjectsState, { query, cursor, arrangement }: OpenTable): ObjectsStep {
  const row = query.namespaces.length === 0 ? selectedRow(state) : undefined;
  const namespaces = row === undefined ? [] : [row.namespace];
  const target: QueryTarget = { by: 'query', query: { ...query, namespaces }, selected: cursor };
  return goOn(state, target, { ...plainVisit, arrangement }, true);
}

function goToRelated(state: ObjectsState, { query }: OpenTable, relation: Relation): ObjectsStep {
  const key = selectedRow(state)?.key;
  const { kind } = query;
  const entersNamespace = relation === 'pods' && kind.group === '' && kind.plural === 'namespaces';
  return key === undefined
    ? step(state)
    : goOn(state, { by: 'relation', relation, kind, key }, plainVisit, entersNamespace);
}

function goBack(state: ObjectsState): ObjectsStep {
  const visit = state.trail.at(-1);
  if (visit === undefined) {
    return step(state, [], [{ type: 'focus', pane: 'keys', isOpened: false }]);
  }
  const target: QueryTarget = { by: 'query', query: visit.query, selected: visit.cursor };
  return openTable(state, visit.query.root, target, { visit, trail: state.trail.slice(0, -1) });
}

function enterSelected(state: ObjectsState, { query }: OpenTable): ObjectsStep {
  const key = selectedRow(state)?.key;
  if (key === undefined) {
    return step(state);
  }
  const intents = openValue(toBytes(key), { format: offerFormat(query.kind), opens: 'value' });
  return step({ ...state, shownKey: key }, [], intents);
}

function restoreFromTable(state: ObjectsState, { query }: OpenTable): ObjectsStep {
  const { root, kind, namespaces } = query;
  const inside = kind.isNamespaced && namespaces.length === 1 ? `${namespaces[0]}/` : '';
  const selected = state.moment === undefined ? state.open?.gone?.key : selectedRow(state)?.key;
  const wanted = {
    type: 'undelete-wanted',
    key: selected ?? root + fromBytes(Buffer.from(`${kind.directory}${inside}`)),
    isDirectory: selected === undefined,
    deletedAt: undefined,
    revision: state.moment?.revision,
    value: undefined,
  } as const;
  return step(state, [], [wanted]);
}

/** Cells of the signs before and after the columns. */
const signColumns = 4;

/** Chooses the columns that fit into a pane of this width. */
export function layOutTable(
  { table, widths, columnsSkipped, query, arrangement }: OpenTable,
  columns: number,
): ColumnChoice {
  return chooseColumns({
    table,
    widths,
    showsNamespace: showsNamespace(query),
    sorted: arrangement.sort?.column,
    skipped: columnsSkipped,
    room: columns - signColumns,
  });
}

/** The number of columns that are scrolled out after the shortcut was pressed. */
export const nextColumnsSkipped = ({ columns }: ObjectsState, open: OpenTable): number =>
  layOutTable(open, columns).nextSkipped;

export const reduceObjects: Reduce<ObjectsState, ObjectsEvent, ObjectsEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return step({ ...state, isFile: event.facts.file !== undefined });
    case 'file-changed':
    case 'history-reset':
      return step(state);
    case 'second-passed':
      return step(judgeRows(state, event.nowMs));
    case 'connection-changed':
      return event.state.kind === 'ready' && state.open?.reading.kind === 'failed'
        ? reopen(state)
        : step(state);
    case 'moment-chosen':
      return event.moment?.revision === state.moment?.revision
        ? step(state)
        : reopen({ ...state, moment: event.moment, hasGaps: false });
    case 'moment-incomplete':
      return step({ ...state, hasGaps: true });
    case 'objects-wanted':
      return openWanted(state, event);
    case 'show-objects':
      return showObjects(state, event);
    case 'table-wanted':
      return returnTo(state, event);
    case 'kind-entered':
      return openTable(
        state,
        event.root,
        { by: 'directory', directory: event.directory },
        { visit: plainVisit, trail: [] },
      );
    case 'objects-opened':
      return showOpened(state, event);
    case 'objects-refused':
      return event.run === state.run
        ? step({ ...state, opening: undefined }, [], [notify(event.reason)])
        : step(state);
    case 'kinds-wanted':
      return state.catalog === undefined
        ? step(state, [{ type: 'read-kinds', root: event.root }])
        : step(state);
    case 'kinds-read':
      return step({ ...state, catalog: event.catalog });
    case 'objects-resized': {
      const resized = { ...state, rows: event.rows, columns: event.columns };
      return step(
        state.open === undefined ? resized : placeCursor(resized, { ...state.open, columnsSkipped: 0 }),
      );
    }
    case 'table-left':
      return goBack(state);
    case 'pod-logs-wanted':
      return step({ ...state, pendingPage: 'logs', pageSubject: { key: event.key, ...event.workload } }, [
        { ...event, type: 'follow-logs', moment: state.moment },
      ]);
    case 'host-log-wanted':
      return step({ ...state, pendingPage: 'logs', pageSubject: undefined }, [
        { ...event, type: 'follow-host-log' },
      ]);
    case 'description-wanted':
      return step({ ...state, pendingPage: 'description', pageSubject: event }, [
        { ...event, type: 'describe-object', moment: state.moment },
      ]);
    case 'object-described':
      return step(
        { ...state, pendingPage: undefined, description: event.description },
        [],
        state.pendingPage === undefined ? [] : [{ type: 'reader-opened', page: 'description' }],
      );
    case 'logs-read':
    case 'logs-toggled':
    case 'logs-held': {
      const opens = event.type === 'logs-read' && event.isFirst;
      const logs = reduceLogs(state.logs, event);
      return step(
        { ...state, pendingPage: undefined, logs },
        [],
        opens ? [{ type: 'reader-opened', page: 'logs' }] : [],
      );
    }
    case 'page-failed':
      return step({ ...state, pendingPage: undefined }, [], [notify(event.reason)]);
    case 'page-left':
      return step(
        { ...state, pendingPage: undefined, pageSubject: undefined, description: undefined, logs: undefined },
        [{ type: 'stop-page' }],
      );
    case 'opening-cancelled':
      return step({ ...state, opening: undefined }, [{ type: 'stop-opening' }]);
    default:
      return state.open === undefined ? step(state) : reduceOpen(state, state.open, event);
  }
};

type OpenEvent =
  | LookEvent
  | EventOf<
      | 'objects-read'
      | 'objects-changed'
      | 'objects-counted'
      | 'objects-judged'
      | 'objects-followed'
      | 'objects-failed'
      | 'row-moved'
      | 'objects-focused'
      | 'object-entered'
      | 'restore-wanted'
      | 'related-wanted'
      | 'namespace-toggled'
      | 'objects-reloaded'
      | 'rest-wanted'
      | 'more-wanted'
    >;

function reduceOpen(state: ObjectsState, open: OpenTable, event: OpenEvent): ObjectsStep {
  switch (event.type) {
    case 'objects-read':
      return event.run === open.run ? addRead(state, open, event) : step(state);
    case 'objects-changed': {
      if (event.run !== open.run) {
        return step(state);
      }
      const applied = applyRowChanges(open.rows, event.changes, open.table, event.nowMs);
      return step(showChanges(state, open, applied));
    }
    case 'objects-counted':
      return step(showLeft(state, open, event));
    case 'objects-judged':
      return step(
        event.run === open.run ? showChanges(state, open, applyVerdicts(open.rows, event.rows)) : state,
      );
    case 'objects-followed':
      return event.run === open.run
        ? step({ ...state, open: { ...open, following: event.following } })
        : step(state);
    case 'objects-failed': {
      if (event.run !== open.run) {
        return step(state);
      }
      const failed = {
        ...state,
        open: { ...open, reading: { kind: 'failed', reason: event.reason } as const },
      };
      const { moment } = state;
      const isLost = event.isGone && moment !== undefined;
      return step(failed, [], isLost ? [{ type: 'moment-lost', revision: moment.revision }] : []);
    }
    case 'row-moved': {
      const cursorIndex = moveInList(
        { cursor: open.cursorIndex, gone: open.gone },
        event.by,
        open.shown.length,
      ).cursor;
      const isRowChosen = isChoosingMove(open.cursorIndex, cursorIndex, event.by);
      return showSelected(
        placeCursor(state, { ...open, cursorIndex, isRowChosen, cursor: open.shown[cursorIndex]?.key }),
      );
    }
    case 'objects-focused':
      return showSelected({ ...state, shownKey: undefined });
    case 'object-entered':
      return enterSelected(state, open);
    case 'restore-wanted':
      return restoreFromTable(state, open);
    case 'related-wanted':
      return goToRelated(state, open, event.relation);
    case 'namespace-toggled':
      return toggleNamespace(state, open);
    case 'objects-reloaded':
      return open.reading.kind === 'failed' ? reopen(state) : step(state, [{ type: 'read-objects-again' }]);
    case 'rest-wanted': {
      const { filter, onlyUnhealthy } = open.arrangement;
      const query = { ...open.query, search: { filter, onlyUnhealthy } };
      const target: QueryTarget = { by: 'query', query, selected: open.cursor };
      return goOn(state, target, { ...plainVisit, arrangement: open.arrangement });
    }
    case 'more-wanted':
      return step({ ...state, open: { ...open, reading: { kind: 'reading' } } }, [
        { type: 'read-more-objects' },
      ]);
    default:
      return showSelected(reduceLook(state, open, event));
  }
}

type LookEvent = EventOf<
  'object-filter-typed' | 'unwell-toggled' | 'column-sorted' | 'sort-reversed' | 'columns-shifted'
>;

/** Events that change only which rows and columns are shown. */
function reduceLook(state: ObjectsState, open: OpenTable, event: LookEvent): ObjectsState {
  const { sort, onlyUnhealthy } = open.arrangement;
  switch (event.type) {
    case 'object-filter-typed':
      return arrange(state, { ...open, isTyping: event.isTyping }, { filter: event.text });
    case 'unwell-toggled':
      return arrange(state, open, { onlyUnhealthy: !onlyUnhealthy });
    case 'column-sorted':
      return arrange(state, open, { sort: sortByColumn(open) });
    case 'sort-reversed':
      return arrange(state, open, { sort: sort && { ...sort, isReversed: !sort.isReversed } });
    case 'columns-shifted':
      return { ...state, open: { ...open, columnsSkipped: nextColumnsSkipped(state, open) } };
  }
}
