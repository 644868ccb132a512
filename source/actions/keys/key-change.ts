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
  /** For the undo of a move that has replaced a value: both keys are written, or neither. */
  readonly secondPut?: KeyPut;
  /** The revisions that the keys must still have; 0 for an absent key. They replace the guard of the plan's revision. */
  readonly expected?: ReadonlyMap<ByteString, number>;
}

export function measureChange(change: KeyChange): WriteVolume {
  const { secondPut } = change;
  const volume = measureFirstWrites(change);
  return secondPut === undefined ? volume : addVolumes(volume, measureFirstWrites({ put: secondPut }));
}

function measureFirstWrites({ put, remove = '', leaseHolder = '' }: KeyChange): WriteVolume {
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
function buildChange(change: KeyChange, revision: number, prevKv: boolean): RequestOp {
  const txn = {
    compare: buildGuards(change, revision),
    success: [] as RequestOp[],
    failure: [] as RequestOp[],
  };
  for (const put of listPuts(change)) {
    const key = toBytes(put.key);
    txn.success.push(RequestOp.create({ requestPut: PutRequest.create({ ...put, key }) }));
    txn.failure.push(RequestOp.create({ requestRange: RangeRequest.create({ key }) }));
  }
  if (change.remove !== undefined) {
    const key = toBytes(change.remove);
    txn.success.push(RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key, prevKv }) }));
    txn.failure.push(RequestOp.create({ requestRange: RangeRequest.create({ key, countOnly: true }) }));
  }
  return RequestOp.create({ requestTxn: TxnRequest.create(txn) });
}

export const listPuts = ({ put, secondPut }: KeyChange): readonly KeyPut[] =>
  [put, secondPut].filter((each) => each !== undefined);

function buildGuards({ put, remove, leaseHolder, expected }: KeyChange, revision: number): Compare[] {
  const compareRevision = (key: ByteString, result: CompareResult, modRevision: number): Compare =>
    Compare.create({ key: toBytes(key), result, target: CompareTarget.MOD, modRevision });
  if (expected !== undefined) {
    return Array.from(expected, ([key, modRevision]) =>
      compareRevision(key, CompareResult.EQUAL, modRevision),
    );
  }
  const guards = [put?.key, remove].flatMap((key) =>
    key === undefined ? [] : compareRevision(key, CompareResult.LESS, revision + 1),
  );
  if (put !== undefined && leaseHolder !== undefined) {
    const holds = { result: CompareResult.EQUAL, target: CompareTarget.LEASE, lease: put.lease };
    guards.push(Compare.create({ key: toBytes(leaseHolder), ...holds }));
  }
  if (put !== undefined && remove !== undefined) {
    // A move must not bring back a key that was deleted meanwhile.
    guards.push(compareRevision(remove, CompareResult.GREATER, 0));
  }
  return guards;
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
export function isApplied(change: KeyChange, response: TxnResponse | undefined): boolean {
  // The change was not sent.
  if (response === undefined) {
    return false;
  }
  if (response.succeeded) {
    return true;
  }
  // A guard has failed, so the responses show the keys as they are.
  const { responses } = response;
  return (
    listPuts(change).every((put, index) => isSameContent(responses[index]?.responseRange?.kvs[0], put)) &&
    (change.remove === undefined || responses.at(-1)?.responseRange?.count === 0)
  );
}
