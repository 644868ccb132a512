/**
 * meow parses the command line. It never refuses an argument that it does not understand, but guesses. So the
 * arguments are first checked by the rules of etcdctl, and those that meow would misread are spelled differently.
 */

import { errorMessage } from '../../node-core/shared/error-message.js';
import { type FlagToken, type Token, tokenize } from '../base/command-line/tokenize.js';
import { findNearestWord } from '../base/text/nearest-word.js';
import { safeText } from '../base/text/safe-text.js';
import { dropPeriod } from '../base/text/sentence.js';
import { type AnyFlags, meow } from './meow/load.js';
import { type FlagSpec, type FlagValues, UsageError } from './shared/command.js';
import type { FlagName } from './shared/flag-name.js';
import { refuseSwitchValues, type Usage } from './switch-words.js';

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
export function parseArguments(
  argv: readonly string[],
  specs: readonly FlagSpec[],
  usage?: Usage,
): ParsedArguments {
  // In `lock NAME kubectl get pods -o json`, the flag is meant for the other program.
  const names = new FlagNames(specs, usage?.operands.endsWith('[COMMAND...]') !== true);
  const tokens = readTokens(argv, names);
  if (usage !== undefined) {
    refuseDashedValue(tokens, specs, usage);
    refuseSwitchValues(tokens, usage);
  }
  return parseTokens(tokens, names);
}

/** Returns the index of the first operand, which names the command. Flags of `specs` may stand before it. */
export const findFirstOperand = (argv: readonly string[], specs: readonly FlagSpec[]): number | undefined =>
  readTokens(argv, new FlagNames(specs)).find((token) => token.kind === 'operand')?.at;

export const areAllKnown = (argv: readonly string[], specs: readonly FlagSpec[]): boolean =>
  readTokens(argv, new FlagNames(specs)).every((token) => token.kind !== 'flag' || token.flag !== undefined);

/** Reads the flags of `specs` from a command line that cannot be parsed as a whole. */
export function readKnownFlags(argv: readonly string[], specs: readonly FlagSpec[]): FlagValues {
  const names = new FlagNames(specs);
  const known = readTokens(argv, names).filter((token) => token.kind === 'flag' && token.flag !== undefined);
  return parseTokens(known, names).flags;
}

/** As in etcdctl, the values of this flag are joined if it is given several times. */
const listFlag: FlagName = 'endpoints';

/** True for a flag whose value can be any text, so that quotes belong to it. */
const takesAnyText = ({ placeholder = '' }: FlagSpec): boolean =>
  /^(?:PASSWORD|PREFIX|PATTERN|TEXT|TERMS|KEY)$/u.test(placeholder);

/** Finds a flag by a name that was typed. If several flags have that name, the last one counts. */
class FlagNames {
  readonly specs: readonly FlagSpec[];
  /** The flag for the output format, which is also called `-o` and `--output`. */
  readonly format: FlagSpec | undefined;

  constructor(specs: readonly FlagSpec[], hasFormatAliases = true) {
    this.specs = specs;
    this.format = specs.findLast(
      ({ name }) => hasFormatAliases && (name === 'write-out' || name === 'output'),
    );
  }

  findLong(typed: string): FlagSpec | undefined {
    return (
      this.specs.findLast(({ name }) => name === typed) ?? (typed === 'output' ? this.format : undefined)
    );
  }

  findShort(letter: string): FlagSpec | undefined {
    return this.specs.findLast(({ short }) => short === letter) ?? (letter === 'o' ? this.format : undefined);
  }

  /** Lists the other names of a flag, without dashes. */
  listAliases(spec: FlagSpec): string[] {
    const shorts = [spec.short ?? '', 'o'].filter((letter) => this.findShort(letter) === spec);
    const longs = spec.name !== 'output' && this.findLong('output') === spec ? ['output'] : [];
    return [...new Set(shorts), ...longs];
  }
}

