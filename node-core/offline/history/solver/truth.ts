/** Three-valued logic. A new column holds `unknown`. */

export const unknown = 0;
export const yes = 1;
export const no = 2;
export type Truth = typeof unknown | typeof yes | typeof no;

export const truthOf = (holds: boolean): Truth => (holds ? yes : no);

export const not = (truth: Truth): Truth => (truth === unknown ? unknown : truth === yes ? no : yes);

export const and = (one: Truth, other: Truth): Truth =>
  one === no || other === no ? no : one === yes && other === yes ? yes : unknown;

export const or = (one: Truth, other: Truth): Truth => not(and(not(one), not(other)));

/** The WAL, its base, its landmarks and the live keys cannot all be right. Nothing that was deduced from them counts. */
export class ContradictionError extends Error {
  override readonly name = 'ContradictionError';
}
