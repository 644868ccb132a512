import type { LocalRoutes } from '../../host/network/local-routes.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { KnownMembers } from '../distributions/known-members.js';
import { formatEndpointUrl, parseEndpointUrl } from './endpoint.js';

/** The options of a connection, after flags, variables and files were read. */
export interface ConnectOptions {
  readonly endpoints: readonly string[];
  /**
   * Other members that this host's files name. When they are given, even an empty list, the client goes to
   * other members of the cluster while none of the endpoints serves. Without them it uses only the endpoints.
   */
  readonly otherMembers?: readonly string[] | undefined;
  /** Reads the members that this host knows, when its own does not serve. Never rejects. */
  readonly readKnownMembers?: (() => Promise<KnownMembers | undefined>) | undefined;
  /** Set if several members of the cluster may run on this host. */
  readonly localRoutes?: LocalRoutes | undefined;
  /**
   * Unix socket of a server that this program started on a file. All connections go there, and the endpoint is
   * only the file's name.
   */
  readonly socketPath?: string | undefined;
  /** True to send each request as it is, whatever kind of server responds, as etcdctl does. */
  readonly isVerbatim?: boolean;
  /** The flags for the commands that this client's errors suggest. The default is the connection of the run. */
  readonly commandFlags?: CommandFlags | undefined;
  readonly tls: TlsOptions | undefined;
  /** True if `--insecure-transport=false` forbids every connection without TLS. */
  readonly requiresTls?: boolean;
  /**
   * Reads the files of `tls` again, because they may be renewed during a session. Rejects when they cannot be
   * read.
   */
  readonly rereadTls?: () => Promise<TlsOptions | undefined>;
  readonly user: UserCredentials | undefined;
  readonly dialTimeoutMs: number;
  readonly commandTimeoutMs: number;
  readonly keepaliveTimeMs: number;
  readonly keepaliveTimeoutMs: number;
  /** Replace the client's limits: none for a request, 256 MiB for a response. */
  readonly requestBytesMax?: number;
  readonly responseBytesMax?: number;
}

/** The contents of PEM files. `skipVerify` is true only when the operator asked for it. */
export interface TlsOptions {
  readonly ca: Buffer | undefined;
  readonly certificate: Buffer | undefined;
  readonly key: Buffer | undefined;
  readonly serverName: string | undefined;
  readonly skipVerify: boolean;
}

/** A user and password. Never put them into a log or an error. */
export interface UserCredentials {
  readonly name: string;
  readonly password: string;
  /** The password file, if its first line is empty. That is no error by itself, because etcd may accept the login. */
  readonly emptyFile?: string;
}

/** Members that this program started on loopback. */
export function localConnection(...endpoints: readonly string[]): ConnectOptions {
  return {
    endpoints,
    tls: undefined,
    user: undefined,
    dialTimeoutMs: 2_000,
    commandTimeoutMs: 5_000,
    keepaliveTimeMs: 10_000,
    keepaliveTimeoutMs: 6_000,
  };
}

/** Only verified TLS proves which server is at an address that the operator has not named, and so lets a password go there. */
export const usesVerifiedTls = (url: string, { tls }: Pick<ConnectOptions, 'tls'>): boolean =>
  parseEndpointUrl(url)?.secure === true && tls?.skipVerify !== true;

/** True for a URL without TLS that the operator has not named, on a connection that uses TLS. No secret may go there. */
export function leavesTls(url: string, endpoints: readonly string[]): boolean {
  const address = parseEndpointUrl(url);
  return (
    address?.secure === false &&
    !endpoints.includes(formatEndpointUrl(address)) &&
    endpoints.some((each) => parseEndpointUrl(each)?.secure)
  );
}
