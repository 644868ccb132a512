import { linesOf } from '../../keyspace/history/hunks.js';
import { findLineEdits, type LineEdit } from '../../keyspace/history/line-edits.js';

/** The result of merging two changed versions of a text. */
export interface MergeResult {
  readonly text: string;
  /** The number of places that both sides changed differently. Each is marked in the text. */
  readonly conflicts: number;
}

const marks = { mine: '<<<<<<< mine', base: '||||||| before', middle: '=======', theirs: '>>>>>>> theirs' };

const hasLine = (text: string, wanted: readonly string[]): boolean =>
  text.split('\n').some((line) => wanted.includes(line.trim()));

/**
 * True when a text still has a conflict mark. The middle mark is also a heading's underline, so it counts only if the
 * merged `sides` are given and do not have it.
 */
export function hasMarks(text: string, sides?: readonly string[]): boolean {
  const isMiddleMark = sides?.every((side) => !hasLine(side, [marks.middle])) === true;
  return hasLine(text, [marks.mine, marks.base, marks.theirs, ...(isMiddleMark ? [marks.middle] : [])]);
}

interface Region {
  from: number;
  to: number;
}

class Side {
  readonly lines: readonly string[];
  readonly changed: readonly LineEdit[];

  constructor(base: readonly string[], text: string) {
    this.lines = linesOf(text);
    this.changed = findLineEdits(base, this.lines);
  }

  touches({ from, to }: Region): boolean {
    return this.changed.some((edit) => edit.beforeFrom <= to && edit.beforeTo >= from);
  }

  /** This side's version of the lines [from, to) of the base. */
  linesOfRegion({ from, to }: Region): readonly string[] {
    return this.lines.slice(from + this.#grownBefore(from, false), to + this.#grownBefore(to, true));
  }

  /** The number of lines that this side has gained up to a line of the base. */
  #grownBefore(line: number, isIncluding: boolean): number {
    const edits = this.changed.filter(({ beforeTo }) => (isIncluding ? beforeTo <= line : beforeTo < line));
    return edits.reduce(
      (sum, { beforeFrom, beforeTo, afterFrom, afterTo }) =>
        sum + afterTo - afterFrom - beforeTo + beforeFrom,
      0,
    );
  }
}

/** Finds the lines of the base that either side changed. Changes that touch form one region. */
function findRegions(sides: readonly Side[]): readonly Region[] {
  const edits = sides
    .flatMap(({ changed }) => changed)
    .toSorted((one, other) => one.beforeFrom - other.beforeFrom || one.beforeTo - other.beforeTo);
  const regions: Region[] = [];
  for (const { beforeFrom, beforeTo } of edits) {
    const last = regions.at(-1);
    if (last !== undefined && beforeFrom <= last.to) {
      last.to = Math.max(last.to, beforeTo);
    } else {
      regions.push({ from: beforeFrom, to: beforeTo });
    }
  }
  return regions;
}

const isSame = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && one.every((line, index) => line === other[index]);

/**
 * Merges `mine` and `theirs` line by line. Where both changed the same lines differently, the text has both
 * versions between conflict marks.
 */
export function mergeTexts(base: string, mine: string, theirs: string): MergeResult {
  const before = linesOf(base);
  const own = new Side(before, mine);
  const other = new Side(before, theirs);
  // Parts, not `push(...lines)`: a value can have more lines than a call can have arguments.
  const parts: (readonly string[])[] = [];
  let conflicts = 0;
  let at = 0;
  for (const region of findRegions([own, other])) {
    parts.push(before.slice(at, region.from));
    const [mineLines, theirLines] = [own.linesOfRegion(region), other.linesOfRegion(region)];
    if (!other.touches(region) || isSame(mineLines, theirLines)) {
      parts.push(mineLines);
    } else if (!own.touches(region)) {
      parts.push(theirLines);
    } else {
      conflicts += 1;
      const old = before.slice(region.from, region.to);
      parts.push([marks.mine], mineLines, [marks.base], old, [marks.middle], theirLines, [marks.theirs]);
    }
    at = region.to;
  }
  const lines = [...parts, before.slice(at)].flat();
  // The last line end is merged like a line: the side that changed it wins.
  const ending = mine.endsWith('\n') === base.endsWith('\n') ? theirs : mine;
  const ends = ending.endsWith('\n') ? '\n' : '';
  return { text: lines.length === 0 ? '' : `${lines.join('\n')}${ends}`, conflicts };
}
