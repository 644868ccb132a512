/** Finds the command, runs it, and turns its failure into a message and an exit code. */

import { existsSync } from 'node:fs';
import { shellWord } from '../node-core/shared/shell-word.js';
import { debugLog } from './base/debug/debug-log.js';
import { explainError } from './base/errors/explain-error.js';
import { maskArgument } from './base/text/mask-password.js';
import { safeText } from './base/text/safe-text.js';
import { programVersion } from './base/version.js';
import { etcdctlNames, listAcceptedFlags } from './commands/aliases/global-flags.js';
import { type Guess, guesses } from './commands/aliases/guesses.js';
import { describeCommandLine, startDebugLog } from './commands/debug-flag.js';
import { inspectFlags } from './commands/inspect-flags.js';
import { areAllKnown, findFirstOperand, parseArguments } from './commands/parse.js';
import { commandEntries, findCommand, loadCommands, loadInspector } from './commands/registry.js';
import { restoreBytes } from './commands/shared/argument-bytes.js';
import {
  type Command,
  type CommandIo,
  countOperands,
  type FlagSpec,
  UsageError,
} from './commands/shared/command.js';
import { connectionFlags } from './commands/shared/connection-flags.js';
import { informationFlags } from './commands/shared/information-flags.js';
import { findNearestWord } from './commands/shared/nearest-word.js';
import { formatFlag } from './commands/shared/output/format.js';
import { write } from './commands/shared/output/write.js';
import { exitOnUnhandledErrors, findLostOutput, processIo, Stopped } from './process-io.js';

/** Exit code for a wrong command line: EX_USAGE of sysexits. It differs from triage's 1, 2 and 3. */
const usageExitCode = 64;
const failureExitCode = 1;

/** Runs one command line. @returns the exit code; never rejects. */
export async function main(argv: readonly string[]): Promise<number> {
  const io = processIo();
  exitOnUnhandledErrors();
  try {
    return await runCommandLine(await startDebugLog(argv, io), io);
  } catch (error) {
    return reportError(error, io);
  }
}

/** Runs one command line. @returns the exit code. Rejects with the errors that `main` reports. */
export async function runCommandLine(argv: readonly string[], io: CommandIo): Promise<number> {
  // This comes first, because the parser overwrites the kernel's copy of the arguments with the title of the process.
  const undecoded = restoreBytes(argv).findIndex((argument) => !argument.isWellFormed());
  const typed = await chooseCommand(argv);
  const { command, rest, operands, flags, repeated } = await parseCommand(typed).catch(
    async (error: unknown) => parseCommand(await followGuess(typed, error, io)),
  );
  if (command.raw === true) {
    debugLog?.event('command', { name: command.name, arguments: rest.length });
    return command.run({ operands, flags, rest, io });
  }
  if (undecoded >= 0) {
    throw new UsageError(
      `argument ${undecoded + 1} is not UTF-8; give such a key with --hex and such a value with --file, or use etcdscope ctl`,
    );
  }
  debugLog?.event('command', describeCommandLine(command, listFlags(command), { operands, flags }));
  if (flags.has('debug')) {
    throw new UsageError('--debug takes one file, once: --debug FILE');
  }
  if (flags.has('version')) {
    return printInformation(`etcdscope ${programVersion}\n`, io);
  }
  if (flags.has('help')) {
    return printInformation(await helpText(command, typed.topic ?? operands[0], io), io);
  }
  const invocation = { name: command.name, operands, flags, repeated, rest, io };
  if ('isTTY' in io.stderr && io.stderr.isTTY === true && etcdctlNames.has(command.name)) {
    await (await import('./commands/aliases/difference-note.js')).noteDifferences(command.name, invocation);
  }
  const running = command.run(invocation);
  return awaitExitCode(running, io, command.isListing?.(operands) === true);
}

function printInformation(text: string, io: CommandIo): Promise<number> {
  return awaitExitCode(
    write(io.stdout, text).then(() => 0),
    io,
    true,
  );
}

/**
 * A command whose output is lost may have no verdict, and may not have made its change. So it fails whatever it
 * returns, unless it only lists something and its reader has had enough.
 */
