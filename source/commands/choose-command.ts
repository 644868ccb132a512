/** Finds the command in a command line, and parses its arguments. */

import { existsSync } from 'node:fs';
import { maskArgument } from '../base/credentials/arguments.js';
import { readEnvironment } from '../base/current-run.js';
import { findNearestWord } from '../base/text/nearest-word.js';
import { safeText } from '../base/text/safe-text.js';
import { formatForRoot } from '../messages/command-text.js';
import type { Text } from '../messages/message.js';
import { message } from '../messages/message.js';
import { renderText } from '../messages/render.js';
import { onExamined, withoutCluster } from '../messages/typed-command.js';
import { listAcceptedFlags } from './aliases/global-flags.js';
import { type Guess, guesses, isAdvice } from './aliases/guesses.js';
import { inspectFlags } from './inspect-flags.js';
import {
  areAllKnown,
  findFirstOperand,
  type ParsedArguments,
  parseArguments,
  readKnownFlags,
  takesValue,
} from './parse.js';
import { commandEntries, findCommand, loadCommands, loadInspector } from './registry.js';
import { type Command, type CommandIo, countOperands, type FlagSpec, UsageError } from './shared/command.js';
import { givenCommandFlags } from './shared/command-flags.js';
import { connectionFlags } from './shared/connection-flags.js';
import { informationFlags } from './shared/information-flags.js';
import { formatFlag } from './shared/output/format.js';
import { write } from './shared/output/write.js';

interface CommandLine extends ParsedArguments {
  readonly command: Command;
  /** The arguments without the command's name. */
  readonly rest: readonly string[];
  /** The argument of `help`, if it is not a command. */
  readonly topic?: string | undefined;
}

/**
 * Runs nothing. If it follows a guess, it says so on stderr.
 * @throws UsageError
 */
export async function parseCommandLine(
  argv: readonly string[],
  io: Pick<CommandIo, 'stderr'>,
): Promise<CommandLine> {
  const typed = await chooseCommand(argv);
  return parseCommand(typed).catch(async (error: unknown) =>
    parseCommand(await followGuess(typed, error, io)),
  );
}

interface Choice {
  readonly argv: readonly string[];
  /** The index of the command's name in `argv`. Without a name the inspector runs. */
  readonly at: number | undefined;
  readonly topic?: string;
}

async function chooseCommand(argv: readonly string[]): Promise<Choice> {
  const at = (await findCommandPosition(argv)) ?? findFirstOperand(argv, await loadFlagsBeforeCommand(argv));
  if (at === undefined || argv[at] !== 'help') {
    return { argv, at };
  }
  const [topic = '', action] = argv.slice(at + 1);
  return findCommand(topic) === undefined && !guesses.has(topic)
    ? { argv: ['--help'], at: undefined, topic }
    : { argv: [topic, '--help', ...(action?.startsWith('-') === false ? [action] : [])], at: 0 };
}

export const listFlags = (command: Command): readonly FlagSpec[] => [
  ...listAcceptedFlags(command),
  ...informationFlags,
];

/** Finds the first name of a command that is the first operand by that command's own flags: `-w` differs among them. */
async function findCommandPosition(argv: readonly string[]): Promise<number | undefined> {
  for (const [at, argument] of argv.entries()) {
    const command = await findCommand(argument)?.load();
    if (command !== undefined && findFirstOperand(argv.slice(0, at + 1), listFlags(command)) === at) {
      return at;
    }
  }
  return undefined;
}

/**
 * Loads the flags that may stand before the command's name. They show which arguments are values of flags.
 * The flags of all commands are needed only when the command line begins with a flag, and has flags that the
 * inspector lacks.
 */
async function loadFlagsBeforeCommand(argv: readonly string[]): Promise<readonly FlagSpec[]> {
  const own = [...inspectFlags, ...connectionFlags, ...informationFlags];
  if (argv[0]?.startsWith('-') !== true || areAllKnown(argv, own)) {
    return own;
  }
  const commands = await loadCommands();
  return [formatFlag, ...commands.flatMap(({ flags }) => flags), ...own];
}

/** @throws UsageError */
async function parseCommand({ argv, at, topic }: Choice): Promise<CommandLine> {
  const command = at === undefined ? await loadInspector() : await loadCommand(argv[at] ?? '', argv);
  const rest = argv.filter((_, index) => index !== at);
  const parsed = parseArguments(command.raw === true ? [] : rest, listFlags(command), command);
  if (command.raw !== true && !parsed.flags.has('help') && !parsed.flags.has('version')) {
    checkOperands(command, parsed.operands, argv);
  }
  return { command, rest, topic, ...parsed };
}