/** Beyond pflag's syntax, this accepts operands such as `-5`, and `--json` for the output format. */
function readTokens(argv: readonly string[], names: FlagNames): readonly Token<FlagSpec>[] {
  const json: FlagSpec | undefined = names.format && { ...names.format, type: 'boolean' };
  const tokens = tokenize(argv, {
    findLong: (name) => names.findLong(name) ?? (name === 'json' ? json : undefined),
    findShort: (letter) => names.findShort(letter),
    isSwitch: ({ type }) => type === 'boolean',
    takesNext: (flag, next) => takesNext(flag, next, names.specs),
    dashedOperand: /^(?:-(?:\d+|\d*\.\d+)$|---+(?:=|$))/u,
  });
  return [...tokens].map((token) => {
    if (token.kind !== 'flag' || json === undefined || token.flag !== json) {
      return token;
    }
    return { ...token, flag: token.value === undefined ? names.format : undefined, value: 'json' };
  });
}

/** pflag takes any argument as a value, so `--snapshot $UNSET --dry-run` would not be a dry run. */
function takesNext(flag: FlagSpec | undefined, next: string, specs: readonly FlagSpec[]): boolean {
  if (flag?.type === 'boolean') {
    return false;
  }
  const [, typed] = /^--?([^=]*)/u.exec(next) ?? [];
  if (typed === undefined) {
    return true;
  }
  if (flag === undefined || next === '--' || (next.startsWith('--') && flag.placeholder !== 'PASSWORD')) {
    return false;
  }
  return !specs.some(({ name, short }) => name === kebabCase(typed) || short === typed);
}

function parseTokens(tokens: readonly Token<FlagSpec>[], names: FlagNames): ParsedArguments {
  const parsed = runMeow(
    tokens.flatMap((token) => spellForMeow(token, names.specs)),
    names,
    new Set(tokens.flatMap((token) => (token.kind === 'flag' ? (token.flag?.name ?? []) : []))),
  );
  const flags = new Map<FlagName, string | boolean>();
  const repeated = new Map<FlagName, readonly string[]>();
  for (const spec of names.specs.filter((each) => names.findLong(each.name) === each)) {
    const value = parsed.flags[camelCase(spec.name)];
    if (Array.isArray(value) && value.length > 0) {
      const values = value.map((each) => checkValue(spec, String(each)));
      repeated.set(spec.name, values);
      flags.set(spec.name, spec.name === listFlag ? values.join() : String(values[0]));
    } else if (typeof value === 'string') {
      flags.set(spec.name, checkValue(spec, value));
    } else if (value === true) {
      flags.set(spec.name, true);
    } else if (value === false && (spec.environment !== undefined || spec.isOnByDefault === true)) {
      flags.set(spec.name, false);
    }
  }
  return { operands: parsed.input, flags, repeated };
}

/** Returns the arguments as they were typed, unless meow would misread them. */
function spellForMeow(token: Token<FlagSpec>, specs: readonly FlagSpec[]): readonly string[] {
  if (token.kind !== 'flag') {
    return [token.kind === 'operand' ? token.value : '--'];
  }
  const { flag, text, value = '', valueAt } = token;
  // meow accepts an unknown flag, or exits with code 2 and prints the flag's value, which may be a secret.
  if (flag === undefined) {
    throw new UsageError(describeUnknownFlag(token, specs));
  }
  // meow reads `--dry-run=1` as false, `--no-headers` as a negation, and the operand `true` as a switch's value.
  if (flag.type === 'boolean') {
    return [`--${flag.name}=${readSwitch(flag, token)}`];
  }
  requireValue(flag, value);
  // meow reads a value with a dash as a flag, and loses an empty value of a repeatable flag.
  if (valueAt !== undefined && /^[^-]/u.test(value)) {
    return [text, value];
  }
  // meow reads `-wjson` as five switches. After `=` it removes a pair of quotes, which suits `--cacert="ca.crt"`
  // in a manifest, but not a password.
  const keepsQuotes = value === '' || takesAnyText(flag);
  return [`--${flag.name}=${keepsQuotes ? `"${value}"` : value}`];
}

