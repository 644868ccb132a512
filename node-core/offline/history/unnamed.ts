/** Deletions of keys that the log never names: a lease's end and a range deletion do not list their keys. */

import type { KeyRange } from '../../storage/mvcc/key-range.js';
import type { Facts } from './solver/facts.js';
import { overlap, rangeOf } from './solver/key-order.js';
import { isBlind } from './solver/outcomes.js';
import { no } from './solver/truth.js';

/** Lists the steps from a position on that may have deleted such keys of a range. */
export function listBlindSteps(facts: Facts, range: KeyRange, position: number): number[] {
  const { program, wrote } = facts;
  const mayWrite = (step: number) => step >= position && wrote.get(step) !== no;
  const revocations = facts.blindRevocations.filter(
    (step) => mayWrite(step) && isBlind(facts, program.firstOp.get(step)),
  );
  const deletions = facts.blindDeletions.filter(
    ({ step, op }) => mayWrite(step) && overlap(range, rangeOf(program, op)),
  );
  return [...new Set([...revocations, ...deletions.map(({ step }) => step)])];
}
