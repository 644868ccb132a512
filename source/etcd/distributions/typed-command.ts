/** The commands that findings suggest, before the flags of the connection are added. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { addSudo, type Sudo } from '../../base/sudo/add-sudo.js';
import { addSudoInText, addSudoToScript } from '../../base/sudo/embedded-commands.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { HostLog } from '../../host/logs/log-source.js';
import { addLogin, addLoginInText } from './keep-login.js';

/** A program and its arguments, which need no shell. */
export interface HostCommand {
  readonly program: 'host';
  readonly words: readonly string[];
}

export interface EtcdscopeCommand {
  readonly program: 'etcdscope';
  readonly words: readonly string[];
  /** Endpoints for this command alone, in place of the session's endpoints. */
  readonly endpoints?: readonly string[];
}

/** A command for the operator to type. `commandText` adds the flags that lead to the cluster. */
export type TypedCommand = ProgramCommand & {
  /** Set if it prints a log: of this host, of the finding's pod, or of another host. */
  readonly log?: HostLog | 'of-object' | 'elsewhere';
};

type ProgramCommand =
  | EtcdscopeCommand
  | {
      readonly program: 'etcdctl';
      readonly words: readonly string[];
      /** Flags of etcdctl for this command alone, such as the `endpoints` of one member. */
      readonly settings?: Readonly<Record<string, string>>;
      /** The lines that etcdctl reads from its standard input. */
      readonly input?: readonly string[];
    }
  /** Any other program. The finding says on which host to type it. */
  | HostCommand
  /** A command with patterns that the shell has to read. The words must hold no text from a cluster. */
  | { readonly program: 'shell'; readonly words: readonly string[] };

/**
 * The flags with which a command reaches the cluster of this session, from the shell that started etcdscope.
 */
export interface CommandFlags {
  /** Flags for etcdscope. Empty when it finds the cluster by itself. */
  readonly etcdscope: readonly string[];
  /** The same flags without `--endpoints`, for a command that has endpoints of its own. */
  readonly withoutEndpoints: readonly string[];
  /** Further flags that name the cluster, if it comes from the current context, a variable or this host's files. */
  readonly implied?: readonly string[];
  /** The flags that say who the user is, without a password. Commands for other hosts get only these. */
  readonly login?: readonly string[];
  /** `--encryption-provider-config` or `--token-file`, for the commands that decrypt. */
  readonly keyring?: readonly string[];
  /** Flags for etcdctl by name. They are complete, because etcdctl finds no cluster by itself. */
  readonly etcdctl: Readonly<Record<string, string>>;
  /**
   * ETCDCTL_* variables that the shell exports. etcdctl refuses to run when a flag repeats such a variable.
   */
  readonly exported: Readonly<Record<string, string>>;
  /** Set if that shell belongs to a user who called through sudo. */
  readonly sudo?: Sudo | undefined;
}

export const noCommandFlags: CommandFlags = {
  etcdscope: [],
  withoutEndpoints: [],
  etcdctl: {},
  exported: {},
};

/** For a command that is typed later, such as an undo: by then, the same shell may lead to another cluster. */
export const pinCluster = ({ implied = [], ...flags }: CommandFlags): CommandFlags => ({
  ...flags,
  etcdscope: [...implied, ...flags.etcdscope],
});

export const etcdscopeCommand = (...words: readonly string[]): EtcdscopeCommand => ({
  program: 'etcdscope',
  words,
});

/** Returns a command whose first operands are keys. They are hexadecimal if one of them cannot be typed. */
export function createKeysCommand(
  name: string,
  keys: readonly ByteString[],
  ...rest: readonly string[]
): EtcdscopeCommand {
  const texts = keys.map((key) => Buffer.from(key, 'latin1').toString());
  const isTyped = keys.every((key, index) => keyText(toBytes(key)) === texts[index] && !key.startsWith('-'));
  return isTyped
    ? etcdscopeCommand(name, ...texts, ...rest)
    : etcdscopeCommand(
        name,
        ...keys.map((key) => Buffer.from(key, 'latin1').toString('hex')),
        ...rest,
        '--hex',
      );
}

