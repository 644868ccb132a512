/**
 * Takes the guard of an API server for the revision of a put of its key, even if the guard lost: its storage
 * compares only with revisions that it has read from that key. Another client may compare with any number. So
 * may a cache from before a restore, so the WAL must also show many guards that won, and none that was
 * invented.
 */

import { fromBytes } from '../../../formats/schema/byte-string.js';
import { type Facts, Row } from './facts.js';
import { no, yes } from './truth.js';

const winnersMin = 100;
const searchedRowsMax = 64;
const invented = 0;
const ambiguous = -1;
/** An API server stores objects as protobuf, encrypted, as JSON or as CBOR. */
const objectPrefixes = ['k8s\0', 'k8s:enc:', '{"apiVersion":', '{"kind":', '\xd9\xd9\xf7'];
const prefixBytesMax = Math.max(...objectPrefixes.map(({ length }) => length));

/** Pins each put that is the only one that a guard can name. @returns true if that is news */
export function pinNamedPuts(facts: Facts, fromStep: number): boolean {
  const { guard, firstOp } = facts.program;
  const pins: { readonly row: number; readonly step: number }[] = [];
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
        pins.push({ row, step });
      }
    }
  }
  if (winners < winnersMin) {
    return false;
  }
  const trusted = pins.filter(({ row, step }) => isOfApiServer(facts, row, step));
  for (const { row, step } of trusted) {
    facts.learnOfRow(facts.isChange, row, yes);
    facts.narrowRevision(facts.beginOf(row), guard.get(step), guard.get(step));
  }
  return trusted.length > 0;
}

/** Returns true if a put stores an object of Kubernetes, and its user has also sent the guard. */
function isOfApiServer(facts: Facts, row: number, guardStep: number): boolean {
  const { program } = facts;
  const step = facts.step.get(row);
  const head = fromBytes(program.readValue(step, facts.op.get(row)).subarray(0, prefixBytesMax));
  return (
    program.callerOf(step).username === program.callerOf(guardStep).username &&
    objectPrefixes.some((prefix) => head.startsWith(prefix))
  );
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
