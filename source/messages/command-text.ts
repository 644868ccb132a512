/** Turns a command into a line for the caller's shell. */

import { shellWord } from '../../node-core/shared/shell-word.js';
import { addSudo } from '../base/sudo/add-sudo.js';
import { safeText } from '../base/text/safe-text.js';
import { findUrlHost, isLoopback, isWildcard } from '../host/network/address-syntax.js';
import { type CommandFlags, endpointPlaceholder, noCommandFlags } from './command-flags.js';
import type { EtcdscopeCommand, TypedCommand } from './typed-command.js';

/** The command as one line for the caller's shell. */
export function commandText(command: TypedCommand, flags: CommandFlags): string {
  if (flags.programAsRoot !== undefined && isRepairHere(command)) {
    const line = formatForRoot(command, { ...expandContext(flags), unset: [] });
    return flags.programAsRoot + line.slice('etcdscope'.length);
  }
  const sudo = flags.sudo ?? (isTypedOnHost(command) ? flags.hostSudo : undefined);
  return addSudo(formatForRoot(command, { ...flags, sudo }), sudo);
}

/** root does not have the contexts of a caller who has not used sudo. */
const expandContext = (flags: CommandFlags): CommandFlags => ({
  ...flags,
  etcdscope: flags.etcdscope.flatMap(
    (word) => (word.startsWith('--context=') && flags.contextValues) || word,
  ),
});

/** The command for a root shell, such as a line of a script that gets its `sudo` as a whole. */
export function formatForRoot(command: TypedCommand, flags = noCommandFlags): string {
  switch (command.program) {
    case 'etcdscope':
      return etcdscopeText(command, flags);
    case 'host':
      return formatCommandLine(command.words);
    case 'shell':
      return safeText(command.words.join(' '));
    case 'etcdctl':
      return etcdctlText(command, flags);
  }
}

function etcdscopeText(command: EtcdscopeCommand, flags: CommandFlags): string {
  const connection = listTargetFlags(command, flags);
  // sudo drops the variables by itself.
  const unset = command.target === 'examined' && flags.sudo === undefined ? (flags.unset ?? []) : [];
  const isNamed = connection.some((word) => /^--(?:endpoints|context|discovery-srv)=/u.test(word));
  const names = unset.filter((name) => !(isNamed && /_(?:ENDPOINTS|DISCOVERY_SRV)$/u.test(name)));
  const start = names.length === 0 ? [] : ['env', ...names.flatMap((name) => ['-u', name])];
  // The commands for a mounted host's member are typed on that host.
  const assignments =
    command.target === 'examined' && !isTypedOnHost(command) && !isRepairHere(command)
      ? (flags.assignments ?? [])
      : [];
  // Everything after `--` is an operand.
  const end = command.words.includes('--') ? command.words.indexOf('--') : command.words.length;
  const words = command.words.toSpliced(end, 0, ...connection);
  return [...assignments, formatCommandLine([...start, 'etcdscope', ...words])].join(' ');
}

/** The commands that read or replace the files of a member. */
const memberCommands = ['recover', 'rescue', 'rejoin'];

/** True for the commands that use the programs or files of a host, and so need its sudo. */
const isTypedOnHost = (command: TypedCommand): boolean =>
  command.program === 'etcdscope'
    ? command.target === 'this-host' ||
      command.target === 'other-host' ||
      memberCommands.includes(command.words[0] ?? '')
    : command.program !== 'etcdctl';

const isRepairHere = (command: TypedCommand): boolean =>
  command.program === 'etcdscope' && command.target !== 'other-host' && command.words[0] === 'repair';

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
  'tail',
  'timeline',
  'top',
  'triage',
  'undelete',
  'watch',
];

const isDecrypting = ([name = '', action]: readonly string[]): boolean =>
  name.startsWith('-') || decryptingCommands.includes(name) || (name === 'snapshot' && action === 'drill');

/** The commands that read a snapshot with `--file`. In `put`, that flag names a value. */
const fileCommand =
  /^(?:$|-|(?:damaged|diff|du|export|get|history|kube(?! watch| logs)|search|snapshot save|tail|timeline|top|tree|undelete|watch)\b)/u;

/** A file does not say where its cluster is. Without a placeholder, the command would go to the default address. */
function replaceFile(connection: readonly string[]): readonly string[] {
  if (!connection.some((word) => word.startsWith('--file='))) {
    return connection;
  }
  const ofCluster = connection.filter((word) => !/^--(?:file|identity|backups)=/u.test(word));
  const isNamed = ofCluster.some((word) => /^--(?:endpoints|context)=/u.test(word));
  return isNamed ? ofCluster : [`--endpoints=${endpointPlaceholder}`, ...ofCluster];
}

