/** A width that a column asks for. Claims with a lower rank get their room first. */
export interface Claim {
  readonly width: number;
  readonly rank: number;
}

/** The rank of a column that is shown even if the row is then too wide. */
export const requiredRank = 0;

/**
 * Shares the room among columns. Claims are served by rank, and from the left within a rank.
 *
 * The first claim of a column is the width below which it is of no use. If that width does not fit, the column is left
 * out, and so is each column whose first claim comes later: columns always disappear in the same order. Each further
 * claim widens the column as far as the room lasts.
 *
 * @param columns the claims of each column, with rising ranks. A column without claims is left out.
 * @param gap the blanks between two columns
 * @returns the width of each column, or 0 if it is left out
 */
export function fitColumns(
  columns: readonly (readonly Claim[])[],
  room: number,
  gap: number,
): readonly number[] {
  const claims = columns
    .flatMap((own, at) => own.map(({ width, rank }, index) => ({ width, rank, at, isFirst: index === 0 })))
    .sort((one, other) => one.rank - other.rank);
  const widths = columns.map(() => 0);
  // The first column has no gap before it.
  let left = room + gap;
  let takesColumns = true;
  for (const { width, rank, at, isFirst } of claims) {
    const present = widths[at] ?? 0;
    if (isFirst) {
      takesColumns &&= rank === requiredRank || gap + width <= left;
      if (takesColumns) {
        widths[at] = width;
        left -= gap + width;
      }
    } else if (present > 0) {
      const more = Math.max(0, Math.min(width - present, left));
      widths[at] = present + more;
      left -= more;
    }
  }
  return widths;
}
