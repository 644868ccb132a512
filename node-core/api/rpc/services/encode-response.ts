/**
 * Encodes responses of the KV service as protobuf. Stored key-values are copied as bytes; the generated
 * codecs would have to decode them first. Field numbers come from proto/rpc.proto.
 */

import { RangeResponse, ResponseHeader } from '../../../../proto/generated/etcdserverpb.js';
import { emptyBytes, newWriter, write64 } from '../../../../proto/wire.js';
import type { Steps } from '../../../ports/turns.js';
import type {
  DeleteRangeResult,
  OperationResult,
  PutResult,
  RangeResult,
  TxnResult,
} from '../../../server/apply/results.js';
import { sizeOfVarint, writeVarint } from '../../../storage/mvcc/varint.js';
import { type Message, totalLength } from '../transport/message.js';
import { spliceFields } from './splice-fields.js';

/** Returns the encoded ResponseHeader for a revision. */
export type HeaderEncoder = (revision: number) => Uint8Array;

/** The tag of a length-delimited field. */
const bytesTag = (field: number) => (field << 3) | 2;
const varintTag = (field: number) => field << 3;

const headerField = 1;

export function encodeRangeResponse(result: RangeResult, header: HeaderEncoder): Message {
  return encodeRange(result, encodeHeader(header(result.revision)));
}

/** A RangeStreamResponse, which holds a part of a response. Only the last part has a header. */
export function encodeRangeChunk(result: RangeResult, header: Uint8Array | undefined): Uint8Array {
  return encodeField(1, encodeRange(result, header === undefined ? emptyBytes : encodeHeader(header)));
}

export function encodePutResponse(result: PutResult, header: HeaderEncoder): Uint8Array {
  return encodePut(result, header(result.revision));
}

export function encodeDeleteRangeResponse(
  result: DeleteRangeResult,
  header: HeaderEncoder,
): Steps<Uint8Array> {
  return encodeDeleteRange(result, header(result.revision));
}

export function encodeTxnResponse(result: TxnResult, header: HeaderEncoder): Steps<Uint8Array> {
  return encodeTxn(result, header(result.revision ?? 0));
}

/** The header's field, with which every response begins. */
function encodeHeader(header: Uint8Array): Uint8Array {
  return newWriter().uint32(bytesTag(headerField)).bytes(header).finish();
}

/** @param head the encoded header field, or nothing */
function encodeRange({ kvs, more, count }: RangeResult, head: Uint8Array): Uint8Array[] {
  return [head, ...kvs.parts, RangeResponse.encode({ more, count })];
}

function encodePut(result: PutResult, header: Uint8Array): Uint8Array {
  const writer = newWriter().uint32(bytesTag(headerField)).bytes(header);
  if (result.previous !== undefined) {
    writer.uint32(bytesTag(2)).bytes(result.previous.bytes);
  }
  return writer.finish();
}

function encodeDeleteRange(result: DeleteRangeResult, header: Uint8Array): Steps<Uint8Array> {
  const head = newWriter().uint32(bytesTag(headerField)).bytes(header);
  if (result.deleted > 0) {
    write64(head.uint32(varintTag(2)), result.deleted);
  }
  const previous = result.previous.map((kv) => kv.bytes);
  return spliceFields(head.finish(), bytesTag(3), previous, emptyBytes);
}

function* encodeTxn(result: TxnResult, header: Uint8Array): Steps<Uint8Array> {
  const head = newWriter().uint32(bytesTag(headerField)).bytes(header);
  if (result.succeeded) {
    head.uint32(varintTag(2)).bool(true);
  }
  const responses: Uint8Array[] = [];
  for (const response of result.responses) {
    responses.push(yield* encodeOperation(response));
  }
  return yield* spliceFields(head.finish(), bytesTag(3), responses, emptyBytes);
}

function* encodeOperation(response: OperationResult): Steps<Uint8Array> {
  switch (response.kind) {
    case 'range':
      return encodeField(
        1,
        encodeRange(response.range, encodeHeader(revisionHeader(response.range.revision))),
      );
    case 'put':
      return encodeField(2, [encodePut(response.put, revisionHeader(response.put.revision))]);
    case 'delete-range': {
      const header = revisionHeader(response.deleteRange.revision);
      return encodeField(3, [yield* encodeDeleteRange(response.deleteRange, header)]);
    }
    case 'txn':
      return encodeField(4, [yield* encodeTxn(response.txn, revisionHeader(0))]);
  }
}

/** A message with one field, joined from parts. @param field below 16 */
function encodeField(field: number, parts: readonly Uint8Array[]): Uint8Array {
  const length = totalLength(parts);
  const message = Buffer.allocUnsafe(1 + sizeOfVarint(length) + length);
  message[0] = bytesTag(field);
  let at = writeVarint(message, 1, length);
  for (const part of parts) {
    message.set(part, at);
    at += part.length;
  }
  return message;
}

/**
 * The header of a response inside a transaction. It has a revision only, and is empty for a nested
 * transaction.
 */
const revisionHeader = (revision: number): Uint8Array => ResponseHeader.encode({ revision });
