/** Adds the connection to the commands that findings and plans suggest. */

import { maskUrls } from '../../base/text/mask-secrets.js';
import {
  type ConnectionDefaults,
  type ConnectionFlagName,
  connectionFlags,
  type Environment,
  findSetting,
  removeOverruled,
} from '../../etcd/connect/flags.js';
import { findSudo } from '../../local/find-sudo.js';
import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import type { FlagValues } from './command.js';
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

/**
 * The flags that name the cluster and the user. Passwords are left out, because both programs ask for them.
 */
const ofEtcdctl: readonly ConnectionFlagName[] = [
  'endpoints',
  'cacert',
  'cert',
  'key',
  'insecure-skip-tls-verify',
  'insecure-transport',
  'user',
];
const ofEtcdscope: readonly ConnectionFlagName[] = [...ofEtcdctl, 'tls-server-name', 'password-file'];

/** The flags that a command needs to reach the same cluster, when it is typed in the same shell. */
export function commandFlagsOf(origin: ConnectionOrigin): CommandFlags {
  const { flags, shell } = origin;
  const context = flags.get('context');
  const sudo = findSudo(shell);
  // The next sudo drops the variables that this one was given.
  const findGiven = (name: ConnectionFlagName) =>
    flags.get(name) ?? (sudo && findSetting(name, flags, origin.env)?.value);
  const login = formatLogin(origin, findGiven);
  return {
    ...(login.length > 0 && { login }),
    etcdscope: [
      ...(typeof context === 'string' ? [`--context=${context}`] : []),
      ...ofEtcdscope.flatMap((name) => formatFlag(name, findGiven(name))),
    ],
    implied: context === undefined ? formatImplied(origin, findGiven) : [],
    withoutEndpoints: formatFlags(origin).filter((word) => !word.startsWith('--endpoints=')),
    ...formatKeyringFlags(flags),
    etcdctl: Object.fromEntries(
      ofEtcdctl.flatMap((name) => {
        // The empty value stops etcdctl from using an exported variable that this connection ignores.
        const value = findFlagValue(origin, name) ?? (findSetting(name, new Map(), shell) && '');
        return value === undefined ? [] : [[name, withoutPassword(name, value)]];
      }),
    ),
    exported: exportedVariables(shell),
    ...(sudo && { sudo }),
  };
}

function formatImplied(
  origin: ConnectionOrigin,
  findGiven: (name: ConnectionFlagName) => unknown,
): readonly string[] {
  const isExported = (name: ConnectionFlagName) => findSetting(name, new Map(), origin.env) !== undefined;
  // Unlike the current context, `--context` ignores these variables.
  if (origin.contextName !== undefined && !ofEtcdctl.some(isExported) && !isExported('password')) {
    return [`--context=${origin.contextName}`];
  }
  // An exported login stays in its variable, which may hold the password too.
  return ofEtcdscope
    .filter((name) => findGiven(name) === undefined && !(name === 'user' && isExported(name)))
    .flatMap((name) => formatFlag(name, findFlagValue(origin, name)));
}

/**
 * A certificate is the login if it replaces the certificate that this host's files offer. Next to `--endpoints` it is needed
 * for TLS in any case, and another host has its own.
 */
function formatLogin(
  origin: ConnectionOrigin,
  findGiven: (name: ConnectionFlagName) => string | boolean | undefined,
): readonly string[] {
  // Another host has neither the variables nor the contexts of this shell.
  if (findFlagValue(origin, 'user') !== undefined) {
    return (['user', 'password-file'] as const).flatMap((name) =>
      formatFlag(name, findFlagValue(origin, name)),
    );
  }
  return findGiven('endpoints') === undefined
    ? (['cert', 'key'] as const).flatMap((name) => formatFlag(name, findGiven(name)))
    : [];
}

/** Takes the cluster or file from the command line and the variables, before they are checked and resolved. */
export function givenCommandFlags(command: string, flags: FlagValues, shell: Environment): CommandFlags {
  const given = commandFlagsOf({ flags, shell, env: flags.has('context') ? {} : shell, defaults: undefined });
  const discovery = discoveryFlags.flatMap((name) => (flags.has(name) ? `--${name}=${flags.get(name)}` : []));
  const namesCluster = flags.has('endpoints') || flags.has('context') || discovery.length > 0;
  // These commands take only values from their file.
  const isOfFile = flags.has(fileFlag.name) && !namesCluster && command !== 'put' && command !== 'undelete';
  return {
    ...given,
    etcdscope: isOfFile
      ? [`--file=${flags.get(fileFlag.name)}`, ...formatFileFlags([identityFlag], flags)]
      : [...given.etcdscope, ...discovery].map((word) => maskUrls(word)),
  };
}

const discoveryFlags = ['discovery-srv', 'discovery-srv-name', 'insecure-discovery'] as const;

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

/** Returns the flags with the user of another connection, which must lead to the same cluster. */
export const adoptUser = (flags: CommandFlags, { etcdctl, login = [] }: CommandFlags): CommandFlags =>
  etcdctl['user'] && login.length > 0 ? replaceLogin(flags, etcdctl['user'], login) : flags;

function replaceLogin(flags: CommandFlags, user: string, login: readonly string[]): CommandFlags {
  const dropLogin = (words: readonly string[] = []) =>
    words.filter((word) => !/^--(user|password-file)=/u.test(word));
  return {
    ...flags,
    login,
    etcdscope: [...dropLogin(flags.etcdscope), ...login],
    implied: dropLogin(flags.implied),
    withoutEndpoints: [...dropLogin(flags.withoutEndpoints), ...login],
    etcdctl: { ...flags.etcdctl, user: withoutPassword('user', user) },
  };
}

function formatFlags(origin: ConnectionOrigin): readonly string[] {
  return ofEtcdscope.flatMap((name) => formatFlag(name, findFlagValue(origin, name)));
}

function formatFlag(name: ConnectionFlagName, value: string | boolean | undefined): readonly string[] {
  return value === undefined ? [] : [`--${name}=${withoutPassword(name, String(value))}`];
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

function exportedVariables(shell: Environment): Readonly<Record<string, string>> {
  return Object.fromEntries(
    connectionFlags.flatMap((flag) => {
      const value = 'environment' in flag ? shell[flag.environment] : undefined;
      return value === undefined || value === '' || !('environment' in flag)
        ? []
        : [[flag.environment, value]];
    }),
  );
}
