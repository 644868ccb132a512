/** Reads the text after the name of a palette command by the rules of the command line. */

import { ExpectedError } from '../../../../../node-core/shared/expected-error.js';
import { flagNames, type OwnFlagName } from '../../../../base/command-line/flag-names.js';
import { type FlagToken, tokenize } from '../../../../base/command-line/tokenize.js';
import { findNearestWord } from '../../../../base/text/nearest-word.js';
import { connectionFlags } from '../../../../etcd/connect/flags.js';
import { splitFilter } from '../../../../kubernetes/objects/list-filter.js';

/** The arguments are wrong. The palette stays open, and shows the message with the command's usage. */
export class ArgumentError extends ExpectedError {}

/** A flag of the command line that has a meaning in the inspector. */
export interface Flag {
  readonly name: OwnFlagName;
  readonly short?: string;
  /** The name of its value, such as `REVISION`. Left out for a switch. */
  readonly value?: string;
  readonly choices?: readonly string[];
}

export interface Syntax {
  /** The commands of the command line that have these flags, such as `kube get`. */
  readonly twins: readonly string[];
  /** For the usage, such as `[PREFIX]`. Empty if the command takes no operand. */
  readonly operands: string;
  readonly flags: readonly Flag[];
  /** True if the operand is a key or a text, which may begin with a dash. */
  readonly takesText?: boolean;
}

export interface Arguments {
  readonly operands: readonly string[];
  /** All operands as one text, with the blanks that were typed between them. */
  readonly text: string;
  /** The value of a switch is empty. */
  readonly flags: ReadonlyMap<OwnFlagName, string>;
}

/** A quote counts only at the start of a word or a value, so that `it's` needs no escape. A backslash belongs to the key. */
const wordPattern = /(\s*)(?:(--?[\w-]+=)?(?:'([^']*)'|"([^"]*)")(?!\S)|(\S+))/gu;

