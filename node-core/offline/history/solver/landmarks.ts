/**
 * Finds positions whose revision many independent numbers agree on. This is an assumption: by logic
 * alone, a WAL of guarded writes could have failed from its first entry to its last.
 */

import { IntColumn, NumberColumn } from './column.js';
import type { KeyList } from './key-list.js';
import type { LivePut } from './live-puts.js';
import { noGuard, Op, type Program } from './program.js';

/**
 * A landmark needs this many claims on each side that agree with it. It is wrong only if its own claim and a neighbour
 * are wrong by the same amount, and the others of that side still agree.
 */
const witnessesPerSide = 5;
/**
 * The first requests may be a failed rerun of the requests right before them, whose claims are all true. So
 * the first claims give no landmark: as many as a whole WAL can spare, and the most where older entries can
 * still be read.
 */
const margin = { share: 1 / 2_000, most: 200 };
const none = -1;

/**
 * A step is presumed to write, unless its guard repeats the guard of its key's last winner or is older. A
 * twin repeats the last presumed writer of all, so the two make one revision at most. A loser may make one
 * more, if its winner was refused.
 */
const Role = { writer: 0, twin: 1, loser: 2 } as const;
type Role = (typeof Role)[keyof typeof Role];

/** A claim says which revision a step made. It is negative if a later twin may have made it. Both are by step, less the first. */
interface Presumptions {
  readonly fromStep: number;
  readonly claims: Float64Array;
  readonly roles: Uint8Array;
}

interface Candidate {
  /** The position before the next presumed writer: a twin may have won instead of the step. */
  position: number;
  readonly revision: number;
  /** False next to a loser, which may have won after all. */
  isClear: boolean;
}

/** Calls back with the bounds of the revision at each landmark from a step on, and at the WAL's beginning. */
export function findLandmarks(
  program: Program,
  live: { readonly keys: KeyList; readonly puts: readonly LivePut[]; readonly revision: number },
  fromStep: number,
  onBounds: (position: number, low: number, high: number) => void,
): void {
  const count = program.stepCount - fromStep;
  const presumed = { fromStep, claims: new Float64Array(count), roles: new Uint8Array(count) };
  claimByGuards(program, live.keys, presumed);
  for (const { step, modRevision } of live.puts) {
    presumed.claims[step - fromStep] = modRevision;
  }
  // A guard far beyond the live revision is invented.
  const seen = findSeenRevisions(program, fromStep, live.revision + count);
  const skipped = program.isWhole ? Math.min(margin.most, margin.share * program.stepCount) : margin.most;
  const isCredible = (position: number, revision: number, claimsBefore: number) =>
    claimsBefore >= Math.floor(skipped) && revision >= (seen[position - fromStep] ?? 0);
  findRuns(program, presumed, ({ position, revision, isClear }, claimsBefore) => {
    if (isClear && isCredible(position, revision, claimsBefore)) {
      onBounds(position, revision, revision);
    }
  });
  if (fromStep === 0) {
    onBounds(0, 1, findFirstChain(program, presumed, isCredible) - 1);
  }
}

/**
 * Returns the last revision of the first chain of claims, each above the previous claim by at most the steps
 * between them. If only one of them is true, the WAL begins before that revision. Lost races and empty leases
 * break a run, but no chain.
 */
function findFirstChain(
  program: Program,
  { claims, roles }: Presumptions,
  isCredible: (position: number, revision: number, claimsBefore: number) => boolean,
): number {
  for (let step = 0, last = 0, writers = 0, length = 0, count = 0; step < program.stepCount; step += 1) {
    const revision = Math.abs(claims[step] ?? 0);
    writers += Number(program.canWrite(step));
    if (revision !== 0 && roles[step] === Role.writer) {
      length = revision > last && revision <= last + writers ? length + 1 : 1;
      if (length > witnessesPerSide && isCredible(step + 1, revision, count)) {
        return revision;
      }
      last = revision;
      writers = 0;
      count += 1;
    }
  }
  return Number.POSITIVE_INFINITY;
}

/**
 * Returns, by position, the revision that the store must have reached if no guard is invented. A rerun of old requests
 * claims less than that.
 */
