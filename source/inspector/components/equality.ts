// Comparisons for `memo` and `useAppState`. Views build new rows each time, so identity says nothing about them.

import type { Row } from '../../base/text/row.js';

export function areShallowEqual<Value extends object>(one: Value, other: Value): boolean {
  const keys = Object.keys(one) as (keyof Value)[];
  return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key]);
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
