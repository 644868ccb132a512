/** Relates a stored put to the entry of the WAL that asked for it. */

import type { PutRequest } from '../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { decodeRevisionKey, encodeRevisionKey } from '../../formats/schema/revision-key.js';
import type { BackendReader } from '../../storage/backend/types.js';
import { listWrites, type Request } from '../salvage/log/requests.js';

/** Returns the last put up to a revision that a backend has. */
export function findLastPut(backend: BackendReader, revision: number): KeyValue | undefined {
  for (let last = revision, span = 16; last > 0; last -= span, span *= 4) {
    const start = encodeRevisionKey(Math.max(0, last - span + 1), 0, false);
    let found: Uint8Array | undefined;
    for (const { key, value } of backend.range('key', {
      start,
      end: encodeRevisionKey(last + 1, 0, false),
    })) {
      // A restore that raises the revision adds an empty change.
      found = decodeRevisionKey(key).tombstone || value.length === 0 ? found : value;
    }
    if (found !== undefined) {
      return KeyValue.decode(found);
    }
  }
  return undefined;
}

/** Lists the puts in all branches of a request. */
export const listPuts = (request: Request): PutRequest[] =>
  request.kind === 'write'
    ? listWrites([...request.txn.success, ...request.txn.failure]).flatMap(
        ({ requestPut }) => requestPut ?? [],
      )
    : [];

export const canWrite = (put: PutRequest, stored: KeyValue): boolean =>
  Buffer.compare(put.key, stored.key) === 0 &&
  (put.ignoreValue || Buffer.compare(put.value, stored.value) === 0) &&
  (put.ignoreLease || put.lease === stored.lease);
