import meow, { type AnyFlags } from 'meow';
import { errorMessage } from '../../node-core/shared/error-message.js';
import { type FlagToken, type Token, tokenize } from '../base/command-line/tokenize.js';
import { findNearestWord } from '../base/text/nearest-word.js';
import { safeText } from '../base/text/safe-text.js';
import { dropPeriod } from '../base/text/sentence.js';
import { type FlagSpec, type FlagValues, UsageError } from './shared/command.js';
import type { FlagName } from './shared/flag-name.js';
import { resolveSwitchWords, type Usage } from './switch-words.js';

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
  const typed = readTokens(argv, specs, usage?.operands.endsWith('[COMMAND...]') !== true);
  if (usage !== undefined && takesValue(usage)) {
    refuseDashedValue(typed, specs);
  }
  const parsed = runMeow(
    spellOut(usage === undefined ? typed : resolveSwitchWords(typed, usage), specs),
    specs,
  );
  const flags = new Map<FlagName, string | boolean>();
  const repeated = new Map<FlagName, readonly string[]>();
  for (const spec of specs) {
    const value = parsed.flags[camelCase(spec.name)];
    if (Array.isArray(value) && value.length > 0) {
      repeated.set(spec.name, value.map(String));
      flags.set(spec.name, spec.name === listFlag ? value.join() : String(value[0]));
    } else if (typeof value === 'string' || value === true) {
      flags.set(spec.name, value);
    } else if (value === false && (spec.environment !== undefined || spec.isOnByDefault === true)) {
      flags.set(spec.name, false);
    }
  }
  return { operands: parsed.input, flags, repeated };
}

/** Returns the index of the first operand, which names the command. Flags of `specs` may stand before it. */
export const findFirstOperand = (argv: readonly string[], specs: readonly FlagSpec[]): number | undefined =>
  readTokens(argv, specs).find((token) => token.kind === 'operand')?.at;

export const areAllKnown = (argv: readonly string[], specs: readonly FlagSpec[]): boolean =>
  readTokens(argv, specs).every((token) => token.kind !== 'flag' || token.flag !== undefined);

/** Reads the flags of `specs` from a command line that cannot be parsed as a whole. */
export function readKnownFlags(argv: readonly string[], specs: readonly FlagSpec[]): FlagValues {
  const known = readTokens(argv, specs).filter((token) => token.kind === 'flag' && token.flag !== undefined);
  return parseArguments(spellOut(known, specs), specs).flags;
}

/** As in etcdctl, the values of this flag are joined if it is given several times. */
const listFlag: FlagName = 'endpoints';

/** True for a flag whose value can be any text, so that quotes belong to it. */
const takesAnyText = ({ placeholder = '' }: FlagSpec): boolean =>
  /^(?:PASSWORD|PREFIX|PATTERN|TEXT|TERMS|KEY)$/u.test(placeholder);

/**
 * Beyond pflag's syntax, this accepts `--keysOnly`, `--no-SWITCH`, `--SWITCH false`, and operands such as `-5`.
 * @param hasFormatAliases true to accept `-o FORMAT`, `--output FORMAT` and `--json` for the output format
 */
