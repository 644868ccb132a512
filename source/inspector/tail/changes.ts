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
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';
import { listNodeTerms, splitFilter } from '../../kubernetes/objects/list-filter.js';
import { findSelectedLine } from './layout.js';
import type { TailChanges, TailState } from './state.js';

/** False until the operator moves the cursor, opens a workload or sets a filter. */
export const isNarrowed = ({ cursor, arrangement: { opened, filter = '' } }: TailState): boolean =>
  cursor.line !== undefined || opened !== undefined || filter !== '';

/**
 * Returns the scopes of the selected line and of the tail. An opened workload or a filter narrows the tail to one
 * workload. A filter that matches no workload, such as `kubelet`, applies to the changes. So does `node:n1`.
 */
export function findScopes(state: TailState): { readonly selected: PodScope; readonly whole: PodScope } {
  const { namespaces, cursor } = state;
  const { opened, filter = '' } = state.arrangement;
  const nodes = listNodeTerms(filter);
  const onNodes = nodes.length > 0 ? { filter: nodes.join(' ') } : {};
  const isWhole = opened === undefined && nodes.length === splitFilter(filter).length;
  const whole = { namespaces, ...onNodes };
  if (isWhole && nodes.length > 0 && cursor.line === undefined) {
    return { selected: whole, whole };
  }
  const { workload: view, objectKey } = findSelectedLine(state) ?? {};
  const own: PodScope = view
    ? { namespaces: [view.namespace], workload: view.workload ?? 'none', ...onNodes }
    : { namespaces, ...(filter !== '' && { filter }) };
  const isPod = objectKey !== undefined && objectKey !== view?.facts?.key;
  return {
    selected: isPod ? { namespaces: own.namespaces, podKey: objectKey } : own,
    whole: isWhole ? whole : own,
  };
}

/** The cursor starts on the worst workload, whose errors must not hide the changes of the others. */
function findListedScopes(state: TailState): ReturnType<typeof findScopes> {
  const whole = { namespaces: state.namespaces };
  return isNarrowed(state) ? findScopes(state) : { selected: whole, whole };
}

const isSame = (one: PodScope | undefined, other: PodScope | undefined): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

const hasNewEdge = (known: TailChanges, { edge }: WatchLogView): boolean =>
  edge !== undefined && edge !== known.edge;

/**
 * True if the changes need a tick although none has come. A key press leaves the search to that tick.
 * @param mayLag true after a tick, a pause or a return to the pane, which can leave entries out. Other new entries bring their own tick, which
 * an idle screen may have deferred.
 */
export function needsSearch(state: TailState, mayLag: boolean): boolean {
  const known = state.changes;
  const { log } = state.shared;
  if (log === undefined) {
    return false;
  }
  const { selected, whole } = findListedScopes(state);
  return (
    known === undefined ||
    known.isSearching ||
    hasNewEdge(known, log) ||
    (mayLag &&
      !state.isPaused &&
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
export function searchChanges(state: TailState, nowMs: number): TailChanges | undefined {
  const known = state.changes;
  const { log, routines: index } = state.shared;
  if (log === undefined) {
    return undefined;
  }
  const { lastGap: gap, edge } = log;
  const paused = state.isPaused ? known : undefined;
  const { corrections = 0, routines = noRoutines } = paused ?? index ?? {};
  const isValid =
    known !== undefined && known.gap === gap && known.corrections === corrections && !hasNewEdge(known, log);
  const high = paused?.selected.high ?? log.next;
  const update = (last: LogExcerpt | undefined, scope: PodScope, except?: PodScope): LogExcerpt => {
    const isKept = last !== undefined && isValid && isSame(last.scope, scope) && isSame(last.except, except);
    const excerpt = isKept ? last : beginExcerpt(high, scope, except);
    return isHeld(excerpt, nowMs)
      ? excerpt
      : extendExcerpt(excerpt, log, Math.max(high, excerpt.high), entriesMax, index);
  };
  const scopes = findListedScopes(state);
  const selected = update(known?.selected, scopes.selected);
  if (selected.entries.length === entriesMax) {
    // Finding the other changes among so many would take long.
    return {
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
  return { gap, edge, corrections, routines, selected, others, isSearching };
}
