/** Proves outcomes by contradiction, where the bounds of revisions are too wide for a direct proof. */

import type { Steps } from '../../../ports/turns.js';
import type { Facts, Trial } from './facts.js';
import type { Outcomes } from './outcomes.js';
import { Op } from './program.js';
import { ContradictionError, no, not, type Truth, unknown, yes } from './truth.js';

/**
 * In settled steps. A log in which nothing can be proven uses all of it. Every log without a base begins with steps that
 * cannot be proven, so the trials before the first exact position end once `edge` is spent without a proof.
 */
const budget = { trial: 1_000, perStep: 20, most: 200_000, edge: 10_000 };

export class Trials {
  readonly #facts: Facts;
  readonly #outcomes: Outcomes;
  #left: number;

  constructor(facts: Facts, outcomes: Outcomes) {
    this.#facts = facts;
    this.#outcomes = outcomes;
    this.#left = Math.min(budget.most, budget.perStep * facts.stepCount);
  }

  /**
   * Tries both outcomes of each undecided step, newest first, because each proof helps the older steps. No
   * step may be waiting to be settled.
   * @returns true if a step was decided
   */
  *run(fromStep: number): Steps<boolean> {
    const facts = this.#facts;
    const { program } = facts;
    let hasLearned = false;
    let reserve = 0;
    const firstExact = this.#findFirstExact();
    // Older entries decide the first steps of a window for less.
    const oldest = program.isWhole ? fromStep : Math.max(fromStep, firstExact);
    for (let step = facts.stepCount - 1; step >= oldest && this.#left > reserve; step -= 1) {
      if (step === firstExact - 1) {
        reserve = Math.max(0, this.#left - budget.edge);
      }
      // Nothing depends on a lease's unnamed keys.
      const isRevocation = program.kind.get(program.firstOp.get(step)) === Op.revoke;
      if (facts.wrote.get(step) === unknown && !isRevocation) {
        const refuted = ([no, yes] as const).find((wrote) => this.#refutes(step, wrote));
        if (refuted !== undefined) {
          this.#follow(
            step,
            not(refuted),
            { isSupposed: false, changes: [], steps: [] },
            Number.POSITIVE_INFINITY,
          );
          hasLearned = true;
          reserve = step < firstExact ? Math.max(0, this.#left - budget.edge) : 0;
        }
        yield;
      }
    }
    return hasLearned;
  }

  /** Returns 0 if no position is exact. */
  #findFirstExact(): number {
    const facts = this.#facts;
    for (let position = 0; position <= facts.stepCount; position += 1) {
      if (facts.isExact(position)) {
        return position;
      }
    }
    return 0;
  }

  #refutes(step: number, wrote: Truth): boolean {
    const trial: Trial = { isSupposed: true, changes: [], steps: [] };
    try {
      this.#follow(step, wrote, trial, budget.trial);
      return false;
    } catch (error) {
      if (error instanceof ContradictionError) {
        return true;
      }
      throw error;
    } finally {
      for (const { column, at, before } of trial.changes.reverse()) {
        column.set(at, before);
      }
      for (const other of trial.steps) {
        this.#facts.isDirty.set(other, 0);
      }
    }
  }

  #follow(step: number, wrote: Truth, trial: Trial, stepsMax: number): void {
    const facts = this.#facts;
    facts.trial = trial;
    try {
      facts.learnOfStep(facts.wrote, step, wrote, step);
      for (let at = 0; at < trial.steps.length && at < stepsMax; at += 1) {
        this.#left -= 1;
        this.#outcomes.settle(trial.steps[at] ?? 0);
      }
    } finally {
      facts.trial = undefined;
    }
  }
}