function readTokens(
  argv: readonly string[],
  specs: readonly FlagSpec[],
  hasFormatAliases = true,
): readonly Token<FlagSpec>[] {
  const findShort = (letter: string) => specs.findLast(({ short }) => short === letter);
  const findLong = (typed: string) => {
    const wanted = kebabCase(typed);
    return (
      specs.findLast(({ name }) => name === wanted) ??
      specs.find(({ name, type }) => type === 'boolean' && `no-${name}` === wanted) ??
      findShort(typed)
    );
  };
  const takesNext = (flag: FlagSpec | undefined, next: string): boolean => {
    if (flag?.type === 'boolean') {
      return next === 'true' || next === 'false';
    }
    // pflag takes any argument, so `--snapshot $UNSET --dry-run` would not be a dry run.
    const [, name] = /^--?([^=]*)/u.exec(next) ?? [];
    if (name === undefined || flag === undefined) {
      return name === undefined;
    }
    const isFlag = next.startsWith('--') && flag.placeholder !== 'PASSWORD';
    return next !== '--' && !isFlag && findLong(name) === undefined;
  };
  const isSwitch = ({ type }: FlagSpec) => type === 'boolean';
  const dashedOperand = /^(?:-(?:\d+|\d*\.\d+)$|---+(?:=|$))/u;
  const format = specs.findLast(
    ({ name }) => hasFormatAliases && (name === 'write-out' || name === 'output'),
  );
  const json: FlagSpec | undefined = format && { ...format, type: 'boolean' };
  const tokens = tokenize(argv, {
    findLong: (name) => findLong(name) ?? (name === 'json' ? json : name === 'output' ? format : undefined),
    findShort: (letter) => findShort(letter) ?? (letter === 'o' ? format : undefined),
    isSwitch,
    takesNext: (flag, next) => (json === undefined || flag !== json) && takesNext(flag, next),
    dashedOperand,
  });
  return [...tokens].map((token) =>
    token.kind === 'flag' && token.name === 'json' && token.flag === json
      ? { ...token, flag: token.value === undefined ? format : undefined, value: 'json' }
      : token,
  );
}

/** Returns `--name=value … -- operands`, a form that leaves meow nothing to guess. */
function spellOut(tokens: readonly Token<FlagSpec>[], specs: readonly FlagSpec[]): readonly string[] {
  const flags = tokens
    .filter((token) => token.kind === 'flag')
    .map((token) => {
      const { flag } = token;
      if (flag === undefined) {
        throw new UsageError(describeUnknownFlag(token, specs));
      }
      // meow removes one pair of quotes.
      return `--${flag.name}=${flag.type === 'boolean' ? readSwitch(flag, token) : `"${readValue(flag, token)}"`}`;
    });
  return [...flags, '--', ...tokens.flatMap((token) => (token.kind === 'operand' ? token.value : []))];
}

function runMeow(argv: readonly string[], specs: readonly FlagSpec[]) {
  const flags: Record<string, AnyFlags[string]> = {};
  for (const { name, type, isRepeatable } of specs) {
    flags[camelCase(name)] = { type, isMultiple: isRepeatable === true || name === listFlag };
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

function readSwitch(spec: FlagSpec, { name, value }: FlagToken<FlagSpec>): boolean {
  const isNegated = kebabCase(name) === `no-${spec.name}`;
  if (value === undefined) {
    return !isNegated;
  }
  if (isNegated || !/^(?:[01tf]|true|false)$/iu.test(value)) {
    const shown = spec.name === 'no-password' ? 'given a value' : safeText(JSON.stringify(value));
    throw new UsageError(`--${name} cannot be ${shown}; write --${name}, or leave it out`);
  }
  return /^[1t]/iu.test(value);
}

function readValue(spec: FlagSpec, { value: typed = '', valueAt }: FlagToken<FlagSpec>): string {
  // No shell removes the quotes of `--cacert="ca.crt"` in a manifest or a variable.
  const value = valueAt !== undefined || takesAnyText(spec) ? typed : typed.replace(/^(["'])(.*)\1$/su, '$2');
  if (value === '' && spec.canBeEmpty !== true) {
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

/** A value may be a password, so no usage error repeats it. */
export const takesValue = ({ operands }: Pick<Usage, 'operands'>): boolean => operands.endsWith('[VALUE]');

/** @throws UsageError if the value is missing, and an unknown flag that resembles no known flag stands in its place */
function refuseDashedValue(tokens: readonly Token<FlagSpec>[], specs: readonly FlagSpec[]): void {
  const hasOnlyKey = tokens.filter(({ kind }) => kind === 'operand').length === 1;
  const isValue = (token: Token<FlagSpec>): boolean =>
    token.kind === 'flag' && token.flag === undefined && findNearFlag(token, specs) === undefined;
  if (hasOnlyKey && tokens.some(isValue)) {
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