function findSeenRevisions(program: Program, fromStep: number, guardMax: number): Float64Array {
  const seen = new Float64Array(program.stepCount - fromStep + 1);
  for (let at = 0, highest = 0; at < seen.length; at += 1) {
    const guard = program.guard.get(fromStep + at);
    highest = guard > guardMax ? highest : Math.max(highest, guard);
    seen[at] = highest;
  }
  for (let at = seen.length - 2; at >= 0; at -= 1) {
    seen[at] = Math.max(seen[at] ?? 0, (seen[at + 1] ?? 0) - Number(program.canWrite(fromStep + at)));
  }
  return seen;
}

/** Finds the claims that lie amid a run of others, which differ exactly by the presumed writers between them. */
function findRuns(
  program: Program,
  { fromStep, claims, roles }: Presumptions,
  onMiddle: (middle: Candidate, claimsBefore: number) => void,
): void {
  let run: Candidate[] = [];
  let expected = Number.NaN;
  let isClear = true;
  let claimCount = 0;
  for (let step = fromStep; step < program.stepCount; step += 1) {
    const role = roles[step - fromStep];
    const revision = claims[step - fromStep] ?? 0;
    const last = run[run.length - 1];
    expected += Number(role === Role.writer && program.canWrite(step));
    isClear &&= role !== Role.loser;
    if (last?.revision === expected) {
      last.position = step + 1;
      const before = run[run.length - 2];
      // The twin may have made the last claim's revision, and then the loser lies between the two claims.
      if (before !== undefined && role === Role.twin) {
        before.isClear &&= isClear;
      }
    }
    if (revision <= 0 || role !== Role.writer) {
      continue;
    }
    if (last !== undefined) {
      last.isClear &&= isClear;
    }
    run = revision === expected ? run : [];
    run.push({ position: step + 1, revision, isClear });
    const middle = run[witnessesPerSide];
    if (middle !== undefined && run.length > 2 * witnessesPerSide) {
      onMiddle(middle, claimCount - witnessesPerSide);
      run.shift();
    }
    expected = revision;
    isClear = true;
    claimCount += 1;
  }
}

/**
 * A guard that is higher than all before it on its key names the revision of the key's last presumed put, and so does
 * the live key. Keys that are also put without a guard claim nothing.
 */
function claimByGuards(program: Program, live: KeyList, { fromStep, claims, roles }: Presumptions): void {
  const { firstOp, guard, kind, key: keyOf, names } = program;
  const highest = new NumberColumn(names.keys.count);
  /** 1 + the step of the key's last presumed writer. Negative if it may have lost to a later twin. */
  const winners = new IntColumn(names.keys.count);
  let lastWriter = none;
  const isPut = (step: number) => step > none && kind.get(firstOp.get(step) + 2) === Op.put;
  const claim = (key: number, revision: number) => {
    const winner = Math.abs(winners.get(key)) - 1;
    if (revision > highest.get(key) && isPut(winner)) {
      claims[winner - fromStep] = Math.sign(winners.get(key)) * revision;
    }
  };
  const presume = (step: number, key: number): Role => {
    const number = guard.get(step);
    const winner = Math.abs(winners.get(key)) - 1;
    if (number > highest.get(key) || (number === 0 && !isPut(winner))) {
      claim(key, number);
      highest.set(key, Math.max(number, highest.get(key)));
      winners.set(key, step + 1);
      return Role.writer;
    }
    const isRepeat = winner !== none && number === guard.get(winner);
    // The winner may have been refused, or its key may have expired.
    if (isRepeat ? winner !== lastWriter : number === 0) {
      winners.set(key, -winner - 1);
    }
    return isRepeat && winner === lastWriter ? Role.twin : Role.loser;
  };
  for (let step = fromStep; step < program.stepCount; step += 1) {
    const key = guard.get(step) === noGuard ? 0 : keyOf.get(firstOp.get(step) + 2);
    if (key === 0) {
      for (const op of program.listPuts(step)) {
        highest.set(keyOf.get(op), Number.POSITIVE_INFINITY);
      }
    }
    const isUnguarded = key === 0 || highest.get(key) === Number.POSITIVE_INFINITY;
    roles[step - fromStep] = isUnguarded ? Role.writer : presume(step, key);
    lastWriter = roles[step - fromStep] === Role.writer && program.canWrite(step) ? step : lastWriter;
  }
  for (let key = 1; key < names.keys.count; key += 1) {
    claim(key, live.mod.get(key));
  }
}
