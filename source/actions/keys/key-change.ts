import {
  Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
  type TxnResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { addVolumes, measureWrite, type WriteVolume } from '../plans/effects/write-volume.js';

export interface KeyPut {
  readonly key: ByteString;
  readonly value: Uint8Array;
  /** 0 for no lease. */
  readonly lease: bigint;
}

/** A put, a deletion, or both at once, which is a move. */
export interface KeyChange {
  readonly put?: KeyPut;
  readonly remove?: ByteString;
  /** The key that the value of `put` comes from. Its name may show that the value is a secret. */
  readonly source?: ByteString;
  /** A key that must still have the lease of `put`. etcd refuses the whole request if that lease has expired. */
  readonly leaseHolder?: ByteString;
}

export function measureChange({ put, remove = '', leaseHolder = '' }: KeyChange): WriteVolume {
  // A request names each key several times.
  const requestBytes =
    (put?.value.length ?? 0) + 4 * ((put?.key.length ?? 0) + remove.length + leaseHolder.length) + 100;
  const volume = measureWrite(put?.key ?? remove, put?.value.length, requestBytes);
  return put === undefined || remove === '' ? volume : addVolumes(volume, measureWrite(remove, 0, 0));
}

/** A key with the same value and another lease is not the same: only one of them expires. */
export const isSameContent = (
  one: Omit<KeyPut, 'key'> | undefined,
  other: Omit<KeyPut, 'key'> | undefined,
): boolean =>
  one === undefined || other === undefined
    ? one === other
    : one.lease === other.lease && Buffer.compare(one.value, other.value) === 0;

/**
 * Builds a nested transaction that makes the change unless one of its keys was written after `revision`. So one busy
 * key does not hold up the others of a request, and a request may be sent twice.
 */
function buildChange({ put, remove, leaseHolder }: KeyChange, revision: number, prevKv: boolean): RequestOp {
  const txn = { compare: [] as Compare[], success: [] as RequestOp[], failure: [] as RequestOp[] };
  const compareRevision = (key: Uint8Array, result: CompareResult, modRevision: number): number =>
    txn.compare.push(Compare.create({ key, result, target: CompareTarget.MOD, modRevision }));
  if (put !== undefined) {
    const key = toBytes(put.key);
    compareRevision(key, CompareResult.LESS, revision + 1);
    txn.success.push(RequestOp.create({ requestPut: PutRequest.create({ ...put, key }) }));
    txn.failure.push(RequestOp.create({ requestRange: RangeRequest.create({ key }) }));
  }
  if (put !== undefined && leaseHolder !== undefined) {
    const holds = { result: CompareResult.EQUAL, target: CompareTarget.LEASE, lease: put.lease };
    txn.compare.push(Compare.create({ key: toBytes(leaseHolder), ...holds }));
  }
  if (remove !== undefined) {
    const key = toBytes(remove);
    compareRevision(key, CompareResult.LESS, revision + 1);
    if (put !== undefined) {
      // A move must not bring back a key that was deleted meanwhile.
      compareRevision(key, CompareResult.GREATER, 0);
    }
    txn.success.push(RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key, prevKv }) }));
    txn.failure.push(RequestOp.create({ requestRange: RangeRequest.create({ key, countOnly: true }) }));
  }
  return RequestOp.create({ requestTxn: TxnRequest.create(txn) });
}

/**
 * Builds the request for a batch. etcd 3.4's quota overlooks nested puts, even during a NOSPACE alarm. So the failure
 * branch, which never runs, has a put that it counts.
 */
export function buildBatch(
  changes: readonly KeyChange[],
  revision: number,
  prevKv: boolean,
): Partial<TxnRequest> {
  const key = changes.find(({ put }) => put !== undefined)?.put?.key;
  const counted =
    key === undefined ? [] : [PutRequest.create({ key: toBytes(key), ignoreValue: true, ignoreLease: true })];
  return {
    success: changes.map((change) => buildChange(change, revision, prevKv)),
    failure: counted.map((requestPut) => RequestOp.create({ requestPut })),
  };
}

/** True if the keys are as the change wants them, also when an earlier attempt lost its response. */
export function isApplied({ put, remove }: KeyChange, response: TxnResponse | undefined): boolean {
  if (response === undefined || response.succeeded) {
    return response !== undefined;
  }
  const found = response.responses[0]?.responseRange?.kvs[0];
  return (
    (put === undefined || isSameContent(found, put)) &&
    (remove === undefined || response.responses.at(-1)?.responseRange?.count === 0)
  );
}
