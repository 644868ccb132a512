/** Reads a command line by the rules of Go's cobra and pflag. */

import type { Call, CommandTable } from './command-table.js';
import type { Flag } from './flags.js';
import { Flags, flagError } from './flags.js';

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
  const pending = [...argv];
  for (let argument = pending.shift(); argument !== undefined; argument = pending.shift()) {
    if (argument === '--') {
      return { operands: [...operands, ...pending], dashAt: operands.length, flags };
    }
    if (argument.startsWith('--')) {
      readLongFlag(argument, pending, flags);
    } else if (argument.startsWith('-') && argument.length > 1) {
      readShortFlags(argument.slice(1), pending, flags);
    } else {
      operands.push(argument);
    }
  }
  return { operands, dashAt: undefined, flags };
}

function readLongFlag(argument: string, pending: string[], flags: Flags): void {
  const [, name, inline] = /^--([^=-][^=]*)(?:=(.*))?$/su.exec(argument) ?? [];
  const flag = flags.specs.find((each) => each.name === name);
  if (flag === undefined) {
    throw flagError(name === undefined ? `bad flag syntax: ${argument}` : `unknown flag: --${name}`);
  }
  const value = inline ?? (flag.type === 'bool' ? 'true' : pending.shift());
  if (value === undefined) {
    throw flagError(`flag needs an argument: ${argument}`);
  }
  flags.set(flag, value);
}

/** Reads `-i`, `-w json`, `-wjson`, `-w=json` and `-iw json`. */
function readShortFlags(letters: string, pending: string[], flags: Flags): void {
  const [letter, rest] = [letters.charAt(0), letters.slice(1)];
  const flag = flags.specs.find(({ short }) => short === letter);
  if (flag === undefined) {
    throw flagError(`unknown shorthand flag: '${letter}' in -${letters}`);
  }
  if (rest.length > 1 && rest.startsWith('=')) {
    flags.set(flag, rest.slice(1));
  } else if (flag.type === 'bool') {
    flags.set(flag, 'true');
    if (rest !== '') {
      readShortFlags(rest, pending, flags);
    }
  } else {
    const value = rest || pending.shift();
    if (value === undefined) {
      throw flagError(`flag needs an argument: '${letter}' in -${letters}`);
    }
    flags.set(flag, value);
  }
}