export const shellCommand = (...words: readonly string[]): TypedCommand => ({ program: 'shell', words });

export const hostCommand = (...words: readonly string[]): HostCommand => ({ program: 'host', words });

/** A command that runs only when a test fails, so that it can be typed twice. */
export function commandUnless(test: readonly string[], command: readonly string[]): TypedCommand {
  const quote = (words: readonly string[]) => words.map((word) => shellWord(safeText(word)));
  return shellCommand(...quote(test), '||', ...quote(command));
}

/** A repair works on this host's own cluster, so it gets only the session's login. */
export const repairCommand = hostCommand('etcdscope', 'repair');

export const isRepairCommand = ({ words }: TypedCommand): boolean =>
  words.join() === repairCommand.words.join();

/** The command as one line for the caller's shell. Safe text. */
export function commandText(command: TypedCommand, flags: CommandFlags): string {
  const line = formatForRoot(command, flags);
  // The session's flags and this shell already give an `EtcdscopeCommand` its login.
  return addSudo(command.program === 'etcdscope' ? line : addLogin(line, flags.login), flags.sudo);
}

/** Gives the commands within a sentence the caller's login and sudo. */
export const adaptText = (text: string, { login, sudo }: CommandFlags): string =>
  addSudoInText(addLoginInText(text, login), sudo);

/** Gives commands and `#` comments the caller's login and sudo. */
export const adaptScript = (lines: readonly string[], { login, sudo }: CommandFlags): readonly string[] =>
  addSudoToScript(
    lines.map((line) => (line.startsWith('#') ? addLoginInText : addLogin)(line, login)),
    sudo,
  );

/** The command for a root shell, such as a line of a script that gets its `sudo` as a whole. Safe text. */
export function formatForRoot(command: TypedCommand, flags = noCommandFlags): string {
  switch (command.program) {
    case 'etcdscope':
      return formatCommandLine([
        'etcdscope',
        ...command.words,
        ...etcdscopeFlags(command.endpoints, flags),
        ...(isDecrypting(command.words) ? (flags.keyring ?? []) : []),
      ]);
    case 'host':
      return formatCommandLine(command.words);
    case 'shell':
      return safeText(command.words.join(' '));
    case 'etcdctl':
      return etcdctlText(command, flags);
  }
}

/** The commands that take the flags of the keyring. The first is the inspector. */
const decryptingCommands = [
  '',
  'damaged',
  'diff',
  'get',
  'history',
  'kube',
  'open',
  'search',
  'timeline',
  'top',
  'triage',
  'undelete',
  'watch',
];

const isDecrypting = ([name = '', action]: readonly string[]): boolean =>
  name.startsWith('-') || decryptingCommands.includes(name) || (name === 'snapshot' && action === 'drill');

function etcdscopeFlags(
  endpoints: readonly string[] | undefined,
  { etcdscope, withoutEndpoints }: CommandFlags,
): readonly string[] {
  return endpoints === undefined ? etcdscope : [`--endpoints=${endpoints.join(',')}`, ...withoutEndpoints];
}

const formatCommandLine = (words: readonly string[]): string =>
  words.map((word) => shellWord(safeText(word))).join(' ');

function etcdctlText(
  { words, settings, input }: Extract<TypedCommand, { program: 'etcdctl' }>,
  { etcdctl, exported, sudo }: CommandFlags,
): string {
  const assignments: string[] = [];
  const given: string[] = [];
  for (const [name, value] of Object.entries({ ...etcdctl, ...settings })) {
    const variable = variableName(name);
    const now = exported[variable];
    if (now === undefined) {
      given.push(`--${name}=${value}`);
    } else if (now !== value || sudo !== undefined) {
      assignments.push(`${variable}=${shellWord(safeText(value))}`);
    }
  }
  const line = [...assignments, formatCommandLine(['etcdctl', ...given, ...words])].join(' ');
  return input === undefined
    ? line
    : `${formatCommandLine(['printf', String.raw`%s\n`, ...input])} | ${line}`;
}

const variableName = (flag: string): string => `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`;
