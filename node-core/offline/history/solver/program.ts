/** The requests of a part of the WAL as tables of numbers. Values stay on disk. */

import {
  type Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  type RequestOp,
  type TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Entry } from '../../../../proto/generated/raftpb.js';
import { emptyBytes } from '../../../../proto/wire.js';
import type { Steps } from '../../../ports/turns.js';
import { decodeProposal } from '../../../server/proposals/proposal-codec.js';
import { findFirst } from '../../../shared/binary-search.js';
import { ExpectedError } from '../../../shared/expected-error.js';
import { anonymous, type Caller } from '../../../storage/auth/types.js';
import { decodeRequest, type Request } from '../../salvage/log/requests.js';
import type { Names } from '../../salvage/names.js';
import type { CommittedLog } from '../committed-log.js';
import { ByteColumn, type Column, IntColumn, NumberColumn } from './column.js';

/** A `rule` changes users, roles or alarms. A `read` is a range at a named revision, which can fail its transaction. */
export const Op = {
  txn: 0,
  compare: 1,
  put: 2,
  delete: 3,
  read: 4,
  grant: 5,
  revoke: 6,
  compaction: 7,
  rule: 8,
} as const;
export type Op = (typeof Op)[keyof typeof Op];

/** A comparison has its result in the lowest three bits instead, and its target in the next three. */
export const Flag = { ignoresValue: 1, ignoresLease: 2, isNewLease: 1, isInFailure: 64 } as const;

export const noGuard = -1;
export const noParent = -1;

const entriesPerStep = 2048;
const manyOps = 32;
const longestTtlSeconds = 9_000_000_000;
/** etcd draws the id of a lease from its request ids, right before the id of the request that grants it. */
const idDistanceMax = 1n << 16n;
const unknownEnumValue = 7;
const guardFlags = CompareResult.EQUAL | (CompareTarget.MOD << 3);

/**
 * A step is an entry that can change keys, or the outcome of later entries. Position `p` is the moment after `p` steps.
 * The operations of a step are listed depth first: a transaction, its comparisons, and then both branches.
 */
export class Program {
  readonly names: Names;
  readonly firstIndex: number;
  /** True if the WAL has no older entries. */
  readonly isWhole: boolean;
  lastIndex: number;
  stepCount = 0;
  readonly index: Column;
  readonly firstOp: Column;
  /** The number in "if the key's mod_revision is this number, write that key", as Kubernetes asks. Else `noGuard`. */
  readonly guard: Column;

  readonly kind: Column<Op>;
  readonly flags: Column;
  readonly parent: Column;
  readonly key: Column;
  /** The id of a range's end. 0 for one key. */
  readonly end: Column;
  /** The id of a lease in `names`, a revision, or what a comparison expects. */
  readonly number: Column;

  readonly #log: CommittedLog;
  readonly #caller: Column;
  readonly #callers: Caller[] = [anonymous];
  readonly #callerIds = new Map<string, number>();
  /** By step, for large transactions: decoding the transaction for each of its values would take quadratic time. */
  readonly #valueSpans = new Map<number, Uint32Array>();
  #opCount = 0;

  constructor(log: CommittedLog, names: Names, firstIndex: number, isWhole: boolean) {
    this.isWhole = isWhole;
    this.#log = log;
    this.names = names;
    this.firstIndex = firstIndex;
    this.lastIndex = firstIndex - 1;
    const steps = Math.max(0, log.lastIndex - firstIndex) + 4096;
    this.index = new NumberColumn(steps);
    this.firstOp = new IntColumn(steps);
    this.guard = new NumberColumn(steps);
    this.#caller = new IntColumn(steps);
    // Large transactions may have written each key that is known so far.
    const ops = 3 * steps + names.keys.count;
    this.kind = new ByteColumn(ops);
    this.flags = new ByteColumn(ops);
    this.parent = new IntColumn(ops);
    this.key = new IntColumn(ops);
    this.end = new IntColumn(ops);
    this.number = new NumberColumn(ops);
  }

