// Folding blocks of JSON and YAML by the indentation of their lines.

import { isYaml, lineText, type TextDocument, type ValueDocument } from '../../keyspace/values/document.js';
import { countUpTo } from './finder.js';

/**
 * The folded blocks, of which only the first line is shown. They are ascending, and none is inside another.
 */
export interface Folds {
  readonly heads: Uint32Array;
  /** The last line of each block. */
  readonly lasts: Uint32Array;
}

export const noFolds: Folds = { heads: new Uint32Array(0), lasts: new Uint32Array(0) };

const space = 0x20;
const lineFeed = 0x0a;
const dash = 0x2d;

/**
 * The level of a line. A YAML list is indented as far as its name, but its items count as one level below:
 *
 *     args:          0
 *     - name: one    1
 *       value: two   4
 *
 * Empty lines have the highest level, so that they belong to the block above them.
 */
function levelOf({ text, starts, format }: TextDocument, line: number): number {
  const start = starts[line] ?? text.length;
  let at = start;
  while (text.charCodeAt(at) === space) {
    at += 1;
  }
  const code = text.charCodeAt(at);
  if (code === lineFeed || Number.isNaN(code)) {
    return Number.POSITIVE_INFINITY;
  }
  const isItem = isYaml(format) && code === dash && text.charCodeAt(at + 1) === space;
  return 2 * (at - start) + (isItem ? 1 : 0);
}

/**
 * True if a line is below a level. It reads as few characters as possible, because there may be millions of
 * lines.
 */
function isDeeper(document: TextDocument, line: number, level: number): boolean {
  const { text, starts } = document;
  const start = starts[line] ?? text.length;
  const end = start + Math.floor(level / 2) + 1;
  let at = start;
  while (at < end && text.charCodeAt(at) === space) {
    at += 1;
  }
  return at === end || levelOf(document, line) > level;
}

/** True if a line of JSON closes the block above it. */
function isCloser({ text, starts, format }: TextDocument, line: number): boolean {
  if (format !== 'json') {
    return false;
  }
  let at = starts[line] ?? text.length;
  while (text.charCodeAt(at) === space) {
    at += 1;
  }
  const character = text.charAt(at);
  return character === ']' || character === '}';
}

/** The last line of the block that begins at a line; undefined if none does. */
export function blockEnd(document: TextDocument, head: number): number | undefined {
  const level = levelOf(document, head);
  if (level === Number.POSITIVE_INFINITY) {
    return undefined;
  }
  const count = document.starts.length;
  let line = head + 1;
  while (line < count && isDeeper(document, line, level)) {
    line += 1;
  }
  if (line === head + 1) {
    return undefined;
  }
  return line < count && isCloser(document, line) ? line : line - 1;
}

/** The first line of the block that contains or ends with a line; undefined at the top level. */
function headAbove(document: TextDocument, line: number): number | undefined {
  const level = levelOf(document, line);
  const wanted = isCloser(document, line) ? level : level - 1;
  for (let above = line - 1; above >= 0; above -= 1) {
    if (!isDeeper(document, above, wanted)) {
      return above;
    }
  }
  return undefined;
}

/** Index of the fold that contains a line, including its first line; -1 if there is none. */
function foldAt({ heads, lasts }: Folds, line: number): number {
  const index = countUpTo(heads, line) - 1;
  return index >= 0 && line <= (lasts[index] ?? -1) ? index : -1;
}

/** The last line of the block that is folded at a line; undefined if none is. */
export function foldEnd(folds: Folds, line: number): number | undefined {
  const index = foldAt(folds, line);
  return index >= 0 && folds.heads[index] === line ? folds.lasts[index] : undefined;
}

/** The line itself, or the first line of the fold that hides it. */
export function shownLine(folds: Folds, line: number): number {
  return folds.heads[foldAt(folds, line)] ?? line;
}

export const lineAfter = (folds: Folds, line: number): number => (foldEnd(folds, line) ?? line) + 1;

export const lineBefore = (folds: Folds, line: number): number => shownLine(folds, line - 1);

function removeFolds({ heads, lasts }: Folds, isLeftOut: (head: number) => boolean): Folds {
  const kept = [...heads.keys()].filter((index) => !isLeftOut(heads[index] ?? 0));
  return {
    heads: Uint32Array.from(kept, (index) => heads[index] ?? 0),
    lasts: Uint32Array.from(kept, (index) => lasts[index] ?? 0),
  };
}

