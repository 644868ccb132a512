/**
 * Takes a guard for the revision of a put of its key, even if the guard lost. This is an assumption about the clients,
 * so the log must show many guards that won, and none that was invented.
 */

import { type Facts, Row } from './facts.js';
import { no, yes } from './truth.js';

const winnersMin = 100;
const searchedRowsMax = 64;
const invented = 0;
const ambiguous = -1;

/** Pins each put that is the only one that a guard can name. @returns true if that is news */
export function pinNamedPuts(facts: Facts, fromStep: number): boolean {
  const { guard, firstOp } = facts.program;
  const pins: { readonly row: number; readonly revision: number }[] = [];
  let winners = 0;
  for (let step = fromStep; step < facts.stepCount; step += 1) {
    const revision = guard.get(step);
    if (revision > 0 && facts.holds.get(firstOp.get(step)) === yes) {
      winners += 1;
    } else if (revision > 0) {
      const row = findNamedPut(facts, facts.operand.get(firstOp.get(step) + 1), revision);
      if (row === invented) {
        return false;
      }
      if (row !== ambiguous && !(facts.isChange.get(row) === yes && facts.isExact(facts.beginOf(row)))) {
        pins.push({ row, revision });
      }
    }
  }
  if (winners < winnersMin) {
    return false;
  }
  for (const { row, revision } of pins) {
    facts.learnOfRow(facts.isChange, row, yes);
    facts.narrowRevision(facts.beginOf(row), revision, revision);
  }
  return pins.length > 0;
}

/** Returns the put that has made a revision, among a key's rows up to `newest`. */
function findNamedPut(facts: Facts, newest: number, revision: number): number {
  if (revision <= facts.high.get(0)) {
    return ambiguous;
  }
  let found = invented;
  let row = newest;
  for (let left = searchedRowsMax; facts.high.get(facts.beginOf(row)) >= revision; left -= 1) {
    const fits =
      facts.kind.get(row) === Row.put &&
      facts.isChange.get(row) !== no &&
      facts.low.get(facts.beginOf(row)) <= revision;
    if (left === 0 || (fits && found !== invented)) {
      return ambiguous;
    }
    found = fits ? row : found;
    row = facts.previous.get(row);
  }
  return found;
}
