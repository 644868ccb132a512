/** Deduces the outcome and the revision of each step by constraint propagation. What does not follow stays unknown. */

import type { Steps } from '../../../ports/turns.js';
import { Admission } from './admission.js';
import type { Base } from './base.js';
import type { ReadValue } from './comparisons.js';
import type { Dialect } from './dialects.js';
import { Facts, Row } from './facts.js';
import { findLandmarks } from './landmarks.js';
import { Linker, observe } from './linker.js';
import type { Bracket, LiveKeys } from './live-keys.js';
import { findLivePuts, type LivePut } from './live-puts.js';
import { pinNamedPuts } from './named-puts.js';
import { Outcomes } from './outcomes.js';
import { Flag, type Program } from './program.js';
import { countBack } from './transitions.js';
import { Trials } from './trials.js';
import { no, unknown, yes } from './truth.js';

export interface Premises {
  readonly live: LiveKeys;
  readonly base: Base | undefined;
  /** False to assume nothing about coincidences. */
  readonly usesLandmarks: boolean;
  /** The members have one of these throughout. */
  readonly dialects: readonly Dialect[];
  readonly readValue: ReadValue;
}

const stepsPerTurn = 8192;
/** Each round is two sweeps. Ending early leaves more unknown, and nothing wrong. */
const roundsMax = 100;
/** New steps get this many older ones as their context. */
const overlapSteps = 5_000;

/** All methods throw a ContradictionError if the premises do not fit the WAL. The solver is useless then. */
export class Solver {
  readonly facts: Facts;
  readonly #premises: Premises;
  readonly #linker: Linker;
  readonly #admission: Admission;
  readonly #outcomes: Outcomes;
  /** The keys whose live state is not yet matched with one of their rows. */
  #unobserved: number[] = [];
  #namedCount = 1;
  #boundedCount = 0;
  #hasBase = false;
  #hasLiveRows = false;
  #initialHigh = Number.POSITIVE_INFINITY;

  constructor(program: Program, premises: Premises) {
    const facts = new Facts(program);
    this.facts = facts;
    this.#premises = premises;
    this.#linker = new Linker(facts);
    this.#admission = new Admission(facts, (lease) => this.#linker.listLeased(lease), premises.dialects);
    this.#outcomes = new Outcomes(facts, this.#admission, premises.readValue);
  }

  /** True if the outcome of a step is unknown that depends on the dialect. */
  get needsDialect(): boolean {
    return this.#admission.disputedSteps.some((step) => this.facts.passes.get(step) === unknown);
  }

  get isNewestUnadmitted(): boolean {
    return this.#admission.isNewestUnadmitted;
  }

  /** Solves the steps that the program has gained. */
  *advance(bracket?: Bracket): Steps<void> {
    const { facts } = this;
    const { program } = facts;
    const fromStep = Math.max(0, facts.stepCount - overlapSteps);
    const { live, usesLandmarks } = this.#premises;
    const livePuts = usesLandmarks && facts.stepCount === 0 ? findLivePuts(program, live) : [];
    this.#bound(bracket, fromStep, livePuts);
    if (facts.stepCount === 0) {
      this.#admission.noteLiveRules(live);
    }
    yield;
    for (let step = facts.stepCount; step < program.stepCount; step += 1) {
      this.#arrive(program.index.get(step));
      this.#admission.add(step);
      this.#linker.link();
      this.#outcomes.settle(step, true);
      this.#linker.noteWipe(step);
      if (step % stepsPerTurn === 0) {
        yield;
      }
    }
    this.#arrive(program.lastIndex + 1);
    this.#admission.noteLivePuts(live.brackets?.first.hasAlarm === false ? livePuts : []);
    this.#addLiveRows();
    const trials = new Trials(facts, this.#outcomes);
    for (let round = 0, hasLearned = true; hasLearned && round < roundsMax; round += 1) {
      this.#observeLive();
      this.#boundChangesOfLiveKeys();
      this.#boundInitialRows();
      hasLearned =
        (yield* this.#sweep()) ||
        round === 0 ||
        (usesLandmarks && pinNamedPuts(facts, fromStep)) ||
        (yield* trials.run(fromStep));
    }
  }

  /** Bounds the revisions before any step is linked, so that most are decided at their first visit. */
  #bound(newest: Bracket | undefined, fromStep: number, livePuts: readonly LivePut[]): void {
    const { facts } = this;
    const { program } = facts;
    const { live, base, usesLandmarks } = this.#premises;
    for (; this.#boundedCount <= program.stepCount; this.#boundedCount += 1) {
      facts.low.set(this.#boundedCount, 1);
      facts.high.set(this.#boundedCount, Number.POSITIVE_INFINITY);
    }
    for (const bracket of [live.brackets?.first, live.brackets?.last, newest]) {
      if (bracket !== undefined) {
        this.#boundByBracket(bracket);
      }
    }
    const basePosition = base === undefined ? Number.POSITIVE_INFINITY : program.positionOf(base.index);
    if (base !== undefined) {
      facts.narrowRevision(basePosition, base.revision, base.revision);
    }
    if (usesLandmarks) {
      findLandmarks(
        program,
        { keys: live.keys, puts: livePuts, revision: newest?.revision ?? live.highestRevision },
        fromStep,
        (position, low, high) => facts.narrowRevision(position, low, high),
      );
    }
    for (let step = program.stepCount - 1; step >= facts.stepCount; step -= 1) {
      if (!program.canWrite(step)) {
        facts.wrote.set(step, no);
      }
      facts.countRevision(step);
    }
  }

  #boundByBracket({ revision, fromIndex, toIndex }: Bracket): void {
    const { program } = this.facts;
    if (fromIndex >= program.firstIndex - 1) {
      this.facts.narrowRevision(program.positionOf(fromIndex), 1, revision);
    }
    const unread = Math.max(0, toIndex - program.lastIndex);
    this.facts.narrowRevision(program.positionOf(toIndex), revision - unread, Number.POSITIVE_INFINITY);
  }

  /** Takes in what is known of the moment before an entry. */
  #arrive(index: number): void {
    const { live, base } = this.#premises;
    if (base !== undefined && !this.#hasBase && index > base.index) {
      this.#hasBase = true;
      this.#linker.begin(base);
      this.#admission.begin(this.facts.stepCount, base);
    }
    if (index > (live.brackets?.first.fromIndex ?? 0)) {
      this.#addLiveRows();
    }
    this.#linker.areKeysNamed ||= index > (live.brackets?.last.toIndex ?? Number.POSITIVE_INFINITY);
  }

  /** The live keys need their rows before the moment at which they were read. */
  #addLiveRows(): void {
    if (!this.#hasLiveRows) {
      this.#hasLiveRows = true;
      this.#linker.catchUp(this.#premises.live.keys);
    }
  }

