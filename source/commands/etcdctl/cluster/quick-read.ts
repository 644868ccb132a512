import {
  AuthService,
  KVService,
  type RangeRequest,
  type RangeResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../../proto/wire.js';
import type { BulkConnection } from '../../../etcd/client/api.js';
import { openBulkConnection } from '../../../etcd/client/bulk-connection.js';
import { parseEndpoint } from '../../../etcd/client/endpoint-address.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { createSecureConnection } from '../../../etcd/client/secure-connection.js';
import type { Call } from '../command-line/command-table.js';
import { ExitError, exitCodes } from '../exit-error.js';
import { describeError } from './describe-error.js';
import { type Settings, toUrl } from './settings.js';

/** A bulk connection sends only small messages. */
const requestBytesMax = 16 * 1024;
const grpcPrefixBytes = 5;
const timerMsMax = 2 ** 31 - 1;

/**
 * Reads a range from a single endpoint without grpc-js, whose loading takes longer than all else in a script's `get`.
 * The login gate lets a password go to that endpoint, because it is the only one.
 * @returns undefined if the regular client is needed: to wait for the member, or to explain a refusal
 * @throws EtcdError `timeout`, or ExitError if the time ends before the login
 */
export async function readQuickly(
  request: Partial<RangeRequest>,
  settings: Settings,
  { flags, io }: Call,
): Promise<RangeResponse | undefined> {
  const {
    endpoints: [endpoint, other],
    options: { tls, user },
  } = settings;
  const hasLimits = flags.isGiven('max-request-bytes') || flags.isGiven('max-recv-bytes');
  if (endpoint === undefined || other !== undefined || hasLimits) {
    return undefined;
  }
  const address = parseEndpoint(toUrl(endpoint, settings));
  const deadline = AbortSignal.timeout(
    Math.min(Math.max(Math.ceil(flags.duration('command-timeout')), 0), timerMsMax),
  );
  const signal = AbortSignal.any([io.signal, deadline]);
  const target = { address, secure: createSecureConnection(tls), token: undefined };
  const connection = await openBulkConnection(target, signal).catch(() => undefined);
  signal.addEventListener('abort', () => connection?.close());
  const login = user && (await send(connection, AuthService.authenticate, user, { hasleader: 'true' }));
  const lacksLogin = user !== undefined && login === undefined;
  const response = lacksLogin
    ? undefined
    : await send(connection, KVService.range, request, login ? { token: login.token } : {});
  connection?.close();
  io.signal.throwIfAborted();
  if (response !== undefined || !deadline.aborted) {
    return response;
  }
  const message = `get at ${address.endpoint} got no response in time.`;
  const timeout = new EtcdError('timeout', message, 'deadline exceeded', address.endpoint);
  throw lacksLogin ? new ExitError(exitCodes.badConnection, describeError(timeout)) : timeout;
}

/** Returns undefined for every failure. */
async function send<Request, Response>(
  connection: BulkConnection | undefined,
  method: MethodDefinition<Request, Response>,
  request: Partial<Request>,
  metadata: Readonly<Record<string, string>>,
): Promise<Response | undefined> {
  const message = method.request.encode(request);
  if (connection === undefined || message.length > requestBytesMax) {
    return undefined;
  }
  const pieces: Buffer[] = [];
  const onData = (piece: Buffer) => pieces.push(Buffer.from(piece));
  const isOk = await new Promise((end) => connection.call(method.path, message, end, { onData, metadata }));
  const bytes = Buffer.concat(pieces.splice(0));
  const isWhole =
    bytes.length > grpcPrefixBytes &&
    bytes[0] === 0 &&
    bytes.readUInt32BE(1) === bytes.length - grpcPrefixBytes;
  return isOk && isWhole ? method.response.decode(bytes.subarray(grpcPrefixBytes)) : undefined;
}
