/** Adds the connection to the commands that findings and plans suggest. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import { stripUrls } from '../../base/credentials/urls.js';
import { userHome } from '../../base/files/user-home.js';
import { safeText } from '../../base/text/safe-text.js';
import { contextsPath } from '../../etcd/connect/contexts/contexts-file.js';
import {
  type ConnectionDefaults,
  type ConnectionFlagName,
  type Environment,
  findSetting,
  ofCluster,
  removeOverruled,
} from '../../etcd/connect/flags.js';
import type { Resolved } from '../../etcd/connect/resolve-connection.js';
import { findSudo } from '../../local/find-sudo.js';
import {
  type CommandFlags,
  endpointPlaceholder,
  noCommandFlags,
  pinCluster,
} from '../../messages/command-flags.js';
import { variableName } from '../../messages/command-text.js';
import type { FlagValues } from './command.js';
import { findDiscovery } from './discover-endpoints.js';
import { fileFlag, identityFlag } from './file-flag.js';
import { formatFileFlags, formatKeyringFlags } from './keyring-flags.js';

/** The settings that a connection was made from. */
export interface ConnectionOrigin {
  readonly flags: FlagValues;
  /** All variables of the shell. */
  readonly shell: Environment;
  /** The variables that count for this connection. */
  readonly env: Environment;
  /** Values from a saved context, or from this host's files. */
  readonly defaults: ConnectionDefaults | undefined;
  /** The saved context that `defaults` come from. */
  readonly contextName?: string | undefined;
}

/** Passwords are left out, because etcdscope and etcdctl ask for them. */
const ofEtcdscope: readonly ConnectionFlagName[] = [...ofCluster, 'tls-server-name', 'password-file'];

/** True for the flags that `givenCommandFlags` repeats, or leaves out as secret. */
export const isConnectionFlag = (name: string): boolean =>
  [...ofEtcdscope, 'context', 'password'].includes(name) || name.includes('discovery');

/** The flags that a command needs to reach the same cluster. They also repeat the values of variables. */
export function commandFlagsOf(origin: ConnectionOrigin): CommandFlags {
  const { flags, shell } = origin;
  const context = flags.get('context');
  const sudo = findSudo(shell);
  const login = formatLogin(origin);
  const given = [
    ...(typeof context === 'string' ? [`--context=${context}`] : []),
    ...formatFlags(origin, (name) => isGiven(origin, name)),
  ];
  const ignored = listIgnored(origin);
  // `--context` ignores these variables again.
  const complete = context !== undefined && ignored.length > 0 ? given : formatFlags(origin);
  const unset = context === undefined ? ignored.map(variableName) : [];
  const ofDefaults = formatFlags(origin, (name) => !isGiven(origin, name));
  const isOfContext = origin.contextName !== undefined;
  const currentContext = isOfContext && context === undefined ? nameCurrentContext(origin, ofDefaults) : [];
  return {
    ...(login.length > 0 && { login }),
    etcdscope: [...currentContext, ...given],
    implied: context === undefined && !isOfContext ? ofDefaults : [],
    ...(isOfContext && { currentContext, contextValues: ofDefaults }),
    withoutEndpoints: complete.filter((word) => !word.startsWith('--endpoints=')),
    ...formatKeyringFlags(flags),
    etcdctl: formatEtcdctlFlags(origin),
    variables: Object.keys(shell).filter((name) => name.startsWith('ETCDCTL_') && shell[name] !== undefined),
    ...(isLoginInVariable(origin) && { isLoginInVariable: true }),
    ...(unset.length > 0 && { unset }),
    ...(sudo && { sudo }),
  };
}

const isGiven = ({ flags, env }: ConnectionOrigin, name: ConnectionFlagName): boolean =>
  findSetting(name, flags, env) !== undefined;

/** The settings whose variable is set in the shell, but does not count for this connection. */
const listIgnored = ({ shell, env }: ConnectionOrigin): readonly string[] =>
  [...ofCluster, 'password', 'discovery-srv'].filter(
    (name) => shell[variableName(name)] && !env[variableName(name)],
  );

