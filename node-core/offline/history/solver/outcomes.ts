/** Relates the branches, the checks and the rows of one step, in both directions. */

import type { Admission } from './admission.js';
import { ByteColumn } from './column.js';
import { Comparisons, type ReadValue } from './comparisons.js';
import { type Facts, Row, unknownLease } from './facts.js';
import { Flag, noGuard, noParent, Op, type Program } from './program.js';
import { recordPut, relate } from './transitions.js';
import { and, no, not, or, type Truth, truthOf, unknown, yes } from './truth.js';

/** Stands for no writer and for writers in several branches. Else a writer is an operation. */
const nobody = -1;
const several = -2;

export class Outcomes {
  readonly #facts: Facts;
  readonly #program: Program;
  readonly #admission: Admission;
  readonly #comparisons: Comparisons;
  /** Whether the branches lead to an operation, by its place in the current step. */
  readonly #reached = new ByteColumn<Truth>();
  #step = 0;
  #firstOp = 0;
  #endOp = 0;

  constructor(facts: Facts, admission: Admission, readValue: ReadValue) {
    this.#facts = facts;
    this.#program = facts.program;
    this.#admission = admission;
    this.#comparisons = new Comparisons(facts, readValue);
  }

  /**
   * Draws all conclusions that need no other step.
   * @param isNew true right after the step was linked
   */
  settle(step: number, isNew = false): void {
    const facts = this.#facts;
    this.#step = step;
    this.#firstOp = this.#program.firstOp.get(step);
    this.#endOp = this.#program.firstOp.get(step + 1);
    if (step < facts.stepCount && this.#replayGuarded(isNew)) {
      facts.isDirty.set(step, 0);
    }
    while (facts.isDirty.get(step) === 1) {
      facts.isDirty.set(step, 0);
      this.#relateDecays();
      if (step < facts.stepCount) {
        facts.countRevision(step);
        this.#chooseBranches();
        this.#check();
        this.#write();
      }
    }
  }