/** @param given the flags in `argv`. meow takes time for each flag that it knows */
function runMeow(argv: readonly string[], names: FlagNames, given: ReadonlySet<FlagName>) {
  const flags: Record<string, AnyFlags[string]> = {};
  for (const spec of names.specs.filter(({ name }) => given.has(name))) {
    flags[camelCase(spec.name)] = {
      type: spec.type,
      aliases: names.listAliases(spec),
      isMultiple: spec.isRepeatable === true || spec.name === listFlag,
    };
  }
  try {
    return meow('', {
      importMeta: import.meta,
      // Without this, meow searches the disk for a package.json.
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

function readSwitch(spec: FlagSpec, { name, value = 'true' }: FlagToken<FlagSpec>): boolean {
  if (!/^(?:[01tf]|true|false)$/iu.test(value)) {
    const shown = spec.name === 'no-password' ? 'given a value' : safeText(JSON.stringify(value));
    throw new UsageError(`--${name} cannot be ${shown}; write --${name}, or leave it out`);
  }
  return /^[1t]/iu.test(value);
}

function requireValue(spec: FlagSpec, value: string): void {
  if (value === '' && spec.canBeEmpty !== true) {
    throw new UsageError(`--${spec.name} needs a value: --${spec.name} ${spec.placeholder ?? 'VALUE'}`);
  }
}

/** Returns the value, or the choice that it means. meow's own `choices` accept no other case, and no synonyms. */
function checkValue(spec: FlagSpec, value: string): string {
  requireValue(spec, value);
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

/** A value may be a password, so no usage error repeats it. */
export const takesValue = ({ operands }: Pick<Usage, 'operands'>): boolean => operands.endsWith('[VALUE]');

/** @throws UsageError if the value is missing, and an unknown flag that resembles no known flag stands in its place */
function refuseDashedValue(
  tokens: readonly Token<FlagSpec>[],
  specs: readonly FlagSpec[],
  usage: Usage,
): void {
  const hasOnlyKey = tokens.filter(({ kind }) => kind === 'operand').length === 1;
  const isValue = (token: Token<FlagSpec>): boolean =>
    token.kind === 'flag' && token.flag === undefined && findNearFlag(token, specs) === undefined;
  if (takesValue(usage) && hasOnlyKey && tokens.some(isValue)) {
    throw new UsageError(
      'unknown flag; write -- before a VALUE that begins with -, or see --help for all flags',
    );
  }
}

const findNearFlag = ({ name, text }: FlagToken<FlagSpec>, specs: readonly FlagSpec[]): string | undefined =>
  findNearestWord(
    kebabCase(/\w[\w-]*/u.exec(text)?.[0] ?? name),
    specs.map((spec) => spec.name),
  );

function describeUnknownFlag(token: FlagToken<FlagSpec>, specs: readonly FlagSpec[]): string {
  const { name, text } = token;
  // The rest may be a secret, as in `--user:root:pw` or a private key that was meant as a value.
  const shown = name.replace(/(?<=[\s:]).+/su, '...');
  const dashed = `${text.startsWith('--') ? '--' : '-'}${shown}`;
  const near = findNearFlag(token, specs);
  const hint = near === undefined ? 'see --help for all flags' : `did you mean --${near}?`;
  return `unknown flag ${safeText(dashed)}; ${hint}`;
}

function camelCase(name: string): string {
  return name.replace(/-([a-z0-9])/gu, (_, letter: string) => letter.toUpperCase());
}

function kebabCase(name: string): string {
  return name.replace(/_|(?<=[a-z])(?=[A-Z])/gu, '-').toLowerCase();
}

/** meow writes a sentence, and names flags in camel case. */
const describeParserError = (error: unknown): string =>
  dropPeriod(errorMessage(error))
    .replace(/^./u, (letter) => letter.toLowerCase())
    .replace(/--\w+/gu, kebabCase);
