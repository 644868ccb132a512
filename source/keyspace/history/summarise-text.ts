import { formatCount } from '../../base/text/quantities.js';
import { type HunkLine, linesOf } from './hunks.js';
import { findLineEdits } from './line-edits.js';

/** Two texts that together have no more characters than this are shown whole. */
const wholeMax = 40;
/** The number of characters that are shown of each side when the texts are longer. */
const partMax = 32;
/** The number of characters for the name of what changed, such as `…/web:`. */
const leadMax = 32;
/** Beginnings and ends that are this short are shown whole. */
const beginningMax = 16;
const endMax = 3;
/** The number of characters that are shown before a change inside one long word. */
const insideMax = 8;

/**
 * Characters that end a word. The first set keeps a version such as `1.4.2` whole. The second is everything
 * but letters and digits.
 */
const wordEnds: readonly RegExp[] = [/[\s/:=@,;"'`|&?(){}[\]<>]/, /[^\p{L}\p{N}]/u];

interface Sides {
  readonly before: string;
  readonly after: string;
}

/** The place where two texts differ: both begin with `start` common characters, and end with `end`. */
interface Difference {
  readonly start: number;
  readonly end: number;
}

const isSecondHalf = (text: string, at: number): boolean => /[\udc00-\udfff]/.test(text.charAt(at));

function findDifference({ before, after }: Sides): Difference {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before.charCodeAt(start) === after.charCodeAt(start)) {
    start += 1;
  }
  if (start > 0 && (isSecondHalf(before, start) || isSecondHalf(after, start))) {
    start -= 1;
  }
  let end = 0;
  const most = shorter - start;
  while (
    end < most &&
    before.charCodeAt(before.length - 1 - end) === after.charCodeAt(after.length - 1 - end)
  ) {
    end += 1;
  }
  if (end > 0 && isSecondHalf(before, before.length - end)) {
    end -= 1;
  }
  return { start, end };
}

const isEndAt = (text: string, at: number, wordEnd: RegExp): boolean =>
  wordEnd.test(text.charAt(at)) && !isSecondHalf(text, at);

function widenToWords(text: string, { start, end }: Difference, wordEnd: RegExp): Difference {
  let from = start;
  while (from > 0 && !wordEnd.test(text.charAt(from - 1))) {
    from -= 1;
  }
  let to = end;
  while (to > 0 && !isEndAt(text, text.length - to, wordEnd)) {
    to -= 1;
  }
  return { start: from, end: to };
}

const textInside = (text: string, { start, end }: Difference): string => text.slice(start, text.length - end);

/** Cuts a text, without half of a surrogate pair at either end. */
const textBetween = (text: string, from: number, to: number): string =>
  text.slice(isSecondHalf(text, from) ? from + 1 : from, isSecondHalf(text, to) ? to - 1 : to);

const textFrom = (text: string, from: number): string => textBetween(text, from, text.length);

const cutEnd = (text: string, max: number): string =>
  text.length > max ? `${textBetween(text, 0, max - 1)}…` : text;

/** Returns the text before a change that names it: the last word, with the slash before it. */
function textBefore(text: string, start: number): string {
  const common = text.slice(0, start);
  // The pattern is tried at each character, which is slow for a long text.
  const near = common.slice(-2 * leadMax);
  const word = /[/]?[^\s/,;{([]*(?:[:=@\s]["'\s]*)?$/.exec(near)?.[0] ?? '';
  if (common.length <= (common === word ? leadMax : beginningMax)) {
    return common;
  }
  return `…${textFrom(word, Math.max(0, word.length - leadMax))}`;
}

function describeWithContext(sides: Sides, difference: Difference): string {
  const { before, after } = sides;
  const [old, now] = [textInside(before, difference), textInside(after, difference)];
  const rest = after.slice(after.length - difference.end);
  const tail = rest.length <= endMax ? rest : `${/^./su.exec(rest)?.[0] ?? ''}…`;
  return `${textBefore(before, difference.start)}${cutEnd(old, partMax) || '–'}→${cutEnd(now, partMax) || '–'}${now.length > partMax ? '' : tail}`;
}

/** Describes a change inside a word that is too long to show: each side begins just before the difference. */
function describeWithinWord({ before, after }: Sides, { start }: Difference): string {
  const from = Math.max(0, start - insideMax);
  const side = (text: string): string => `…${cutEnd(textFrom(text, from), partMax)}`;
  return `${side(before)}→${side(after)}`;
}

function describeLineChange(sides: Sides, isOfMany: boolean): string {
  const { before, after } = sides;
  if (!isOfMany && before.length + after.length <= wholeMax) {
    return `${before || 'none'}→${after || 'none'}`;
  }
  const found = findDifference(sides);
  const candidates = wordEnds.map((wordEnd) => widenToWords(before, found, wordEnd));
  const isShort = (difference: Difference): boolean =>
    Math.max(textInside(before, difference).length, textInside(after, difference).length) <= partMax;
  const isNearStart = ({ start }: Difference): boolean => found.start - start < partMax / 2;
  const shown = candidates.find(isShort) ?? candidates.find(isNearStart);
  return shown === undefined ? describeWithinWord(sides, found) : describeWithContext(sides, shown);
}

const collapseBlanks = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

/**
 * Describes how a line changed. `isOfMany` is true for a line of a longer text. Such lines mostly name what
 * they set, as `port: 80` does.
 */
function summariseLine(before: string, after: string, isOfMany = false): string {
  const sides = { before: collapseBlanks(before), after: collapseBlanks(after) };
  return sides.before === sides.after
    ? `blanks in ${cutEnd(sides.after, wholeMax) || 'an empty line'}`
    : describeLineChange(sides, isOfMany);
}

/** Lines that were replaced by others in one place. */
export interface LinesReplaced {
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** Describes the first line that changed, and counts the others. */
export function summariseLines(places: readonly LinesReplaced[]): string {
  const [first] = places;
  if (first === undefined) {
    return 'last line end changed';
  }
  const lines = places.reduce((sum, { removed, added }) => sum + Math.max(removed.length, added.length), 0);
  const more = lines === 1 ? '' : ` and ${formatCount(lines - 1, 'more line')}`;
  return `${firstLine(first)}${more}`;
}

function firstLine({ removed: [removed], added: [added] }: LinesReplaced): string {
  if (removed === undefined) {
    return `+${cutEnd(collapseBlanks(added ?? ''), wholeMax) || 'an empty line'}`;
  }
  if (added === undefined) {
    return `−${cutEnd(collapseBlanks(removed), wholeMax) || 'an empty line'}`;
  }
  return summariseLine(removed, added, true);
}

/**
 * Describes in a few words how a text changed: `on→off`. Of a longer text it shows the part that differs
 * (`…/web:1.4.2→1.5.0`), and of several lines the first change and the number of others.
 */
export function summariseText(before: string, after: string): string {
  if (!before.includes('\n') && !after.includes('\n')) {
    return summariseLine(before, after);
  }
  const [old, now] = [linesOf(before), linesOf(after)];
  return summariseLines(
    findLineEdits(old, now).map(({ beforeFrom, beforeTo, afterFrom, afterTo }) => ({
      removed: old.slice(beforeFrom, beforeTo),
      added: now.slice(afterFrom, afterTo),
    })),
  );
}

/** The number of characters that a long line keeps on each side of a difference. */
const contextMax = 24;

/**
 * Shortens two lines that are shown one above the other. They stay as they are when both fit. Otherwise both
 * keep the part around the difference.
 */
export function cutToDifference(
  before: string,
  after: string,
  charactersMax: number,
): readonly [before: string, after: string] {
  if (Math.max(before.length, after.length) <= charactersMax) {
    return [before, after];
  }
  const { start, end } = findDifference({ before, after });
  const from = start <= contextMax ? 0 : start - contextMax;
  const side = (text: string): string => {
    const to = end <= contextMax ? text.length : text.length - end + contextMax;
    const part = `${from === 0 ? '' : '…'}${textBetween(text, from, to)}`;
    return cutEnd(to < text.length ? `${part}…` : part, charactersMax);
  };
  return [side(before), side(after)];
}

/** Shortens the lines of a hunk. Where a line replaced another, both keep the part that differs. */
export function fitChangedLines(lines: readonly HunkLine[], charactersMax: number): readonly HunkLine[] {
  const fitted = [...lines];
  for (let at = 0; at < lines.length;) {
    const removed = runLength(lines, at, 'removed');
    const added = runLength(lines, at + removed, 'added');
    for (let pair = 0; pair < Math.min(removed, added); pair += 1) {
      const [old, now] = [lines[at + pair], lines[at + removed + pair]];
      if (old === undefined || now === undefined) {
        continue;
      }
      const [before, after] = cutToDifference(old.text, now.text, charactersMax);
      fitted[at + pair] = { ...old, text: before };
      fitted[at + removed + pair] = { ...now, text: after };
    }
    at += Math.max(1, removed + added);
  }
  return fitted;
}

function runLength(lines: readonly HunkLine[], from: number, kind: HunkLine['kind']): number {
  let to = from;
  while (lines[to]?.kind === kind) {
    to += 1;
  }
  return to - from;
}
