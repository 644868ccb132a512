import { maskArgument } from '../../../base/credentials/arguments.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { findNearestWord } from '../../../base/text/nearest-word.js';
import { restoreBytes } from '../../shared/argument-bytes.js';
import type { CommandIo } from '../../shared/command.js';
import { linesText } from '../../shared/output/write.js';
import { findLostOutput, Stopped } from '../../shared/process-io.js';
import { ExitError, exitCodes, generalError } from '../exit-error.js';
import { quote } from '../go/format.js';
import { writeText } from '../printers/output.js';
import type { CommandTable } from './command-table.js';
import { addCompletion, completeCommand, listCompletions } from './completion.js';
import type { Flag, Flags } from './flags.js';
import { formatHelp } from './help.js';
import { findCommand, helpFlag, listFlags, parseArguments } from './parse.js';

/**
 * Runs one command line of etcdctl or etcdutl, and reports its failure as they do.
 * @param variablePrefix `ETCDCTL`: inherited flags are also read from variables such as `ETCDCTL_WRITE_OUT`
 * @returns the exit code; never rejects
 */
export async function runTable(
  program: CommandTable,
  argv: readonly string[],
  io: CommandIo,
  variablePrefix?: string,
): Promise<number> {
  try {
    return (
      (await runCommand(addCompletion(program), restoreBytes(argv), io, variablePrefix)) ??
      findLostOutput(io)?.exitCode ??
      0
    );
  } catch (error) {
    return reportError(error, io);
  }
}

async function runCommand(
  program: CommandTable,
  argv: readonly string[],
  io: CommandIo,
  variablePrefix: string | undefined,
): Promise<number | undefined> {
  if (argv[0] === completeCommand) {
    await writeText(io.stdout, linesText(listCompletions(program, argv.slice(1))));
    return undefined;
  }
  const found = findCommand(program, argv);
  const { command, parents, rest, unknown } = found;
  if (command === program && unknown === 'help') {
    await writeText(io.stdout, formatHelp(findCommand(program, argv.toSpliced(argv.indexOf('help'), 1))));
    return undefined;
  }
  const names = [...parents, command].map(({ name }) => name);
  const refusal =
    unknown === undefined
      ? undefined
      : describeUnknown(maskArgument(unknown, argv), command, names.join(' '));
  if (refusal !== undefined && command === program) {
    throw generalError(refusal);
  }
  const parsed = parseArguments(rest, [...listFlags([command, ...parents]), helpFlag]);
  if (parsed.flags.bool('help') || command.run === undefined) {
    // etcdctl ends with 0 after an unknown command of a group.
    await writeText(io.stdout, formatHelp(found));
    await writeText(io.stderr, refusal === undefined ? '' : `Error: ${refusal}\n`);
    return undefined;
  }
  if (variablePrefix !== undefined) {
    readVariables(parsed.flags, listFlags(parents), variablePrefix, io);
  }
  return (await command.run({ ...parsed, path: names.slice(1), io })) ?? undefined;
}

function describeUnknown(typed: string, { commands = [] }: CommandTable, parent: string): string {
  const near = findNearestWord(
    typed,
    commands.map(({ name }) => name),
  );
  const hint = near === undefined ? '' : `\nDid you mean this?\n\t${near}\n\n`;
  return `unknown command ${quote(typed)} for ${quote(parent)}\n${hint}Run '${parent} --help' for usage.`;
}

function readVariables(flags: Flags, specs: readonly Flag[], prefix: string, { env }: CommandIo): void {
  for (const flag of specs) {
    const variable = `${prefix}_${flag.name.toUpperCase().replaceAll('-', '_')}`;
    const value = env[variable];
    if (value !== undefined && flags.isGiven(flag.name)) {
      throw generalError(
        `conflicting environment variable is shadowed by corresponding command-line flag: unset ${variable}, or leave out --${flag.name}`,
      );
    }
    try {
      if (value) {
        flags.set(flag, value);
      }
    } catch {
      // etcdctl, too, runs with the default in place of a value that it cannot parse.
    }
  }
}

async function reportError(error: unknown, io: CommandIo): Promise<number> {
  const { reason } = io.signal;
  const isStopped = reason instanceof Stopped && !(error instanceof ExitError && error.cause === reason);
  // A signal or a closed pipe ends etcdctl without a message.
  if (isStopped && reason.output !== 'failed') {
    return reason.exitCode;
  }
  const cause = isStopped ? reason : error;
  await writeText(io.stderr, `Error: ${explainError(cause)}\n`).catch(() => undefined);
  return cause instanceof ExitError || cause instanceof Stopped ? cause.exitCode : exitCodes.error;
}
