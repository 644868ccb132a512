/** Tells the changes that this user has taken back from the changes that still count. Pure. */

import type { KeyEvent } from '../../keyspace/history/replay-keys.js';
import { hasWritten, type LoggedRun } from './earlier-runs.js';
import { isSameContent } from './key-change.js';

/** The state of a key at one revision, and all its later events. */
export interface KeyTrail {
  readonly start: KeyEvent;
  readonly events: readonly KeyEvent[];
}

/** @param index -1 for the start */
export const getState = ({ start, events }: KeyTrail, index: number): KeyEvent['state'] =>
  (events[index] ?? start).state;

/**
 * Returns the index of the last event that no run has taken back, or -1 if there is none.
 * @param runs all runs of the audit log
 * @param endedLeases the leases of the trail that have ended
 */
export function findLastChange(
  trail: KeyTrail,
  runs: readonly LoggedRun[],
  endedLeases: ReadonlySet<bigint>,
): number {
  let index = trail.events.length - 1;
  for (;;) {
    const earlier = findRestored(trail, index, runs) ?? findBeforeExpiry(trail, index, runs, endedLeases);
    if (earlier === undefined) {
      return index;
    }
    index = earlier;
  }
}

/** Returns the index of the state that an own run has restored with this event. */
function findRestored(trail: KeyTrail, index: number, runs: readonly LoggedRun[]): number | undefined {
  const event = trail.events[index];
  if (event === undefined) {
    return undefined;
  }
  return runs
    .filter((run) => hasWritten(run, event.revision))
    .map((run) => findFirstUndone(trail, run, runs) - 1)
    .find((each) => each >= -1 && each < index && isSameContent(getState(trail, each), event.state));
}

/** Returns the index of the first event that the run takes back, or -1. */
function findFirstUndone({ start, events }: KeyTrail, run: LoggedRun, runs: readonly LoggedRun[]): number {
  const target = run.undoneRevision ?? run.restoredRevision;
  if (target === undefined || target < start.revision) {
    return -1;
  }
  // Other clients may have changed the key between the plan of the undone run and its write.
  const undone = runs.filter(({ revision, proof }) => revision === run.undoneRevision && proof.isComplete);
  return events.findIndex(
    ({ revision }) =>
      revision > target && (undone.length === 0 || undone.some((each) => hasWritten(each, revision))),
  );
}

/** A key that an own run has created and that has expired leaves nothing for an undo to take back. */
function findBeforeExpiry(
  trail: KeyTrail,
  index: number,
  runs: readonly LoggedRun[],
  endedLeases: ReadonlySet<bigint>,
): number | undefined {
  const creation = trail.events[index - 1];
  const hasExpired =
    creation?.state !== undefined &&
    endedLeases.has(creation.state.lease) &&
    getState(trail, index) === undefined &&
    getState(trail, index - 2) === undefined &&
    runs.some((run) => hasWritten(run, creation.revision));
  return hasExpired ? index - 2 : undefined;
}
