/** State of the dialog that shows what changes most, and which requests and clients load the cluster. */

import { type KeyScope, LoggedKeys } from '../../keyspace/watch/logged-keys.js';
import {
  type ChangeRates,
  changeDimensions,
  type RateTable,
  ratesKeptSeconds,
  unnamed,
} from '../../keyspace/watch/rates.js';
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';
import {
  averageSteps,
  type ClusterLoad,
  type LoadStep,
  takeLastSteps,
} from '../../triage/evidence/load/cluster-load.js';
import { isLoadDimension, loadDimensions } from '../../triage/report/load-table.js';
import { followRow, type ListCursor, moveInList } from '../components/list-cursor.js';

const topWindows = [10, 60] as const;
export const topDimensions = [...changeDimensions, ...loadDimensions];

export interface TopDialog {
  readonly kind: 'top';
  readonly by: (typeof topDimensions)[number];
  readonly seconds: (typeof topWindows)[number];
  readonly sortBy: 'events' | 'bytes';
  /** The name under the cursor; undefined for the first row. */
  readonly selected: string | undefined;
  /** The table of changes as of the last full second. */
  readonly table: RateTable;
  /** By key: the row whose keys are shown. */
  readonly scope?: KeyScope | undefined;
  /** By key. It is mutable, like the log. */
  readonly keys?: LoggedKeys | undefined;
  /** By method or client: the samples of the last minute, and their average over `seconds`. */
  readonly steps: readonly LoadStep[];
  readonly load?: ClusterLoad | undefined;
}

interface TopSources {
  readonly log: WatchLogView | undefined;
  readonly rates: ChangeRates | undefined;
  readonly nowMs: number;
}

const emptyTable: RateTable = { rows: [], names: 0, seconds: 1, eventsPerSecond: 0, bytesPerSecond: 0 };

export const initialTop: TopDialog = {
  kind: 'top',
  by: 'kind',
  seconds: topWindows[0],
  sortBy: 'events',
  selected: undefined,
  table: emptyTable,
  steps: [],
};

/** Counts the table again, as of `nowMs`. */
export function refreshTable(dialog: TopDialog, { log, rates, nowMs }: TopSources): TopDialog {
  const { by, seconds, sortBy, steps, scope } = dialog;
  if (isLoadDimension(by)) {
    return { ...dialog, load: steps.length === 0 ? undefined : averageSteps(takeLastSteps(steps, seconds)) };
  }
  if (log === undefined || rates === undefined) {
    return dialog;
  }
  if (by !== 'key') {
    return { ...dialog, table: rates.buildTable(by, seconds, nowMs, sortBy) };
  }
  const keys = dialog.keys?.log === log ? dialog.keys : new LoggedKeys(log, rates, scope, nowMs);
  return { ...dialog, keys, table: keys.buildTable(seconds, nowMs, sortBy) };
}

export const addLoadStep = (dialog: TopDialog, step: LoadStep): TopDialog => ({
  ...dialog,
  // The first step has no length. It only shows whether the sources work.
  steps: takeLastSteps([...dialog.steps.filter(({ seconds }) => seconds > 0), step], ratesKeptSeconds),
});

const switchDimension = ({ seconds, sortBy }: TopDialog, by: TopDialog['by']): TopDialog => ({
  ...initialTop,
  by,
  seconds,
  sortBy,
});

/** Returns the value after `current`. After the last value comes the first. */
function cycleValue<Value>(values: readonly Value[], current: Value): Value {
  return values[(values.indexOf(current) + 1) % values.length] ?? current;
}

/** A file has neither requests nor clients. */
export const cycleDimension = (dialog: TopDialog, isFile: boolean): TopDialog =>
  switchDimension(dialog, cycleValue(isFile ? changeDimensions : topDimensions, dialog.by));

export function cycleWindow(dialog: TopDialog): TopDialog {
  return { ...dialog, seconds: cycleValue(topWindows, dialog.seconds) };
}

export function toggleOrder(dialog: TopDialog): TopDialog {
  return { ...dialog, sortBy: dialog.sortBy === 'events' ? 'bytes' : 'events' };
}

const listRows = ({ by, table, load }: TopDialog): readonly { readonly name: string }[] =>
  isLoadDimension(by) ? (load?.[by === 'method' ? 'methods' : 'clients'] ?? []) : table.rows;

/** A name that is gone has no rate any more, so its place is after all rows. */
export function topCursor(dialog: TopDialog): ListCursor<string> {
  const names = listRows(dialog).map(({ name }) => name);
  return followRow(dialog.selected, dialog.selected === undefined ? 0 : names.length, names, (name) => name);
}

export const findSelectedName = (dialog: TopDialog): string | undefined =>
  dialog.selected ?? listRows(dialog)[0]?.name;

export function moveTopCursor(dialog: TopDialog, by: number): TopDialog {
  const rows = listRows(dialog);
  return { ...dialog, selected: rows[moveInList(topCursor(dialog), by, rows.length).cursor]?.name };
}

const writingMethods: ReadonlySet<string> = new Set(['Put', 'Txn', 'DeleteRange']);

/** Goes from the selected row to its keys. etcd reports no keys for reads, so those methods lead to the clients. */
export function drillDown(dialog: TopDialog): TopDialog {
  const { by } = dialog;
  const name = findSelectedName(dialog);
  if (name === undefined || name === unnamed.others || by === 'key' || by === 'client') {
    return dialog;
  }
  return by === 'method'
    ? switchDimension(dialog, writingMethods.has(name) ? 'key' : 'client')
    : { ...switchDimension(dialog, 'key'), scope: { by, name } };
}

/** Returns to the row whose keys are shown. Undefined if there is no such row. */
export const drillUp = (dialog: TopDialog): TopDialog | undefined =>
  dialog.scope && { ...switchDimension(dialog, dialog.scope.by), selected: dialog.scope.name };