async function awaitExitCode(running: Promise<number>, io: CommandIo, isListing: boolean): Promise<number> {
  await Promise.allSettled([running]);
  const stop = findLostOutput(io);
  if (stop === undefined) {
    return running;
  }
  if (stop.output === 'closed' && isListing) {
    return 0;
  }
  throw stop;
}

async function helpText(command: Command, topic: string | undefined, { stdout }: CommandIo): Promise<string> {
  const { commandHelp, narrowToAction, programHelp } = await import('./commands/program/help.js');
  return command.name === ''
    ? programHelp(await loadCommands(), command, topic, stdout.columns)
    : commandHelp(narrowToAction(command, topic), stdout.columns);
}

interface Choice {
  readonly argv: readonly string[];
  /** The index of the command's name in `argv`. Without a name the inspector runs. */
  readonly at: number | undefined;
  /** The argument of `help`, if it is not a command. */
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

const listFlags = (command: Command): readonly FlagSpec[] => [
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
 * Loads the flags that may stand before the command's name. They show which words are values of flags. The
 * flags of all commands are needed only when the line begins with a flag, and has others than the inspector's.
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
async function parseCommand({ argv, at }: Choice) {
  const command = at === undefined ? await loadInspector() : await loadCommand(argv[at] ?? '', argv);
  const rest = argv.filter((_, index) => index !== at);
  const parsed = parseArguments(command.raw === true ? [] : rest, listFlags(command), command);
  if (command.raw !== true && !parsed.flags.has('help') && !parsed.flags.has('version')) {
    checkOperands(command, parsed.operands, argv);
  }
  return { command, rest, ...parsed };
}

async function loadCommand(name: string, argv: readonly string[]): Promise<Command> {
  const command = await findCommand(name)?.load();
  if (name === 'migrate') {
    throw new UsageError((await import('./commands/etcdutl/table.js')).migrateRefusal);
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
async function followGuess({ argv, at }: Choice, error: unknown, io: CommandIo): Promise<Choice> {
  if (at === undefined || !(error instanceof UsageError)) {
    throw error;
  }
  const name = argv[at] ?? '';
  const wordAt = argv.findIndex((word, index) => index > at && guesses.has(`${name} ${word}`));
  const guess =
    wordAt < 0 ? await findGuess(name, argv.toSpliced(at, 1)) : guesses.get(`${name} ${argv[wordAt]}`);
  if (guess === undefined || typeof guess === 'string') {
    throw guess === undefined ? error : new UsageError(`${error.message}; ${guess}`);
  }
  await write(io.stderr, `${safeText(`running etcdscope ${guess.map(shellWord).join(' ')}`)}\n`);
  return { argv: argv.filter((_, index) => index !== wordAt).toSpliced(at, 1, ...guess), at };
}

async function findGuess(name: string, rest: readonly string[]): Promise<Guess | undefined> {
  const command = await findCommand(name)?.load();
  if (command === undefined) {
    const isFile = /\.db$/u.test(name) || (/[./]/u.test(name) && existsSync(name));
    return isFile ? ['open', name] : guesses.get(name);
  }
  return guesses.get(findFirstOperand(rest, listFlags(command)) === undefined ? name : `${name} …`);
}

function checkOperands(command: Command, operands: readonly string[], argv: readonly string[]): void {
  const usage = ['etcdscope', command.name, command.operands].filter((word) => word !== '').join(' ');
  const { min, max } = countOperands(command);
  if (operands.length < min) {
    throw new UsageError(`an operand is missing; usage: ${usage}`);
  }
  if (operands.length > max) {
    const extra = operands.slice(max).map((word) => JSON.stringify(maskArgument(word, argv)));
    throw new UsageError(`unexpected ${extra.join(' ')}; usage: ${usage}`);
  }
}

/** Prints an error as one sentence on stderr. @returns the exit code */
async function reportError(error: unknown, io: CommandIo): Promise<number> {
  const { reason } = io.signal;
  if (reason instanceof Stopped) {
    debugLog?.event('stopped', { reason: reason.message });
    debugLog?.error('error', error);
    await write(io.stderr, `etcdscope: ${reason.message}\n`).catch(() => undefined);
    return reason.exitCode;
  }
  await write(io.stderr, `etcdscope: ${explainError(error)}\n`).catch(() => undefined);
  return error instanceof UsageError ? usageExitCode : failureExitCode;
}
