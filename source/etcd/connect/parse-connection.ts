/** Turns flags and `ETCDCTL_*` variables into the settings of a connection. */

import { parseGoDuration } from '../../../node-core/shared/duration.js';
import { parseGoBoolean } from '../../../node-core/shared/go-boolean.js';
import { textOfUserFile } from '../../../node-core/shared/text-file.js';
import { ConnectionError } from './connection-error.js';
import { formatEndpointUrl, parseEndpointUrl, parseSocketUrl } from './endpoint.js';
import {
  type ConnectionDefaults,
  type ConnectionFlagName,
  type Environment,
  findSetting,
  type GivenFlags,
  removeOverruled,
  type Setting,
} from './flags.js';
import type { ConnectOptions, TlsOptions, UserCredentials } from './options.js';
import { type ReadFile, readAuthorities, readClientCertificate, readNamedFile } from './pem-files.js';

export interface ConnectionInputs {
  readonly flags: GivenFlags;
  readonly env: Environment;
  /** Values for flags that are neither given nor set by a variable. */
  readonly defaults?: ConnectionDefaults | undefined;
  /** See `ConnectOptions`. */
  readonly otherMembers?: readonly string[] | undefined;
  readonly readFile: ReadFile;
  /** Wall time, to recognize expired certificates. */
  readonly nowMs: number;
  /** True for a diagnosis, which reports an expired CA as a finding. */
  readonly acceptsExpiredCa?: boolean;
  /** Asks the operator for a password; undefined without a terminal. */
  readonly askPassword?: ((user: string) => Promise<string>) | undefined;
}

const etcdctlEndpoint = '127.0.0.1:2379';

/**
 * Returns true when a flag or variable names endpoints. Without any, `parseConnection` uses etcdctl's
 * 127.0.0.1:2379.
 */
export function hasGivenEndpoints(flags: GivenFlags, env: Environment): boolean {
  return findSetting('endpoints', flags, env) !== undefined;
}

/**
 * Checks the flags that do not depend on the cluster, before it is searched. Reads no files.
 * @throws ConnectionError
 */
export function checkConnectionFlags(flags: GivenFlags, env: Environment): void {
  const read: Read = (name) => findSetting(name, flags, env);
  parseTimes(read);
  parseBoolean(read('insecure-transport'));
  parseBoolean(read('insecure-skip-tls-verify'));
  checkClientPair(read('cert'), read('key'));
}

/**
 * Reads the options of a connection from flags, `ETCDCTL_*` variables, defaults, and the files that they
 * name.
 * @throws ConnectionError when any of them is not valid.
 */
export async function parseConnection(inputs: ConnectionInputs): Promise<ConnectOptions> {
  const read = createReader(inputs);
  const tls = await readTls(inputs, read);
  const insistOnTls = parseBoolean(read('insecure-transport')) === false;
  return {
    endpoints: parseEndpoints(read('endpoints'), tls !== undefined || insistOnTls, insistOnTls),
    ...(inputs.otherMembers === undefined ? {} : { otherMembers: inputs.otherMembers }),
    tls,
    ...(insistOnTls && { requiresTls: true }),
    ...(tls === undefined ? {} : { rereadTls: () => readTls(inputs, read) }),
    user: await readUser(inputs, read),
    ...parseTimes(read),
  };
}

type Read = (name: ConnectionFlagName) => Setting | undefined;

function createReader({ flags, env, defaults }: ConnectionInputs): Read {
  const below = defaults && removeOverruled(defaults, flags, env);
  return (name) => {
    const value = below?.values.get(name);
    return (
      findSetting(name, flags, env) ??
      (below === undefined || value === undefined
        ? undefined
        : { value, source: below.source, level: 'defaults' })
    );
  };
}

function parseTimes(read: Read) {
  return {
    dialTimeoutMs: parseDuration(read('dial-timeout'), 2_000),
    commandTimeoutMs: parseDuration(read('command-timeout'), 5_000),
    keepaliveTimeMs: parseDuration(read('keepalive-time'), 2_000),
    keepaliveTimeoutMs: parseDuration(read('keepalive-timeout'), 6_000),
  };
}

/**
 * The number of endpoints is limited, because the client keeps a connection to each. A cluster has about
 * seven members at most.
 */
const endpointsMax = 100;

/** @param secureByDefault endpoints without a scheme use TLS */
function parseEndpoints(
  given: Setting | undefined,
  secureByDefault: boolean,
  insistOnTls: boolean,
): readonly string[] {
  const source = given?.source ?? '--endpoints';
  const texts = (given?.value ?? etcdctlEndpoint)
    .split(',')
    .map((text) => text.trim())
    .filter((text) => text !== '');
  if (texts.length === 0) {
    throw new ConnectionError(
      `${source} has no endpoint: write https://HOST:PORT, with commas between several.`,
    );
  }
  if (texts.length > endpointsMax) {
    throw new ConnectionError(
      `${source} has ${texts.length} endpoints, but at most ${endpointsMax} are allowed: name the members of one cluster.`,
    );
  }
  const urls = texts.map((text) => parseEndpoint(text, source, secureByDefault));
  const plain = urls.find((url) => /^(http|unix):/u.test(url));
  if (insistOnTls && plain !== undefined) {
    throw new ConnectionError(
      `${plain} has no TLS, which --insecure-transport=false forbids: write it with https://.`,
    );
  }
  return [...new Set(urls)];
}

