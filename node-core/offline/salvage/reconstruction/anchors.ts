/** The WAL has no revisions. A put that occurs once in the WAL and once in the database gives its entry a revision. */

import { findFirst } from '../../../shared/binary-search.js';
import { column } from '../database/change-rows.js';
import { cellAt, revisionOf, type StoredState } from '../database/stored-state.js';
import type { LogOutline } from '../log/outline.js';
import { fingerprint } from '../names.js';

export interface Anchor {
  /** Position of the entry in the WAL. */
  readonly entry: number;
  /** Position of the change in the stored state. */
  readonly change: number;
  readonly revision: number;
  readonly fingerprint: number;
}

/** The positions `[from, to)` of the WAL, whose entries follow each other. */
export interface Run {
  readonly from: number;
  readonly to: number;
  /** True if it ends with the last entry that the database has. */
  readonly isLast: boolean;
}

export const fingerprintAt = (state: StoredState, change: number): number =>
  fingerprint(
    cellAt(state, change, column.key),
    cellAt(state, change, column.checksum),
    cellAt(state, change, column.lease),
  );

/**
 * @param runs the part of the WAL that the database has
 * @param firstEntry the entries before this position are no anchors
 * @returns for each run its anchors, ascending in both the WAL and the database
 */
export function findAnchors(
  state: StoredState,
  outline: LogOutline,
  runs: readonly Run[],
  firstEntry: number,
): Anchor[][] {
  const chain = findLongestChain(
    listUniquePuts(state, outline, runs.at(-1)?.to ?? 0).filter(({ entry }) => entry >= firstEntry),
  );
  const countBefore = (position: number) =>
    findFirst(chain.length, (at) => (chain[at]?.entry ?? 0) < position);
  return runs.map((run) =>
    keepPossible(chain.slice(countBefore(run.from), countBefore(run.to)), run, state, outline),
  );
}

/** @returns at most one put for each revision, in their order */
function listUniquePuts(
  state: StoredState,
  { firstPuts, secondPuts, putKeys, inheritingKeys }: LogOutline,
  end: number,
): Anchor[] {
  const found: Anchor[] = [];
  const counts = new Map<number, number>();
  for (let change = 0; end > 0 && change < state.changes.length; change += 1) {
    const key = cellAt(state, change, column.key);
    if (!putKeys.has(key) || inheritingKeys.has(key)) {
      continue;
    }
    const print = fingerprintAt(state, change);
    const entry = firstPuts.get(print) ?? end;
    const isOnly = entry < end && (secondPuts.get(print) ?? end) >= end;
    if (isOnly && cellAt(state, change, column.version) > 0) {
      counts.set(print, (counts.get(print) ?? 0) + 1);
      found.push({ entry, change, revision: cellAt(state, change, column.main), fingerprint: print });
    }
  }
  return found
    .filter((anchor) => counts.get(anchor.fingerprint) === 1)
    .filter(({ revision }, at, all) => revision !== all[at - 1]?.revision);
}

/** Finds the longest increasing subsequence. It drops a refused put that repeats a put from outside the WAL. */
function findLongestChain(anchors: readonly Anchor[]): Anchor[] {
  const ends: number[] = [];
  const previous = new Int32Array(anchors.length);
  for (const [at, { entry }] of anchors.entries()) {
    const length = findFirst(ends.length, (place) => (anchors[ends[place] ?? 0]?.entry ?? 0) < entry);
    previous[at] = ends[length - 1] ?? -1;
    ends[length] = at;
  }
  const chain: Anchor[] = [];
  for (let at = ends.at(-1) ?? -1; at >= 0; at = previous[at] ?? -1) {
    chain.push(...anchors.slice(at, at + 1));
  }
  return chain.reverse();
}

/** Each entry raises the revision by 1 at most. Where anchors contradict that, the longest part of them counts. */
function keepPossible(
  anchors: readonly Anchor[],
  run: Run,
  state: StoredState,
  outline: LogOutline,
): Anchor[] {
  const canReach = (from: Anchor, to: number, revision: number) =>
    revision - from.revision <= outline.countWriters(from.entry + 1, to);
  let longest: Anchor[] = [];
  let part: Anchor[] = [];
  for (const anchor of anchors) {
    const last = part.at(-1);
    if (last !== undefined && !canReach(last, anchor.entry + 1, anchor.revision)) {
      part = [];
    }
    part.push(anchor);
    longest = part.length >= longest.length ? part : longest;
  }
  const [first, second] = longest;
  const isRefuted =
    run.isLast && first !== undefined && second === undefined && !canReach(first, run.to, revisionOf(state));
  return isRefuted ? [] : longest;
}
