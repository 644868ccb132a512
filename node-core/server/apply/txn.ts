/** Checks and carries out transactions, puts and deletions. */

import type {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { emptyBytes } from '../../../proto/wire.js';
import type { Steps } from '../../ports/turns.js';
import { LeaseNotFoundError } from '../../storage/lease/errors.js';
import type { Lessor } from '../../storage/lease/types.js';
import { CompactedError, FutureRevisionError } from '../../storage/mvcc/errors.js';
import type { RangeReader, StoredKeyValue, StoreView, WriteTransaction } from '../../storage/mvcc/types.js';
import { RequestError } from '../errors.js';
import { allHold } from './compare.js';
import { executeRange } from './range.js';
import type { DeleteRangeResult, OperationResult, PutResult, TxnResult } from './results.js';
import { readStoredValue } from './stored-value.js';

/**
 * A transaction after the evaluation of its compares. Compares of nested transactions are evaluated, too, so
 * all of them see the state before the transaction.
 */
export interface TxnPlan {
  readonly succeeded: boolean;
  readonly operations: readonly PlannedOperation[];
}

type PlannedOperation =
  | { readonly kind: 'range'; readonly request: RangeRequest }
  | { readonly kind: 'put'; readonly request: PutRequest }
  | { readonly kind: 'delete-range'; readonly request: DeleteRangeRequest }
  | { readonly kind: 'txn'; readonly plan: TxnPlan };

export function* planTxn(reader: RangeReader, request: TxnRequest): Steps<TxnPlan> {
  const succeeded = yield* allHold(reader, request.compare);
  const operations: PlannedOperation[] = [];
  for (const operation of succeeded ? request.success : request.failure) {
    operations.push(...(yield* planOperation(reader, operation)));
  }
  return { succeeded, operations };
}

/** Ignores an empty operation. Such requests are refused earlier, but a WAL from etcd may contain them. */
function* planOperation(reader: RangeReader, operation: RequestOp): Steps<PlannedOperation[]> {
  if (operation.requestRange !== undefined) {
    return [{ kind: 'range', request: operation.requestRange }];
  }
  if (operation.requestPut !== undefined) {
    return [{ kind: 'put', request: operation.requestPut }];
  }
  if (operation.requestDeleteRange !== undefined) {
    return [{ kind: 'delete-range', request: operation.requestDeleteRange }];
  }
  if (operation.requestTxn !== undefined) {
    return [{ kind: 'txn', plan: yield* planTxn(reader, operation.requestTxn) }];
  }
  return [];
}

/** The store, or a view of it. */
type CheckedReader = RangeReader & Pick<StoreView, 'revision' | 'compactRevision'>;

/**
 * Checks the chosen branches before anything is written, so that a transaction is applied completely or not
 * at all.
 * @throws RequestError, LeaseNotFoundError, CompactedError, FutureRevisionError
 */
export function checkTxn(store: CheckedReader, lessor: Lessor, plan: TxnPlan): void {
  for (const operation of plan.operations) {
    switch (operation.kind) {
      case 'range':
        checkRevision(store, operation.request.revision);
        break;
      case 'put':
        checkPrevious(store, operation.request);
        checkLease(lessor, operation.request);
        break;
      case 'delete-range':
        break;
      case 'txn':
        checkTxn(store, lessor, operation.plan);
    }
  }
}

function checkRevision(store: CheckedReader, revision: number): void {
  if (revision > store.revision) {
    throw new FutureRevisionError(revision, store.revision);
  }
  if (revision !== 0 && revision < store.compactRevision) {
    throw new CompactedError(revision, store.compactRevision);
  }
}

/**
 * Checks a put outside a transaction: first its lease, then the key that it refers to. In a transaction the
 * order is reversed. It is etcd's order, and decides which of two errors a client sees.
 * @throws RequestError, LeaseNotFoundError
 */
export function checkPut(reader: RangeReader, lessor: Lessor, request: PutRequest): void {
  checkLease(lessor, request);
  checkPrevious(reader, request);
}

function checkPrevious(reader: RangeReader, request: PutRequest): void {
  if ((request.ignoreValue || request.ignoreLease) && findCurrent(reader, request.key) === undefined) {
    throw new RequestError('key-not-found');
  }
}

function checkLease(lessor: Lessor, request: PutRequest): void {
  if (request.lease !== 0n && lessor.find(request.lease, 0) === undefined) {
    throw new LeaseNotFoundError(request.lease);
  }
}

/** Runs a plan that `checkTxn` has accepted. */
export function* executeTxn(writes: WriteTransaction, plan: TxnPlan): Steps<readonly OperationResult[]> {
  const responses: OperationResult[] = [];
  for (const operation of plan.operations) {
    responses.push(yield* executeOperation(writes, operation));
  }
  return responses;
}

function* executeOperation(writes: WriteTransaction, operation: PlannedOperation): Steps<OperationResult> {
  switch (operation.kind) {
    case 'range':
      return {
        kind: 'range',
        range: yield* executeRange(writes, operation.request, visibleRevision(writes)),
      };
    case 'put':
      return { kind: 'put', put: executePut(writes, operation.request) };
    case 'delete-range':
      return { kind: 'delete-range', deleteRange: yield* executeDeleteRange(writes, operation.request) };
    case 'txn':
      return { kind: 'txn', txn: toNestedResult(operation.plan, yield* executeTxn(writes, operation.plan)) };
  }
}

/** Runs a transaction that only reads. All its ranges see the same revision. */
export function* readTxn(view: StoreView, plan: TxnPlan): Steps<TxnResult> {
  const responses: OperationResult[] = [];
  for (const operation of plan.operations) {
    if (operation.kind !== 'range') {
      throw new Error(`a read-only transaction holds a ${operation.kind}`);
    }
    responses.push({ kind: 'range', range: yield* executeRange(view, operation.request, view.revision) });
  }
  return { revision: view.revision, succeeded: plan.succeeded, responses };
}

function toNestedResult(plan: TxnPlan, responses: readonly OperationResult[]): TxnResult {
  return { revision: undefined, succeeded: plan.succeeded, responses };
}

export function executePut(writes: WriteTransaction, request: PutRequest): PutResult {
  const needsPrevious = request.ignoreValue || request.ignoreLease || request.prevKv;
  const previous = needsPrevious ? findCurrent(writes, request.key) : undefined;
  const value = request.ignoreValue && previous !== undefined ? readStoredValue(previous) : request.value;
  const lease = request.ignoreLease && previous !== undefined ? previous.lease : request.lease;
  writes.put(request.key, value, lease);
  return { revision: writes.nextRevision, previous: request.prevKv ? previous : undefined };
}

export function* executeDeleteRange(
  writes: WriteTransaction,
  { key, rangeEnd, prevKv }: DeleteRangeRequest,
): Steps<DeleteRangeResult> {
  const { count, previous } = yield* writes.deleteRange(key, rangeEnd, prevKv);
  return { revision: visibleRevision(writes), deleted: count, previous };
}

/** Returns the revision that a read inside the transaction sees: the next one after the first change. */
function visibleRevision(writes: WriteTransaction): number {
  return writes.changeCount > 0 ? writes.nextRevision : writes.nextRevision - 1;
}

function findCurrent(reader: RangeReader, key: Uint8Array): StoredKeyValue | undefined {
  return reader.range(key, emptyBytes, { revision: 0, limit: 0, countOnly: false }).kvs[0];
}

/** Returns whether both branches contain only ranges. Such a transaction needs no Raft entry. */
export function isReadOnly(request: TxnRequest): boolean {
  return [...request.success, ...request.failure].every((operation) => operation.requestRange !== undefined);
}

/**
 * Returns whether this member may serve every range alone. As in etcd, this includes a transaction without
 * operations.
 */
export function isSerializable(request: TxnRequest): boolean {
  return [...request.success, ...request.failure].every(
    (operation) => operation.requestRange?.serializable === true,
  );
}
