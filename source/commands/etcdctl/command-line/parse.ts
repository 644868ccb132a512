/** Reads a command line by the rules of Go's cobra and pflag. */

import { type FlagToken, tokenize } from '../../../base/command-line/tokenize.js';
import { generalError } from '../exit-error.js';
import type { Call, CommandTable } from './command-table.js';
import { type Flag, Flags } from './flags.js';

export const helpFlag: Flag = { name: 'help', short: 'h', type: 'bool', description: 'show this help' };

export interface FoundCommand {
  readonly command: CommandTable;
  /** The program, and the group if there is one. */
  readonly parents: readonly CommandTable[];
  /** The arguments without the names of group and command. */
  readonly rest: readonly string[];
  /** The argument in the place of a command's name that names none. */
  readonly unknown: string | undefined;
}

export const listFlags = (tables: readonly CommandTable[]): readonly Flag[] =>
  tables.flatMap(({ flags = [] }) => flags);

/** Finds the command among the flags. The beginning of a name is enough if no other name begins so. */
export function findCommand(
  command: CommandTable,
  rest: readonly string[],
  parents: readonly CommandTable[] = [],
): FoundCommand {
  const { commands = [] } = command;
  const at = commands.length === 0 ? -1 : findOperand(rest, [...listFlags([...parents, command]), helpFlag]);
  const name = rest[at];
  const longer = commands.filter((each) => name !== undefined && each.name.startsWith(name));
  const next = longer.length === 1 ? longer[0] : longer.find((each) => each.name === name);
  return next === undefined
    ? { command, parents, rest, unknown: name }
    : findCommand(next, rest.toSpliced(at, 1), [...parents, command]);
}

/** Returns the index of the first operand, or -1. A flag that is not known yet is taken to have a value. */
function findOperand(argv: readonly string[], flags: readonly Flag[]): number {
  for (let at = 0; at < argv.length && argv[at] !== '--'; at += 1) {
    const argument = argv[at] ?? '';
    if (/^(?:--[^=]+|-[^=])$/u.test(argument)) {
      const flag = flags.find(({ name, short }) => argument === `--${name}` || argument === `-${short}`);
      at += flag?.type === 'bool' ? 0 : 1;
    } else if (argument !== '' && !argument.startsWith('-')) {
      return at;
    }
  }
  return -1;
}

export type ParsedArguments = Pick<Call, 'operands' | 'dashAt' | 'flags'>;

/** Separates flags from operands, in any order. @throws ExitError */
export function parseArguments(argv: readonly string[], specs: readonly Flag[]): ParsedArguments {
  const flags = new Flags(specs);
  const operands: string[] = [];
  let dashAt: number | undefined;
  const tokens = tokenize(argv, {
    findLong: (typed) => specs.find(({ name }) => name === typed),
    findShort: (letter) => specs.find(({ short }) => short === letter),
    isSwitch: ({ type }) => type === 'bool',
    takesNext: (flag) => flag?.type !== 'bool',
  });
  for (const token of tokens) {
    if (token.kind === 'operand') {
      operands.push(token.value);
    } else if (token.kind === 'dashes') {
      dashAt = operands.length;
    } else if (token.flag !== undefined && (token.value !== undefined || token.flag.type === 'bool')) {
      flags.set(token.flag, token.value ?? 'true');
    } else {
      throw generalError(describeBadFlag(token));
    }
  }
  return { operands, dashAt, flags };
}

function describeBadFlag({ flag, name, text }: FlagToken<Flag>): string {
  // Unlike pflag, this leaves out the value of `-pPASSWORD` and `-uroot:…`.
  const shown = text.replace(/(?<=^-+(?:u|p|new-user|dest-)[^=:]*[=:]).+|(?<=^-p)(?!refix$).+/su, '***');
  if (!text.startsWith(`--${name}`)) {
    return `${flag === undefined ? 'unknown shorthand flag' : 'flag needs an argument'}: '${name}' in ${shown}`;
  }
  if (flag !== undefined) {
    return `flag needs an argument: ${text}`;
  }
  return /^[^-]/u.test(name)
    ? `unknown flag: --${name.replace(/(?<=[\s:]).+/su, '***')}`
    : `bad flag syntax: ${shown}`;
}
