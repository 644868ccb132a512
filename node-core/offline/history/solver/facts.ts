/** All that is known of a program's run. Facts are only added, and each wakes the steps that can draw on it. */

import { findFirst } from '../../../shared/binary-search.js';
import { ByteColumn, type Column, IntColumn, NumberColumn } from './column.js';
import type { Program } from './program.js';
import { ContradictionError, no, type Truth, unknown, yes } from './truth.js';

/**
 * A row is the state of a key or a lease after something that may have changed it.
 * - `initial`: the state right before the WAL first names it. If it exists then, it is the same since position 0.
 * - `keep`: a step only reads it. `use`: a put needs this lease.
 * - `expire`: the key goes if it has the lease that the step revokes.
 * - `decay`: the key's lease is unknown, and since its last row a lease with unknown keys has ended.
 */
export const Row = {
  initial: 0,
  decay: 1,
  keep: 2,
  use: 3,
  put: 4,
  delete: 5,
  expire: 6,
  grant: 7,
  revoke: 8,
} as const;
export type Row = (typeof Row)[keyof typeof Row];

/** In the column `lease`. Other numbers are 1 + the id of a lease. A lease's own row has `noLease` if all its keys are named. */
export const unknownLease = 0;
export const noLease = 1;

/** Records what follows from a supposition, so that it can be taken back. */
export interface Trial {
  /** False once the opposite is refuted. */
  readonly isSupposed: boolean;
  readonly changes: { readonly column: Column; readonly at: number; readonly before: number }[];
  /** The steps that were woken. */
  readonly steps: number[];
}

export class Facts {
  trial: Trial | undefined;
  readonly program: Program;
  /** The steps that have rows. The rows after them belong to the step that comes next. */
  stepCount = 0;
  /** Row 0 stands for none. */
  rowCount = 1;

  /** By position, which is the point between two steps: the bounds of the store's revision. */
  readonly low: Column;
  readonly high: Column;

  /** By step. */
  readonly firstRow: Column;
  /** etcd neither refused the request, nor did a check of its chosen operations fail. */
  readonly passes: Column<Truth>;
  readonly wrote: Column<Truth>;
  readonly isDirty: Column;
  /** The revocations and the range deletions that may have deleted keys without a row, ascending. */
  readonly blindRevocations: number[] = [];
  readonly blindDeletions: { readonly step: number; readonly op: number }[] = [];
  /** The steps that compare a range which may have keys without a row. */
  readonly blindComparisons: number[] = [];

  /** By operation: the outcome of a comparison, or of all comparisons of a transaction. */
  readonly holds: Column<Truth>;
  /** The row that a comparison of one key reads. For a range, `yes` if it may cover keys without a row. */
  readonly operand: Column;
  readonly comparedRows = new Map<number, readonly number[]>();

  /** By key: its newest row. */
  readonly lastRow: Column;

  /** By row. The key is 0 for a lease. */
  readonly kind: Column<Row>;
  readonly key: Column;
  readonly step: Column;
  readonly op: Column;
  readonly previous: Column;
  /** 1 + the step of the next row. */
  readonly reader: Column;
  readonly isChange: Column<Truth>;
  readonly exists: Column<Truth>;
  /** These hold if the key exists. 0 is unknown. */
  readonly modLow: Column;
  readonly modHigh: Column;
  readonly created: Column;
  readonly version: Column;
  readonly lease: Column;
  /** The oldest row that is known to have the same value, or 0 for the row itself. */
  readonly source: Column;

