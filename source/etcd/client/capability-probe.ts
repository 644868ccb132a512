import { type Client as GrpcClient, status as grpcStatus } from '@grpc/grpc-js';
import { ClusterService, KVService } from '../../../proto/generated/etcdserverpb.js';
import { fromBytes, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import { debugLog } from '../../base/debug/debug-log.js';
import { type Attempt, attemptUnaryCall, callMetadata } from './attempt.js';
import { classifyCallFailure, isServiceError } from './call-failure.js';
import { localReadPolicy } from './call-policy.js';
import { type Capabilities, etcdCapabilities, kineCapabilities, proxyCapabilities } from './capabilities.js';
import type { ReadyEndpoint } from './link.js';
import type { MemberProbesParts } from './member-probes.js';

const policy = localReadPolicy('member list');

/** kine creates this key at its start. */
const healthKey = '/registry/health';

/**
 * Learns once for each connection what kind of server it leads to. kine and the proxy make up their member list without
 * a login or a quorum, so a server that refuses the request is etcd.
 */
export class CapabilityProbe {
  readonly #parts: MemberProbesParts;
  readonly #requests = new WeakMap<GrpcClient, Promise<Capabilities | undefined>>();

  constructor(parts: MemberProbesParts) {
    this.#parts = parts;
  }

  /**
   * Returns undefined if the server does not respond in time. It is then asked again at the next call.
   * @throws grpc-js's ServiceError if the connection breaks
   */
  read(at: ReadyEndpoint): Promise<Capabilities | undefined> {
    const request =
      this.#requests.get(at.client) ?? this.#probe(at).catch((error) => this.#judgeFailure(error, at));
    this.#requests.set(at.client, request);
    return request;
  }

  #judgeFailure(error: unknown, { client, endpoint }: ReadyEndpoint): Capabilities | undefined {
    const kind = isServiceError(error) ? classifyCallFailure(error, policy, endpoint).error.kind : undefined;
    if (kind !== 'timeout' && kind !== 'unreachable' && kind !== 'cancelled') {
      return etcdCapabilities;
    }
    this.#requests.delete(client);
    if (isServiceError(error) && error.code === grpcStatus.DEADLINE_EXCEEDED) {
      return undefined;
    }
    throw error;
  }

  async #probe(at: ReadyEndpoint): Promise<Capabilities> {
    const { environment, timeoutMs, closed, tokens } = this.#parts;
    const metadata = callMetadata(policy, tokens()?.findToken(at));
    const attempt = { ...at, metadata, deadlineMs: environment.nowMs() + timeoutMs, signal: closed };
    const { header, members } = await attemptUnaryCall(ClusterService.memberList, {}, attempt);
    if (!members.some(({ id }) => id === 0n)) {
      return etcdCapabilities;
    }
    // The proxy lists itself under the name of its host, and sends no header.
    const found = header === undefined ? proxyCapabilities : kineCapabilities;
    debugLog?.event('server', { endpoint: at.endpoint, kind: found.name });
    if (found.hasRaft) {
      return found;
    }
    // The database may be busy or down. kine is then asked again, and directories work in later releases, too.
    const ranges = await probeRanges(attempt).catch(() => void this.#requests.delete(at.client));
    return { ...found, ranges: ranges ?? 'directories' };
  }
}

/** Before 0.16, kine takes each range for a directory. Before 0.14, it also leaves out the first key. */
async function probeRanges(attempt: Attempt): Promise<Capabilities['ranges']> {
  const findsHealthKey = async (end: string): Promise<boolean> => {
    const request = { key: toBytes(healthKey), rangeEnd: toBytes(end), limit: 1 };
    const [first] = (await attemptUnaryCall(KVService.range, request, attempt)).kvs;
    return first !== undefined && fromBytes(first.key) === healthKey;
  };
  if (await findsHealthKey(prefixEnd(healthKey))) {
    return 'sql';
  }
  return (await findsHealthKey('/registry0')) ? 'directories' : 'none';
}