  /** Adds the entries up to the end of the WAL. */
  *read(): Steps<void> {
    while (this.lastIndex < this.#log.lastIndex) {
      const to = Math.min(this.lastIndex + entriesPerStep, this.#log.lastIndex);
      for (const entry of this.#log.read(this.lastIndex + 1, to)) {
        this.#addEntry(entry);
      }
      this.lastIndex = to;
      yield;
    }
  }

  /** Returns the position after an entry. */
  positionOf(index: number): number {
    return findFirst(this.stepCount, (step) => this.index.get(step) <= index);
  }

  /** Returns false for a step that never makes a revision. */
  canWrite(step: number): boolean {
    const first = this.firstOp.get(step);
    const kind = this.kind.get(first);
    for (let op = first; kind === Op.txn && op < this.firstOp.get(step + 1); op += 1) {
      if (this.kind.get(op) === Op.put || this.kind.get(op) === Op.delete) {
        return true;
      }
    }
    return kind === Op.revoke;
  }

  listPuts(step: number): number[] {
    const { firstOp, kind } = this;
    const puts: number[] = [];
    for (let op = firstOp.get(step); op < firstOp.get(step + 1); op += 1) {
      if (kind.get(op) === Op.put) {
        puts.push(op);
      }
    }
    return puts;
  }

  callerOf(step: number): Caller {
    return this.#callers[this.#caller.get(step)] ?? anonymous;
  }

  /** The data of the entry is valid until the next is read. */
  readEntry(step: number): Entry {
    const index = this.index.get(step);
    for (const entry of this.#log.read(index, index)) {
      return entry;
    }
    throw new ExpectedError(`the WAL no longer has entry ${index}: try again`);
  }

  /** Returns a copy of the value of a put or a comparison. */
  readValue(step: number, op: number): Uint8Array {
    const entry = this.readEntry(step);
    const spans = this.#valueSpans.get(step) ?? this.#findValueSpans(step, entry);
    const at = 2 * (op - this.firstOp.get(step));
    return copyValue(entry.data.subarray(spans[at], spans[at + 1]));
  }

  /**
   * Returns the start and the end of each operation's value in the entry's data. Decoded values are views of
   * that data.
   */
  #findValueSpans(step: number, entry: Entry): Uint32Array {
    const request = decodeRequest(entry);
    const values = (request.kind === 'write' ? listValues(request.txn) : []).values();
    const first = this.firstOp.get(step);
    const count = this.firstOp.get(step + 1) - first;
    const spans = new Uint32Array(2 * count);
    for (let at = 0; at < count; at += 1) {
      const kind = this.kind.get(first + at);
      const value = kind === Op.put || kind === Op.compare ? values.next().value : undefined;
      if (value !== undefined && value.length > 0) {
        const start = value.byteOffset - entry.data.byteOffset;
        spans.set([start, start + value.length], 2 * at);
      }
    }
    if (count >= manyOps) {
      this.#valueSpans.set(step, spans);
    }
    return spans;
  }

  #addEntry(entry: Entry): void {
    const request = decodeRequest(entry);
    this.#addRequest(request, entry);
    const step = this.stepCount;
    const firstOp = this.firstOp.get(step);
    if (this.#opCount > firstOp) {
      this.index.set(step, entry.index);
      this.guard.set(step, this.#findGuard(firstOp));
      this.#caller.set(step, 'caller' in request ? this.#idOf(request.caller, step) : 0);
      this.firstOp.set(step + 1, this.#opCount);
      this.stepCount += 1;
    }
  }

  #addRequest(request: Request, { data }: Entry): void {
    const { leases } = this.names;
    if (request.kind === 'write') {
      this.#addTxn(request.txn, noParent, 0);
    } else if (request.kind === 'grant' && request.lease !== 0n && request.ttlSeconds <= longestTtlSeconds) {
      const distance = BigInt.asUintN(63, decodeProposal(data).id) - request.lease;
      const isNew = request.lease > 1n << 40n && distance > 0n && distance < idDistanceMax;
      this.#add(Op.grant, noParent, isNew ? Flag.isNewLease : 0, leases.idOf(request.lease));
    } else if (request.kind === 'revoke' && request.lease !== 0n) {
      this.#add(Op.revoke, noParent, 0, leases.idOf(request.lease));
    } else if (request.kind === 'compaction') {
      this.#add(Op.compaction, noParent, 0, request.revision);
    } else if (request.kind === 'auth' || request.kind === 'alarm') {
      this.#add(Op.rule, noParent, 0, 0);
    }
  }

