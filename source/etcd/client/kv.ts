import {
  KVService,
  type RangeRequest,
  type RangeResponse,
  type RequestOp,
  type TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../proto/wire.js';
import { adaptRange, createKeyRenamer } from './adapt-request.js';
import type { CallOptions, KvApi } from './api.js';
import { attemptUnaryCall } from './attempt.js';
import { type CallPolicy, localReadPolicy, quorumReadPolicy, writePolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import type { KvRequest, KvResponse } from './continuity/seen-history.js';
import { readInDirectory } from './directory-range.js';
import type { Identities } from './identities.js';
import { RangeStreams } from './range-stream.js';
import type { ReadQueue } from './read-queue.js';

export function kvApi(caller: Caller, queue: ReadQueue, identities: Identities): KvApi {
  const streams = new RangeStreams(caller);
  const call = <Request, Response extends KvResponse>(
    definition: MethodDefinition<Request, Response>,
    request: Partial<Request> & KvRequest,
    policy: CallPolicy,
    options: CallOptions = {},
  ): Promise<Response> =>
    caller.call(policy, options, (attempt) =>
      attemptUnaryCall(definition, request, attempt).then(
        caller.continuity.observe(attempt, options, request),
      ),
    );
  const range = (request: Partial<RangeRequest>, options: CallOptions): Promise<RangeResponse> => {
    const policy = request.serializable === true ? localReadPolicy('get') : quorumReadPolicy('get');
    return caller.call({ ...policy, inEveryEtcd: true, needsNoRaft: true }, options, async (attempt) => {
      const capabilities = await caller.readCapabilities(attempt);
      const servesLocalReads = capabilities.servesLocalReads || options.allowsCache === true;
      const adapted = adaptRange(request, { ...capabilities, servesLocalReads }, attempt.endpoint);
      const isWhole = capabilities.ranges !== 'directories';
      const note = caller.continuity.observe(attempt, options, isWhole ? adapted : undefined);
      const send = (each: Partial<RangeRequest>) => attemptUnaryCall(KVService.range, each, attempt);
      const read = () => (isWhole ? send(adapted) : readInDirectory(adapted, send));
      const version = identities.findKnownIdentity(attempt.client)?.version;
      const response = await queue.timeRange(version, request.serializable === true, read);
      createKeyRenamer(capabilities, request.key)(response.kvs);
      return note(response);
    });
  };
  return {
    range: (request, options = {}) =>
      queue.run(request.serializable === true, options, () => range(request, options)),
    rangeStream: (request, options) => streams.read(request, options),
    put: (request, options) => call(KVService.put, request, writePolicy('put'), options),
    deleteRange: (request, options) => call(KVService.deleteRange, request, writePolicy('delete'), options),
    txn: (request, options = {}) => {
      const policy = txnPolicy(request);
      const send = () => call(KVService.txn, request, policy, options);
      return policy.isIdempotent ? queue.run(isLocal(request), options, send) : send();
    },
    compact: (request, options) =>
      caller.callUnary(KVService.compact, request, writePolicy('compact'), options),
  };
}

export function txnPolicy(request: Partial<TxnRequest>): CallPolicy {
  const operations = listOperations(request);
  if (operations.some(({ requestRange }) => requestRange === undefined)) {
    const onlyDeletes = operations.every(({ requestPut }) => requestPut === undefined);
    return { ...writePolicy('txn'), onlyDeletes };
  }
  return isLocal(request) ? localReadPolicy('txn') : quorumReadPolicy('txn');
}

/**
 * Returns true when one member serves the transaction alone. In etcd, it does if all its ranges are
 * serializable.
 */
function isLocal({ success = [], failure = [] }: Partial<TxnRequest>): boolean {
  return [...success, ...failure].every(({ requestRange }) => requestRange?.serializable === true);
}

/** Lists the operations of both branches, with nested transactions replaced by their operations. */
function listOperations({ success = [], failure = [] }: Partial<TxnRequest>): readonly RequestOp[] {
  return [...success, ...failure].flatMap((operation) =>
    operation.requestTxn === undefined ? operation : listOperations(operation.requestTxn),
  );
}
