/** Deletions of keys that the WAL never names: a lease's end and a range deletion do not list their keys. */

import { type KeyRange, keyRange } from '../../storage/mvcc/key-range.js';
import type { ChangesRequest } from './log-history.js';
import type { Facts } from './solver/facts.js';
import { overlap, rangeOf } from './solver/key-order.js';
import { isBlind } from './solver/outcomes.js';
import { Op, type Program } from './solver/program.js';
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

/** Lists the steps before the first known revision that may have changed keys. */
export function listUnplacedWrites(program: Program, facts: Facts | undefined): number[] {
  const steps: number[] = [];
  for (let step = 0; step < program.stepCount && facts?.isExact(step) !== true; step += 1) {
    if (program.canWrite(step) && facts?.wrote.get(step) !== no) {
      steps.push(step);
    }
  }
  return steps;
}

/**
 * Counts the unplaced deletions that may have deleted keys of a range. The end of a lease counts if a put has
 * given it such a key.
 */
export function countUnplacedDeletions(
  program: Program,
  facts: Facts | undefined,
  { key, rangeEnd }: ChangesRequest,
): number {
  const range = keyRange(key, rangeEnd);
  const leases = new Set<number>();
  let count = 0;
  for (const step of listUnplacedWrites(program, facts)) {
    let mayDelete = false;
    for (let op = program.firstOp.get(step); op < program.firstOp.get(step + 1); op += 1) {
      const [kind, lease] = [program.kind.get(op), program.number.get(op)];
      if (kind === Op.put && lease !== 0 && overlap(range, rangeOf(program, op))) {
        leases.add(lease);
      }
      mayDelete ||=
        kind === Op.revoke ? leases.has(lease) : kind === Op.delete && overlap(range, rangeOf(program, op));
    }
    count += Number(mayDelete);
  }
  return count;
}
