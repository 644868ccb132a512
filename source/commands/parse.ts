import meow, { type AnyFlags } from 'meow';
import { errorMessage } from '../../node-core/ports/error-message.js';
import { safeText } from '../base/text/safe-text.js';
import { dropPeriod } from '../base/text/sentence.js';
import { type FlagSpec, type FlagValues, UsageError } from './shared/command.js';
import type { FlagName } from './shared/flag-name.js';
import { findNearestWord } from './shared/nearest-word.js';
import { spellOutBooleans, spellOutFlags } from './spell-out-flags.js';

export interface ParsedArguments {
  readonly operands: readonly string[];
  readonly flags: FlagValues;
  /** All values of the repeatable flags. */
  readonly repeated: ReadonlyMap<FlagName, readonly string[]>;
}

/**
 * Splits arguments into operands and the flags of `specs`.
 * @throws UsageError on a flag that is unknown, given twice, or has no value or a wrong one.
 */
export function parseArguments(argv: readonly string[], specs: readonly FlagSpec[]): ParsedArguments {
  const parsed = parseLoosely(spellOutBooleans(spellOutFlags(argv, specs), specs), specs);
  const known = new Map(specs.map((spec) => [camelCase(spec.name), spec]));
  const flags = new Map<string, string | boolean>();
  const repeated = new Map<FlagName, readonly string[]>();
  for (const [key, value] of Object.entries(parsed.flags)) {
    // The parser takes `--no-headers` for `--headers` that is off.
    const negated = value === false ? known.get(camelCase(`no-${key}`)) : undefined;
    const spec = negated ?? known.get(key);
    if (spec === undefined) {
      throw new UsageError(describeUnknownFlag(key, argv, specs));
    }
    if (Array.isArray(value)) {
      const values = value.map((each) => String(checkValue(spec, each)));
      const [first] = values;
      if (first !== undefined) {
        repeated.set(spec.name, values);
        flags.set(spec.name, first);
      }
    } else if (negated !== undefined) {
      flags.set(spec.name, true);
    } else if (
      value !== undefined &&
      (value !== false || spec.environment !== undefined || spec.isOnByDefault === true)
    ) {
      flags.set(spec.name, checkValue(spec, value));
    }
  }
  return { operands: parsed.input, flags, repeated };
}

/**
 * Returns the name of the command: the first operand. Flags of `specs` may stand before it. undefined when
 * there is no operand.
 */
export function findCommandName(argv: readonly string[], specs: readonly FlagSpec[]): string | undefined {
  const first = argv[0];
  if (first === undefined || !first.startsWith('-')) {
    return first;
  }
  const byName = new Map(specs.map((spec) => [spec.name, spec]));
  const distinct = [...byName.values()];
  return parseLoosely(spellOutFlags(argv, distinct), distinct).input[0];
}

/** Returns true when every argument that begins with a dash is a flag of `specs`. */
export function areAllKnown(argv: readonly string[], specs: readonly FlagSpec[]): boolean {
  const known = new Set(
    specs.flatMap(({ name, short }) => [
      `-${name}`,
      `--${name}`,
      ...(short === undefined ? [] : [`-${short}`]),
    ]),
  );
  return argv.every((argument) => !argument.startsWith('-') || known.has(argument.replace(/=.*/su, '')));
}

function parseLoosely(argv: readonly string[], specs: readonly FlagSpec[]) {
  const flags: Record<string, AnyFlags[string]> = {};
  for (const spec of specs) {
    flags[camelCase(spec.name)] = {
      type: spec.type,
      isMultiple: spec.isRepeatable === true,
      ...(spec.short === undefined ? {} : { shortFlag: spec.short }),
      ...(spec.formerName === undefined ? {} : { aliases: [camelCase(spec.formerName)] }),
    };
  }
  try {
    return meow('', {
      importMeta: import.meta,
      pkg: { name: 'etcdscope' },
      argv,
      flags,
      autoHelp: false,
      autoVersion: false,
      description: false,
      booleanDefault: undefined,
    });
  } catch (error) {
    throw new UsageError(describeParserError(error));
  }
}

function checkValue(spec: FlagSpec, value: unknown): string | boolean {
  if (spec.type === 'boolean') {
    return value === true;
  }
  if (typeof value !== 'string' || (value === '' && spec.canBeEmpty !== true)) {
    throw new UsageError(`--${spec.name} needs a value: --${spec.name} ${spec.placeholder ?? 'VALUE'}`);
  }
  if (spec.choices === undefined) {
    return value;
  }
  const meant = new Map(Object.entries(spec.synonyms ?? {})).get(value.toLowerCase()) ?? value;
  const choice = spec.choices.find((each) => each.toLowerCase() === meant.toLowerCase());
  if (choice === undefined) {
    throw new UsageError(
      `--${spec.name} cannot be ${safeText(value)}; use one of ${spec.choices.join(', ')}`,
    );
  }
  return choice;
}

function describeUnknownFlag(key: string, argv: readonly string[], specs: readonly FlagSpec[]): string {
  const name = kebabCase(key);
  // The parser has changed the case of long flags.
  const letters = (text: string): string => text.replaceAll(/[-_]|=.*/gsu, '').toLowerCase();
  const typed = argv.find((each) => each.startsWith('--') && letters(each) === letters(key));
  const dashed = key.length === 1 ? `-${key}` : (typed?.replace(/=.*/su, '') ?? `--${name}`);
  const near = findNearestWord(
    name,
    specs.map((spec) => spec.name),
  );
  const hint = near === undefined ? 'see --help for all flags' : `did you mean --${near}?`;
  return `unknown flag ${safeText(dashed)}; ${hint}`;
}

function camelCase(name: string): string {
  return name.replace(/-([a-z0-9])/gu, (_, letter: string) => letter.toUpperCase());
}

function kebabCase(name: string): string {
  return name.replace(/[A-Z]/gu, (letter) => `-${letter.toLowerCase()}`);
}

/** meow writes a sentence, and names flags in camel case. */
const describeParserError = (error: unknown): string =>
  dropPeriod(errorMessage(error))
    .replace(/^./u, (letter) => letter.toLowerCase())
    .replace(/--\w+/gu, kebabCase);