function listTargetFlags(
  { target, words, endpoints }: EtcdscopeCommand,
  flags: CommandFlags,
): readonly string[] {
  if (target === 'none') {
    return [];
  }
  const hasUser = words.some((word) => word.startsWith('--user'));
  if (
    target === 'other-host' ||
    (target === 'this-host' && (!flags.isAmongSeveral || namesDirectory(words)))
  ) {
    return hasUser ? [] : (flags.login ?? []);
  }
  const connection = selectByDirectory(words, flags) ?? etcdscopeFlags(endpoints, flags);
  if (target === 'this-host' && hasUser) {
    return connection.filter((word) => !/^--(?:user|password-file)=/u.test(word));
  }
  const readsSameFile = fileCommand.test(words.join(' ')) && !words.includes('--file');
  return [
    ...(readsSameFile ? connection : replaceFile(connection)),
    ...(isDecrypting(words) ? (flags.keyring ?? []) : []),
    ...(memberCommands.includes(words[0] ?? '') ? listMissingLogin([...words, ...connection], flags) : []),
  ];
}

const namesDirectory = (words: readonly string[]): boolean =>
  words.some((word) => word.startsWith('--data-dir'));

/** Undefined unless the cluster has no address, and the command can find it by a member's data directory. */
function selectByDirectory(
  words: readonly string[],
  { withoutAddress }: CommandFlags,
): readonly string[] | undefined {
  if (
    withoutAddress?.dataDirectory === undefined ||
    !['repair', 'rescue', 'rejoin'].includes(words[0] ?? '')
  ) {
    return undefined;
  }
  const { dataDirectory, flags } = withoutAddress;
  return namesDirectory(words) ? flags : ['--data-dir', dataDirectory, ...flags];
}

/** A command that needs root may get a sudo, which drops the variables and the current context of this shell. */
function listMissingLogin(words: readonly string[], { login = [] }: CommandFlags): readonly string[] {
  return words.some((word) => /^--(?:user|context)\b/u.test(word))
    ? []
    : login.filter((word) => !words.includes(word));
}

function etcdscopeFlags(endpoints: readonly string[] | undefined, flags: CommandFlags): readonly string[] {
  const { etcdscope, withoutEndpoints, reachedUrls } = flags;
  if (endpoints === undefined) {
    return etcdscope;
  }
  const named = `--endpoints=${joinReached(endpoints, flags)}`;
  const reached = reachedUrls?.get(endpoints.join(','));
  if (reached === undefined) {
    return [named, ...withoutEndpoints];
  }
  // The server name of the session belongs to another member.
  return [
    named,
    ...withoutEndpoints.filter((word) => !word.startsWith('--tls-server-name=')),
    ...(reached.serverName === undefined ? [] : [`--tls-server-name=${reached.serverName}`]),
  ];
}

/** If the cluster has no address, a port of this host belongs to another server. */
function joinReached(endpoints: readonly string[], { reachedUrls, withoutAddress }: CommandFlags): string {
  const urls = endpoints.map((url) => reachedUrls?.get(url)?.url ?? url);
  const isOnHost = urls.map(findUrlHost).some((host) => isLoopback(host) || isWildcard(host));
  return withoutAddress && isOnHost ? endpointPlaceholder : urls.join(',');
}

const formatCommandLine = (words: readonly string[]): string =>
  words.map((word) => shellWord(safeText(word))).join(' ');

function etcdctlText(
  { words, settings, input }: Extract<TypedCommand, { program: 'etcdctl' }>,
  flags: CommandFlags,
): string {
  const { etcdctl, variables, isLoginInVariable } = flags;
  const assignments: string[] = [];
  const given: string[] = [];
  const own = settings?.['endpoints'];
  const reached = own === undefined ? {} : { endpoints: joinReached(own.split(','), flags) };
  for (const [name, value] of Object.entries({ ...etcdctl, ...settings, ...reached })) {
    const variable = variableName(name);
    if (!variables.includes(variable)) {
      given.push(`--${name}=${value}`);
    } else if (name !== 'user' || !isLoginInVariable) {
      assignments.push(`${variable}=${shellWord(safeText(value))}`);
    }
  }
  const line = [...assignments, formatCommandLine(['etcdctl', ...given, ...words])].join(' ');
  return input === undefined
    ? line
    : `${formatCommandLine(['printf', String.raw`%s\n`, ...input])} | ${line}`;
}

export const variableName = (flag: string): string => `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`;
