/** Finds the command, runs it, and turns its failure into a message and an exit code. */

import { debugLog } from './base/debug/debug-log.js';
import { explainError } from './base/errors/explain-error.js';
import { maskArgument } from './base/text/mask-password.js';
import { programVersion } from './base/version.js';
import { etcdctlNames, listAcceptedFlags } from './commands/aliases/global-flags.js';
import { v2Successors } from './commands/aliases/v2-successors.js';
import { describeCommandLine, startDebugLog } from './commands/debug-flag.js';
import { inspectFlags } from './commands/inspect-flags.js';
import { areAllKnown, findFirstOperand, parseArguments } from './commands/parse.js';
import { commandEntries, findCommand, loadCommands, loadInspector } from './commands/registry.js';
import { restoreBytes } from './commands/shared/argument-bytes.js';
import { type Command, type CommandIo, type FlagSpec, UsageError } from './commands/shared/command.js';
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
  const { name, rest } = await chooseCommand(argv);
  const command = await loadCommand(name, argv);
  if (command.raw === true) {
    debugLog?.event('command', { name: command.name, arguments: rest.length });
    return command.run({ operands: [], flags: new Map(), rest, io });
  }
  if (undecoded >= 0) {
    throw new UsageError(
      `argument ${undecoded + 1} is not UTF-8; give such a key with --hex and such a value with --file, or use etcdscope ctl`,
    );
  }
  const specs = [...listAcceptedFlags(command), ...informationFlags];
  const { operands, flags, repeated } = parseArguments(rest, specs, command);
  debugLog?.event('command', describeCommandLine(command, specs, { operands, flags }));
  if (flags.has('debug')) {
    throw new UsageError('--debug takes one file, once: --debug FILE');
  }
  if (flags.has('version')) {
    return printInformation(`etcdscope ${programVersion}\n`, io);
  }
  if (flags.has('help')) {
    return printInformation(await helpText(command, operands[0], io), io);
  }
  checkOperands(command, operands, argv);
  const invocation = { operands, flags, repeated, rest, io };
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

async function helpText(
  command: Command,
  action: string | undefined,
  { stdout: { columns } }: CommandIo,
): Promise<string> {
  const { commandHelp, narrowToAction, programHelp } = await import('./commands/program/help.js');
  return command.name === ''
    ? programHelp(await loadCommands(), command, connectionFlags, columns)
    : commandHelp(narrowToAction(command, action), connectionFlags, columns);
}

interface Choice {
  /** undefined for the inspector. */
  readonly name: string | undefined;
  readonly rest: readonly string[];
}

/** Splits the command line into the command's name and its arguments. Without a name the inspector runs. */
async function chooseCommand(argv: readonly string[]): Promise<Choice> {
  const position = await findCommandPosition(argv);
  if (position !== undefined) {
    return { name: argv[position], rest: argv.toSpliced(position, 1) };
  }
  const at = findFirstOperand(argv, await loadFlagsBeforeCommand(argv));
  if (at === undefined) {
    return { name: undefined, rest: argv };
  }
  const name = argv[at];
  if (name === 'help') {
    const [asked = '', action] = argv.filter((word) => word !== 'help');
    return {
      name: findCommand(asked)?.name,
      rest: ['--help', ...(action?.startsWith('-') === false ? [action] : [])],
    };
  }
  return { name, rest: argv.toSpliced(at, 1) };
}

/** Finds the first name of a command that is the first operand by that command's own flags: `-w` differs among them. */
async function findCommandPosition(argv: readonly string[]): Promise<number | undefined> {
  for (const [at, argument] of argv.entries()) {
    const command = await findCommand(argument)?.load();
    const specs = command && [...listAcceptedFlags(command), ...informationFlags];
    if (specs !== undefined && findFirstOperand(argv.slice(0, at + 1), specs) === at) {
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

async function loadCommand(name: string | undefined, argv: readonly string[]): Promise<Command> {
  if (name === undefined) {
    return loadInspector();
  }
  const command = await findCommand(name)?.load();
  if (name === 'migrate') {
    throw new UsageError((await import('./commands/etcdutl/table.js')).migrateRefusal);
  }
  if (command === undefined) {
    const names = commandEntries.flatMap((entry) => [entry.name, ...entry.aliases]);
    const near = findNearestWord(name, names);
    const guess = near === undefined ? 'see etcdscope --help for all commands' : `did you mean ${near}?`;
    const successor = v2Successors.get(name);
    const hint = successor === undefined ? guess : `it is from etcd's v2 API, use etcdscope ${successor}`;
    throw new UsageError(`unknown command ${JSON.stringify(maskArgument(name, argv))}; ${hint}`);
  }
  return command;
}

function checkOperands(command: Command, operands: readonly string[], argv: readonly string[]): void {
  const usage = ['etcdscope', command.name, command.operands].filter((word) => word !== '').join(' ');
  if (operands.length < command.minOperands) {
    throw new UsageError(`an operand is missing; usage: ${usage}`);
  }
  if (operands.length > command.maxOperands) {
    const extra = operands
      .slice(command.maxOperands)
      .map((word) => JSON.stringify(maskArgument(word, argv)))
      .join(' ');
    throw new UsageError(`unexpected ${extra}; usage: ${usage}`);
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
