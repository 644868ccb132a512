/** `--debug FILE` is read before the rest of the command line, so that the log also covers parsing it. */

import { realpathSync } from 'node:fs';
import { errorCode } from '../../node-core/shared/disk-error.js';
import { isDefect } from '../../node-core/shared/expected-error.js';
import { currentRun } from '../base/current-run.js';
import { type DebugFields, setDebugLog } from '../base/debug/debug-log.js';
import { safeText } from '../base/text/safe-text.js';
import { etcdctlNames } from './aliases/global-flags.js';
import { guesses } from './aliases/guesses.js';
import { findCommand } from './registry.js';
import {
  type Command,
  type CommandIo,
  type FlagSpec,
  type Invocation,
  UsageError,
} from './shared/command.js';
import { write } from './shared/output/write.js';

const variable = 'ETCDSCOPE_DEBUG';
const stderrPath = '/dev/stderr';

/** The `--debug` of etcd and etcdctl is a switch, so these are not meant as file names. */
const switchValue = /^(?:true|false|[01])$/iu;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'its directory does not exist',
  EACCES: 'permission denied',
  EPERM: 'it belongs to another user',
  EISDIR: 'it is a directory',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
};

/**
 * Starts the debug log if the flag or the variable asks for it. A variable that cannot be used only gives a
 * warning, so that a forgotten variable never blocks a repair.
 * @returns the arguments without the flag
 * @throws UsageError if the file of the flag cannot be written
 */
export async function startDebugLog(argv: readonly string[], io: CommandIo): Promise<readonly string[]> {
  const { file, rest } = takeFlag(argv);
  const path = file ?? io.env[variable] ?? '';
  if (path === '') {
    return rest;
  }
  const problem = switchValue.test(path) ? 'it is not a file name' : await openLog(path);
  if (problem === undefined) {
    return rest;
  }
  const sentence = `the debug log ${safeText(path)} cannot be written (${problem})`;
  if (file !== undefined && file !== stderrPath) {
    throw new UsageError(`${sentence}; give --debug another file`);
  }
  await write(io.stderr, `etcdscope: ${sentence}; continuing without it, set ${variable} to another file\n`);
  return rest;
}

/** Without a file, `--debug` is the switch of etcdctl's commands, and logs to stderr. Other commands refuse it. */
function takeFlag(argv: readonly string[]): { readonly file?: string; readonly rest: readonly string[] } {
  const at = argv.findIndex((argument) => /^--(?:$|debug$|debug=)/u.test(argument));
  const [flag = '--', next = ''] = at === -1 ? [] : argv.slice(at);
  const isJoined = flag.includes('=');
  const file = isJoined ? flag.slice('--debug='.length) : next;
  if (flag === '--' || (isJoined && (file === '' || file.startsWith('-')))) {
    return { rest: argv };
  }
  const isCommand = (argument: string): boolean =>
    findCommand(argument) !== undefined || guesses.has(argument);
  const isBeforeCommand =
    isCommand(next) && !argv.slice(0, at).some(isCommand) && !isCommand(argv[at + 2] ?? '');
  const isSwitch = isJoined ? switchValue.test(file) : file === '' || file.startsWith('-') || isBeforeCommand;
  if (isSwitch && etcdctlNames.has(argv.find(isCommand) ?? '')) {
    return { file: isJoined && /^[f0]/iu.test(file) ? '' : stderrPath, rest: argv.toSpliced(at, 1) };
  }
  if (file === '' || file.startsWith('-') || (!isJoined && isBeforeCommand)) {
    return { rest: argv };
  }
  return { file, rest: argv.toSpliced(at, isJoined ? 1 : 2) };
}

/** @returns why the log cannot be written, if it cannot */
async function openLog(path: string): Promise<string | undefined> {
  const { FileLog } = await import('../base/debug/file-log.js');
  const { guardPath, WriteError } = await import('../etcd/files/write-guard.js');
  try {
    const { requireGrowth } = await guardPath(path, { followsLink: true });
    requireGrowth(0, 0);
    const log = new FileLog(path, { requireGrowth });
    setDebugLog(log);
    Error.stackTraceLimit = 50;
    process.once('exit', (code) => log.event('exit', { code }));
    // Members and file servers that this process starts append to the same file. They do not share this
    // process's `/dev/stderr`.
    currentRun().environment[variable] = log.isRegularFile ? realpathSync(path) : '';
    return undefined;
  } catch (error) {
    if (!(error instanceof Error) || isDefect(error)) {
      throw error;
    }
    if (error instanceof WriteError) {
      return error.reason;
    }
    const code = errorCode(error);
    return code === undefined ? error.message : (reasons[code] ?? code);
  }
}

/** Describes a command line for the log. Operands and free-form values may be secrets, so they are left out. */
export function describeCommandLine(
  command: Command,
  specs: readonly FlagSpec[],
  { operands, flags }: Pick<Invocation, 'operands' | 'flags'>,
): DebugFields {
  const actions: readonly string[] = command.operands.match(/\b[a-z][a-z-]*/gu) ?? [];
  const given = specs
    .filter(({ name }) => flags.has(name))
    .map(({ name, choices }) => (choices === undefined ? `--${name}` : `--${name}=${flags.get(name)}`));
  return {
    name: command.name === '' ? 'inspector' : command.name,
    action: actions.find((action) => action === operands[0]),
    operands: operands.length,
    flags: given.length === 0 ? undefined : given.join(' '),
  };
}
