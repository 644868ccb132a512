/** Room in terminal cells. */
export interface ScreenRoom {
  readonly columns: number;
  readonly rows: number;
}

/** Cells that a frame takes: a border and a blank on the left and right, a border above and below. */
export const frameColumns = 4;
export const frameRows = 2;

/** Returns the room inside a frame of this size. */
export function paneRoom({ columns, rows }: ScreenRoom): ScreenRoom {
  return { columns: columns - frameColumns, rows: rows - frameRows };
}
