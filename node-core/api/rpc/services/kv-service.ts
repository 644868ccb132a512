import {
  CompactionRequest,
  CompactionResponse,
  DeleteRangeRequest,
  KVService,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import { putCostBytes, txnCostBytes } from '../../../server/apply/quota.js';
import type { Member } from '../../../server/member.js';
import type { ServiceEntry } from '../transport/service-entry.js';
import {
  encodeDeleteRangeResponse,
  encodePutResponse,
  encodeRangeResponse,
  encodeTxnResponse,
} from './encode-response.js';
import { checkOverlap } from './overlap.js';
import { checkRangeStream, streamRange } from './range-stream.js';
import { headerEncoder, responseHeader } from './response-header.js';
import { checkDeleteRange, checkPut, checkRange, checkTxn } from './validate.js';

export interface KvOptions {
  readonly maxTxnOperations: number;
  /** Size to aim for in each chunk of a streamed range. */
  readonly maxRequestBytes: number;
}

/** etcd's KV service. It checks each request, passes it to the member, and encodes the response. */
export function kvService(member: Member, options: KvOptions): ServiceEntry[] {
  const header = headerEncoder(member);
  return [
    [
      KVService.range.path,
      {
        kind: 'unary',
        handle: (bytes, context) => {
          const request = RangeRequest.decode(bytes);
          checkRange(request);
          const result = member.range(request, context);
          return result instanceof Promise
            ? result.then((ready) => encodeRangeResponse(ready, header))
            : encodeRangeResponse(result, header);
        },
      },
    ],
    [
      KVService.rangeStream.path,
      {
        kind: 'server-stream',
        handle: (bytes, context) => {
          const request = RangeRequest.decode(bytes);
          checkRangeStream(request);
          streamRange(member, request, context, header, options.maxRequestBytes).then(
            () => context.finish(),
            (error: unknown) => context.finish(error),
          );
        },
      },
    ],
    [
      KVService.put.path,
      {
        kind: 'unary',
        handle: async (bytes, context) => {
          const request = PutRequest.decode(bytes);
          await member.requireSpace(putCostBytes(request));
          checkPut(request);
          return encodePutResponse(await member.put(bytes, context), header);
        },
      },
    ],
    [
      KVService.deleteRange.path,
      {
        kind: 'unary',
        handle: async (bytes, context) => {
          checkDeleteRange(DeleteRangeRequest.decode(bytes));
          const result = await member.deleteRange(bytes, context);
          return member.runInTurns(encodeDeleteRangeResponse(result, header));
        },
      },
    ],
    [
      KVService.txn.path,
      {
        kind: 'unary',
        handle: async (bytes, context) => {
          const request = TxnRequest.decode(bytes);
          await member.requireSpace(txnCostBytes(request));
          checkTxn(request, options.maxTxnOperations);
          checkOverlap(request);
          const result = await member.txn(request, bytes, context);
          return member.runInTurns(encodeTxnResponse(result, header));
        },
      },
    ],
    [
      KVService.compact.path,
      {
        kind: 'unary',
        handle: async (bytes, context) => {
          member.auth.requireRoot(context);
          const revision = await member.compact(CompactionRequest.decode(bytes));
          return CompactionResponse.encode({ header: responseHeader(member, revision) });
        },
      },
    ],
  ];
}
