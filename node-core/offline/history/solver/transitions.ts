/** Relates a row to the row before it, in both directions. */

import { type Facts, noLease, Row, unknownLease } from './facts.js';
import { Flag } from './program.js';
import { and, no, not, type Truth, truthOf, unknown, yes } from './truth.js';

/**
 * Learns whether a row is a change, and what follows from that for both states.
 * @param isExecuted says whether etcd carried out the row's operation
 * @returns the same, as far as the states prove it
 */
export function relate(facts: Facts, row: number, isExecuted: Truth): Truth {
  const before = facts.previous.get(row);
  const applies = findApplies(facts, row, before);
  facts.learnOfRow(facts.isChange, row, and(isExecuted, applies));
  if (facts.isChange.get(row) === unknown) {
    facts.learnOfRow(
      facts.isChange,
      row,
      differ(facts, before, row) ? yes : fits(facts, row, before) ? unknown : no,
    );
  }
  switch (facts.isChange.get(row)) {
    case yes:
      change(facts, row, before);
      return yes;
    case no:
      unify(facts, row, before);
      if (isExecuted === yes) {
        settleExecuted(facts, row);
      }
      return applies === yes ? no : unknown;
    default:
      join(facts, row, before, isExecuted);
      return unknown;
  }
}

/** Does what `relate` does for a plain put at a known revision, on a known state, if nothing is known of its row yet. */
export function recordPut(facts: Facts, row: number, revision: number): void {
  const before = facts.previous.get(row);
  const isNew = facts.exists.get(before) === no;
  facts.isChange.set(row, yes);
  facts.exists.set(row, yes);
  facts.modLow.set(row, revision);
  facts.modHigh.set(row, revision);
  facts.version.set(row, isNew ? 1 : nextVersion(facts, before));
  facts.created.set(row, isNew ? revision : facts.created.get(before));
  facts.lease.set(row, leaseOf(facts, row));
}

/**
 * Passes the version and the creation of a live key back along its guarded puts, as `relate` would. Nothing else
 * reads these rows, so only the steps at the end of the run are woken.
 */
export function countBack(facts: Facts, liveRow: number): void {
  const { version, created, previous, step } = facts;
  const isPlain = (row: number): boolean =>
    facts.kind.get(row) === Row.put &&
    facts.isChange.get(row) === yes &&
    facts.program.guard.get(step.get(row)) > 0;
  let row = liveRow;
  for (let before = previous.get(row); isPlain(row) && isPlain(before); before = previous.get(row)) {
    if (version.get(row) <= 2 || version.get(before) !== 0 || created.get(before) !== 0) {
      break;
    }
    version.set(before, version.get(row) - 1);
    created.set(before, created.get(row));
    row = before;
  }
  facts.wake(row);
}

/** Returns whether the operation of a row changes the state before it. */
function findApplies(facts: Facts, row: number, before: number): Truth {
  const exists = facts.exists.get(before);
  const lease = facts.lease.get(before);
  switch (facts.kind.get(row)) {
    case Row.put:
      return yes;
    case Row.delete:
    case Row.revoke:
      return exists;
    case Row.grant:
      return not(exists);
    case Row.expire:
      if (lease !== unknownLease) {
        return and(exists, truthOf(lease === leaseOf(facts, row)));
      }
      return and(exists, listAttachments(facts, row)?.length === 0 ? no : unknown);
    case Row.decay:
      return and(exists, lease === unknownLease ? unknown : no);
    default:
      return no;
  }
}

const leaseOf = ({ program, op }: Facts, row: number): number => program.number.get(op.get(row)) + 1;

const searchedRowsMax = 64;

/**
 * Lists the puts that may have given a key the lease that its row revokes.
 * @returns undefined if the key may have had that lease without them
 */
function listAttachments(facts: Facts, expiry: number): number[] | undefined {
  const lease = leaseOf(facts, expiry);
  if (facts.lease.get(facts.operand.get(facts.op.get(expiry))) !== noLease) {
    return undefined;
  }
  const puts: number[] = [];
  let row = facts.previous.get(expiry);
  for (let left = searchedRowsMax; row !== 0 && facts.lease.get(row) === unknownLease; left -= 1) {
    if (left === 0) {
      return undefined;
    }
    if (facts.kind.get(row) === Row.put && facts.isChange.get(row) !== no && leaseOf(facts, row) === lease) {
      puts.push(row);
    }
    row = facts.previous.get(row);
  }
  return facts.lease.get(row) === lease ? undefined : puts;
}

const hasFlag = ({ program, op }: Facts, row: number, flag: number): boolean =>
  (program.flags.get(op.get(row)) & flag) !== 0;

/** The bounds of the revision that the step of a row makes if it writes. */
const lowestOf = ({ low, step }: Facts, row: number): number =>
  Math.max(low.get(step.get(row)) + 1, low.get(step.get(row) + 1));
const highestOf = ({ high, step }: Facts, row: number): number => high.get(step.get(row) + 1);

const conflict = (one: number, other: number): boolean => one !== 0 && other !== 0 && one !== other;

function differ(facts: Facts, before: number, row: number): boolean {
  const { exists, modLow, modHigh, version, created } = facts;
  if (exists.get(before) !== yes && exists.get(row) !== yes) {
    return false;
  }
  return (
    exists.get(before) === no ||
    exists.get(row) === no ||
    modLow.get(row) > modHigh.get(before) ||
    conflict(version.get(row), version.get(before)) ||
    conflict(created.get(row), created.get(before))
  );
}

