import { toBytes } from '../../../base/bytes/byte-string.js';
import { cellWidth, cutMiddle, fitMiddle, fitRight } from '../../../base/text/cells.js';
import { byteSize, formatNumber, perSecond, sparkline } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { type RateDimension, type RateRow, unnamed } from '../../../keyspace/watch/rates.js';
import type { PaneSize } from '../../components/pane-model.js';
import { type TopDialog, topCursor } from '../dialog.js';

const rateWidth = 11;
const sparkWidth = 20;
const sparkSeconds = 60;

const heads: Readonly<Record<RateDimension, string>> = { kind: 'KIND', prefix: 'PREFIX', writer: 'WRITER' };

/**
 * Returns the name as safe text. Kinds and prefixes are parts of keys, so they are bytes; writers are text.
 */
function nameText(by: RateDimension, name: string): string {
  return safeText(by === 'writer' || name.startsWith('(') ? name : toBytes(name));
}

/** Draws the last minute in a few cells. The height of each is the sum of its seconds. */
function minuteLine(history: readonly number[]): string {
  const each = sparkSeconds / sparkWidth;
  const sums = Array.from({ length: sparkWidth }, (_, index) =>
    history.slice(index * each, (index + 1) * each).reduce((sum, count) => sum + count, 0),
  );
  return sparkline(sums, sparkWidth);
}

/** Returns text such as `12 kB/s`. */
export const bytesPerSecondText = (rate: number): string => `${byteSize(rate)}/s`;

function rateRow(by: RateDimension, row: RateRow, width: number, isSelected: boolean): Row {
  const name = nameText(by, row.name);
  return [
    span(isSelected ? '❯ ' : '  ', 'accent'),
    span(fitMiddle(name, width), row.name.startsWith('(') ? 'dim' : 'key', isSelected),
    span(fitRight(perSecond(row.eventsPerSecond), rateWidth)),
    span(fitRight(bytesPerSecondText(row.bytesPerSecond), rateWidth)),
    span(`  ${minuteLine(row.history)}`, 'accent'),
  ];
}

/** @param scope the watched prefix as safe text. Empty if all keys are watched. */
export function topTitle({ by, seconds, sortBy, table }: TopDialog, scope: string): Row {
  const over = table.seconds < seconds ? `${table.seconds} of ${seconds} s` : `${seconds} s`;
  return [
    span(scope === '' ? 'Top' : `Top of ${cutMiddle(scope, 24)}`, 'plain', true),
    span(` ─ by ${by}, over ${over}, most ${sortBy} first`, 'dim'),
    span(` ─ ${perSecond(table.eventsPerSecond)} · ${bytesPerSecondText(table.bytesPerSecond)}`),
  ];
}

/** Draws as many rows as fit, with the cursor among them. */
export function topLines(dialog: TopDialog, { columns, rows }: PaneSize): readonly Row[] {
  const { by, table } = dialog;
  const width = Math.max(8, columns - 2 - 2 * rateWidth - sparkWidth - 2);
  const cursor = topCursor(dialog);
  const room = Math.max(1, rows - 3);
  const top = Math.max(0, cursor - room + 1);
  const shown = table.rows.slice(top, top + room);
  const head = [
    `  ${heads[by].padEnd(width)}`,
    fitRight('EVENTS', rateWidth),
    fitRight('BYTES', rateWidth),
    '  LAST MINUTE',
  ].join('');
  return [
    [span(head, 'dim')],
    ...shown.map((row, index) => rateRow(by, row, width, top + index === cursor)),
    ...(table.rows.length === 0
      ? [[span(`  No watched key changed in the last ${table.seconds} s.`, 'dim')]]
      : []),
    ...footRows(dialog, shown.length),
  ].map((row) => cutRow(row, columns));
}

/** Says how many rows are hidden, and why some changes have no writer. */
function footRows({ by, table }: TopDialog, shown: number): readonly Row[] {
  const hidden = table.rows.length - shown;
  const more = hidden > 0 ? `${formatNumber(hidden)} more not shown` : '';
  const isUnread = by === 'writer' && table.rows.some(({ name }) => name === unnamed.unread);
  const unread = isUnread ? 'too many changes to look up the writer of each' : '';
  const text = [more, unread].filter((part) => part !== '').join(' · ');
  return text === '' ? [] : [[span(`  ${text}`, cellWidth(unread) > 0 ? 'warning' : 'dim')]];
}
