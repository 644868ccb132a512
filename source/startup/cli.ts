/** Runs a command line, and turns its failure into a message and an exit code. */

import { readerArgument } from '../../node-core/offline/history/thread/messages.js';
import { setCommandRenderer } from '../../node-core/shared/own-command.js';
import { debugLog } from '../base/debug/debug-log.js';
import { explainError } from '../base/errors/explain-error.js';
import { programVersion } from '../base/version.js';
import { etcdctlNames } from '../commands/aliases/global-flags.js';
import { listFlags, parseCommandLine } from '../commands/choose-command.js';
import { describeCommandLine, startDebugLog } from '../commands/debug-flag.js';
import { loadCommands } from '../commands/registry.js';
import { restoreBytes } from '../commands/shared/argument-bytes.js';
import { type Command, type CommandIo, UsageError } from '../commands/shared/command.js';
import { givenCommandFlags } from '../commands/shared/command-flags.js';
import { writeHint } from '../commands/shared/output/hint.js';
import { write } from '../commands/shared/output/write.js';
import { exitOnUnhandledErrors, findLostOutput, processIo, Stopped } from '../commands/shared/process-io.js';
import { ProgressLine } from '../commands/shared/progress.js';
import { setTypedLine } from '../commands/shared/repeat-command-line.js';
import { runWithReplanning } from '../commands/shared/replan.js';
import { endWaitingLine, startWaitingLine } from '../commands/shared/waiting-line.js';
import { setReplayCostListener } from '../keyspace/history/replay/cost-listener.js';
import { renderForCaller, setGivenFlags } from '../messages/caller.js';

/** Exit code for a wrong command line: EX_USAGE of sysexits. It differs from triage's 1, 2 and 3. */
const usageExitCode = 64;
const failureExitCode = 1;

/** Runs one command line. @returns the exit code; never rejects. */
export function main(argv: readonly string[]): Promise<number> {
  if (argv[0] === readerArgument && process.connected) {
    return readWalForParent();
  }
  const io = processIo();
  exitOnUnhandledErrors();
  startWaitingLine(io);
  return runAndReport(argv, io).finally(endWaitingLine);
}

async function readWalForParent(): Promise<number> {
  const ended = new Promise<number>((resolve) => process.once('disconnect', () => resolve(0)));
  await import('../../node-core/offline/history/thread/worker.js');
  return ended;
}

/** As `main`, but leaves the signals and streams of the process alone. */
export async function runAndReport(argv: readonly string[], io: CommandIo): Promise<number> {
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
  const { command, rest, operands, flags, repeated, topic } = await parseCommandLine(argv, io);
  setGivenFlags(givenCommandFlags(command.name, flags, io.env));
  setTypedLine({ command, operands, flags, repeated });
  setReplayCostListener((sentence) => new ProgressLine(io).announce(sentence));
  setCommandRenderer((target, words) => renderForCaller({ program: 'etcdscope', target, words }));
  if (command.raw === true || command.isOpenEnded?.({ operands, flags }) === true) {
    endWaitingLine();
  }
  if (command.raw === true) {
    debugLog?.event('command', { name: command.name, arguments: rest.length });
    return command.run({ operands, flags, rest, io });
  }
  if (undecoded >= 0) {
    throw new UsageError(
      `argument ${undecoded + 1} is not UTF-8; give such a key with --hex and such a value with --file, or see etcdscope ctl --help`,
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
    return printInformation(await helpText(command, topic ?? operands[0], io), io);
  }
  const runInstead = (meant: readonly string[], own = io) => runCommandLine(meant, own);
  const invocation = { name: command.name, operands, flags, repeated, rest, io, runInstead };
  if ('isTTY' in io.stderr && io.stderr.isTTY === true && etcdctlNames.has(command.name)) {
    await (await import('../commands/aliases/difference-note.js')).noteDifferences(command.name, invocation);
  }
  const running = runWithReplanning(command, invocation);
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
  const { commandHelp, narrowToAction, programHelp } = await import('../commands/program/help.js');
  return command.name === ''
    ? programHelp(await loadCommands(), command, topic, stdout.columns)
    : commandHelp(narrowToAction(command, topic), stdout.columns);
}

/** Prints an error as one sentence on stderr. @returns the exit code */
async function reportError(error: unknown, io: CommandIo): Promise<number> {
  const { reason } = io.signal;
  if (reason instanceof Stopped) {
    debugLog?.event('stopped', { reason: reason.message });
    debugLog?.error('error', error);
    await writeHint(io, `etcdscope: ${reason.message}\n`).catch(() => undefined);
    return reason.exitCode;
  }
  const message = explainError(error);
  await writeHint(io, `etcdscope: ${message}\n`).catch(() => undefined);
  return error instanceof UsageError ? usageExitCode : failureExitCode;
}
