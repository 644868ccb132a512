/** Draws a change in one line, for every list: time, type, object, what changed, and writer. */

import { cellWidth, fit, fitRight, takeLastCells } from '../../../base/text/cells.js';
import { byteSize, clockTime, clockTimeMs, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../../base/text/row.js';
import { cutRow, fitRow, rowText, rowWidth, span } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import { findIdentifyingValue } from '../changed-object.js';
import type { ChangeWords, LoggedChange } from '../log-entry.js';
import { previewChange } from '../preview.js';
import { fitParts, measureMainPart } from './change-words.js';
import type { KeyName } from './key-name.js';
import { nameSpans, shortKeyName } from './name-spans.js';
import { describeForRow } from './row-words.js';

interface RowOptions {
  /** Replaces the object's name, for a list whose heading already says a part of it. */
  readonly name?: KeyName;
  /** The number of equal changes that the row stands for. */
  readonly count?: number;
  /** True in a flood, whose rows are gone before anyone reads them. The values are then not decoded. */
  readonly isFleeting?: boolean;
}

/** Widths in cells, with the blank before each column. A column of width 0 is left out. */
interface Columns {
  readonly hasMilliseconds: boolean;
  readonly name: number;
  readonly writer: number;
  readonly size: number;
  readonly revision: number;
}

/** The columns depend only on the width of the list, so that they stay aligned. The description gets the rest. */
const layouts: readonly (readonly [widthMin: number, columns: Columns])[] = [
  [170, { hasMilliseconds: true, name: 49, writer: 27, size: 9, revision: 15 }],
  [130, { hasMilliseconds: true, name: 41, writer: 19, size: 0, revision: 14 }],
  [110, { hasMilliseconds: false, name: 37, writer: 15, size: 0, revision: 11 }],
  [90, { hasMilliseconds: false, name: 33, writer: 15, size: 0, revision: 0 }],
  [72, { hasMilliseconds: false, name: 27, writer: 13, size: 0, revision: 0 }],
];
const narrowColumns: Columns = { hasMilliseconds: false, name: 25, writer: 0, size: 0, revision: 0 };

/** A description in fewer cells would say nothing, so the name gets them. */
const wordsMin = 12;

/** The sign of an update is dim, because its usual colour looks like a warning. */
const signs: Readonly<Record<LoggedChange['type'], readonly [sign: string, tone: Tone]>> = {
  created: ['+', 'added'],
  updated: ['~', 'dim'],
  deleted: ['−', 'removed'],
};

const blank = span(' ');

/**
 * etcd does not store when a change happened. A past change therefore has `>` and the last time that is known
 * before it, or `earlier`.
 */
function timeText({ atMs, isReplayed, writtenAfterMs }: LoggedChange, hasMilliseconds: boolean): string {
  if (isReplayed !== true) {
    return ` ${hasMilliseconds ? clockTimeMs(atMs) : clockTime(atMs)}`;
  }
  return fit(writtenAfterMs ? `>${clockTime(writtenAfterMs)}` : ' earlier', hasMilliseconds ? 13 : 9);
}

/** Trouble has a colour. Bookkeeping and the last state of a deleted object are dim. */
function listParts(change: LoggedChange, words: ChangeWords | undefined): Row {
  const parts = (words?.parts ?? []).map((part, at) => {
    const rating = words?.ratings?.[at];
    return span(part, rating === 'routine' ? 'dim' : rating);
  });
  if (change.type !== 'deleted') {
    return parts;
  }
  // The description of a key with a lease says that it has expired or was deleted.
  return parts.length > 0 && change.was?.lease
    ? parts
    : [span('deleted'), ...parts.map(({ text, tone }) => span(text, tone ?? 'dim'))];
}

/** Shortens `kube-controller-manager` at its beginning, which many writers share. */
function writerText(writer: string, width: number): string {
  const whole = ` by ${writer}`;
  return fit(cellWidth(whole) > width ? ` by ${writer.replace(/^kube-/u, '')}` : whole, width);
}

/** The writer gives up its column if the main point of the description needs the room. */
function wordsRow(change: LoggedChange, words: ChangeWords | undefined, width: number, column: number): Row {
  const parts = listParts(change, words);
  if (parts.length === 0) {
    return fitRow([span(previewChange(change), 'dim')], width).map(markValue);
  }
  const room = width - column;
  if (!words?.writer || column === 0 || measureMainPart(parts) > room) {
    return fitRow(fitParts(parts, width), width).map(markValue);
  }
  return [
    ...fitRow(fitParts(parts, room), room).map(markValue),
    span(writerText(words.writer, column), 'dim'),
  ];
}

/** Revisions differ in their last digits, so a long revision loses its first digits. */
function revisionText(revision: number, width: number): string {
  const text = formatNumber(revision);
  return fitRight(text.length < width ? text : `…${takeLastCells(text, width - 2)}`, width);
}

function figuresRow({ size, revision }: LoggedChange, columns: Columns): Row {
  if (columns.revision === 0) {
    return [];
  }
  const bytes = fitRight(size === undefined || columns.size === 0 ? '' : byteSize(size), columns.size);
  return [span(bytes + revisionText(revision, columns.revision), 'dim')];
}

/** Every row of a flood is new in each frame, and each colour is more text to send to the terminal. */
const keepSignColour = ({ text, tone, bold, isValue }: Span): Span =>
  isValue ? { text, isValue } : span(text, bold === true ? tone : undefined);

const chooseColumns = (width: number): Columns =>
  layouts.find(([widthMin]) => width >= widthMin)?.[1] ?? narrowColumns;

/** Draws a row that stands for several changes, with the time of the last. Its words get the columns after the name. */
export function summaryRow(last: LoggedChange, name: KeyName, parts: Row, width: number): Row {
  const columns = chooseColumns(width);
  const lead = [
    span(`${timeText(last, columns.hasMilliseconds)} `, 'dim'),
    span('×', 'accent', true),
    blank,
    ...nameSpans(name, columns.name - 1),
    blank,
  ];
  return fitRow([...lead, ...fitParts(parts, Math.max(wordsMin, width - rowWidth(lead)))], width);
}

/** Returns a row of exactly `width` cells. */
export function changeRow(change: LoggedChange, width: number, options: RowOptions = {}): Row {
  const { name = shortKeyName(change.key, findIdentifyingValue(change)), count = 1, isFleeting } = options;
  const columns = chooseColumns(width);
  const [sign, tone] = signs[change.type];
  const lead = [span(`${timeText(change, columns.hasMilliseconds)} `, 'dim'), span(sign, tone, true), blank];
  const figures = figuresRow(change, columns);
  const room = width - rowWidth(lead) - rowWidth(figures);
  if (room < columns.name + wordsMin) {
    return cutRow([...lead, ...nameSpans(name, Math.max(1, room))], width);
  }
  const words = isFleeting ? undefined : describeForRow(change);
  const repeats = count > 1 ? [span(`×${count} `, 'accent')] : [];
  const row = [
    ...lead,
    ...nameSpans(name, columns.name - 1),
    blank,
    ...repeats,
    ...wordsRow(change, words, room - columns.name - rowWidth(repeats), columns.writer),
    ...figures,
  ];
  if (isFleeting) {
    return row.map(keepSignColour);
  }
  return words?.ratings?.[0] === 'routine' ? [span(rowText(row), 'dim')] : row;
}