/** As in a filter, a selector may have blanks without quotes: `-l zone in (a, b)`. */
const quoteSelectors = (text: string): string =>
  splitFilter(text)
    .filter((term) => /^-l\s+[^'"]+$/u.test(term))
    .reduce((line, term) => line.replace(term, () => `-l '${term.slice(2).trim()}'`), text);

const splitWords = (text: string) =>
  Array.from(text.matchAll(wordPattern), ([, gap = '', flag = '', single, double, plain]) => ({
    gap,
    word: plain ?? flag + (single ?? double),
    isQuoted: plain === undefined && flag === '',
  }));

const isConnectionFlag = (name: string): boolean =>
  name === 'context' || connectionFlags.some((flag) => flag.name === name);

/** The short flags and the aliases, which the list of names lacks. */
const otherSpellings = [...'AcfhiLlnopw', 'json'];

const isOfCommandLine = (name: string): boolean =>
  flagNames.some((each) => each === name) || otherSpellings.includes(name) || isConnectionFlag(name);

/** The inspector's own way to do what a flag does. */
const replacements: ReadonlyMap<string, string> = new Map([
  ...['at', 'rev'].map((name) => [name, 'Type :at first to see the past.'] as const),
  ...['yes', 'dry-run', 'confirm'].map(
    (name) => [name, 'The inspector always asks before a change.'] as const,
  ),
  ['hex', 'Write \\x00 for a byte.'],
  ['help', 'Press ? for help.'],
]);

function explainFlag({ name, text }: FlagToken<Flag>, { flags, takesText }: Syntax): string {
  const isLong = text.startsWith('--');
  const typed = isLong ? `--${name}` : text.replace(/=.*/su, '');
  if (isOfCommandLine(name) && (isLong || text.length === 2)) {
    const instead = isConnectionFlag(name) ? 'Type :ctx to switch clusters.' : replacements.get(name);
    return `${typed} is a flag of the command line, and has no meaning here. ${instead ?? ''}`.trim();
  }
  const near = findNearestWord(
    typed.replace(/^-+/u, ''),
    flags.map((flag) => flag.name),
  );
  if (near !== undefined) {
    return `Unknown flag ${typed}. Did you mean --${near}?`;
  }
  return `Unknown flag ${typed}.${takesText === true ? ' Put a text that begins with - in quotes.' : ''}`;
}

function readValue(token: FlagToken<Flag>, flag: Flag): string {
  const { value } = token;
  if (flag.value === undefined) {
    if (value !== undefined && value !== 'true') {
      throw new ArgumentError(`--${flag.name} takes no value.`);
    }
    return '';
  }
  if (value === undefined || value === '') {
    throw new ArgumentError(`--${flag.name} needs a value: ${describeFlag(flag)}.`);
  }
  const choice =
    flag.choices === undefined ? value : flag.choices.find((each) => each === value.toLowerCase());
  if (choice === undefined) {
    throw new ArgumentError(`--${flag.name} cannot be ${value}.`);
  }
  return choice;
}

/** A number is no flag. Nor is a text such as `-tmp/`, unless it resembles a flag: `-x`, `-nshop`, `-rev`. */
function isDashedOperand(word: string, { flags, takesText }: Syntax): boolean {
  if (/^-\d/u.test(word)) {
    return true;
  }
  const [name = ''] = word.replace(/^-+/u, '').split('=');
  if (takesText !== true || word === '--') {
    return false;
  }
  if (!/^[a-z][a-z-]*$/iu.test(name)) {
    return !flags.some(({ short }) => short === word[1]) || word.includes('/');
  }
  const isShort = name.length === 1 || flags.some(({ short }) => short === name[0]);
  return !word.startsWith('--') && !isShort && !isOfCommandLine(name);
}

/** @throws ArgumentError for a flag that the command does not take, or that lacks its value */
export function parseArguments(line: string, syntax: Syntax): Arguments {
  const hasSelector = syntax.flags.some(({ name }) => name === 'selector');
  const words = splitWords(hasSelector ? quoteSelectors(line) : line);
  const texts = new Set(
    words.filter(({ word, isQuoted }) => isQuoted || isDashedOperand(word, syntax)).map(({ word }) => word),
  );
  const findFlag = (name: string) => syntax.flags.find((flag) => flag.name === name);
  const tokens = tokenize(
    words.map(({ word }) => word),
    {
      findLong: findFlag,
      findShort: (letter) => syntax.flags.find(({ short }) => short === letter),
      isSwitch: ({ value }) => value === undefined,
      takesNext: (flag, next) => flag?.value !== undefined && (!next.startsWith('-') || texts.has(next)),
      dashedOperand: { test: (word) => texts.has(word) },
    },
  );
  const flags = new Map<OwnFlagName, string>();
  const operands: string[] = [];
  let text = '';
  for (const token of tokens) {
    if (token.kind === 'operand') {
      text += (operands.length === 0 ? '' : words[token.at]?.gap) + token.value;
      operands.push(token.value);
    } else if (token.kind === 'flag') {
      addFlag(flags, token, syntax);
    }
  }
  if (syntax.operands === '' && operands.length > 0) {
    throw new ArgumentError(`This command takes no argument such as ${operands[0]}.`);
  }
  return { operands, text, flags };
}

/** A flag whose value is a list may be given several times. */
function addFlag(flags: Map<OwnFlagName, string>, token: FlagToken<Flag>, syntax: Syntax): void {
  const { flag, text } = token;
  // `-namespace shop` would otherwise be the namespace `amespace`.
  const isMisspelled = !text.startsWith('--') && text.length > 2 && isOfCommandLine(text.slice(1));
  if (flag === undefined || isMisspelled) {
    throw new ArgumentError(explainFlag(token, syntax));
  }
  const [earlier, value] = [flags.get(flag.name), readValue(token, flag)];
  if (earlier !== undefined && flag.value?.includes(',') !== true) {
    throw new ArgumentError(`--${flag.name} is given twice.`);
  }
  flags.set(flag.name, earlier === undefined ? value : `${earlier},${value}`);
}

/** @throws ArgumentError if more than one of these flags is given */
export function refuseTogether({ flags }: Arguments, ...names: readonly OwnFlagName[]): void {
  const given = names.filter((name) => flags.has(name));
  if (given.length > 1) {
    throw new ArgumentError(`Use only one of --${given.join(' and --')}.`);
  }
}

const describeFlag = ({ name, short, value }: Flag): string =>
  [short === undefined ? `--${name}` : `-${short}`, value].filter((part) => part !== undefined).join(' ');

export const describeUsage = (name: string, { operands, flags }: Syntax): readonly string[] =>
  [`:${name}`, operands, ...flags.map((flag) => `[${describeFlag(flag)}]`)].filter((part) => part !== '');
