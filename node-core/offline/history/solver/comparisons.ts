/** Evaluates a comparison on what is known of its keys, and learns of a key from a comparison's outcome. */

import { Compare_CompareTarget as Target } from '../../../../proto/generated/etcdserverpb.js';
import { type Facts, unknownLease } from './facts.js';
import { and, no, type Truth, unknown, yes } from './truth.js';

/** Returns the value of a row if a file of this host has it. */
export type ReadValue = (row: number) => Uint8Array | undefined;

/** Sets of the orders that a key's field can have to the expected value. */
const less = 1;
const equal = 2;
const greater = 4;
const anyOrder = less | equal | greater;
/** Comparing the value of a missing key fails, whatever is asked. */
const missing = 8;

/** By etcd's CompareResult. As in etcd, a result of unknown type always holds. */
const acceptedOrders = [equal, greater, less, less | greater];

const orderOf = (low: number, high: number, expected: number): number =>
  (low < expected ? less : 0) |
  (low <= expected && expected <= high ? equal : 0) |
  (high > expected ? greater : 0);

const orderOfIds = (id: bigint, expected: bigint): number =>
  id < expected ? less : id > expected ? greater : equal;

export class Comparisons {
  readonly #facts: Facts;
  readonly #readValue: ReadValue;

  constructor(facts: Facts, readValue: ReadValue) {
    this.#facts = facts;
    this.#readValue = readValue;
  }

  evaluate(step: number, op: number): Truth {
    const facts = this.#facts;
    if (facts.program.end.get(op) !== 0) {
      return this.#evaluateRange(step, op);
    }
    const row = facts.operand.get(op);
    const exists = facts.exists.get(row);
    const orders =
      (exists === no ? 0 : this.#listOrders(step, op, row)) | (exists === yes ? 0 : this.#orderOfAbsent(op));
    return this.#judge(op, orders);
  }

  /** Narrows the state of the key of a comparison whose outcome is known. */
  assume(op: number, holds: Truth): void {
    const facts = this.#facts;
    const { program } = facts;
    if (holds === unknown || program.end.get(op) !== 0) {
      return;
    }
    const row = facts.operand.get(op);
    const orders = holds === yes ? this.#accepted(op) : (anyOrder | missing) & ~this.#accepted(op);
    if ((orders & this.#orderOfAbsent(op)) === 0) {
      facts.learnOfRow(facts.exists, row, yes);
    }
    const target = this.#targetOf(op);
    const expected = program.number.get(op);
    if (target === Target.MOD) {
      this.#assumeMod(row, orders, expected);
    } else if (target === Target.VERSION || target === Target.CREATE) {
      if ((orders & orderOf(1, Number.POSITIVE_INFINITY, expected)) === 0) {
        facts.learnOfRow(facts.exists, row, no);
      } else if ((orders & anyOrder) === equal) {
        facts.learnNumber(target === Target.VERSION ? facts.version : facts.created, row, expected);
      }
    }
  }

  #assumeMod(row: number, orders: number, expected: number): void {
    const facts = this.#facts;
    const low = facts.modLow.get(row);
    const high = facts.modHigh.get(row);
    const skipped = orders & equal ? 0 : 1;
    facts.narrowMod(
      row,
      orders & less && low < expected ? low : expected + skipped,
      orders & greater && high > expected ? high : expected - skipped,
    );
  }

  /** A comparison of a range holds if it holds for each key. Without keys it compares a missing key. */
  #evaluateRange(step: number, op: number): Truth {
    const facts = this.#facts;
    const mayHaveUnnamed = facts.operand.get(op) === yes;
    let all: Truth = mayHaveUnnamed && !this.#holdsForUnnamed(op) ? unknown : yes;
    let hasKey: Truth = mayHaveUnnamed ? unknown : no;
    for (const row of facts.comparedRows.get(op) ?? []) {
      const exists = facts.exists.get(row);
      if (exists !== no) {
        const holds = this.#judge(op, this.#listOrders(step, op, row));
        all = and(all, exists === yes || holds === yes ? holds : unknown);
        hasKey = hasKey === yes ? yes : exists;
      }
    }
    const withoutKeys = this.#judge(op, this.#orderOfAbsent(op));
    return hasKey === yes ? all : hasKey === no || withoutKeys === all ? withoutKeys : unknown;
  }

  /** A key without a row was written before the WAL's first position. */
  #holdsForUnnamed(op: number): boolean {
    const { high, program } = this.#facts;
    const orders = orderOf(1, high.get(0), program.number.get(op));
    return this.#targetOf(op) === Target.MOD && this.#judge(op, orders) === yes;
  }

  #judge(op: number, orders: number): Truth {
    const accepted = this.#accepted(op);
    return (orders & accepted) === 0 ? no : (orders & ~accepted) === 0 ? yes : unknown;
  }

  #accepted(op: number): number {
    return acceptedOrders[this.#facts.program.flags.get(op) & 7] ?? anyOrder;
  }

  #targetOf(op: number): number {
    return (this.#facts.program.flags.get(op) >> 3) & 7;
  }

  #orderOfAbsent(op: number): number {
    const { number, names } = this.#facts.program;
    switch (this.#targetOf(op)) {
      case Target.MOD:
      case Target.CREATE:
      case Target.VERSION:
        return orderOf(0, 0, number.get(op));
      case Target.LEASE:
        return orderOfIds(0n, names.leases.at(number.get(op)));
      case Target.VALUE:
        return missing;
      default:
        return equal;
    }
  }

  /** Returns the orders that a key can have if it exists. */
  #listOrders(step: number, op: number, row: number): number {
    const facts = this.#facts;
    const { program } = facts;
    const expected = program.number.get(op);
    switch (this.#targetOf(op)) {
      case Target.MOD:
        return orderOf(facts.modLow.get(row), facts.modHigh.get(row), expected);
      case Target.CREATE:
        return orderOf(
          facts.created.get(row) || 1,
          facts.created.get(row) || facts.modHigh.get(row),
          expected,
        );
      case Target.VERSION:
        return orderOf(
          facts.version.get(row) || 1,
          facts.version.get(row) || Number.POSITIVE_INFINITY,
          expected,
        );
      case Target.LEASE: {
        const { leases } = program.names;
        const lease = facts.lease.get(row);
        return lease === unknownLease ? anyOrder : orderOfIds(leases.at(lease - 1), leases.at(expected));
      }
      case Target.VALUE: {
        const value = this.#readValue(row);
        const order = value && Buffer.compare(value, program.readValue(step, op));
        return order === undefined ? anyOrder : orderOf(order, order, 0);
      }
      default:
        return equal;
    }
  }
}
