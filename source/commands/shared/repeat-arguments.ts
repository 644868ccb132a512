import type { FlagSpec, Invocation } from './command.js';
import type { FlagName } from './flag-name.js';

export type Arguments = Pick<Invocation, 'operands' | 'flags' | 'repeated'>;

/** Returns the arguments that run the command again, with only the flags in `specs`. */
export function repeatArguments(
  name: string,
  specs: readonly FlagSpec[],
  given: Arguments,
): readonly string[] {
  const names = specs.map((spec) => spec.name);
  return joinArguments(name, given.operands, listFlagWords(names, given));
}

export const listFlagWords = (
  names: readonly FlagName[],
  { flags, repeated }: Arguments,
): readonly string[] =>
  names.flatMap((name) =>
    (repeated?.get(name) ?? [flags.get(name)]).flatMap((value) => {
      if (value === undefined || value === false) {
        return [];
      }
      return value === true ? `--${name}` : `--${name}=${value}`;
    }),
  );

/** An operand that begins with a dash must follow `--`. */
export const joinArguments = (
  name: string,
  operands: readonly string[],
  flags: readonly string[],
): readonly string[] =>
  operands.some((operand) => /^-./u.test(operand))
    ? [name, ...flags, '--', ...operands]
    : [name, ...operands, ...flags];