  #observeLive(): void {
    this.#unobserved = this.#unobserved.filter((key) => !this.#observeKey(key));
    for (; this.#namedCount < this.facts.program.names.keys.count; this.#namedCount += 1) {
      if (!this.#observeKey(this.#namedCount)) {
        this.#unobserved.push(this.#namedCount);
      }
    }
  }

  /** Matches the live state of a key with one of its rows. @returns false if that is not yet possible */
  #observeKey(key: number): boolean {
    const { facts } = this;
    const { keys, seenAt, lowestRevision, highestRevision } = this.#premises.live;
    if (facts.lastRow.get(key) === 0) {
      return true;
    }
    // A key has its live state from its mod_revision to its page. An absent one was absent at one of the pages.
    const last = facts.findLastUpTo(seenAt.get(key) || lowestRevision);
    const first = facts.findFirstFrom(keys.mod.get(key) || highestRevision);
    const row = last < 0 || first > facts.stepCount ? 0 : this.#findLiveRow(key, last, Math.max(first, last));
    if (row !== 0) {
      observe(facts, row, keys);
      countBack(facts, row);
      this.#observeValue(row);
    }
    return row !== 0;
  }

  /** A change of a live key after its mod_revision is also after its page. That orders the steps around the reading. */
  #boundChangesOfLiveKeys(): void {
    const { facts } = this;
    const { keys, seenAt, lowestRevision, highestRevision } = this.#premises.live;
    const end = Math.min(facts.stepCount, facts.findFirstFrom(highestRevision + 1));
    for (let step = Math.max(0, facts.findLastUpTo(lowestRevision - 1)); step < end; step += 1) {
      for (let row = facts.firstRow.get(step); row < facts.endRow(step); row += 1) {
        const key = facts.key.get(row);
        const mod = keys.mod.get(key);
        const position = facts.beginOf(row);
        if (mod !== 0 && facts.isChange.get(row) === yes && facts.low.get(position) > mod) {
          facts.narrowRevision(position, seenAt.get(key) + 1, Number.POSITIVE_INFINITY);
        }
      }
    }
  }

  #findLiveRow(key: number, from: number, to: number): number {
    const { facts } = this;
    if (this.#premises.live.keys.mod.get(key) === 0) {
      return facts.findSteadyRow(key, from, to);
    }
    // A key that exists has not ended with a lease before.
    let row = facts.lastRow.get(key);
    for (; facts.beginOf(row) > from; row = facts.previous.get(row)) {
      if (facts.beginOf(row) <= to && facts.isChange.get(row) !== no) {
        return 0;
      }
    }
    return row;
  }

  /** A put of another value has not made the live key. */
  #observeValue(liveRow: number): void {
    const { facts } = this;
    const { program } = facts;
    const sample = this.#premises.live.samples.get(facts.key.get(liveRow));
    for (
      let row = liveRow;
      sample !== undefined && facts.kind.get(row) !== Row.initial;
      row = facts.previous.get(row)
    ) {
      const op = facts.op.get(row);
      if (facts.kind.get(row) === Row.put && facts.isChange.get(row) !== no) {
        const mayBeSame =
          program.flags.get(op) & Flag.ignoresValue ||
          Buffer.compare(sample.value, program.readValue(facts.step.get(row), op)) === 0;
        if (mayBeSame) {
          return;
        }
        facts.learnOfRow(facts.isChange, row, no);
      }
    }
  }

  /** A key that the WAL finds already present was written before the WAL's first position. */
  #boundInitialRows(): void {
    const { facts } = this;
    const high = facts.high.get(0);
    for (let row = 1; high < this.#initialHigh && row < facts.rowCount; row += 1) {
      if (facts.kind.get(row) === Row.initial && facts.key.get(row) !== 0) {
        facts.narrowMod(row, 1, high);
      }
    }
    for (const step of high < this.#initialHigh ? facts.blindComparisons : []) {
      facts.wakeStep(step);
    }
    this.#initialHigh = high;
  }

  /** Settles the steps that have news, backward and then forward. @returns false if none had */
  *#sweep(): Steps<boolean> {
    const { facts } = this;
    const last = facts.stepCount;
    let settled = 0;
    for (let turn = -last; turn <= last; turn += 1) {
      const step = Math.abs(turn);
      if (facts.isDirty.get(step) === 1) {
        this.#outcomes.settle(step);
        settled += 1;
        if (settled % stepsPerTurn === 0) {
          yield;
        }
      }
    }
    return settled > 0;
  }
}
