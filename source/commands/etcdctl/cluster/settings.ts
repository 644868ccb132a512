import { readBoundedFile, smallFileBytesMax } from '../../../../node-core/shared/bounded-read.js';
import { ConnectionError } from '../../../etcd/connect/connection-error.js';
import type { ConnectionDefaults } from '../../../etcd/connect/flags.js';
import type { ConnectOptions, UserCredentials } from '../../../etcd/connect/options.js';
import { parseConnection, parseEndpoint } from '../../../etcd/connect/parse-connection.js';
import { setResolvedFlags } from '../../../messages/caller.js';
import { fullCommandFlags } from '../../shared/command-flags.js';
import type { FlagName } from '../../shared/flag-name.js';
import type { Call } from '../command-line/command-table.js';
import { badArguments, generalError } from '../exit-error.js';
import { quote } from '../go/format.js';
import { writeText } from '../printers/output.js';

/** A cluster, as flags, variables and this host's files describe it. */
export interface Settings {
  /** As they were typed, because etcdctl prints them so. */
  readonly endpoints: readonly string[];
  readonly options: Omit<ConnectOptions, 'endpoints'>;
  /** True if endpoints without a scheme use TLS. */
  readonly isSecure: boolean;
  /** Set if the endpoints come from this host's files. */
  readonly host?: { readonly registryRoot: string | undefined };
}

const defaultEndpoint = '127.0.0.1:2379';
const defaultRequestBytesMax = 2 * 2 ** 20;
const int32Max = 2 ** 31 - 1;
/** The limit for requests that etcdctl lets wait for ever. etcd gives up on a proposal after about 7 s. */
const longTimeoutMs = 30_000;

/** Reads the cluster that the global flags name. @throws ExitError */
export async function readSettings(call: Call): Promise<Settings> {
  const { flags, io, connection } = call;
  if (connection !== undefined) {
    // A command about one endpoint must not reach another member in its place.
    const options = { ...connection, otherMembers: undefined };
    return { endpoints: connection.endpoints, options, isSecure: connection.tls !== undefined };
  }
  if (flags.bool('debug')) {
    await writeText(io.stderr, describeFlags(call));
  }
  const given = readTlsFlags(call, '');
  if (flags.bool('insecure-skip-tls-verify')) {
    given.set('insecure-skip-tls-verify', 'true');
  }
  const domain = flags.string('discovery-srv');
  if (domain !== '') {
    const { resolveEndpoints } = await import('../../../etcd/connect/srv-records.js');
    const query = {
      domain,
      name: flags.string('discovery-srv-name'),
      requiresTls: !flags.bool('insecure-discovery'),
    };
    const { endpoints, ignored, serverName } = await resolveEndpoints(query);
    await writeText(
      io.stderr,
      ignored.map((url) => `ignoring discovered insecure endpoint ${quote(url)}\n`).join(''),
    );
    if (endpoints.length === 0) {
      throw generalError(`${quote(domain)} has no SRV record with TLS`);
    }
    if (serverName !== undefined) {
      given.set('tls-server-name', serverName);
    }
    return completeSettings(call, '', endpoints, given);
  }
  if (flags.isGiven('endpoints')) {
    const endpoints = flags.list('endpoints').map((endpoint) => endpoint.trim());
    return completeSettings(call, '', endpoints, given);
  }
  const found = await (await import('./discover.js')).discoverOnHost(given, io);
  const endpoints = found?.defaults.values.get('endpoints')?.split(',') ?? [defaultEndpoint];
  return {
    ...(await completeSettings(call, '', endpoints, given, found?.defaults)),
    ...(found && { host: found }),
  };
}

/** Reads the cluster that the `--dest-*` flags describe. @throws ExitError */
export const readDestination = (call: Call, endpoint: string): Promise<Settings> =>
  completeSettings(call, 'dest-', [endpoint], readTlsFlags(call, 'dest-'));

