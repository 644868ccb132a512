/** Draws an entry of the log: time, key, what changed, and who wrote it. */

import { fitRight } from '../../../base/text/cells.js';
import { byteSize, clockTime, clockTimeMs, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { fitRow, rowText, rowWidth, span } from '../../../base/text/rows.js';
import { findIdentifyingValue } from '../../../keyspace/watch/changed-object.js';
import type { ChangeWords, LogEntry, LoggedChange } from '../../../keyspace/watch/log-entry.js';
import { previewText } from '../../../keyspace/watch/preview.js';
import { changeSigns } from '../../components/change-signs.js';
import { isRoutine, joinParts, partSpans } from '../../components/change-words.js';
import { markRow } from '../../components/mark-row.js';
import { nameSpans, nameWidth, shortKeyName } from './key-name.js';

/** Describes what happened to the object of a change; undefined if that is not known. */
export type WordsOf = (change: LoggedChange) => ChangeWords | undefined;

interface ChangeColumns {
  readonly milliseconds: boolean;
  readonly name: number;
  /** Width of the description or the beginning of the value; 0 if it is not shown. */
  readonly words: number;
  readonly size: number;
  readonly revision: number;
}

const sizeWidth = 8;
const revisionWidth = 12;
/** Names get at most this width, to leave room for words. */
const nameMax = 44;
const nameMin = 18;
/** Words in fewer cells would say nothing. */
const wordsMin = 16;

/**
 * Returns the columns that fit. In a narrow pane these are left out, in this order: the size, the revision,
 * milliseconds, the words.
 */
function columnsFor(width: number): ChangeColumns {
  const milliseconds = width >= 72;
  const revision = width >= 96 ? revisionWidth : 0;
  const size = width >= 120 ? sizeWidth : 0;
  const left = width - (milliseconds ? 12 : 8) - 4 - revision - size;
  const name = Math.min(nameMax, Math.max(nameMin, Math.floor(left * 0.4)));
  const words = left - name;
  return words >= wordsMin
    ? { milliseconds, name, words, size, revision }
    : { milliseconds, name: Math.max(1, left), words: 0, size, revision };
}

const writerText = ({ writer }: ChangeWords): string => (writer === '' ? '' : `by ${writer}`);

/** The shortest useful beginning of a value. Longer ones are cut. */
const previewMin = 24;

/** Returns the words next to the name, with a blank before them, and the cells that they need. */
function wordsBesideName(
  change: LoggedChange,
  words: ChangeWords | undefined,
): { readonly row: Row; readonly needs: number } {
  if (words === undefined) {
    const preview =
      change.size === undefined ? '' : previewText(change.key, change.head, change.size, change.after);
    const row: Row = [span(` ${preview}`, 'dim')];
    return { row, needs: Math.min(previewMin, rowWidth(row)) };
  }
  const writer = writerText(words);
  const row: Row = [
    span(' '),
    ...joinParts(partSpans(words)),
    span(writer === '' ? '' : `  ${writer}`, 'dim'),
  ];
  return { row, needs: rowWidth(row) };
}

/** Words that do not fit next to the name are shown below it, in at most this many lines. */
const linesBelowMax = 2;

/** Puts as many parts on a line as fit. The last line gets all that is left, and may be too long. */
function packParts(parts: Row, room: number): Row[] {
  const lines: Span[][] = [];
  for (const part of parts) {
    const last = lines.at(-1);
    if (last === undefined || (rowWidth(joinParts([...last, part])) > room && lines.length < linesBelowMax)) {
      lines.push([part]);
    } else {
      last.push(part);
    }
  }
  return lines.map(joinParts);
}

function wordsBelow(words: ChangeWords, indent: number, width: number): readonly Row[] {
  const room = Math.max(1, width - indent);
  const rows = packParts(partSpans(words), room);
  const writer = writerText(words);
  if (writer === '') {
    return indentRows(rows, indent, room);
  }
  const longer = [...(rows.at(-1) ?? []), span(`  ${writer}`, 'dim')];
  const isAppended = rowWidth(longer) <= room || rows.length === linesBelowMax;
  return indentRows(isAppended ? rows.with(-1, longer) : [...rows, [span(writer, 'dim')]], indent, room);
}

function indentRows(rows: readonly Row[], indent: number, room: number): readonly Row[] {
  return rows.map((row) => [span(' '.repeat(indent)), ...fitRow(row, room)]);
}

/** Draws the size and the revision, at the right of the words. */
function figuresRow(change: LoggedChange, { size, revision }: ChangeColumns): Row {
  const bytes = change.size === undefined ? '' : byteSize(change.size);
  return [
    ...(size > 0 ? [span(fitRight(bytes, size), 'dim')] : []),
    ...(revision > 0 ? [span(fitRight(formatNumber(change.revision), revision))] : []),
  ];
}

/**
 * Returns the time of a change. For a change that is read again it is `earlier`, because etcd does not store
 * when it happened, or `>` and the last time that the write-ahead log shows before it.
 */
export function timeText({ atMs, isReplayed, writtenAfterMs }: LoggedChange, milliseconds: boolean): string {
  const time = milliseconds ? clockTimeMs(atMs) : clockTime(atMs);
  // Without milliseconds, there is room only for the minute.
  const after = writtenAfterMs && `>${clockTime(writtenAfterMs).slice(0, milliseconds ? 8 : 5)}`;
  return isReplayed === true ? (after || 'earlier').padEnd(time.length) : time;
}

export const dimWholeRow = (row: Row): Row => [span(rowText(row), 'dim')];

function changeRows(change: LoggedChange, width: number, wordsOf: WordsOf): readonly Row[] {
  const columns = columnsFor(width);
  const [sign, tone] = changeSigns[change.type];
  const time = timeText(change, columns.milliseconds);
  const lead: Row = [span(`${time}  `, 'dim'), span(sign, tone, true), span(' ')];
  const tail = figuresRow(change, columns);
  const room = columns.name + columns.words;
  const keyName = shortKeyName(change.key, findIdentifyingValue(change));
  const nameRow = (cells: number): Row => [...lead, ...nameSpans(keyName, cells)];
  if (columns.words === 0) {
    return [[...nameRow(room), ...tail]];
  }
  const words = wordsOf(change);
  const { row, needs } = wordsBesideName(change, words);
  if (isRoutine(words)) {
    return [dimWholeRow([...nameRow(columns.name), ...fitRow(row, columns.words), ...tail])];
  }
  if (words !== undefined && needs > columns.words) {
    return [[...nameRow(room), ...tail], ...wordsBelow(words, rowWidth(lead), width)];
  }
  // A long name gets the room that the words leave. After short names the words stay in a column.
  const name = Math.max(columns.name, Math.min(nameWidth(keyName), room - needs));
  return [[...nameRow(name), ...fitRow(row, room - name), ...tail]];
}

/** Draws an entry of the log in lines of at most `width` cells. The first line has the name. */
export function entryRows(entry: LogEntry, width: number, wordsOf: WordsOf): readonly Row[] {
  if (entry.kind === 'change') {
    return changeRows(entry, width, wordsOf);
  }
  return [markRow(entry, width)];
}
