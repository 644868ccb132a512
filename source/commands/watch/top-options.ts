/** The options of `top`, and the parts that its views share. */

import { setTimeout as wait } from 'node:timers/promises';
import { toBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { KeyRates } from '../../keyspace/watch/key-rates.js';
import {
  type ChangeDimension,
  ChangeRates,
  type CountedChange,
  isTextName,
  type RateRow,
  type RateTable,
} from '../../keyspace/watch/rates.js';
import type { LoadTable } from '../../triage/report/load-table.js';
import { rightAligned, tableText } from '../shared/output/table.js';

export interface TopOptions<Dimension = ChangeDimension> {
  readonly by: Dimension;
  readonly seconds: number;
  readonly isOnce: boolean;
  readonly sortBy: 'events' | 'bytes';
  readonly limit: number;
}

export interface TopRates {
  count(change: CountedChange): void;
  buildTable(seconds: number, nowMs: number): RateTable;
}

export type RateOptions = Pick<TopOptions, 'by' | 'sortBy'> & { readonly limit?: number };

export function createRates({ by, sortBy, limit = Infinity }: RateOptions, sinceMs: number): TopRates {
  if (by === 'key') {
    const keys = new KeyRates(sinceMs);
    return {
      count: (change) => keys.count(change),
      buildTable: (seconds, nowMs) => keys.buildTable(seconds, nowMs, sortBy, limit),
    };
  }
  const rates = new ChangeRates(sinceMs);
  return {
    count: (change) => rates.count(change),
    buildTable: (seconds, nowMs) => rates.buildTable(by, seconds, nowMs, sortBy),
  };
}

export const nameBytes = ({ name }: RateRow, by: ChangeDimension): Uint8Array =>
  isTextName(by, name) ? Buffer.from(name) : toBytes(name);

export const roundRate = (rate: number): number => Math.round(rate * 100) / 100;

/** Returns no line if all rows are shown. */
export const describeHiddenRows = (rows: number, limit: number): string =>
  rows > limit ? `${formatNumber(rows - limit)} more (--limit N shows them)\n` : '';

export function formatLoadTable({ names, figures, notes = [], rows }: LoadTable, limit: number): string {
  const columns = [...names, ...figures.map(rightAligned), ...notes];
  return tableText({ columns, rows: rows.slice(0, limit) }) + describeHiddenRows(rows.length, limit);
}

/** Ends early when the signal fires. */
export const sleep = (ms: number, signal: AbortSignal): Promise<void> =>
  wait(Math.max(0, ms), undefined, { signal }).catch(() => undefined);
