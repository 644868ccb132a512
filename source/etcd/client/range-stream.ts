import { type Client as GrpcClient, status as grpcStatus } from '@grpc/grpc-js';
import {
  KVService,
  type RangeRequest,
  type RangeResponse,
  type RangeStreamResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { adaptRange, createKeyRenamer } from './adapt-request.js';
import type { CallOptions } from './api.js';
import type { Attempt } from './attempt.js';
import { isServiceError } from './call-failure.js';
import { localReadPolicy, quorumReadPolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import { type OpenChunks, openChunks, streamChunks } from './chunk-stream.js';
import { EtcdError } from './errors.js';

/**
 * Reads ranges in chunks, from members that support it (etcd 3.7, node-core). Unlike with pages, the server visits each
 * key once.
 */
export class RangeStreams {
  readonly #caller: Caller;
  /** Connections to members without this call, so that each is asked only once. */
  readonly #without = new WeakSet<GrpcClient>();

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /** @throws EtcdError `unimplemented` when the member is older */
  async *read(
    request: Partial<RangeRequest>,
    options: CallOptions = {},
  ): AsyncGenerator<RangeResponse, void, void> {
    const read = request.serializable === true ? localReadPolicy('get') : quorumReadPolicy('get');
    // Only the last chunk names its cluster.
    const policy = { ...read, isAnonymous: true, needsNoRaft: true };
    let renameKeys: ReturnType<typeof createKeyRenamer> | undefined;
    let note: ((response: RangeResponse) => void) | undefined;
    const open = async (attempt: Attempt) => {
      const capabilities = await this.#caller.readCapabilities(attempt);
      renameKeys = createKeyRenamer(capabilities, request.key);
      note = this.#caller.continuity.observe(attempt, options);
      return this.#open(adaptRange(request, capabilities, attempt.endpoint), attempt, options);
    };
    for await (const { rangeResponse } of streamChunks(this.#caller, policy, options, open)) {
      if (rangeResponse !== undefined) {
        renameKeys?.(rangeResponse.kvs);
        note?.(rangeResponse);
        yield rangeResponse;
      }
    }
  }

  async #open(
    request: Partial<RangeRequest>,
    attempt: Attempt,
    options: CallOptions,
  ): Promise<OpenChunks<RangeStreamResponse>> {
    const { client, endpoint } = attempt;
    if (this.#without.has(client)) {
      const message = `get at ${endpoint} is not supported as a stream by this server: its version is too old.`;
      throw new EtcdError('unimplemented', message, 'asked before', endpoint);
    }
    try {
      return await openChunks(KVService.rangeStream, request, attempt, options);
    } catch (error) {
      if (isServiceError(error) && error.code === grpcStatus.UNIMPLEMENTED) {
        this.#without.add(client);
      }
      throw error;
    }
  }
}