/** The name alone would hide the password of the variable. The next sudo drops that variable in any case. */
function isLoginInVariable({ flags, env, shell }: ConnectionOrigin): boolean {
  const user = findSetting('user', flags, env);
  return user?.level === 'environment' && user.value.includes(':') && findSudo(shell) === undefined;
}

function formatEtcdctlFlags(origin: ConnectionOrigin): CommandFlags['etcdctl'] {
  const values = ofCluster.flatMap((name) => {
    const value = findFlagValue(origin, name);
    return value === undefined ? [] : [[name, withoutPassword(name, value)]];
  });
  // etcdctl prefers SRV records to its endpoints.
  const overriding =
    origin.shell['ETCDCTL_DISCOVERY_SRV'] && findFlagValue(origin, 'endpoints') ? ['discovery-srv'] : [];
  // An empty value stops etcdctl from using the variable.
  return Object.fromEntries([
    ...[...listIgnored(origin), ...overriding].map((name) => [name, '']),
    ...values,
  ]);
}

function nameCurrentContext(origin: ConnectionOrigin, values: readonly string[]): readonly string[] {
  // Unlike the current context, `--context` ignores the variables that hold a password.
  const needsVariable = isLoginInVariable(origin) || Boolean(origin.env['ETCDCTL_PASSWORD']);
  return needsVariable ? values : [`--context=${origin.contextName}`];
}

/**
 * A certificate is the login if it replaces the certificate that this host's files offer. Next to `--endpoints` it is needed
 * for TLS in any case, and another host has its own.
 */
function formatLogin(origin: ConnectionOrigin): readonly string[] {
  // Another host has neither the variables nor the contexts of this shell.
  if (findFlagValue(origin, 'user') !== undefined) {
    return (['user', 'password-file'] as const).flatMap((name) =>
      formatFlag(name, findFlagValue(origin, name)),
    );
  }
  return isGiven(origin, 'endpoints')
    ? []
    : formatFlags(origin, (name) => (name === 'cert' || name === 'key') && isGiven(origin, name));
}

/** Takes the cluster or file from the command line and the variables, before they are checked and resolved. */
export function givenCommandFlags(command: string, flags: FlagValues, shell: Environment): CommandFlags {
  const given = commandFlagsOf({ flags, shell, env: chooseVariables(flags, shell), defaults: undefined });
  const discovery = Object.entries(findDiscovery(flags, shell)).map(([name, value]) => `--${name}=${value}`);
  const namesCluster = (['endpoints', 'context', 'discovery-srv'] as const).some((name) => flags.has(name));
  // These commands take only values from their file.
  const isOfFile = flags.has(fileFlag.name) && !namesCluster && command !== 'put' && command !== 'undelete';
  return {
    ...given,
    etcdscope: isOfFile
      ? [`--file=${flags.get(fileFlag.name)}`, ...formatFileFlags([identityFlag], flags)]
      : [...given.etcdscope, ...discovery].map((word) => stripUrls(word)),
  };
}

function chooseVariables(flags: FlagValues, shell: Environment): Environment {
  if (flags.has('context')) {
    return {};
  }
  return flags.has('discovery-srv') ? { ...shell, ETCDCTL_ENDPOINTS: undefined } : shell;
}

/** Repeats the variable that led to the saved context, or to the files of a mounted host. */
export function findAssignments(
  { source, defaults }: Pick<Resolved, 'source' | 'defaults'>,
  env: Environment,
): Pick<CommandFlags, 'assignments' | 'sudo'> {
  const assign = (name: string) => `${name}=${shellWord(safeText(env[name] ?? ''))}`;
  const sudo = findSudo(env);
  if (!source.startsWith('context')) {
    const isMounted = defaults !== undefined && source !== 'loopback' && Boolean(env['ETCDSCOPE_ROOT']);
    // The words of sudo have this variable already.
    return isMounted && sudo === undefined ? { assignments: [assign('ETCDSCOPE_ROOT')] } : {};
  }
  const home = userHome();
  if (contextsPath(env, home) === contextsPath({}, home)) {
    return {};
  }
  const word = assign('XDG_CONFIG_HOME');
  return sudo ? { sudo: { ...sudo, etcdscope: `${word} ${sudo.etcdscope}` } } : { assignments: [word] };
}

/** For a command that has no connection. */
export const unconnectedFlags = (shell: Environment): CommandFlags => ({
  ...noCommandFlags,
  sudo: findSudo(shell),
});

