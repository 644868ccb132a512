/** Returns a function that computes again only if its input is not the last one. */
export function cacheLast<Input, Result>(compute: (input: Input) => Result): (input: Input) => Result {
  let last: { readonly input: Input; readonly result: Result } | undefined;
  return (input) => {
    if (last === undefined || last.input !== input) {
      last = { input, result: compute(input) };
    }
    return last.result;
  };
}
