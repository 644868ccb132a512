export interface Argument {
  /** The argument as it was written, with its dashes and with `=VALUE`. */
  readonly word: string;
  readonly name: string;
  /** Undefined when the flag needs a value, and is the last argument. */
  readonly value: string | undefined;
  readonly isOneWord: boolean;
}

/**
 * Parses arguments exactly as Go's flag package does: one or two dashes, and `=` or a space before the value.
 * @param takesValue false for a boolean flag, which has a value only after `=`
 * @returns the flags, and the arguments from the first argument that is not a flag
 */
export function parseGoFlags(
  args: readonly string[],
  takesValue: (name: string, next: string | undefined) => boolean,
): { readonly flags: readonly Argument[]; readonly rest: readonly string[] } {
  const flags: Argument[] = [];
  for (let index = 0; index < args.length; index += 1) {
    const word = args[index] ?? '';
    const [, name, given] = /^--?(?!-$)([^=]+)(?:=(.*))?$/su.exec(word) ?? [];
    if (name === undefined) {
      return { flags, rest: args.slice(index) };
    }
    const isOneWord = given !== undefined || !takesValue(name, args[index + 1]);
    index += isOneWord ? 0 : 1;
    flags.push({ word, name, value: isOneWord ? (given ?? 'true') : args[index], isOneWord });
  }
  return { flags, rest: [] };
}