/** Returns all flags, for a cluster that the current command line does not lead to. */
export function fullCommandFlags(origin: ConnectionOrigin): CommandFlags {
  return { ...commandFlagsOf(origin), etcdscope: formatFlags(origin), implied: [] };
}

/** Returns the flags for the same cluster, after the operator has logged in as this user. */
export const replaceUser = (flags: CommandFlags, user: string): CommandFlags =>
  replaceLogin(flags, user, formatFlag('user', user));

/** Returns the flags with other endpoints, wherever they name endpoints. */
export function replaceEndpoints(flags: CommandFlags, urls: readonly string[]): CommandFlags {
  const endpoints = urls.join(',');
  const replace = (words: readonly string[] = []) =>
    words.map((word) => (word.startsWith('--endpoints=') ? `--endpoints=${endpoints}` : word));
  return {
    ...flags,
    etcdscope: replace(flags.etcdscope),
    implied: replace(flags.implied),
    etcdctl: { ...flags.etcdctl, endpoints },
  };
}

/** Returns the flags for a local cluster that a command without flags would not open. */
export function nameChosenCluster(
  flags: CommandFlags,
  { typedEndpoints, ownMember }: Pick<Resolved, 'typedEndpoints' | 'ownMember'>,
): CommandFlags {
  const pin = (each: CommandFlags): CommandFlags => ({
    ...pinCluster(each),
    implied: [],
    isAmongSeveral: true,
  });
  if (typedEndpoints === undefined) {
    return pin(flags);
  }
  if (typedEndpoints.length > 0) {
    // The server name belongs to the chosen member, and these endpoints lead to the other members.
    const implied = flags.implied?.filter((word) => !word.startsWith('--tls-server-name=')) ?? [];
    return pin(replaceEndpoints({ ...flags, implied }, typedEndpoints));
  }
  return {
    ...pin(replaceEndpoints(flags, [endpointPlaceholder])),
    withoutAddress: { dataDirectory: ownMember?.dataDirectory, flags: flags.etcdscope },
  };
}

/** Returns the flags with the user of another connection, which must lead to the same cluster. */
export function adoptUser(flags: CommandFlags, { etcdctl, login = [] }: CommandFlags): CommandFlags {
  if (!etcdctl['user'] || login.length === 0) {
    return flags;
  }
  // The password of that user may be in these variables.
  const unset = flags.unset?.filter((name) => name !== 'ETCDCTL_USER' && name !== 'ETCDCTL_PASSWORD');
  return replaceLogin({ ...flags, ...(unset && { unset }) }, etcdctl['user'], login);
}

function replaceLogin(flags: CommandFlags, user: string, login: readonly string[]): CommandFlags {
  const dropLogin = (words: readonly string[] = []) =>
    words.filter((word) => !/^--(user|password-file)=/u.test(word));
  return {
    ...flags,
    login,
    isLoginInVariable: false,
    etcdscope: [...dropLogin(flags.etcdscope), ...login],
    implied: dropLogin(flags.implied),
    withoutEndpoints: [...dropLogin(flags.withoutEndpoints), ...login],
    etcdctl: { ...flags.etcdctl, user: withoutPassword('user', user) },
  };
}

function formatFlags(
  origin: ConnectionOrigin,
  isWanted: (name: ConnectionFlagName) => boolean = () => true,
): readonly string[] {
  return ofEtcdscope
    .filter((name) => isWanted(name) && !(name === 'user' && isLoginInVariable(origin)))
    .flatMap((name) => formatFlag(name, findFlagValue(origin, name)));
}

function formatFlag(name: ConnectionFlagName, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [`--${name}=${withoutPassword(name, value)}`];
}

function findFlagValue(
  { flags, env, defaults }: ConnectionOrigin,
  name: ConnectionFlagName,
): string | undefined {
  const below = defaults && removeOverruled(defaults, flags, env);
  return findSetting(name, flags, env)?.value ?? below?.values.get(name);
}

/** `--user NAME:PASSWORD` may hold both. */
function withoutPassword(name: ConnectionFlagName, value: string): string {
  return name === 'user' ? value.replace(/:.*$/su, '') : value;
}
