/**
 * Decides whether the WAL continues a backup whose replay fits the live keys. A backup of a history that a
 * restore has discarded can fit, too: it has the same ids, and may have the same index and revision.
 */

import { toBytes } from '../../formats/schema/byte-string.js';
import { type Backup, comparedWrites, findVersion } from './backups.js';
import type { Base } from './solver/base.js';
import { type Facts, Row } from './solver/facts.js';
import { Flag } from './solver/program.js';
import { no, yes } from './solver/truth.js';

/**
 * Returns false if the newest values of a backup are not the values that the WAL put before it. The WAL's
 * first puts may have been refused, or may have lost against a write before it.
 * @param isAfterRestore true if there is a discarded history: those puts then count, too, unless another put
 * is shared
 */
export function sharesLoggedPuts(facts: Facts, backup: Backup, base: Base, isAfterRestore: boolean): boolean {
  const { program } = facts;
  const position = program.positionOf(base.index);
  const verdicts = base.keys
    .listNewest(program.names.keys.count, base.revision, comparedWrites)
    .map((key) => {
      const mod = base.keys.mod.get(key);
      const stored = findVersion(backup, toBytes(program.names.keys.at(key)), mod);
      const puts = listPossiblePuts(facts, key, mod, position);
      const isShared = puts.some(
        ({ step, op }) =>
          (program.flags.get(op) & Flag.ignoresValue) !== 0 ||
          (stored !== undefined && Buffer.compare(stored.value, program.readValue(step, op)) === 0),
      );
      return { isShared, mayBeLogged: puts.length > 0, isLogged: mod > facts.high.get(0) };
    });
  const isDoubted = isAfterRestore && !verdicts.some(({ isShared }) => isShared);
  return verdicts.every(
    ({ isShared, mayBeLogged, isLogged }) => isShared || !(isDoubted ? mayBeLogged : isLogged),
  );
}

/** Lists the puts of a key before a position that may have made a revision. */
function listPossiblePuts(facts: Facts, key: number, revision: number, position: number) {
  const puts: { readonly step: number; readonly op: number }[] = [];
  for (let row = facts.lastRow.get(key); row !== 0; row = facts.previous.get(row)) {
    const step = facts.step.get(row);
    const fits = step < position && facts.low.get(step) < revision && revision <= facts.high.get(step + 1);
    if (fits && facts.kind.get(row) === Row.put && facts.isChange.get(row) !== no) {
      puts.push({ step, op: facts.op.get(row) });
    }
  }
  return puts;
}

/**
 * A backup that is later than the restored backup fits only if its surplus revisions take the place of writes
 * of the WAL, which then seem to fail. Returns true if a write fails on a version that only the backup
 * vouches for.
 */
export function mayReplaceWrites(facts: Facts, { sharedRevision }: Backup, { revision }: Base): boolean {
  const { program } = facts;
  for (let row = 1; row < facts.rowCount; row += 1) {
    const step = facts.step.get(row);
    const before = facts.previous.get(row);
    const mod = facts.exists.get(before) === yes ? facts.modOf(before) : 0;
    const isUnshared = mod > sharedRevision && mod <= revision;
    if (
      isUnshared &&
      program.guard.get(step) < mod &&
      facts.wrote.get(step) === no &&
      program.canWrite(step)
    ) {
      return true;
    }
  }
  return false;
}
