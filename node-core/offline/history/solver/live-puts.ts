/** Finds the puts that have probably made live keys, by their values. */

import type { LiveKeys } from './live-keys.js';
import type { Program } from './program.js';

/** The last put of a key has its live value, and the puts right before it have others. */
export interface LivePut {
  readonly step: number;
  readonly modRevision: number;
  /** The steps of those other puts. */
  readonly earlierSteps: readonly number[];
}

const searchedStepsMax = 10_000;
export const comparedPutsMax = 10;

export function findLivePuts(program: Program, { samples }: LiveKeys): LivePut[] {
  const puts = new Map([...samples.keys()].map((key) => [key, [] as { step: number; op: number }[]]));
  for (
    let step = program.stepCount - 1;
    step >= Math.max(0, program.stepCount - searchedStepsMax);
    step -= 1
  ) {
    for (const op of program.listPuts(step)) {
      puts.get(program.key.get(op))?.push({ step, op });
    }
  }
  return [...samples].flatMap(([key, { value, modRevision }]) => {
    const [last, ...earlier] = puts.get(key)?.slice(0, comparedPutsMax) ?? [];
    const hasValue = ({ step, op }: { step: number; op: number }) =>
      Buffer.compare(value, program.readValue(step, op)) === 0;
    return last !== undefined && hasValue(last) && !earlier.some(hasValue)
      ? [{ step: last.step, modRevision, earlierSteps: earlier.map(({ step }) => step) }]
      : [];
  });
}