async function loadCommand(name: string, argv: readonly string[]): Promise<Command> {
  const command = await findCommand(name)?.load();
  if (name === 'migrate') {
    throw new UsageError((await import('./etcdutl/table.js')).migrateRefusal);
  }
  if (name === 'restore') {
    // `followGuess` adds the choices.
    throw new UsageError('there are several ways to restore');
  }
  if (command === undefined) {
    const names = commandEntries.flatMap((entry) => [entry.name, ...entry.aliases]);
    const near = findNearestWord(name, names);
    const hint = near === undefined ? 'see etcdscope --help for all commands' : `did you mean ${near}?`;
    const problem = `unknown command ${JSON.stringify(maskArgument(name, argv))}`;
    throw new UsageError(guesses.has(name) ? problem : `${problem}; ${hint}`);
  }
  return command;
}

/** Returns the command line that was probably meant. @throws `error`, with advice if there is any */
async function followGuess(
  { argv, at }: Choice,
  error: unknown,
  io: Pick<CommandIo, 'stderr'>,
): Promise<Choice> {
  if (at === undefined || !(error instanceof UsageError)) {
    throw error;
  }
  const name = argv[at] ?? '';
  const wordAt = argv.findIndex((word, index) => index > at && guesses.has(`${name} ${word}`));
  const guess =
    wordAt < 0 ? await findGuess(name, argv.toSpliced(at, 1)) : guesses.get(`${name} ${argv[wordAt]}`);
  if (guess === undefined) {
    throw error;
  }
  if (isAdvice(guess)) {
    throw await addAdvice(error, guess, name, argv);
  }
  // Otherwise `grep -i nginx` would search for the text `-i`.
  if (guess.at(-1) === '--value' && (argv[at + 1] ?? '-').startsWith('-')) {
    throw await addAdvice(
      error,
      message`use ${onExamined(...guess, 'TEXT')}, which has none of grep's flags`,
      name,
      argv,
    );
  }
  // A flag that has led to the guess stays if the new command has it.
  const word = argv[wordAt] ?? '';
  const isKept = word.startsWith('-') && areAllKnown([word], (await loadCommand(guess[0] ?? '', argv)).flags);
  await write(
    io.stderr,
    `${safeText(`running ${formatForRoot(withoutCluster(...guess))}${argv.length > at + 1 && (wordAt < 0 || isKept) ? ' …' : ''}`)}\n`,
  );
  return { argv: argv.filter((_, index) => isKept || index !== wordAt).toSpliced(at, 1, ...guess), at };
}

/** The advice keeps the cluster or file of the refused command line. */
async function addAdvice(
  error: Error,
  advice: Text,
  name: string,
  argv: readonly string[],
): Promise<UsageError> {
  const command = await findCommand(name)?.load();
  const flags = readKnownFlags(argv, command === undefined ? connectionFlags : listFlags(command));
  return new UsageError(
    `${error.message}; ${renderText(advice, givenCommandFlags(name, flags, readEnvironment()))}`,
  );
}

async function findGuess(name: string, rest: readonly string[]): Promise<Guess | undefined> {
  const command = await findCommand(name)?.load();
  if (command === undefined) {
    const isFile = /\.db$/u.test(name) || (/[./]/u.test(name) && existsSync(name));
    return isFile ? ['open', name] : guesses.get(name);
  }
  if (/(?:^| )(?:-o[= ]?|--output[= ])wide(?: |$)/u.test(rest.join(' '))) {
    return guesses.get(`${name} -o wide`);
  }
  return guesses.get(findFirstOperand(rest, listFlags(command)) === undefined ? name : `${name} …`);
}

function checkOperands(command: Command, operands: readonly string[], argv: readonly string[]): void {
  const usage = ['etcdscope', command.name, command.operands].filter((word) => word !== '').join(' ');
  const { min, max } = countOperands(command);
  if (operands.length < min) {
    throw new UsageError(`an operand is missing; usage: ${usage}`);
  }
  if (operands.length > max && takesValue(command)) {
    throw new UsageError(`too many operands; put a VALUE that has blanks in quotes; usage: ${usage}`);
  }
  if (operands.length > max) {
    const extra = operands.slice(max).map((word) => JSON.stringify(maskArgument(word, argv)));
    throw new UsageError(`unexpected ${extra.join(' ')}; usage: ${usage}`);
  }
}