  constructor(program: Program) {
    this.program = program;
    const steps = program.stepCount + 4096;
    const ops = 3 * 4096 + program.firstOp.get(program.stepCount);
    const rows = ops + program.names.keys.count;
    this.low = new NumberColumn(steps);
    this.high = new NumberColumn(steps);
    this.firstRow = new IntColumn(steps);
    this.passes = new ByteColumn(steps);
    this.wrote = new ByteColumn(steps);
    this.isDirty = new ByteColumn(steps);
    this.holds = new ByteColumn(ops);
    this.operand = new IntColumn(ops);
    this.lastRow = new IntColumn(program.names.keys.count + 4096);
    this.kind = new ByteColumn(rows);
    this.key = new IntColumn(rows);
    this.step = new IntColumn(rows);
    this.op = new IntColumn(rows);
    this.previous = new IntColumn(rows);
    this.reader = new IntColumn(rows);
    this.isChange = new ByteColumn(rows);
    this.exists = new ByteColumn(rows);
    this.modLow = new NumberColumn(rows);
    this.modHigh = new NumberColumn(rows);
    this.created = new NumberColumn(rows);
    this.version = new NumberColumn(rows);
    this.lease = new IntColumn(rows);
    this.source = new IntColumn(rows);
    this.firstRow.set(0, this.rowCount);
  }

  /** Adds a row to the step that comes next. */
  addRow(kind: Row, key: number, op: number, previous: number): number {
    const row = this.rowCount;
    this.rowCount += 1;
    this.kind.set(row, kind);
    this.key.set(row, key);
    this.step.set(row, this.stepCount);
    this.op.set(row, op);
    this.previous.set(row, previous);
    this.modLow.set(row, 1);
    this.modHigh.set(row, kind === Row.initial ? this.high.get(0) : Number.POSITIVE_INFINITY);
    this.reader.set(previous, this.stepCount + 1);
    this.wakeStep(this.stepCount);
    return row;
  }

  endRow(step: number): number {
    return step < this.stepCount ? this.firstRow.get(step + 1) : this.rowCount;
  }

  /** Returns the first position at which a row holds. */
  beginOf(row: number): number {
    const kind = this.kind.get(row);
    return kind === Row.initial ? 0 : this.step.get(row) + Number(kind !== Row.decay);
  }

  sourceOf(row: number): number {
    return this.source.get(row) || row;
  }

  /** Returns the mod_revision of a row, or 0 unless it is exactly known. */
  modOf(row: number): number {
    return this.modLow.get(row) === this.modHigh.get(row) ? this.modLow.get(row) : 0;
  }

  isExact(position: number): boolean {
    return this.low.get(position) === this.high.get(position);
  }

  /** Returns the last position that is certainly not after a revision, or -1. */
  findLastUpTo(revision: number): number {
    return findFirst(this.stepCount + 1, (position) => this.high.get(position) <= revision) - 1;
  }

  /** Returns the first position that has certainly reached a revision, or one after the last. */
  findFirstFrom(revision: number): number {
    return findFirst(this.stepCount + 1, (position) => this.low.get(position) < revision);
  }

  /**
   * Returns the row that describes a key at all positions from `from` to `to`. Returns 0 if the key may have changed
   * between them, or may have ended with a lease before.
   */
  findSteadyRow(key: number, from: number, to: number): number {
    let row = this.lastRow.get(key);
    let next = 0;
    for (; this.beginOf(row) > to; row = this.previous.get(row)) {
      next = row;
    }
    return this.isSteady(row, next, from, to) ? row : 0;
  }

  /** @param row the newest of its key at `to` @param next the row after it, or 0 */
  isSteady(row: number, next: number, from: number, to: number): boolean {
    for (let other = row; this.beginOf(other) > from; other = this.previous.get(other)) {
      if (this.isChange.get(other) !== no) {
        return false;
      }
    }
    const hasSurvived = this.kind.get(next) === Row.decay && this.isChange.get(next) === no;
    return hasSurvived || !this.mayDecay(row, to);
  }

  /** Returns true if the end of a lease may have deleted the key of a row before a position, without a row for it. */
  mayDecay(row: number, position: number): boolean {
    if (this.lease.get(row) !== unknownLease || this.exists.get(row) === no) {
      return false;
    }
    return this.#hasBlindRevocation(this.step.get(row), position);
  }

  /**
   * Returns true if a key is absent from a position on, although its row does not say so: it is absent in the next row,
   * and no lease could end it in between.
   */
  hasDecayed(row: number, next: number, position: number): boolean {
    return (
      this.kind.get(next) === Row.decay &&
      this.exists.get(next) === no &&
      this.beginOf(row) <= position &&
      !this.#hasBlindRevocation(position, this.step.get(next))
    );
  }