/** Returns false if the state of a row cannot be the result of its operation. */
function fits(facts: Facts, row: number, before: number): boolean {
  const kind = facts.kind.get(row);
  if (kind !== Row.put) {
    return facts.exists.get(row) !== (kind === Row.grant ? no : yes);
  }
  const existed = facts.exists.get(before);
  const version = existed === no ? 1 : existed === yes ? nextVersion(facts, before) : 0;
  return (
    facts.exists.get(row) !== no &&
    facts.modHigh.get(row) >= lowestOf(facts, row) &&
    facts.modLow.get(row) <= highestOf(facts, row) &&
    !conflict(version, facts.version.get(row))
  );
}

const nextVersion = ({ version }: Facts, row: number): number =>
  version.get(row) === 0 ? 0 : version.get(row) + 1;

function change(facts: Facts, row: number, before: number): void {
  const kind = facts.kind.get(row);
  if (kind === Row.put) {
    put(facts, row, before);
  } else {
    facts.learnOfRow(facts.exists, before, kind === Row.grant ? no : yes);
    facts.learnOfRow(facts.exists, row, kind === Row.grant ? yes : no);
    facts.learnNumber(facts.lease, row, noLease);
  }
  if (kind === Row.expire) {
    const [attachment, other] = listAttachments(facts, row) ?? [];
    if (attachment !== undefined && other === undefined) {
      facts.learnOfRow(facts.isChange, attachment, yes);
    }
  }
}

function put(facts: Facts, row: number, before: number): void {
  const { exists, version, created, modLow, modHigh } = facts;
  facts.learnOfRow(exists, row, yes);
  facts.narrowMod(row, lowestOf(facts, row), highestOf(facts, row));
  facts.narrowRevision(facts.step.get(row) + 1, modLow.get(row), modHigh.get(row));
  if (version.get(row) !== 0) {
    facts.learnOfRow(exists, before, truthOf(version.get(row) > 1));
  }
  if (created.get(row) !== 0 && created.get(row) < modLow.get(row)) {
    facts.learnOfRow(exists, before, yes);
  }
  if (exists.get(before) === yes) {
    facts.learnNumber(version, row, nextVersion(facts, before));
    facts.learnNumber(version, before, Math.max(0, version.get(row) - 1));
    facts.learnNumber(created, row, created.get(before));
    facts.learnNumber(created, before, created.get(row));
  } else if (exists.get(before) === no) {
    facts.learnNumber(version, row, 1);
    facts.learnNumber(created, row, facts.modOf(row));
    facts.narrowMod(row, created.get(row), created.get(row) || Number.POSITIVE_INFINITY);
  }
  facts.learnNumber(facts.lease, row, findNewLease(facts, row, before));
  if (hasFlag(facts, row, Flag.ignoresValue)) {
    facts.learnSource(row, facts.sourceOf(before));
  }
}

const findNewLease = (facts: Facts, row: number, before: number): number =>
  hasFlag(facts, row, Flag.ignoresLease) ? facts.lease.get(before) : leaseOf(facts, row);

/** Leases and values only pass forward: a known lease promises a row at each revocation of it. */
function unify(facts: Facts, row: number, before: number): void {
  facts.learnOfRow(facts.exists, row, facts.exists.get(before));
  facts.learnOfRow(facts.exists, before, facts.exists.get(row));
  copyNumbers(facts, before, row);
  copyNumbers(facts, row, before);
  facts.learnNumber(facts.lease, row, facts.lease.get(before));
  facts.learnSource(row, facts.sourceOf(before));
}

function copyNumbers(facts: Facts, from: number, to: number): void {
  if (facts.exists.get(from) !== no) {
    facts.narrowMod(to, facts.modLow.get(from), facts.modHigh.get(from));
    facts.learnNumber(facts.version, to, facts.version.get(from));
    facts.learnNumber(facts.created, to, facts.created.get(from));
  }
}

/** An operation that was carried out leaves its result, even if it changed nothing. */
function settleExecuted(facts: Facts, row: number): void {
  const kind = facts.kind.get(row);
  const hasTheLease = kind === Row.expire && facts.lease.get(facts.previous.get(row)) === leaseOf(facts, row);
  if (kind === Row.delete || kind === Row.revoke || hasTheLease) {
    facts.learnOfRow(facts.exists, row, no);
  } else if (kind === Row.grant) {
    facts.learnOfRow(facts.exists, row, yes);
  }
}

/** Learns what holds whether the row is a change or not. */
function join(facts: Facts, row: number, before: number, isExecuted: Truth): void {
  const kind = facts.kind.get(row);
  if (isExecuted === yes) {
    settleExecuted(facts, row);
  }
  if (kind === Row.put) {
    joinPut(facts, row, before);
  } else if (kind !== Row.grant) {
    copyNumbers(facts, before, row);
    facts.learnNumber(facts.lease, row, facts.lease.get(before));
  } else if (facts.exists.get(before) === no || facts.lease.get(before) === noLease) {
    facts.learnNumber(facts.lease, row, noLease);
  }
}

function joinPut(facts: Facts, row: number, before: number): void {
  const { exists, created } = facts;
  const lowest = lowestOf(facts, row);
  const lease = findNewLease(facts, row, before);
  const isNew = exists.get(before) === no;
  facts.narrowMod(row, isNew ? lowest : Math.min(lowest, facts.modLow.get(before)), highestOf(facts, row));
  if (isNew || lease === facts.lease.get(before)) {
    facts.learnNumber(facts.lease, row, lease);
  }
  if (exists.get(row) === yes && created.get(row) !== 0 && created.get(row) < lowest) {
    facts.learnOfRow(exists, before, yes);
  }
  if (exists.get(before) === yes) {
    facts.learnOfRow(exists, row, yes);
    facts.learnNumber(created, row, created.get(before));
    facts.learnNumber(created, before, created.get(row));
  }
}
