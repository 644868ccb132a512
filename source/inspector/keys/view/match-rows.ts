// The rows of a search: each name with its value, and the text that has matched.

import { cellWidth, cutEnd, cutMiddle, takeLastCells } from '../../../base/text/cells.js';
import type { Row, Span } from '../../../base/text/row.js';
import { cutRow, fitRow, rowWidth, span, spreadRow } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import { markGone } from '../../components/list-cursor.js';
import type { SearchMatch } from '../search.js';
import type { Excerpt, ValueLines } from '../value-line.js';
import { bytesText, valueCellsMin } from './rows.js';
import { drawValue } from './value-text.js';

export interface MatchStyle {
  readonly width: number;
  /** The searched words of a name, in lower case. */
  readonly words: readonly string[];
  readonly values: ValueLines;
  readonly nowMs: number;
  /** The cell at which values begin. */
  readonly valueColumn: number;
  /** True if a longer name is cut there, because the search is about the values. */
  readonly cutsNames: boolean;
}

const gapCells = 2;

/** The column after the longest name, which moves in steps, so that typing rarely shifts it. Searched values get half the width. */
export function findMatchColumn(matches: readonly SearchMatch[], width: number, isInValues: boolean): number {
  const longest = Math.max(0, ...matches.map(({ path }) => cellWidth(bytesText(path))));
  return Math.min(
    isInValues ? width >> 1 : width - 2 * valueCellsMin,
    8 * Math.ceil((longest + gapCells) / 8),
  );
}

const cutStart = (text: string, width: number): string => {
  if (cellWidth(text) <= width) {
    return text;
  }
  return width < 1 ? '' : `…${takeLastCells(text, width - 1)}`;
};

/** Cuts both ends, so that the found text stays visible. */
function cutAround({ before, found, after }: Excerpt, width: number): Excerpt {
  const left = Math.max(0, width - cellWidth(found));
  const start = cutStart(before, Math.max(left >> 1, left - cellWidth(after)));
  const rest = left - cellWidth(start);
  return { before: start, found: cutEnd(found, width), after: rest < 1 ? '' : cutEnd(after, rest) };
}

/** Cuts a name in the middle, unless that would hide the searched word. */
function cutName(name: string, words: readonly string[], width: number): string {
  const cut = cutMiddle(name, width);
  const word = words.find((each) => name.toLowerCase().includes(each));
  if (word === undefined || cut.toLowerCase().includes(word)) {
    return cut;
  }
  const start = name.toLowerCase().lastIndexOf(word);
  const end = start + word.length;
  const parts = { before: name.slice(0, start), found: name.slice(start, end), after: name.slice(end) };
  const { before, found, after } = cutAround(parts, width);
  return before + found + after;
}

const markFound = (text: string): Span => span(text, 'accent', true);

function highlightWords(name: string, words: readonly string[]): Row {
  if (words.length === 0) {
    return [span(name)];
  }
  const pattern = new RegExp(`(${words.map((word) => RegExp.escape(word)).join('|')})`, 'iu');
  return name.split(pattern).map((part, at) => (at % 2 === 0 ? span(part) : markFound(part)));
}

function drawExcerpt(excerpt: Excerpt, width: number): Row {
  const { before, found, after } = cutAround(excerpt, width);
  return [span(before), markFound(found), span(after)].map(markValue);
}

export function matchRow({ path, leaf, detail, absence }: SearchMatch, style: MatchStyle): Row {
  const { width, words, values, nowMs, valueColumn, cutsNames } = style;
  const drawName = (cells: number): Row => highlightWords(cutName(bytesText(path), words, cells), words);
  if (absence !== undefined) {
    return markGone([span(bytesText(path))], width, absence);
  }
  if (detail !== undefined) {
    return spreadRow(drawName(Math.max(4, width - cellWidth(detail) - 1)), [span(detail, 'accent')], width);
  }
  const name = drawName(cutsNames ? valueColumn - gapCells : width);
  const start = Math.max(valueColumn, rowWidth(name) + gapCells);
  const line = leaf && values.get(path);
  if (leaf === undefined || line === undefined || width - start < valueCellsMin) {
    return name;
  }
  const value =
    line.kind === 'read' && typeof line.excerpt === 'object'
      ? drawExcerpt(line.excerpt, width - start)
      : drawValue(leaf, line, width - start, nowMs);
  return cutRow([...fitRow(name, start), ...value], width);
}