  #hasBlindRevocation(since: number, position: number): boolean {
    const steps = this.blindRevocations;
    let at = findFirst(steps.length, (other) => (steps[other] ?? 0) < since);
    for (; (steps[at] ?? position) < position; at += 1) {
      if (this.wrote.get(steps[at] ?? 0) !== no) {
        return true;
      }
    }
    return false;
  }

  /** @param at a step, or an operation of `step` */
  learnOfStep(column: Column<Truth>, at: number, truth: Truth, step: number): void {
    if (this.#learn(column, at, truth)) {
      this.wakeStep(step);
    }
  }

  learnOfRow(column: Column<Truth>, row: number, truth: Truth): void {
    if (this.#learn(column, row, truth)) {
      this.wake(row);
    }
  }

  /** Learns a number that a key has if it exists. A key that would have two different ones does not exist. */
  learnNumber(column: Column, row: number, number: number): void {
    const known = column.get(row);
    if (number === 0 || number === known || this.exists.get(row) === no) {
      return;
    }
    if (known === 0) {
      this.#set(column, row, number);
      this.wake(row);
    } else {
      this.learnOfRow(this.exists, row, no);
    }
  }

  learnSource(row: number, source: number): void {
    if (this.source.get(row) !== source) {
      this.#set(this.source, row, source);
      this.wake(row);
    }
  }

  narrowMod(row: number, low: number, high: number): void {
    const oldLow = this.modLow.get(row);
    const oldHigh = this.modHigh.get(row);
    if ((low <= oldLow && high >= oldHigh) || this.exists.get(row) === no) {
      return;
    }
    if (low > oldHigh || high < oldLow || low > high) {
      this.learnOfRow(this.exists, row, no);
    } else {
      this.#set(this.modLow, row, Math.max(low, oldLow));
      this.#set(this.modHigh, row, Math.min(high, oldHigh));
      this.wake(row);
    }
  }

  narrowRevision(position: number, low: number, high: number): void {
    const oldLow = this.low.get(position);
    const oldHigh = this.high.get(position);
    if (low <= oldLow && high >= oldHigh) {
      return;
    }
    if (low > oldHigh || high < oldLow || low > high) {
      throw new ContradictionError(`no revision fits position ${position}`);
    }
    this.#set(this.low, position, Math.max(low, oldLow));
    this.#set(this.high, position, Math.min(high, oldHigh));
    this.wakeStep(Math.max(0, position - 1));
    this.wakeStep(position);
  }

  /** Relates the revisions before and after a step: it adds 1 if it wrote, else nothing. */
  countRevision(step: number): void {
    const { low, high } = this;
    if (low.get(step + 1) > high.get(step)) {
      this.learnOfStep(this.wrote, step, yes, step);
    } else if (high.get(step + 1) <= low.get(step)) {
      this.learnOfStep(this.wrote, step, no, step);
    }
    const least = Number(this.wrote.get(step) === yes);
    const most = Number(this.wrote.get(step) !== no);
    this.narrowRevision(step + 1, low.get(step) + least, high.get(step) + most);
    this.narrowRevision(step, low.get(step + 1) - most, high.get(step + 1) - least);
  }

  wake(row: number): void {
    this.wakeStep(this.step.get(row));
    if (this.reader.get(row) > 0) {
      this.wakeStep(this.reader.get(row) - 1);
    }
  }

  wakeStep(step: number): void {
    if (this.isDirty.get(step) === 0) {
      this.isDirty.set(step, 1);
      this.trial?.steps.push(step);
    }
  }

  /** @returns true if the fact is new */
  #learn(column: Column<Truth>, at: number, truth: Truth): boolean {
    const known = column.get(at);
    if (truth === unknown || truth === known) {
      return false;
    }
    if (known !== unknown) {
      throw new ContradictionError(`fact ${at} is both true and false`);
    }
    this.#set(column, at, truth);
    return true;
  }

  #set(column: Column, at: number, value: number): void {
    this.trial?.changes.push({ column, at, before: column.get(at) });
    column.set(at, value);
  }
}
