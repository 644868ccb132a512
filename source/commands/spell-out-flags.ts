/** etcdctl and kubectl read flags with Go's pflag. This file rewrites the forms that meow reads in another way. */

import { safeText } from '../base/text/safe-text.js';
import { type FlagSpec, UsageError } from './shared/command.js';

/** Writes `-Aoyaml` as `--all-namespaces --output=yaml`, and `--file -` as `--file=-`. */
export function spellOutFlags(argv: readonly string[], specs: readonly FlagSpec[]): readonly string[] {
  const [before, operands] = splitAtDashes(argv);
  const takesValue = new Set(specs.filter(({ type }) => type === 'string').map(({ name }) => `--${name}`));
  const spelled: string[] = [];
  for (const argument of before) {
    const flag = spelled.at(-1);
    if (argument === '-' && flag !== undefined && takesValue.has(flag)) {
      spelled[spelled.length - 1] = `${flag}=-`;
    } else if (argument.startsWith('--no-') && specs.some(({ name }) => argument === `--${name}`)) {
      // meow would take a bare `--no-password` for the opposite of `--password`.
      spelled.push(`${argument}=true`);
    } else {
      const isShort = /^-[a-z]/iu.test(argument);
      spelled.push(...((isShort ? spellOutShortFlags(argument.slice(1), specs) : undefined) ?? [argument]));
    }
  }
  return [...joinEndpoints(spelled), ...operands];
}

/** pflag joins the values of a list that is given several times. */
function joinEndpoints(argv: readonly string[]): readonly string[] {
  const values = argv.flatMap((argument, at) =>
    argv[at - 1] === '--endpoints' ? argument : (/^--endpoints=(.*)$/su.exec(argument)?.[1] ?? []),
  );
  const others = argv.filter(
    (argument, at) => argv[at - 1] !== '--endpoints' && !/^--endpoints(?:=|$)/u.test(argument),
  );
  return values.length > 1 ? [...others, `--endpoints=${values.join()}`] : argv;
}

/** Returns undefined unless each letter before a value is a flag. */
function spellOutShortFlags(letters: string, specs: readonly FlagSpec[]): readonly string[] | undefined {
  const spec = specs.find(({ short }) => short === letters[0]);
  const rest = letters.slice(1);
  if (spec === undefined || rest === '') {
    return spec && [`--${spec.name}`];
  }
  if (spec.type === 'string' || rest.startsWith('=')) {
    return [`--${spec.name}=${rest.replace(/^=/u, '')}`];
  }
  const others = spellOutShortFlags(rest, specs);
  return others && [`--${spec.name}`, ...others];
}

/**
 * Writes `--yes=1` as `--yes=true`. meow takes any other value than `true` for false, also that of `--dry-run=client`.
 * @throws UsageError for a value that is neither true nor false
 */
export function spellOutBooleans(argv: readonly string[], specs: readonly FlagSpec[]): readonly string[] {
  const [before, operands] = splitAtDashes(argv);
  const spelled = before.map((argument) => {
    const [, name, value = ''] = /^--([^=]+)=(.*)$/su.exec(argument) ?? [];
    if (
      !specs.some(
        (spec) => spec.type === 'boolean' && [spec.name, spec.formerName ?? ''].includes(name ?? '-'),
      )
    ) {
      return argument;
    }
    if (!/^(?:[01tf]|true|false)$/iu.test(value)) {
      throw new UsageError(
        `--${name} cannot be ${safeText(JSON.stringify(value))}; write --${name}, or leave it out`,
      );
    }
    return `--${name}=${/^[1t]/iu.test(value)}`;
  });
  return [...spelled, ...operands];
}

function splitAtDashes(argv: readonly string[]): readonly [readonly string[], readonly string[]] {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  return [argv.slice(0, end), argv.slice(end)];
}
