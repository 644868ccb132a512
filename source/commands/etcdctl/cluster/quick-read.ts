import {
  KVService,
  type RangeRequest,
  type RangeResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import { openBulkConnection } from '../../../etcd/client/bulk-connection.js';
import { parseEndpoint } from '../../../etcd/client/endpoint-address.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { createSecureConnection } from '../../../etcd/client/secure-connection.js';
import type { Call } from '../command-line/command-table.js';
import { type Settings, toUrl } from './settings.js';

/** A bulk connection sends only small messages. */
const requestBytesMax = 16 * 1024;
const grpcPrefixBytes = 5;
const timerMsMax = 2 ** 31 - 1;

/**
 * Reads a range from a single endpoint without grpc-js, whose loading takes longer than all else in a script's `get`.
 * @returns undefined if the regular client is needed: for a login, to wait for the member, or to explain a refusal
 * @throws EtcdError `timeout`
 */
export async function readQuickly(
  request: Partial<RangeRequest>,
  settings: Settings,
  { flags, io }: Call,
): Promise<RangeResponse | undefined> {
  const {
    endpoints: [endpoint, other],
    options,
  } = settings;
  const message = KVService.range.request.encode(request);
  const hasLimits = flags.isGiven('max-request-bytes') || flags.isGiven('max-recv-bytes');
  if (
    endpoint === undefined ||
    other !== undefined ||
    options.user !== undefined ||
    hasLimits ||
    message.length > requestBytesMax
  ) {
    return undefined;
  }
  const address = parseEndpoint(toUrl(endpoint, settings));
  const deadline = AbortSignal.timeout(
    Math.min(Math.max(Math.ceil(flags.duration('command-timeout')), 0), timerMsMax),
  );
  const signal = AbortSignal.any([io.signal, deadline]);
  const target = { address, secure: createSecureConnection(options.tls), token: undefined };
  const connection = await openBulkConnection(target, signal).catch(() => undefined);
  signal.addEventListener('abort', () => connection?.close());
  const pieces: Buffer[] = [];
  const onData = (piece: Buffer) => pieces.push(Buffer.from(piece));
  const isOk =
    connection !== undefined &&
    (await new Promise((end) => connection.call(KVService.range.path, message, end, { onData })));
  connection?.close();
  io.signal.throwIfAborted();
  const bytes = Buffer.concat(pieces.splice(0));
  if (
    isOk &&
    bytes.length > grpcPrefixBytes &&
    bytes[0] === 0 &&
    bytes.readUInt32BE(1) === bytes.length - grpcPrefixBytes
  ) {
    return KVService.range.response.decode(bytes.subarray(grpcPrefixBytes));
  }
  if (deadline.aborted) {
    throw new EtcdError(
      'timeout',
      `get at ${address.endpoint} got no response in time.`,
      'deadline exceeded',
      address.endpoint,
    );
  }
  return undefined;
}
