import type { FlagSpec, Invocation } from './command.js';

/** Returns the arguments that run the command again. Flags that skip its confirmation are left out. */
export function repeatArguments(
  name: string,
  specs: readonly FlagSpec[],
  { operands, flags }: Invocation,
): readonly string[] {
  const given = specs.flatMap(({ name: flag }) => {
    const value = flags.get(flag);
    return value === undefined || value === false
      ? []
      : [value === true ? `--${flag}` : `--${flag}=${value}`];
  });
  return [name, ...operands, ...given];
}
