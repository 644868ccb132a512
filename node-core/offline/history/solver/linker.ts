/** Gives each step a row for each key and lease that it reads or may change. */

import { ExpectedError } from '../../../shared/expected-error.js';
import type { Base } from './base.js';
import { IntColumn } from './column.js';
import { type Facts, noLease, Row, unknownLease } from './facts.js';
import type { KeyList } from './key-list.js';
import { listIds, rangeOf } from './key-order.js';
import { Flag, noGuard, Op, type Program } from './program.js';
import { no, truthOf, yes } from './truth.js';

/** Limits the memory for range deletions and revocations whose keys stay undecided, and so come up again and again. */
const rowsPerNameMax = 16;
const spareRows = 1 << 20;

export class Linker {
  /** True once each key that exists has a row. */
  areKeysNamed = false;
  readonly #facts: Facts;
  readonly #program: Program;
  readonly #lastLeaseRow = new IntColumn();
  /** The keys that a put or a base may have attached to a lease. */
  readonly #leased = new Map<number, Set<number>>();
  readonly #comparedKeys: number[] = [];
  #leaseEnd = 0;
  #areLeasesNamed = false;
  #isWiped = false;

  constructor(facts: Facts) {
    this.#facts = facts;
    this.#program = facts.program;
  }

  /** Adds the rows of the next step. All comparisons see the state before its first write. */
  link(): void {
    const facts = this.#facts;
    const { firstOp, guard, key, kind, number, names } = this.#program;
    const step = facts.stepCount;
    const write = firstOp.get(step) + 2;
    if (guard.get(step) !== noGuard && kind.get(write) === Op.put && number.get(write) === 0) {
      // A fast path for nearly all of Kubernetes' writes.
      const before = this.#findKeyRow(key.get(write));
      facts.operand.set(write - 1, before);
      facts.lastRow.set(key.get(write), facts.addRow(Row.put, key.get(write), write, before));
    } else {
      this.#linkOperations(step);
    }
    facts.isDirty.set(step, 1);
    facts.stepCount += 1;
    facts.firstRow.set(step + 1, facts.rowCount);
    if (facts.rowCount > spareRows + rowsPerNameMax * (firstOp.get(step + 1) + names.keys.count)) {
      throw new ExpectedError(
        'the WAL deletes too many keys whose existence it does not show: take a backup, and the history after it is exact',
      );
    }
  }

