import { linesOf } from '../../keyspace/history/hunks.js';
import { findLineEdits, type LineEdit } from '../../keyspace/history/line-edits.js';

/** The result of merging two changed versions of a text. */
export interface MergeResult {
  readonly text: string;
  /** The number of places that both sides changed differently. Each is marked in the text. */
  readonly conflicts: number;
  /** True if changes in different places must not stand together. They are marked too. */
  readonly hasClash: boolean;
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

/** Lines of the merged text. `sides` is missing if neither side has changed them. */
interface Piece {
  /** Undefined for a conflict. */
  readonly lines: readonly string[] | undefined;
  readonly sides?: Readonly<Record<'mine' | 'base' | 'theirs', readonly string[]>>;
}

function listPieces(base: string, mine: string, theirs: string): readonly Piece[] {
  const before = linesOf(base);
  const own = new Side(before, mine);
  const other = new Side(before, theirs);
  const pieces: Piece[] = [];
  let at = 0;
  for (const region of findRegions([own, other])) {
    const sides = {
      mine: own.linesOfRegion(region),
      base: before.slice(region.from, region.to),
      theirs: other.linesOfRegion(region),
    };
    pieces.push({ lines: before.slice(at, region.from) });
    if (!other.touches(region) || isSame(sides.mine, sides.theirs)) {
      pieces.push({ lines: sides.mine, sides });
    } else {
      pieces.push({ lines: own.touches(region) ? undefined : sides.theirs, sides });
    }
    at = region.to;
  }
  return [...pieces, { lines: before.slice(at) }];
}

/** Returns the lines of a text, from 0, that must not stand together. */
type FindClashes = (text: string) => readonly number[];

/** Finds the changes that would clash if the operator chose this side in each conflict. */
function findClashingPieces(
  pieces: readonly Piece[],
  side: 'mine' | 'theirs',
  findClashes: FindClashes,
): readonly Piece[] {
  const lines = pieces.flatMap((piece) =>
    (piece.lines ?? piece.sides?.[side] ?? []).map((text) => ({ text, piece })),
  );
  const clashing = findClashes(lines.map(({ text }) => text).join('\n')).flatMap(
    (at) => lines[at]?.piece ?? [],
  );
  const isChanged = ({ sides }: Piece): boolean => sides !== undefined;
  // Unchanged lines can clash too, if the changes between them join two objects.
  return (clashing.length === 0 || clashing.some(isChanged) ? clashing : pieces).filter(isChanged);
}

const markSides = ({ sides }: Piece): readonly string[] =>
  sides === undefined
    ? []
    : [marks.mine, ...sides.mine, marks.base, ...sides.base, marks.middle, ...sides.theirs, marks.theirs];

/**
 * Merges `mine` and `theirs` line by line. Where both changed the same lines differently, or where their changes
 * clash, the text has both versions between conflict marks.
 */
export function mergeTexts(
  base: string,
  mine: string,
  theirs: string,
  findClashes: FindClashes = () => [],
): MergeResult {
  const pieces = listPieces(base, mine, theirs);
  const conflicts = pieces.filter(({ lines }) => lines === undefined).length;
  const choices = conflicts === 0 ? (['mine'] as const) : (['mine', 'theirs'] as const);
  const clashing = new Set(choices.flatMap((side) => findClashingPieces(pieces, side, findClashes)));
  const lines = pieces.flatMap(
    (piece) => (clashing.has(piece) ? undefined : piece.lines) ?? markSides(piece),
  );
  // The last line end is merged like a line: the side that changed it wins.
  const ending = mine.endsWith('\n') === base.endsWith('\n') ? theirs : mine;
  const ends = ending.endsWith('\n') ? '\n' : '';
  const text = lines.length === 0 ? '' : `${lines.join('\n')}${ends}`;
  return { text, conflicts, hasClash: clashing.size > 0 };
}
