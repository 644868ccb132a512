/**
 * Finds positions whose revision many independent numbers agree on. This is the solver's only assumption: by logic
 * alone, a log of guarded writes could have failed from its first entry to its last.
 */

import { Column } from './column.js';
import type { LiveKeys } from './live-keys.js';
import { noGuard, Op, type Program } from './program.js';

/** A landmark is wrong only if this many claims in a row are wrong by the same amount, on one of its sides. */
const witnessesPerSide = 5;
const searchedStepsMax = 10_000;
const none = -1;

/**
 * A claim says which revision a step made. A landmark lies amid a run of claims between which each step that can
 * write must have written.
 */
export function findLandmarks(
  program: Program,
  live: LiveKeys,
  fromStep: number,
  onLandmark: (position: number, revision: number) => void,
): void {
  const claims = new Column(Float64Array, program.stepCount - fromStep);
  const claim: Claim = (step, revision) => {
    if (step !== none) {
      claims.set(step - fromStep, revision);
    }
  };
  claimByGuards(program, fromStep, claim);
  claimByValues(program, live, fromStep, claim);
  const run: number[] = [];
  let expected = Number.NaN;
  for (let step = fromStep; step < program.stepCount; step += 1) {
    const kind = program.kind.get(program.firstOp.get(step));
    expected += Number(kind === Op.txn || kind === Op.revoke);
    const claimed = claims.get(step - fromStep);
    if (claimed !== 0) {
      if (claimed !== expected) {
        run.length = 0;
        expected = claimed;
      }
      if (run.push(step) > 2 * witnessesPerSide) {
        const middle = run[run.length - 1 - witnessesPerSide] ?? 0;
        onLandmark(middle + 1, claims.get(middle - fromStep));
      }
    }
  }
}

type Claim = (step: number, revision: number) => void;

/**
 * A guard that is higher than all before it on its key names the revision of the put with the highest guard so far.
 * A lower one has lost a race. Keys that are also written without a guard claim nothing.
 */
function claimByGuards(program: Program, fromStep: number, claim: Claim): void {
  const { firstOp, guard, kind, key: keyOf, names } = program;
  const highest = new Float64Array(names.keys.count).fill(none);
  const lastPut = new Int32Array(names.keys.count).fill(none);
  for (let step = fromStep; step < program.stepCount; step += 1) {
    const number = guard.get(step);
    const write = firstOp.get(step) + 2;
    const key = keyOf.get(write);
    if (number === noGuard) {
      for (const op of listPuts(program, step)) {
        highest[keyOf.get(op)] = Number.POSITIVE_INFINITY;
      }
    } else if (number > (highest[key] ?? none)) {
      claim(lastPut[key] ?? none, number);
      highest[key] = number;
      lastPut[key] = kind.get(write) === Op.put ? step : none;
    } else if (number === 0 || number === highest[key]) {
      // Either of two requests may have won: the first may have been refused, or the key may have expired.
      lastPut[key] = none;
    }
  }
}

/** A live key names the revision of its last put, if that has the live value and the put before it has another. */
function claimByValues(program: Program, { samples }: LiveKeys, fromStep: number, claim: Claim): void {
  const puts = new Map([...samples.keys()].map((key) => [key, [] as { step: number; op: number }[]]));
  const oldest = Math.max(fromStep, program.stepCount - searchedStepsMax);
  for (let step = program.stepCount - 1; step >= oldest; step -= 1) {
    for (const op of listPuts(program, step)) {
      puts.get(program.key.get(op))?.push({ step, op });
    }
  }
  for (const [key, { value, modRevision }] of samples) {
    const [last, earlier] = (puts.get(key) ?? [])
      .slice(0, 2)
      .map(({ step, op }) => (Buffer.compare(value, program.readValue(step, op)) === 0 ? step : undefined));
    if (last !== undefined && earlier === undefined) {
      claim(last, modRevision);
    }
  }
}

function listPuts({ firstOp, kind }: Program, step: number): number[] {
  const puts: number[] = [];
  for (let op = firstOp.get(step); op < firstOp.get(step + 1); op += 1) {
    if (kind.get(op) === Op.put) {
      puts.push(op);
    }
  }
  return puts;
}
