/** The lower part of the pod tail: all changes in the tail's scope, or first the changes of the selection. */

import {
  beginExcerpt,
  extendExcerpt,
  hasOlderEntries,
  type LogExcerpt,
} from '../../keyspace/watch/log-excerpt.js';
import { isPastChange } from '../../keyspace/watch/pod-news.js';
import type { PodScope } from '../../keyspace/watch/pod-scope.js';
import type { Routine } from '../../keyspace/watch/routines/routine.js';
import type { RoutineIndex } from '../../keyspace/watch/routines/routine-index.js';
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';
import { listNodeTerms, splitFilter } from '../../kubernetes/objects/list-filter.js';
import { isTailNarrowed, selectedTailLine, type TailState } from './tail.js';

export interface TailChanges {
  readonly log: WatchLogView;
  /** A new gap corrects earlier marks, of which the excerpts have copies. */
  readonly gap: WatchLogView['lastGap'];
  /** Earlier changes take the place of the edge, so a new edge needs a new search. */
  readonly edge: WatchLogView['edge'];
  /** The excerpts are searched again if other changes are folded than when they were made. */
  readonly corrections: number;
  readonly routines: readonly Routine[];
  readonly selected: LogExcerpt;
  /** Undefined if the selection is the whole scope. */
  readonly others: LogExcerpt | undefined;
  readonly isSearching: boolean;
}

interface TailPane {
  readonly tail: TailState;
  readonly tailChanges: TailChanges | undefined;
  readonly log: WatchLogView | undefined;
  readonly routines?: RoutineIndex | undefined;
  readonly rows: number;
  readonly columns: number;
}

/**
 * Returns the scopes of the selected line and of the tail. An opened workload or a filter narrows the tail to one
 * workload. A filter that matches no workload, such as `kubelet`, applies to the changes. So does `node:n1`.
 */
export function findScopes(state: TailPane): { readonly selected: PodScope; readonly whole: PodScope } {
  const { namespace, opened, filter, cursor } = state.tail;
  const nodes = listNodeTerms(filter);
  const onNodes = nodes.length > 0 ? { filter: nodes.join(' ') } : {};
  const isWhole = opened === undefined && nodes.length === splitFilter(filter).length;
  const whole = { namespace, ...onNodes };
  if (isWhole && nodes.length > 0 && cursor.line === undefined) {
    return { selected: whole, whole };
  }
  const { workload: view, objectKey } = selectedTailLine(state.tail, state) ?? {};
  const own: PodScope = view
    ? { namespace: view.namespace, workload: view.workload ?? 'none', ...onNodes }
    : { namespace, ...(filter !== '' && { filter }) };
  const isPod = objectKey !== undefined && objectKey !== view?.facts?.key;
  return {
    selected: isPod ? { namespace: own.namespace, podKey: objectKey } : own,
    whole: isWhole ? whole : own,
  };
}

/** The cursor starts on the worst workload, whose errors must not hide the changes of the others. */
function findListedScopes(state: TailPane): ReturnType<typeof findScopes> {
  const whole = { namespace: state.tail.namespace };
  return isTailNarrowed(state.tail) ? findScopes(state) : { selected: whole, whole };
}

const isSame = (one: PodScope | undefined, other: PodScope | undefined): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

const hasNewEdge = (known: TailChanges, { edge }: WatchLogView): boolean =>
  edge !== undefined && edge !== known.edge;

/**
 * True if the changes need a tick although none has come. A key press leaves the search to that tick.
 * @param mayLag true after a tick or a pause, which can leave entries out. Other new entries bring their own tick, which
 * an idle screen may have deferred.
 */
export function needsSearch(state: TailPane, mayLag: boolean): boolean {
  const { tail, tailChanges: known, log } = state;
  if (!tail.isShown || log === undefined) {
    return false;
  }
  const { selected, whole } = findListedScopes(state);
  return (
    known?.log !== log ||
    known.isSearching ||
    hasNewEdge(known, log) ||
    (mayLag &&
      !tail.isPaused &&
      [known.selected, known.others].some((each) => each && each.high < log.next)) ||
    !isSame(known.selected.scope, selected) ||
    !isSame((known.others ?? known.selected).scope, whole)
  );
}

/** An excerpt keeps enough entries for any terminal. */
const entriesMax = 80;
const readingMs = 1_000;
const noRoutines: readonly Routine[] = [];

/** True while the entries come faster than anyone reads. They then stay for a second, which also saves describing the others. */
function isHeld({ entries }: LogExcerpt, nowMs: number): boolean {
  const [oldest, newestMs = 0] = [entries[0], entries.at(-1)?.atMs];
  return (
    oldest !== undefined &&
    !isPastChange(oldest) &&
    entries.length === entriesMax &&
    newestMs - oldest.atMs < readingMs &&
    nowMs <= newestMs &&
    newestMs - nowMs <= 2 * readingMs
  );
}

/** @param nowMs the time of the last full second */
export function searchChanges(state: TailPane, nowMs: number): TailChanges | undefined {
  const { tail, tailChanges, log } = state;
  if (!tail.isShown || log === undefined) {
    return undefined;
  }
  const known = tailChanges?.log === log ? tailChanges : undefined;
  const { lastGap: gap, edge } = log;
  const paused = tail.isPaused ? known : undefined;
  const { corrections = 0, routines = noRoutines } = paused ?? state.routines ?? {};
  const isValid =
    known !== undefined && known.gap === gap && known.corrections === corrections && !hasNewEdge(known, log);
  const high = paused?.selected.high ?? log.next;
  const update = (last: LogExcerpt | undefined, scope: PodScope, except?: PodScope): LogExcerpt => {
    const isKept = last !== undefined && isValid && isSame(last.scope, scope) && isSame(last.except, except);
    const excerpt = isKept ? last : beginExcerpt(high, scope, except);
    return isHeld(excerpt, nowMs)
      ? excerpt
      : extendExcerpt(excerpt, log, Math.max(high, excerpt.high), entriesMax, state.routines);
  };
  const scopes = findListedScopes(state);
  const selected = update(known?.selected, scopes.selected);
  if (selected.entries.length === entriesMax) {
    // Finding the other changes among so many would take long.
    return {
      log,
      gap,
      edge,
      corrections,
      routines,
      selected,
      others: beginExcerpt(high, scopes.whole, scopes.selected),
      isSearching: false,
    };
  }
  const others = isSame(scopes.selected, scopes.whole)
    ? undefined
    : update(known?.others, scopes.whole, scopes.selected);
  const isSearching = [selected, others].some((each) => each && hasOlderEntries(each, log, entriesMax));
  return { log, gap, edge, corrections, routines, selected, others, isSearching };
}
