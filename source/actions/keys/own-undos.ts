/** Tells the changes that this user has taken back from the changes that still count. Pure. */

import type { KeyEvent } from '../../keyspace/history/replay-keys.js';
import { hasWritten, type LoggedRun } from './earlier-runs.js';
import { isSameContent } from './key-change.js';

/** The state of a key at one revision, and all its later events. */
export interface KeyTrail {
  readonly start: KeyEvent;
  readonly events: readonly KeyEvent[];
}

const listEventsBefore = ({ events }: KeyTrail, event: KeyEvent): readonly KeyEvent[] =>
  events.slice(0, events.indexOf(event));

export const getStateBefore = (trail: KeyTrail, event: KeyEvent): KeyEvent['state'] =>
  (listEventsBefore(trail, event).at(-1) ?? trail.start).state;

/**
 * Returns the events that still count as changes of the key. It drops events from the end of the trail for as long as
 * they cancel out.
 * @param runs all runs of the audit log
 * @param endedLeases the leases of the trail that have ended
 */
export function listStandingEvents(
  trail: KeyTrail,
  runs: readonly LoggedRun[],
  endedLeases: ReadonlySet<bigint>,
): readonly KeyEvent[] {
  const firstCancelled = findRevertedEvent(trail, runs) ?? findExpiredCreation(trail, runs, endedLeases);
  if (firstCancelled === undefined) {
    return trail.events;
  }
  return listStandingEvents({ ...trail, events: listEventsBefore(trail, firstCancelled) }, runs, endedLeases);
}

/** If the newest event is this user's undo that has restored the earlier state exactly, returns the first undone event. */
function findRevertedEvent(trail: KeyTrail, runs: readonly LoggedRun[]): KeyEvent | undefined {
  const newest = trail.events.at(-1);
  if (newest === undefined) {
    return undefined;
  }
  return runs
    .filter((run) => hasWritten(run, newest.revision))
    .flatMap((run) => findFirstUndone(trail, run, runs) ?? [])
    .find((undone) => isSameContent(getStateBefore(trail, undone), newest.state));
}

/** Returns the first event that the run was meant to take back. */
function findFirstUndone(trail: KeyTrail, run: LoggedRun, runs: readonly LoggedRun[]): KeyEvent | undefined {
  const target = run.undoneRevision ?? run.restoredRevision;
  // The run is no undo, or it restores a state from before the trail.
  if (target === undefined || target < trail.start.revision) {
    return undefined;
  }
  const laterEvents = trail.events.filter(({ revision }) => revision > target);
  const undoneRuns = runs.filter(
    ({ revision, proof }) => revision === run.undoneRevision && proof.isComplete,
  );
  if (undoneRuns.length === 0) {
    return laterEvents[0];
  }
  // Other clients may have changed the key between the plan of the undone run and its write.
  return laterEvents.find(({ revision }) => undoneRuns.some((each) => hasWritten(each, revision)));
}

/** If the trail ends with this user's creation of the key and then the key's expiry, returns that creation. */
function findExpiredCreation(
  trail: KeyTrail,
  runs: readonly LoggedRun[],
  endedLeases: ReadonlySet<bigint>,
): KeyEvent | undefined {
  const [put, newest] = [trail.events.at(-2), trail.events.at(-1)];
  if (put?.state === undefined || newest === undefined) {
    return undefined;
  }
  const isOwnCreation =
    getStateBefore(trail, put) === undefined && runs.some((run) => hasWritten(run, put.revision));
  const hasExpired = newest.state === undefined && endedLeases.has(put.state.lease);
  return isOwnCreation && hasExpired ? put : undefined;
}
