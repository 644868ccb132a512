/** The visible part of a long list. */
export interface ListWindow {
  readonly top: number;
  /** The index after the last visible item. */
  readonly end: number;
}

/** Moves the window as little as possible from `top`, so that it shows `selected` and has no unused rows. */
export function listWindow(top: number, selected: number, length: number, rows: number): ListWindow {
  const topMax = Math.max(0, length - rows);
  const reaching = Math.min(selected, Math.max(top, selected - rows + 1));
  const first = Math.max(0, Math.min(topMax, reaching));
  return { top: first, end: Math.min(length, first + Math.max(0, rows)) };
}

/** Returns the nearest index that a list of this length has; 0 for an empty list. */
export function clampIndex(index: number, length: number): number {
  return Math.max(0, Math.min(length - 1, index));
}