function insertNumber(numbers: Uint32Array, index: number, value: number): Uint32Array {
  const longer = new Uint32Array(numbers.length + 1);
  longer.set(numbers.subarray(0, index));
  longer[index] = value;
  longer.set(numbers.subarray(index), index + 1);
  return longer;
}

/** Adds a fold, and removes the folds inside it. */
function withFold(folds: Folds, head: number, last: number): Folds {
  const { heads, lasts } = removeFolds(folds, (each) => each >= head && each <= last);
  const index = countUpTo(heads, head);
  return { heads: insertNumber(heads, index, head), lasts: insertNumber(lasts, index, last) };
}

/**
 * Folds the block that begins at a line, or else the block that contains it. If that is folded already, folds
 * the block around it.
 */
export function foldBlock(document: TextDocument, folds: Folds, line: number): Folds {
  const isFolded = foldEnd(folds, line) !== undefined;
  const end = isFolded ? undefined : blockEnd(document, line);
  const head = end === undefined ? headAbove(document, line) : line;
  const last = end ?? (head === undefined ? undefined : blockEnd(document, head));
  return head === undefined || last === undefined ? folds : withFold(folds, head, last);
}

/** Opens the fold that contains a line. */
export function openFold(folds: Folds, line: number): Folds {
  const index = foldAt(folds, line);
  return index < 0 ? folds : removeFolds(folds, (head) => head === folds.heads[index]);
}

/** Folds every outermost block. In JSON, the braces around everything do not count. */
export function foldAll(document: TextDocument): Folds {
  const heads: number[] = [];
  const lasts: number[] = [];
  const count = document.starts.length;
  const first = document.format === 'json' ? 1 : 0;
  const top = levelOf(document, first);
  for (let line = first; line < count;) {
    const isNamed = !isDeeper(document, line, top) && levelOf(document, line) === top;
    const last = isNamed ? blockEnd(document, line) : undefined;
    if (last !== undefined) {
      heads.push(line);
      lasts.push(last);
    }
    line = (last ?? line) + 1;
  }
  return { heads: Uint32Array.from(heads), lasts: Uint32Array.from(lasts) };
}

/** The maximum number of folds that are carried over to a changed value. Only "fold all" makes more. */
const keptMax = 10_000;

/** Carries folds over to a changed value, if their first line is still the same. */
export function keepFolds(before: TextDocument, folds: Folds, document: TextDocument): Folds {
  let kept = noFolds;
  if (folds.heads.length > keptMax) {
    return kept;
  }
  for (const head of folds.heads) {
    if (lineText(before, head) !== lineText(document, head)) {
      continue;
    }
    const last = blockEnd(document, head);
    if (last !== undefined) {
      kept = withFold(kept, head, last);
    }
  }
  return kept;
}

const managers = /^ *"?managedFields"?:(?: \[)?$/;
const metadata = /^ *"?metadata"?:(?: \{)?$/;

/**
 * Longest text that is searched for managed fields. No Kubernetes object is longer, and searching would take
 * a while.
 */
const managedTextMax = 16_000_000;

/**
 * The first line of `managedFields`, where Kubernetes records who wrote which field. Undefined if there is
 * none.
 */
export function managedFieldsLine(document: ValueDocument): number | undefined {
  if (!canFold(document) || document.text.length > managedTextMax) {
    return undefined;
  }
  const { text, starts } = document;
  for (let at = text.indexOf('managedFields'); at >= 0; at = text.indexOf('managedFields', at + 1)) {
    const line = countUpTo(starts, at) - 1;
    if (!managers.test(lineText(document, line))) {
      continue;
    }
    const above = headAbove(document, line);
    const isTop = above !== undefined && levelOf(document, above) <= (document.format === 'json' ? 8 : 0);
    return isTop && metadata.test(lineText(document, above)) ? line : undefined;
  }
  return undefined;
}

export function canFold(document: ValueDocument): document is TextDocument {
  return document.kind === 'text' && (document.format === 'json' || isYaml(document.format));
}

/** Also folds the managed fields of an object. */
export function foldManagedFields(document: TextDocument, folds: Folds): Folds {
  const head = managedFieldsLine(document);
  const last = head === undefined ? undefined : blockEnd(document, head);
  if (head === undefined || last === undefined || shownLine(folds, head) !== head) {
    return folds;
  }
  return withFold(folds, head, last);
}
