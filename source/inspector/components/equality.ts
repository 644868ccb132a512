// Comparisons for `memo` and `useAppState`. Views build new rows each time, so identity says nothing about them.

import type { Row } from '../../base/text/row.js';

export function areShallowEqual<Value extends object>(one: Value, other: Value): boolean {
  // Each frame compares every span of the screen, so this makes no lists of keys.
  let surplus = 0;
  for (const key in one) {
    if (one[key] !== other[key]) {
      return false;
    }
    surplus += 1;
  }
  for (const _ in other) {
    surplus -= 1;
  }
  return surplus === 0;
}

export function areListsEqual<Item extends object>(some: readonly Item[], others: readonly Item[]): boolean {
  return (
    some === others ||
    (some.length === others.length &&
      some.every((item, index) => {
        const other = others[index];
        return other !== undefined && areShallowEqual(item, other);
      }))
  );
}

/** Compares props that are a row and primitives. */
export function areRowPropsEqual<Props extends { readonly row: Row }>(
  { row, ...rest }: Props,
  { row: nextRow, ...nextRest }: Props,
): boolean {
  return areShallowEqual(rest, nextRest) && areListsEqual(row, nextRow);
}