/** @param source names the flag or variable in the message. @throws ConnectionError */
export function parseEndpoint(text: string, source: string, secureByDefault: boolean): string {
  if (parseSocketUrl(text) !== undefined) {
    return text;
  }
  const withScheme = text.includes('://') ? text : `${secureByDefault ? 'https' : 'http'}://${text}`;
  // Go dials this host for an address without a host, such as `:2379`.
  const address = parseEndpointUrl(withScheme.replace(/(?<=:\/\/)(?=:\d)/u, '127.0.0.1'));
  if (address === undefined) {
    throw new ConnectionError(
      `${source}: "${withoutCredentials(text)}" is not an endpoint, write it as https://HOST:PORT or http://HOST:PORT ([…] around IPv6), or as unix://PATH.`,
    );
  }
  return formatEndpointUrl(address);
}

/** Removes credentials from a URL, because messages must not show a password. */
function withoutCredentials(text: string): string {
  return text.replace(/\/\/[^/]*@/u, '//…@');
}

async function readTls(inputs: ConnectionInputs, read: Read): Promise<TlsOptions | undefined> {
  const cacert = read('cacert');
  const pair = checkClientPair(read('cert'), read('key'));
  const serverName = read('tls-server-name');
  const skipVerify = parseBoolean(read('insecure-skip-tls-verify')) === true;
  if (cacert === undefined && pair === undefined && serverName === undefined && !skipVerify) {
    return undefined;
  }
  const { readFile, nowMs } = inputs;
  const client = pair && (await readClientCertificate(pair.cert, pair.key, readFile, nowMs));
  return {
    ca: cacert && (await readAuthorities(cacert, readFile, inputs.acceptsExpiredCa === true ? 0 : nowMs)),
    certificate: client?.certificate,
    key: client?.key,
    serverName: serverName?.value,
    skipVerify,
  };
}

function checkClientPair(
  cert: Setting | undefined,
  key: Setting | undefined,
): { readonly cert: Setting; readonly key: Setting } | undefined {
  if (cert !== undefined && key === undefined) {
    throw new ConnectionError(`${cert.source} is given without its private key: add --key.`);
  }
  if (cert === undefined && key !== undefined) {
    throw new ConnectionError(`${key.source} is given without its certificate: add --cert.`);
  }
  return cert === undefined || key === undefined ? undefined : { cert, key };
}

/**
 * Reads user and password as etcdctl does: `--user a:b` includes the password, unless a password is also
 * given. Then the name is all of `a:b`. If one of the two comes from a flag and the other from a variable,
 * the flag wins and the name ends at the colon.
 */
async function readUser(inputs: ConnectionInputs, read: Read): Promise<UserCredentials | undefined> {
  const user = read('user');
  const password = await readPassword(inputs, read);
  if (user === undefined) {
    if (password?.level === 'flag') {
      throw new ConnectionError(`${password.source} is given without a user: add --user.`);
    }
    return undefined;
  }
  const file = read('password-file');
  const origin = file !== undefined && password?.value === '' && { emptyFile: file.value };
  if (password?.level === user.level) {
    return { name: user.value, password: password.value, ...origin };
  }
  const colon = user.value.indexOf(':');
  const name = colon < 0 ? user.value : user.value.slice(0, colon);
  const inline = colon < 0 ? undefined : user.value.slice(colon + 1);
  const found = user.level === 'flag' ? (inline ?? password?.value) : (password?.value ?? inline);
  return { name, password: found ?? (await askPassword(inputs, name)), ...(found === '' && origin) };
}

async function readPassword(inputs: ConnectionInputs, read: Read): Promise<Setting | undefined> {
  const password = read('password');
  const file = read('password-file');
  if (file === undefined) {
    return password;
  }
  if (password?.level === 'flag') {
    throw new ConnectionError('--password and --password-file are both given: keep one of them.');
  }
  const [line = ''] = (await readNamedFile(file, 'password file', inputs.readFile, textOfUserFile)).split(
    '\n',
  );
  if (line.includes('\uFFFD')) {
    throw new ConnectionError(
      `password file ${file.value} (${file.source}) is not valid UTF-8: save it as UTF-8.`,
    );
  }
  return { ...file, value: line };
}

function askPassword(inputs: ConnectionInputs, user: string): Promise<string> {
  if (inputs.askPassword === undefined) {
    // A printed command repeats the name from ETCDCTL_USER, and must also work in a script.
    const exported = findSetting('user', new Map(), inputs.env)?.value;
    if (exported?.startsWith(`${user}:`)) {
      return Promise.resolve(exported.slice(user.length + 1));
    }
    throw new ConnectionError(
      `no password for user "${user}": give --password-file, or set ETCDCTL_PASSWORD.`,
    );
  }
  return inputs.askPassword(user);
}

/** The longest timer in Node, 2³¹ − 1 ms. Longer durations are refused. */
const durationMsMax = 2 ** 31 - 1;

function parseDuration(given: Setting | undefined, defaultMs: number): number {
  if (given === undefined) {
    return defaultMs;
  }
  const ms = parseGoDuration(given.value);
  if (ms === undefined || ms < 1 || ms > durationMsMax) {
    throw new ConnectionError(
      `${given.source}: "${given.value}" is not a duration between 1ms and 596h, write it like 500ms, 5s or 1m30s.`,
    );
  }
  return ms;
}

/** Returns undefined when no value is given. @throws ConnectionError */
export function parseBoolean(given: Setting | undefined): boolean | undefined {
  const value = given && parseGoBoolean(given.value);
  if (given !== undefined && value === undefined) {
    throw new ConnectionError(`${given.source}: "${given.value}" is neither true nor false.`);
  }
  return value;
}