  #linkOperations(step: number): void {
    const facts = this.#facts;
    const { firstOp, kind } = this.#program;
    const end = firstOp.get(step + 1);
    for (let op = firstOp.get(step); op < end; op += 1) {
      if (kind.get(op) === Op.compare) {
        this.#linkCompare(op);
      }
    }
    for (let op = firstOp.get(step); op < end; op += 1) {
      this.#linkWrite(step, op);
    }
    for (let key = this.#comparedKeys.pop(); key !== undefined; key = this.#comparedKeys.pop()) {
      if (facts.beginOf(facts.lastRow.get(key)) <= step) {
        this.#addKeyRow(Row.keep, key, firstOp.get(step));
      }
    }
  }

  /** Gives the keys of a list, and all keys that have rows, a row that holds right now. */
  catchUp(keys: KeyList): void {
    for (let key = 1; key < this.#program.names.keys.count; key += 1) {
      if (keys.mod.get(key) !== 0 || this.#facts.lastRow.get(key) !== 0) {
        this.#findKeyRow(key);
      }
    }
  }

  /** Sets the current state of all keys and leases. */
  begin({ keys, leases }: Base): void {
    const facts = this.#facts;
    this.catchUp(keys);
    for (let key = 1; key < this.#program.names.keys.count; key += 1) {
      const row = facts.lastRow.get(key);
      if (row !== 0) {
        observe(facts, row, keys);
        facts.learnNumber(facts.lease, row, keys.lease.get(key) + 1);
        this.#attach(key, keys.mod.get(key) === 0 ? 0 : keys.lease.get(key));
      }
    }
    for (const lease of leases) {
      this.#findLeaseRow(lease);
    }
    for (let lease = 1; lease < this.#leaseEnd; lease += 1) {
      const row = this.#findLeaseRow(lease);
      facts.learnOfRow(facts.exists, row, truthOf(leases.has(lease)));
      facts.learnNumber(facts.lease, row, noLease);
    }
    this.areKeysNamed = true;
    this.#areLeasesNamed = true;
  }

  /** Takes the last step. After a deletion of all keys, the WAL names each key that exists, and its lease. */
  noteWipe(step: number): void {
    const facts = this.#facts;
    const program = this.#program;
    const op = facts.blindDeletions.at(-1)?.op ?? 0;
    const txn = program.firstOp.get(step);
    if (op !== txn + 1 || program.flags.get(op) !== 0 || facts.passes.get(step) !== yes) {
      return;
    }
    const { start, end } = rangeOf(program, op);
    if (start <= '\0' && end === undefined) {
      this.areKeysNamed = true;
      this.#isWiped = true;
      for (let lease = 1; lease < this.#leaseEnd; lease += 1) {
        facts.learnNumber(facts.lease, this.#findLeaseRow(lease), noLease);
      }
    }
  }

  listLeased(lease: number): { readonly certain: number[]; readonly possible: number[] } {
    const { lastRow, exists, lease: leaseOf } = this.#facts;
    const possible = [...(this.#leased.get(lease) ?? [])].filter((key) => {
      const known = leaseOf.get(lastRow.get(key));
      return exists.get(lastRow.get(key)) !== no && (known === unknownLease || known === lease + 1);
    });
    const isCertain = (row: number) => exists.get(row) === yes && leaseOf.get(row) !== unknownLease;
    return { possible, certain: possible.filter((key) => isCertain(lastRow.get(key))) };
  }

  #linkCompare(op: number): void {
    const facts = this.#facts;
    const read = (key: number) => {
      this.#comparedKeys.push(key);
      return this.#findKeyRow(key);
    };
    if (this.#program.end.get(op) === 0) {
      facts.operand.set(op, read(this.#program.key.get(op)));
    } else {
      facts.operand.set(op, truthOf(!this.areKeysNamed));
      facts.comparedRows.set(op, this.#listKeys(op).map(read));
      if (!this.areKeysNamed) {
        facts.blindComparisons.push(facts.stepCount);
      }
    }
  }

  #linkWrite(step: number, op: number): void {
    const { kind, key, number, flags } = this.#program;
    switch (kind.get(op)) {
      case Op.put:
        if (number.get(op) !== 0) {
          this.#addLeaseRow(Row.use, op);
          this.#attach(key.get(op), number.get(op));
        }
        this.#addKeyRow(Row.put, key.get(op), op);
        break;
      case Op.delete:
        this.#linkDeletion(step, op);
        break;
      case Op.grant:
        if (flags.get(op) & Flag.isNewLease && this.#lastLeaseRow.get(number.get(op)) === 0) {
          this.#facts.learnOfRow(this.#facts.exists, this.#findLeaseRow(number.get(op)), no);
        }
        this.#addLeaseRow(Row.grant, op);
        break;
      case Op.revoke:
        this.#linkRevocation(step, op);
    }
  }

  #linkDeletion(step: number, op: number): void {
    if (this.#program.end.get(op) === 0) {
      this.#addKeyRow(Row.delete, this.#program.key.get(op), op);
      return;
    }
    for (const key of this.#listKeys(op)) {
      this.#addKeyRow(Row.delete, key, op);
    }
    if (!this.areKeysNamed) {
      this.#facts.operand.set(op, yes);
      this.#facts.blindDeletions.push({ step, op });
    }
  }

  #linkRevocation(step: number, op: number): void {
    const facts = this.#facts;
    const { keys } = this.#program.names;
    const lease = this.#program.number.get(op);
    const doomed = this.listLeased(lease).possible;
    this.#leased.set(lease, new Set(doomed));
    const named = doomed.map((key) => ({ key, name: keys.at(key) }));
    for (const { key } of named.sort((one, other) => (one.name < other.name ? -1 : 1))) {
      this.#addKeyRow(Row.expire, key, op);
    }
    const before = this.#findLeaseRow(lease);
    facts.operand.set(op, before);
    this.#addLeaseRow(Row.revoke, op);
    if (facts.exists.get(before) !== no && facts.lease.get(before) === unknownLease) {
      facts.blindRevocations.push(step);
    }
  }

  /** Lists the keys of an operation's range that have rows and may exist, in their order. */
  #listKeys(op: number): number[] {
    const { lastRow, exists } = this.#facts;
    const keys = listIds(this.#program.names.keys, rangeOf(this.#program, op));
    return [...keys.filter((key) => lastRow.get(key) !== 0 && exists.get(lastRow.get(key)) !== no)];
  }

  #attach(key: number, lease: number): void {
    if (lease !== 0) {
      this.#leased.set(lease, (this.#leased.get(lease) ?? new Set<number>()).add(key));
    }
  }

  #addKeyRow(kind: Row, key: number, op: number): void {
    this.#facts.lastRow.set(key, this.#facts.addRow(kind, key, op, this.#findKeyRow(key)));
  }

  #findKeyRow(key: number): number {
    const facts = this.#facts;
    let row = facts.lastRow.get(key);
    if (row === 0) {
      row = facts.addRow(Row.initial, key, 0, 0);
      if (this.areKeysNamed) {
        facts.learnOfRow(facts.exists, row, no);
      }
    } else if (facts.mayDecay(row, facts.stepCount)) {
      row = facts.addRow(Row.decay, key, 0, row);
    }
    facts.lastRow.set(key, row);
    return row;
  }

  #addLeaseRow(kind: Row, op: number): void {
    const lease = this.#program.number.get(op);
    this.#lastLeaseRow.set(lease, this.#facts.addRow(kind, 0, op, this.#findLeaseRow(lease)));
  }

  #findLeaseRow(lease: number): number {
    const facts = this.#facts;
    if (this.#lastLeaseRow.get(lease) === 0) {
      const row = facts.addRow(Row.initial, 0, 0, 0);
      this.#lastLeaseRow.set(lease, row);
      this.#leaseEnd = Math.max(this.#leaseEnd, lease + 1);
      if (this.#areLeasesNamed) {
        facts.learnOfRow(facts.exists, row, no);
      } else if (this.#isWiped) {
        facts.learnNumber(facts.lease, row, noLease);
      }
    }
    return this.#lastLeaseRow.get(lease);
  }
}

/** Records that a row has the state that a key list shows for its key. */
export function observe(facts: Facts, row: number, { mod, created, version }: KeyList): void {
  const key = facts.key.get(row);
  facts.learnOfRow(facts.exists, row, truthOf(mod.get(key) !== 0));
  facts.narrowMod(row, mod.get(key), mod.get(key));
  facts.learnNumber(facts.created, row, created.get(key));
  facts.learnNumber(facts.version, row, version.get(key));
}
