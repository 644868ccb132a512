import {
  KVService,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import type { LoadRequest } from './load-job.js';

/** Creates the bodies of requests. Each body is only valid until the next one is made. */
export interface RequestBodies {
  readonly path: string;
  next(): Buffer;
}

const digits = '000000000';
/** Has no common factor with the numbers of keys, so that all keys are visited. */
const stride = 7_919;

/** Encodes the body once. For each call, only the digits of its keys are replaced. */
export function requestBodies(request: LoadRequest): RequestBodies {
  switch (request.kind) {
    case 'put':
      return numberedBodies(KVService.put.path, PutRequest.encode(putOf(request)), request.keys, 1);
    case 'txn': {
      const operation = RequestOp.create({ requestPut: PutRequest.create(putOf(request)) });
      const message = TxnRequest.encode({
        success: Array.from({ length: request.putsInTxn }, () => operation),
      });
      return numberedBodies(KVService.txn.path, message, request.keys, 1);
    }
    case 'get': {
      const key = Buffer.from(request.prefix + digits);
      const message = RangeRequest.encode({ key, serializable: request.serializable });
      return numberedBodies(KVService.range.path, message, request.keys, stride);
    }
    case 'scan': {
      const { start, end, countOnly } = request;
      const message = { key: Buffer.from(start), rangeEnd: Buffer.from(end), countOnly };
      const body = Buffer.from(RangeRequest.encode(message));
      return { path: KVService.range.path, next: () => body };
    }
  }
}

export function keyNumber(prefix: string, index: number): string {
  return prefix + String(index).padStart(digits.length, '0');
}

function putOf({ prefix, valueBytes }: { readonly prefix: string; readonly valueBytes: number }) {
  return { key: Buffer.from(prefix + digits), value: Buffer.alloc(valueBytes, 'v') };
}

function numberedBodies(path: string, message: Uint8Array, keys: number, step: number): RequestBodies {
  const body = Buffer.from(message);
  const places: number[] = [];
  for (let at = body.indexOf(digits); at >= 0; at = body.indexOf(digits, at + digits.length)) {
    places.push(at);
  }
  let key = 0;
  return {
    path,
    next: () => {
      for (const place of places) {
        writeDigits(body, place, key);
        key = (key + step) % keys;
      }
      return body;
    },
  };
}

function writeDigits(body: Buffer, place: number, value: number): void {
  let rest = value;
  for (let at = place + digits.length - 1; at >= place; at--) {
    body[at] = 48 + (rest % 10);
    rest = Math.floor(rest / 10);
  }
}
