/** Finds duplicate keys in a transaction. */

import type { RequestOp, TxnRequest } from '../../../../proto/generated/etcdserverpb.js';
import { fromBytes } from '../../../formats/schema/byte-string.js';
import { rpcError } from '../errors.js';

/**
 * Bytes as text, one character for each byte. It compares in the order of the bytes, and can be the key of a
 * map.
 */
type ByteText = string;

/** The keys in `[start, end)`. None if `end` is not after `start`. */
interface DeletedRange {
  readonly start: ByteText;
  readonly end: ByteText;
}

interface Writes {
  readonly puts: ReadonlySet<ByteText>;
  readonly deletes: readonly DeletedRange[];
}

/**
 * Refuses a transaction that may write one key twice: two puts, or a put and a delete, on one branch,
 * including nested transactions. Deletes may overlap. The then and else branches are checked separately. Two
 * writes are allowed if they are on different branches of a nested transaction.
 * @throws RpcError
 */
export function checkOverlap(request: TxnRequest): void {
  writesOf(request.success);
  writesOf(request.failure);
}

function writesOf(operations: readonly RequestOp[]): Writes {
  const deletes = operations.flatMap(deletesOf);
  const puts = new Set<ByteText>();
  for (const { requestTxn } of operations) {
    if (requestTxn !== undefined) {
      addNested(requestTxn, puts, deletes);
    }
  }
  for (const { requestPut } of operations) {
    if (requestPut !== undefined) {
      addPut(fromBytes(requestPut.key), puts, deletes);
    }
  }
  return { puts, deletes };
}

/**
 * Adds the writes of a nested transaction. As in etcd, its puts are compared with the deletes known so far,
 * and only then its own deletes are added.
 */
function addNested(request: TxnRequest, puts: Set<ByteText>, deletes: DeletedRange[]): void {
  const onSuccess = writesOf(request.success);
  const onFailure = writesOf(request.failure);
  for (const key of onSuccess.puts) {
    addPut(key, puts, deletes);
  }
  for (const key of onFailure.puts) {
    if (onSuccess.puts.has(key)) {
      refuseDuplicate(isDeleted(key, deletes));
    } else {
      addPut(key, puts, deletes);
    }
  }
  deletes.push(...onSuccess.deletes, ...onFailure.deletes);
}

function addPut(key: ByteText, puts: Set<ByteText>, deletes: readonly DeletedRange[]): void {
  refuseDuplicate(puts.has(key) || isDeleted(key, deletes));
  puts.add(key);
}

function refuseDuplicate(duplicate: boolean): void {
  if (duplicate) {
    throw rpcError('duplicate-key');
  }
}

function isDeleted(key: ByteText, deletes: readonly DeletedRange[]): boolean {
  return deletes.some(({ start, end }) => key >= start && key < end);
}

/**
 * A range end of one zero byte means "to the end" elsewhere. etcd 3.4 and 3.6 compare it as a plain key here,
 * so such a delete never overlaps with a put.
 */
function deletesOf({ requestDeleteRange: request }: RequestOp): DeletedRange[] {
  if (request === undefined) {
    return [];
  }
  const start = fromBytes(request.key);
  const end = fromBytes(request.rangeEnd);
  return [{ start, end: end === '' ? `${start}\0` : end }];
}