  /**
   * A short cut for nearly all steps of Kubernetes: a guarded write at a known revision, on a known state.
   * @returns false if the step is not one of these
   */
  #replayGuarded(isNew: boolean): boolean {
    const facts = this.#facts;
    const step = this.#step;
    const guard = this.#program.guard.get(step);
    const row = facts.firstRow.get(step);
    const before = facts.previous.get(row);
    const exists = facts.exists.get(before);
    const isKnown = exists === no || (exists === yes && facts.modOf(before) !== 0);
    const isAlone = facts.endRow(step) === row + 1;
    if (
      guard === noGuard ||
      !isAlone ||
      !isKnown ||
      !facts.isExact(step) ||
      this.#admission.allows(step) !== yes
    ) {
      return false;
    }
    const wins = truthOf(guard === (exists === no ? 0 : facts.modOf(before)));
    const revision = facts.low.get(step) + Number(wins === yes);
    this.#learnPasses(yes);
    this.#learnHolds(this.#firstOp, wins);
    facts.learnOfStep(facts.wrote, step, wins, step);
    facts.narrowRevision(step + 1, revision, revision);
    if (isNew && wins === yes && facts.kind.get(row) === Row.put) {
      recordPut(facts, row, revision);
    } else {
      relate(facts, row, wins);
    }
    return true;
  }

  #relateDecays(): void {
    const facts = this.#facts;
    for (let row = facts.firstRow.get(this.#step), end = facts.endRow(this.#step); row < end; row += 1) {
      if (facts.kind.get(row) === Row.decay) {
        relate(facts, row, unknown);
      }
    }
  }

  #chooseBranches(): void {
    const program = this.#program;
    for (let op = this.#firstOp; op < this.#endOp; op += 1) {
      const kind = program.kind.get(op);
      if (kind !== Op.compare) {
        const parent = program.parent.get(op);
        const reached = parent === noParent ? yes : and(this.#isReached(parent), this.#isChosen(op));
        this.#reached.set(op - this.#firstOp, reached);
      }
      if (kind === Op.txn) {
        this.#compare(op);
      }
    }
  }

  #compare(txn: number): void {
    const facts = this.#facts;
    const { holds } = facts;
    let all: Truth = this.#repeatsGuard() ? no : yes;
    let open = nobody;
    let end = txn + 1;
    for (; end < this.#endOp && this.#program.kind.get(end) === Op.compare; end += 1) {
      if (holds.get(end) === unknown) {
        this.#learnHolds(end, this.#comparisons.evaluate(this.#step, end));
      }
      all = and(all, holds.get(end));
      if (holds.get(end) !== yes) {
        open = open === nobody ? end : several;
      }
    }
    this.#learnHolds(txn, all);
    for (let op = txn + 1; op < end; op += 1) {
      if (holds.get(txn) === yes || op === open) {
        this.#learnHolds(op, holds.get(txn));
      }
      this.#comparisons.assume(op, holds.get(op));
    }
  }

  /** After a guarded write the key has another mod_revision than the guard, whether that write won or lost. */
  #repeatsGuard(): boolean {
    const facts = this.#facts;
    const { guard } = this.#program;
    if (guard.get(this.#step) <= 0) {
      return false;
    }
    const operand = facts.operand.get(this.#firstOp + 1);
    const row = facts.kind.get(operand) === Row.decay ? facts.previous.get(operand) : operand;
    const step = facts.step.get(row);
    return (
      facts.kind.get(row) >= Row.put &&
      guard.get(step) === guard.get(this.#step) &&
      facts.passes.get(step) === yes
    );
  }

  /** etcd checks the chosen operations before it writes anything. */
  #check(): void {
    const facts = this.#facts;
    const step = this.#step;
    let passes = this.#admission.allows(step);
    for (let op = this.#firstOp; op < this.#endOp; op += 1) {
      if (this.#program.kind.get(op) === Op.read) {
        passes = and(passes, this.#require(op, this.#admission.canRead(step, this.#program.number.get(op))));
      }
    }
    for (let row = facts.firstRow.get(step), end = facts.endRow(step); row < end; row += 1) {
      const needed = this.#findNeededRow(row);
      if (needed !== 0) {
        passes = and(passes, this.#require(facts.op.get(row), facts.exists.get(needed)));
        if (this.#isExecuted(facts.op.get(row)) === yes) {
          facts.learnOfRow(facts.exists, needed, yes);
        }
      }
    }
    this.#learnPasses(passes);
  }

  /** Returns the row of the lease or the key that must exist for a put, or 0. */
  #findNeededRow(row: number): number {
    const facts = this.#facts;
    const kind = facts.kind.get(row);
    if (kind === Row.use) {
      return facts.previous.get(row);
    }
    if (
      kind !== Row.put ||
      (this.#program.flags.get(facts.op.get(row)) & (Flag.ignoresValue | Flag.ignoresLease)) === 0
    ) {
      return 0;
    }
    let before = row;
    while (facts.beginOf(before) > this.#step) {
      before = facts.previous.get(before);
    }
    return before;
  }

  #require(op: number, check: Truth): Truth {
    if (check === no) {
      this.#learnExecuted(op, no);
    }
    return or(not(this.#isReached(op)), check);
  }

  #write(): void {
    const facts = this.#facts;
    const step = this.#step;
    let wrote: Truth = this.#mayDeleteUnnamed() ? unknown : no;
    let onlyRow = wrote === no ? nobody : several;
    let writer = onlyRow;
    for (let row = facts.firstRow.get(step), end = facts.endRow(step); row < end; row += 1) {
      if (facts.kind.get(row) > Row.decay && this.#relateRow(row) !== no) {
        const op = facts.op.get(row);
        wrote = or(wrote, facts.isChange.get(row));
        onlyRow = onlyRow === nobody ? row : several;
        writer = writer === nobody || (writer !== several && this.#shareBranch(writer, op)) ? op : several;
      }
    }
    facts.learnOfStep(facts.wrote, step, wrote, step);
    if (facts.wrote.get(step) === yes) {
      this.#learnPasses(yes);
      if (onlyRow >= 0) {
        facts.learnOfRow(facts.isChange, onlyRow, yes);
      } else if (writer >= 0) {
        this.#learnExecuted(writer, yes);
      }
    }
  }

  /** @returns whether the row changes a key */
  #relateRow(row: number): Truth {
    const facts = this.#facts;
    const step = this.#step;
    const op = facts.op.get(row);
    const kind = facts.kind.get(row);
    const isOfKey = kind >= Row.put && kind <= Row.expire;
    if (isOfKey && facts.wrote.get(step) === no) {
      facts.learnOfRow(facts.isChange, row, no);
    }
    this.#learnExecuted(op, relate(facts, row, kind === Row.keep ? no : this.#isExecuted(op)));
    if (kind === Row.put && facts.passes.get(step) === yes) {
      if (facts.isChange.get(row) === yes) {
        this.#admission.notePassedPut(step);
      }
      if (this.#program.guard.get(step) === 0) {
        facts.learnOfRow(facts.exists, row, yes);
      }
    }
    return isOfKey ? facts.isChange.get(row) : no;
  }

  #mayDeleteUnnamed(): boolean {
    for (let op = this.#firstOp; op < this.#endOp; op += 1) {
      if (isBlind(this.#facts, op) && this.#isExecuted(op) !== no) {
        return true;
      }
    }
    return false;
  }

  #shareBranch(one: number, other: number): boolean {
    const { parent, flags } = this.#program;
    return (
      parent.get(one) === parent.get(other) && ((flags.get(one) ^ flags.get(other)) & Flag.isInFailure) === 0
    );
  }

  #isReached(op: number): Truth {
    return this.#reached.get(op - this.#firstOp);
  }

  #isExecuted(op: number): Truth {
    return and(this.#facts.passes.get(this.#step), this.#isReached(op));
  }

  /** Returns whether the transaction around an operation takes the operation's branch. */
  #isChosen(op: number): Truth {
    return this.#forBranch(op, this.#facts.holds.get(this.#program.parent.get(op)));
  }

  #forBranch(op: number, truth: Truth): Truth {
    return this.#program.flags.get(op) & Flag.isInFailure ? not(truth) : truth;
  }

  #learnExecuted(op: number, isExecuted: Truth): void {
    const { parent } = this.#program;
    if (isExecuted === unknown || isExecuted === this.#isExecuted(op)) {
      return;
    }
    let open = nobody;
    for (let inner = op; parent.get(inner) !== noParent; inner = parent.get(inner)) {
      if (isExecuted === yes) {
        this.#learnHolds(parent.get(inner), this.#forBranch(inner, yes));
      } else if (this.#isChosen(inner) !== yes) {
        open = open === nobody ? inner : several;
      }
    }
    if (open === nobody) {
      this.#learnPasses(isExecuted);
    } else if (open !== several && this.#facts.passes.get(this.#step) === yes) {
      this.#learnHolds(parent.get(open), this.#forBranch(open, no));
    }
  }

  #learnHolds(op: number, truth: Truth): void {
    this.#facts.learnOfStep(this.#facts.holds, op, truth, this.#step);
  }

  #learnPasses(truth: Truth): void {
    const facts = this.#facts;
    if (truth !== unknown && truth !== facts.passes.get(this.#step)) {
      facts.learnOfStep(facts.passes, this.#step, truth, this.#step);
      // The next guard on the same key depends on it.
      facts.wake(facts.endRow(this.#step) - 1);
    }
  }
}

/** Returns true if a deletion or a revocation may find keys that have no row for it. */
export function isBlind(facts: Facts, op: number): boolean {
  const kind = facts.program.kind.get(op);
  const operand = facts.operand.get(op);
  return kind === Op.revoke
    ? facts.exists.get(operand) !== no && facts.lease.get(operand) === unknownLease
    : kind === Op.delete && operand === yes;
}