/** @throws ExitError */
export function toUrl(endpoint: string, { isSecure }: Settings): string {
  try {
    return parseEndpoint(endpoint, '--endpoints', isSecure);
  } catch (error) {
    return refuseSettings(error);
  }
}

function refuseSettings(error: unknown): never {
  throw error instanceof ConnectionError ? badArguments(error.message) : error;
}

type FlagPrefix = '' | 'dest-';

function readTlsFlags({ flags }: Call, prefix: FlagPrefix): Map<FlagName, string> {
  const given = new Map<FlagName, string>();
  for (const name of ['cert', 'key', 'cacert'] as const) {
    const file = flags.string(prefix + name);
    if (file !== '') {
      given.set(name, file);
    } else if (prefix === '' && flags.isGiven(name)) {
      throw badArguments(`empty string is passed to --${name} option`);
    }
  }
  return given;
}

async function completeSettings(
  call: Call,
  prefix: FlagPrefix,
  endpoints: readonly string[],
  tlsFlags: ReadonlyMap<FlagName, string>,
  defaults?: ConnectionDefaults,
): Promise<Settings> {
  const { flags, io } = call;
  const options = await parseConnection({
    flags: tlsFlags,
    env: {},
    defaults,
    readFile: (path) => readBoundedFile(path, smallFileBytesMax, io.signal),
    nowMs: io.now(),
  }).catch(refuseSettings);
  const named = new Map(tlsFlags).set('endpoints', endpoints.join());
  const env = prefix === '' ? io.env : {};
  const user = flags.string(`${prefix}user`);
  // A login from the variable stays there, with its password.
  if (user !== '' && user !== env['ETCDCTL_USER']) {
    named.set('user', user);
  }
  if (!flags.bool(`${prefix}insecure-transport`)) {
    named.set('insecure-transport', 'false');
  }
  const commandFlags = fullCommandFlags({ flags: named, shell: io.env, env, defaults });
  setResolvedFlags(commandFlags);
  /** 0 means no limit. */
  const readMs = (name: string) => Math.min(Math.max(flags.duration(name), 0) || int32Max, int32Max);
  return {
    endpoints,
    isSecure: options.tls !== undefined || !flags.bool(`${prefix}insecure-transport`),
    options: {
      ...options,
      commandFlags,
      isVerbatim: true,
      user: await readUser(call, prefix),
      dialTimeoutMs: Math.min(readMs('dial-timeout'), longTimeoutMs),
      commandTimeoutMs: flags.isGiven('command-timeout') ? readMs('command-timeout') : longTimeoutMs,
      keepaliveTimeMs: readMs('keepalive-time'),
      keepaliveTimeoutMs: readMs('keepalive-timeout'),
      requestBytesMax: flags.int('max-request-bytes') || defaultRequestBytesMax,
      responseBytesMax: flags.int('max-recv-bytes') || int32Max,
    },
  };
}

async function readUser({ flags, io }: Call, prefix: FlagPrefix): Promise<UserCredentials | undefined> {
  const [user, password] = [flags.string(`${prefix}user`), flags.string(`${prefix}password`)];
  const colon = user.indexOf(':');
  if (user === '' || password !== '') {
    return user === '' ? undefined : { name: user, password };
  }
  if (colon >= 0) {
    return { name: user.slice(0, colon), password: user.slice(colon + 1) };
  }
  const { askPassword } = await import('../input.js');
  return {
    name: user,
    password: await askPassword(prefix === '' ? 'Password: ' : 'Destination Password: ', io),
  };
}

function describeFlags({ flags }: Call): string {
  const lines = flags.specs.map(({ name }) => {
    const secret = name.endsWith('password') ? /.+/su : name.endsWith('user') ? /(?<=:).+/su : undefined;
    return `--${name}=${secret === undefined ? flags.string(name) : flags.string(name).replace(secret, '***')}\n`;
  });
  return lines.join('');
}
