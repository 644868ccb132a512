import { clampIndex } from '../../base/text/list-window.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import {
  type ChangeRates,
  type RateDimension,
  type RateTable,
  rateDimensions,
} from '../../keyspace/watch/rates.js';
import { noiseRules } from '../../kubernetes/codec/noise-rules.js';

/** State of the watch pane's dialogs: a change in full, the noise rules, and what changes most. */

/** One change in full. It stays open even if the log drops the change. */
export interface ChangeDialog {
  readonly kind: 'change';
  readonly number: number;
  readonly change: LoggedChange;
  /** True if the values of a Secret are shown. */
  readonly isRevealed: boolean;
  /** True if managedFields are shown in full. */
  readonly showsManagers: boolean;
}

/** The choice of rules that fold noise. */
export interface NoiseDialog {
  readonly kind: 'noise';
  readonly cursor: number;
}

export const topWindows = [10, 60] as const;

/** The table of kinds, prefixes or writers that change most. */
export interface TopDialog {
  readonly kind: 'top';
  readonly by: RateDimension;
  readonly seconds: (typeof topWindows)[number];
  readonly sortBy: 'events' | 'bytes';
  /** The name under the cursor; undefined for the first row. */
  readonly selected: string | undefined;
  /** The table as of the last full second. */
  readonly table: RateTable;
}

export type WatchDialog = ChangeDialog | NoiseDialog | TopDialog;

const emptyTable: RateTable = { rows: [], seconds: 1, eventsPerSecond: 0, bytesPerSecond: 0 };

export const initialTop: TopDialog = {
  kind: 'top',
  by: 'kind',
  seconds: topWindows[0],
  sortBy: 'events',
  selected: undefined,
  table: emptyTable,
};

/** Counts the table again, as of `nowMs`. */
export function refreshTable(dialog: TopDialog, rates: ChangeRates | undefined, nowMs: number): TopDialog {
  const { by, seconds, sortBy } = dialog;
  return { ...dialog, table: rates?.buildTable(by, seconds, nowMs, sortBy) ?? emptyTable };
}

/** Returns the value after `current`. After the last one comes the first. */
function cycleValue<Value>(values: readonly Value[], current: Value): Value {
  return values[(values.indexOf(current) + 1) % values.length] ?? current;
}

export function cycleDimension(dialog: TopDialog): TopDialog {
  return { ...dialog, by: cycleValue(rateDimensions, dialog.by), selected: undefined };
}

export function cycleWindow(dialog: TopDialog): TopDialog {
  return { ...dialog, seconds: cycleValue(topWindows, dialog.seconds) };
}

export function toggleOrder(dialog: TopDialog): TopDialog {
  return { ...dialog, sortBy: dialog.sortBy === 'events' ? 'bytes' : 'events' };
}

/** Returns the row of the cursor. If its name is gone, that is the first row. */
export function topCursor({ table, selected }: TopDialog): number {
  return Math.max(
    0,
    table.rows.findIndex(({ name }) => name === selected),
  );
}

export function moveTopCursor(dialog: TopDialog, by: number): TopDialog {
  const cursor = clampIndex(topCursor(dialog) + by, dialog.table.rows.length);
  return { ...dialog, selected: dialog.table.rows[cursor]?.name };
}

export function moveNoiseCursor(dialog: NoiseDialog, by: number): NoiseDialog {
  return { ...dialog, cursor: clampIndex(dialog.cursor + by, noiseRules.length) };
}

/** Switches the rule under the cursor on or off. */
export function toggleRule(folds: ReadonlySet<string>, { cursor }: NoiseDialog): ReadonlySet<string> {
  const id = noiseRules[cursor]?.id;
  if (id === undefined) {
    return folds;
  }
  return folds.has(id) ? new Set([...folds].filter((each) => each !== id)) : new Set([...folds, id]);
}