  #addTxn({ compare, success, failure }: TxnRequest, parent: number, side: number): void {
    const txn = this.#add(Op.txn, parent, side, 0);
    for (const one of compare) {
      const flags = toThreeBits(one.result) | (toThreeBits(one.target) << 3);
      this.#setRange(this.#add(Op.compare, txn, flags, this.#findExpected(one)), one.key, one.rangeEnd);
    }
    for (const operation of success) {
      this.#addOperation(operation, txn, 0);
    }
    for (const operation of failure) {
      this.#addOperation(operation, txn, Flag.isInFailure);
    }
  }

  #addOperation(operation: RequestOp, parent: number, side: number): void {
    const { requestPut: put, requestDeleteRange: deletion, requestRange: range, requestTxn: txn } = operation;
    if (put !== undefined) {
      const flags =
        side | (put.ignoreValue ? Flag.ignoresValue : 0) | (put.ignoreLease ? Flag.ignoresLease : 0);
      const lease = put.lease === 0n ? 0 : this.names.leases.idOf(put.lease);
      this.#setRange(this.#add(Op.put, parent, flags, lease), put.key, emptyBytes);
    } else if (deletion !== undefined) {
      this.#setRange(this.#add(Op.delete, parent, side, 0), deletion.key, deletion.rangeEnd);
    } else if (txn !== undefined) {
      this.#addTxn(txn, parent, side);
    } else if (range !== undefined && range.revision !== 0) {
      this.#add(Op.read, parent, side, range.revision);
    }
  }

  #findExpected({ target, version = 0, createRevision = 0, modRevision = 0, lease = 0n }: Compare): number {
    switch (target) {
      case CompareTarget.VERSION:
        return version;
      case CompareTarget.CREATE:
        return createRevision;
      case CompareTarget.LEASE:
        return this.names.leases.idOf(lease);
      default:
        return modRevision;
    }
  }

  #add(kind: Op, parent: number, flags: number, number: number): number {
    const op = this.#opCount;
    this.#opCount += 1;
    this.kind.set(op, kind);
    this.parent.set(op, parent);
    this.flags.set(op, flags);
    if (number !== 0) {
      this.number.set(op, number);
    }
    return op;
  }

  #setRange(op: number, key: Uint8Array, end: Uint8Array): void {
    this.key.set(op, this.names.keys.idOf(key));
    if (end.length > 0) {
      this.end.set(op, this.names.keys.idOf(end));
    }
  }

  #findGuard(txn: number): number {
    const compare = txn + 1;
    const write = txn + 2;
    const expected = this.number.get(compare);
    const isGuarded =
      this.#opCount === txn + 3 &&
      this.kind.get(compare) === Op.compare &&
      this.flags.get(compare) === guardFlags &&
      (this.kind.get(write) === Op.put
        ? expected >= 0
        : this.kind.get(write) === Op.delete && expected > 0) &&
      this.flags.get(write) === 0 &&
      this.key.get(write) === this.key.get(compare) &&
      this.end.get(compare) + this.end.get(write) === 0;
    return isGuarded ? expected : noGuard;
  }

  #idOf(caller: Caller, step: number): number {
    const last = this.callerOf(step - 1);
    if (caller.username === last.username && caller.authRevision === last.authRevision) {
      return this.#caller.get(step - 1);
    }
    const name = `${caller.authRevision} ${caller.username}`;
    const id = this.#callerIds.get(name) ?? this.#callers.push(caller) - 1;
    this.#callerIds.set(name, id);
    return id;
  }
}

/** Small values share the buffers of Node's pool. Thousands of buffers are slow to collect, and to send to another thread. */
function copyValue(value: Uint8Array): Uint8Array {
  const { buffer, byteOffset, length } = Buffer.from(value);
  return new Uint8Array(buffer, byteOffset, length);
}

const toThreeBits = (value: number): number =>
  value >= 0 && value < unknownEnumValue ? value : unknownEnumValue;

/** Lists the values of comparisons and puts in the order of their operations. */
const listValues = ({ compare, success, failure }: TxnRequest): Uint8Array[] => [
  ...compare.map(({ value }) => value ?? emptyBytes),
  ...[...success, ...failure].flatMap(({ requestPut: put, requestTxn: txn }) =>
    put === undefined ? (txn === undefined ? [] : listValues(txn)) : [put.value],
  ),
];
