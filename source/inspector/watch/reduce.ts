import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { chooseFolds, showAll, type WatchFilter } from '../../keyspace/watch/filter.js';
import { findNextShown, IncrementalFilter } from '../../keyspace/watch/incremental-filter.js';
import { findLogEnd } from '../../keyspace/watch/log-position.js';
import type { PodScope } from '../../keyspace/watch/pod-scope.js';
import { unnamed } from '../../keyspace/watch/rates.js';
import type { Routine } from '../../keyspace/watch/routines/routine.js';
import type { LogEntries, WatchLogView } from '../../keyspace/watch/watch-log.js';
import { isLoadDimension, type LoadDimension } from '../../triage/report/load-table.js';
import type { Intent } from '../state/intent.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { allowPast, takeKubernetes, takeVerdict } from './past.js';
import {
  currentChange,
  currentEntry,
  currentRoutine,
  isPauseOverrun,
  keepPlace,
  keepSelectionInView,
  listedLog,
  moveSelection,
  pauseLog,
  reselectEntry,
  selectEntry,
  settleSelection,
} from './selection.js';
import {
  type DialogEvent,
  type LogBeginning,
  moveNoiseCursor,
  toggleRule,
  type WatchEffect,
  type WatchEvent,
  type WatchState,
  type WatchStream,
} from './state.js';
import {
  addLoadStep,
  cycleDimension,
  cycleWindow,
  drillDown,
  drillUp,
  findSelectedName,
  initialTop,
  moveTopCursor,
  refreshTable,
  type TopDialog,
  toggleOrder,
} from './top.js';

type WatchStep = Step<WatchState, WatchEffect>;

/** Seconds over which the rate is measured. */
const rateSeconds = 5;

const openWatch = (state: WatchState, prefix: ByteString, since?: LogBeginning): WatchStep =>
  step({ ...state, prefix, stream: { kind: 'starting' }, pause: undefined, samples: [], dialog: undefined }, [
    { type: 'open-watch', prefix, since },
  ]);

function addSample(before: WatchState, nowMs: number): WatchState {
  const state = updateTop({ ...before, nowMs }, (dialog) => dialog);
  if (state.log === undefined) {
    return state;
  }
  const sample = { atMs: nowMs, changes: state.log.changes - state.log.replayed };
  return { ...state, samples: [...state.samples, sample].slice(-rateSeconds - 1) };
}

/** A run can be overdue only while all changes arrive. */
const updateRoutines = ({ routines, stream, file, nowMs }: WatchState): boolean =>
  routines?.updateRoutines(stream.kind === 'live' && file === undefined ? nowMs : undefined) === true;

/** A run becomes overdue without any change, so the lists then need a tick. */
function passSecond(state: WatchState, nowMs: number): WatchStep {
  const next = addSample(state, nowMs);
  const hasChanged = state.routines?.isBehind === false && updateRoutines(next);
  return step(next, hasChanged ? [{ type: 'filter-more' }] : []);
}

/** Reads the new entries for routines, and folds the past once all of it is read. */
function readRoutines(state: WatchState): WatchState {
  const { routines } = state;
  const known = routines?.past;
  routines?.readEntries();
  updateRoutines(state);
  const folded = routines?.past;
  if (folded === known || (folded?.size === 0 && state.folded === undefined)) {
    return state;
  }
  // The operator may be reading a change that has just turned out to be routine.
  const selected = state.pause && folded?.get(state.pause.selected);
  const wasFolded = selected !== undefined && state.folded?.has(selected.number);
  return unfoldRoutine({ ...state, folded }, wasFolded ? undefined : selected).state;
}

function unfoldRoutine(state: WatchState, routine: Routine | undefined): WatchStep {
  const kept = routine && new Map([...(state.folded ?? [])].filter(([, { id }]) => id !== routine.id));
  return applyFilter({ ...state, folded: kept ?? state.folded }, state.filter);
}

/** The cursor moves to the row of the routine that it is in. */
function foldRoutines(state: WatchState): WatchStep {
  const folded = state.routines?.past;
  const pause = state.pause && {
    ...state.pause,
    wanted: folded?.get(state.pause.selected)?.number ?? state.pause.wanted,
  };
  return applyFilter({ ...state, folded, pause }, state.filter);
}

function applyTick(before: WatchState, log: WatchLogView, stream: WatchStream): WatchStep {
  if (log !== before.log) {
    return step(before);
  }
  const state = readRoutines({ ...before, stream });
  if (state.dialog?.kind === 'top') {
    state.dialog.keys?.countNewEntries(state.nowMs);
  }
  // A slow filter may find the first entry of a pause only in a later pass.
  return filterLog({ ...state, version: state.version + 1 }, (next) =>
    isPauseOverrun(next) && currentEntry(next) === undefined ? reselectEntry(next) : next,
  );
}

/**
 * Judges the entries that wait for the filter. One pass has a limited cost. If entries are left, it requests
 * another pass.
 */
function filterLog(state: WatchState, then: (state: WatchState) => WatchState): WatchStep {
  const { incrementalFilter, pause } = state;
  if (incrementalFilter === undefined) {
    return step(state);
  }
  incrementalFilter.judgeEntries();
  pause?.incrementalFilter.judgeEntries();
  const behind = incrementalFilter.behind + (pause?.incrementalFilter.behind ?? 0);
  return step(then(state), behind > 0 || state.routines?.isBehind ? [{ type: 'filter-more' }] : []);
}

function attachLog(
  state: WatchState,
  { prefix, log, rates, routines, parseTerms, isReplacement }: Extract<WatchEvent, { type: 'watch-opened' }>,
): WatchStep {
  if (prefix !== state.prefix) {
    return step(state);
  }
  // A filter may have been typed before there was a parser.
  const { terms = [] } = state.parseTerms === undefined ? parseTerms(state.filter.text) : state.filter;
  const filter = { ...state.filter, terms };
  const attached = { log, rates, parseTerms, filter, incrementalFilter: new IncrementalFilter(log, filter) };
  return filterLog(
    { ...state, ...attached, routines, folded: undefined, pause: undefined, version: state.version + 1 },
    (next) => (isReplacement ? keepPlace(state, next) : next),
  );
}

/** A file has no verdict to wait for. */
function openSession(state: WatchState, file: WatchState['file']): WatchStep {
  const opened = openWatch({ ...state, file }, state.prefix);
  return file?.kind === 'read' ? allowPast(opened) : opened;
}

/** The number of the old edge now belongs to another entry, so all that was derived from the log is made again. */
function extendLog(state: WatchState, log: WatchLogView): WatchStep {
  const { pause, filter } = state;
  if (log !== state.log) {
    return step(state);
  }
  const routines = state.routines?.restart();
  const extended = { ...state, routines, version: state.version + 1 };
  return applyFilter(
    pause === undefined ? extended : { ...extended, pause: { ...pause, log: log.freeze() } },
    filter,
  );
}

/** A move beyond the oldest entry asks for earlier changes. */
function moveInLog(state: WatchState, by: number): WatchStep {
  const moved = moveSelection(state, by);
  const { pause, log } = moved;
  const isAtTop =
    by < 0 &&
    pause !== undefined &&
    findNextShown(pause.incrementalFilter, pause.selected - 1, -1) === undefined;
  return step(moved, isAtTop && log?.hasDropped === false ? [{ type: 'read-earlier' }] : []);
}

/** Applies a new filter to the whole log. */
function applyFilter(before: WatchState, filter: WatchFilter): WatchStep {
  const { log } = before;
  if (log === undefined) {
    return step({ ...before, filter });
  }
  const pause = before.pause && {
    ...before.pause,
    incrementalFilter: new IncrementalFilter(before.pause.log, filter, before.folded),
  };
  return filterLog(
    { ...before, filter, pause, incrementalFilter: new IncrementalFilter(log, filter, before.folded) },
    reselectEntry,
  );
}

function typeFilter(state: WatchState, typed: string): WatchStep {
  const { terms, problem } = state.parseTerms?.(typed) ?? { terms: [] };
  const next = { ...state, typed, problem };
  if (terms === undefined) {
    return step(next);
  }
  const showsNoise = state.filter.showsNoise && terms.length > 0;
  return applyFilter(next, { ...state.filter, text: typed, terms, showsNoise });
}

/**
 * Closes the text field of the filter. After a new filter the log follows the newest change again, unless
 * that would lose the paused entries. An invalid text stays in the field, to be corrected.
 */
function submitFilter(state: WatchState): WatchStep {
  if (state.problem === undefined) {
    const isResumed = state.filter.text !== state.textBeforeTyping && !isPauseOverrun(state);
    return step({
      ...(isResumed ? { ...state, pause: undefined } : settleSelection(state)),
      typed: undefined,
    });
  }
  const text = `Invalid filter: ${state.problem}.`;
  return step(state, [], [{ type: 'notify', tone: 'warning', text }]);
}

/** Pauses the log on an entry, or on the oldest entry if it was dropped. A filter that hides it is cleared, and its routine is unfolded. */
function selectChange(state: WatchState, number: number): WatchStep {
  const routine = state.folded?.get(number);
  const following = { ...(routine ? unfoldRoutine(state, routine).state : state), pause: undefined };
  const shown =
    following.incrementalFilter?.isShown(number) === true
      ? step<WatchState, WatchEffect>(following)
      : applyFilter(following, { ...showAll, folds: chooseFolds(state.prefix) });
  const selected = selectEntry(shown.state, Math.max(number, state.log?.first ?? 0));
  return { ...shown, state: { ...selected, pause: selected.pause && { ...selected.pause, isOpened: true } } };
}

const markersMax = 100;

/** Ends a pause, because the marker is at the end of the live log. */
function addMarker(state: WatchState): WatchState {
  const { log, markers, nowMs } = state;
  return log === undefined
    ? state
    : { ...state, pause: undefined, markers: [...markers, findLogEnd(log, nowMs)].slice(-markersMax) };
}

/** Only hides the changes. The log keeps them, for Overview and for `esc`. */
function clearList(state: WatchState): WatchStep {
  const { log, filter, nowMs } = state;
  return log === undefined
    ? step(state)
    : applyFilter(
        { ...state, pause: undefined, markers: [] },
        { ...filter, cleared: findLogEnd(log, nowMs) },
      );
}

function toggleFolds({ filter, prefix }: WatchState): ReadonlySet<string> {
  return filter.folds.size > 0 ? showAll.folds : chooseFolds(prefix);
}

/** Shows only the key of the current change, or all keys again. */
function toggleFollowedKey(state: WatchState): WatchStep {
  const { filter } = state;
  const followed = filter.followed === undefined ? currentChange(state)?.key : undefined;
  return applyFilter({ ...state, dialog: undefined }, { ...filter, followed });
}

/** Opens the current change in full. The log is paused behind the dialog. */
function openDetail(state: WatchState): WatchStep {
  const number = currentEntry(state);
  const change = currentChange(state);
  if (number === undefined || change === undefined) {
    return step(state);
  }
  const dialog = { kind: 'change', number, change, isRevealed: false, showsManagers: false } as const;
  return step({ ...selectEntry(state, number), dialog });
}

/** Goes to the next change that is shown, and skips marks of the watch itself. */
function moveDetail(state: WatchState, by: 1 | -1): WatchState {
  const { dialog } = state;
  const { incrementalFilter, log } = listedLog(state);
  if (dialog?.kind !== 'change' || incrementalFilter === undefined || log === undefined) {
    return state;
  }
  const end = state.pause?.at ?? log.next;
  for (let number = dialog.number + by; ; number += by) {
    const next = findNextShown(incrementalFilter, Math.max(number, log.first), by);
    if (next === undefined || next >= end || (by < 0 && number < log.first)) {
      return state;
    }
    const entry = log.at(next);
    if (entry?.kind === 'change' && incrementalFilter.routineAt(next) === undefined) {
      return {
        ...selectEntry(state, next),
        dialog: { ...dialog, number: next, change: entry, isRevealed: false },
      };
    }
    number = next;
  }
}

const topChanges = { dimension: cycleDimension, window: cycleWindow, order: toggleOrder } as const;

function updateTop(state: WatchState, change: (dialog: TopDialog, isFile: boolean) => TopDialog): WatchState {
  const { dialog, file } = state;
  return dialog?.kind === 'top'
    ? { ...state, dialog: refreshTable(change(dialog, file !== undefined), state) }
    : state;
}

/** Shows a key in the tree, and the keys of any other row in the table. */
function chooseTopRow(state: WatchState): WatchStep {
  const { dialog } = state;
  const key = dialog?.kind === 'top' && dialog.by === 'key' ? findSelectedName(dialog) : undefined;
  return key === undefined
    ? step(updateTop(state, drillDown))
    : step({ ...state, dialog: undefined }, [], revealKey(toBytes(key)));
}

const revealKey = (key: Uint8Array): readonly Intent[] => [
  { type: 'reveal-key', key },
  { type: 'focus', pane: 'keys' },
];

const findSampledLoad = ({ dialog }: WatchState): LoadDimension | undefined =>
  dialog?.kind === 'top' && isLoadDimension(dialog.by) ? dialog.by : undefined;

/** Returns the filter for the changes that a row of the table counts; undefined for rows without a name. */
function filterOfRow(by: TopDialog['by'], name: string | undefined): string | undefined {
  if (name === undefined || name === unnamed.others || name === unnamed.unread) {
    return undefined;
  }
  if (by === 'writer') {
    return name === unnamed.nobody ? 'by:nobody' : `by:${name.replaceAll(/[\s,].*/gs, '')}`;
  }
  if (by === 'kind' && !name.includes('/') && !name.startsWith('(')) {
    return `kind:${name}`;
  }
  return name.startsWith('(') ? undefined : name;
}

/**
 * Shows only the changes that the row counts. It replaces the earlier filter, and also shows changes that a
 * rule would fold.
 */
function filterByTopRow(state: WatchState): WatchStep {
  const { dialog } = state;
  if (dialog?.kind !== 'top' || isLoadDimension(dialog.by)) {
    return step(state);
  }
  const name = findSelectedName(dialog);
  const filter = { ...showAll, folds: state.filter.folds, showsNoise: true };
  if (dialog.by === 'key' && name !== undefined) {
    return applyFilter({ ...state, dialog: undefined }, { ...filter, showsNoise: false, followed: name });
  }
  const text = filterOfRow(dialog.by, name);
  if (text === undefined) {
    return step(state);
  }
  const { state: next, ...rest } = typeFilter({ ...state, filter, dialog: undefined }, text);
  return { ...rest, state: { ...next, typed: undefined } };
}

const listNumbers = ({ first, next }: LogEntries): readonly number[] =>
  Array.from({ length: next - first }, (_, index) => first + index);

/** Exports the live log, which also has the changes since a pause. If it has dropped the selected entry, exports the paused log. */
function exportLog(state: WatchState, file: string | undefined, scope: PodScope | undefined): WatchStep {
  if (scope !== undefined && state.log !== undefined) {
    const { log } = state;
    return step(state, [{ type: 'export-log', file, log, numbers: listNumbers(log), hidden: 0, scope }]);
  }
  const { log, incrementalFilter } = isPauseOverrun(state) ? listedLog(state) : state;
  if (log === undefined || incrementalFilter === undefined) {
    return step(state);
  }
  const numbers = listNumbers(log).filter(
    (number) => incrementalFilter.isShown(number) || incrementalFilter.routineAt(number) !== undefined,
  );
  const hidden = log.next - log.first - numbers.length;
  return step(state, [{ type: 'export-log', file, log, numbers, hidden }]);
}

function noteBreak(state: WatchState, lastBreak: Discontinuity): WatchState {
  const { dialog } = state;
  return {
    ...state,
    lastBreak,
    dialog:
      dialog?.kind === 'change' ? { ...dialog, change: { ...dialog.change, isBeforeBreak: true } } : dialog,
  };
}

const nextTypes = { all: 'puts', puts: 'deletes', deletes: 'all' } as const;

function revealCurrentChange(state: WatchState): WatchStep {
  const change = currentChange(state);
  if (change === undefined) {
    return step(state);
  }
  return step({ ...state, dialog: undefined }, [], revealKey(toBytes(change.key)));
}

/** A scope replaces the filter. Without a scope, the list keeps its other filters. */
function applyScope(state: WatchState, scope: PodScope | undefined): WatchStep {
  const { folds, cleared } = state.filter;
  if (scope !== undefined) {
    return applyFilter({ ...state, pause: undefined }, { ...showAll, folds, cleared, scope });
  }
  return state.filter.scope === undefined ? step(state) : applyFilter(state, { ...state.filter, scope });
}

const watchPrefix = (state: WatchState, prefix: ByteString): WatchStep =>
  openWatch({ ...state, filter: { ...showAll, folds: chooseFolds(prefix) } }, prefix);

/** Many events end a pause or close the top dialog. Each of them must also release the log, or stop the sampling. */
export const reduceWatch: Reduce<WatchState, WatchEvent, WatchEffect> = (state, event) => {
  const next = reduceLog(state, event);
  if (next.state.pause?.log !== state.pause?.log) {
    state.pause?.log.release();
  }
  const by = findSampledLoad(next.state);
  return by === findSampledLoad(state)
    ? next
    : { ...next, effects: [...next.effects, { type: 'sample-load', by }] };
};

const reduceLog: Reduce<WatchState, WatchEvent, WatchEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return openSession(state, event.facts.file);
    case 'file-changed':
      return state.file?.kind === 'unread' && event.file.kind === 'read'
        ? openSession(state, event.file)
        : step(state);
    case 'history-reset':
      return step(event.discontinuity.kind === 'broken' ? noteBreak(state, event.discontinuity) : state);
    case 'connection-changed':
    case 'moment-chosen':
      return step(state);
    case 'second-passed':
      return passSecond(state, event.nowMs);
    case 'watch-prefix':
      return watchPrefix(state, fromBytes(event.prefix));
    case 'watch-widened':
      return state.prefix === '' ? applyScope(state, undefined) : watchPrefix(state, '');
    case 'watch-since':
      return openWatch({ ...state, filter: { ...state.filter, cleared: undefined } }, state.prefix, {
        revision: event.revision,
        newest: event.newest,
      });
    case 'cluster-judged':
      return takeVerdict(state, event);
    case 'timeline-read':
      return step(state, [], [{ type: 'recent-timeline-read', timeline: event.timeline }]);
    case 'watch-extended':
      return extendLog(state, event.log);
    case 'kubernetes-judged':
      return takeKubernetes(step(state), event.check);
    case 'scope-changes':
      return applyScope(state, event.scope);
    case 'tail-wanted':
      return step(state, [], [{ type: 'focus', pane: 'tail', isOpened: false }]);
    case 'tick-log':
      return step(state, [{ type: 'filter-more' }]);
    case 'watch-opened':
      return attachLog(state, event);
    case 'watch-ticked':
      return applyTick(state, event.log, event.stream);
    case 'watch-resized':
      return step(keepSelectionInView({ ...state, rows: Math.max(1, event.rows), columns: event.columns }));
    case 'pause-toggled':
      return step(state.pause === undefined ? pauseLog(state) : { ...state, pause: undefined });
    case 'log-moved':
      return moveInLog(state, event.by);
    case 'select-change':
      return selectChange(state, event.number);
    case 'log-followed':
      return step({ ...state, pause: undefined });
    case 'filter-begun':
      return step({ ...state, typed: state.filter.text, textBeforeTyping: state.filter.text });
    case 'filter-typed':
      return typeFilter(state, event.text);
    case 'filter-entered':
      return submitFilter(state);
    case 'filter-cleared':
      return applyFilter(
        { ...settleSelection(state), typed: undefined, problem: undefined },
        { ...showAll, folds: state.filter.folds, scope: state.filter.scope, cleared: state.filter.cleared },
      );
    case 'marker-added':
      return step(addMarker(state));
    case 'list-cleared':
      return clearList(state);
    case 'list-restored':
      return applyFilter(state, { ...state.filter, cleared: undefined });
    case 'types-cycled':
      return applyFilter(state, { ...state.filter, types: nextTypes[state.filter.types] });
    case 'folds-toggled':
      return applyFilter(state, { ...state.filter, folds: toggleFolds(state), showsNoise: false });
    case 'routine-unfolded':
      return unfoldRoutine(moveSelection(state, 0), currentRoutine(state));
    case 'routines-folded':
      return foldRoutines(state);
    case 'follow-toggled':
      return toggleFollowedKey(state);
    case 'change-revealed':
      return revealCurrentChange(state);
    default:
      return reduceDialog(state, event);
  }
};

function reduceDialog(state: WatchState, event: DialogEvent): WatchStep {
  const { dialog } = state;
  switch (event.type) {
    case 'detail-opened':
      return openDetail(state);
    case 'detail-moved':
      return step(moveDetail(state, event.by));
    case 'secret-toggled':
      if (dialog?.kind !== 'change') {
        return step(state);
      }
      return step({ ...state, dialog: { ...dialog, isRevealed: !dialog.isRevealed } });
    case 'managers-toggled':
      if (dialog?.kind !== 'change') {
        return step(state);
      }
      return step({ ...state, dialog: { ...dialog, showsManagers: !dialog.showsManagers } });
    case 'noise-opened':
      return step({ ...state, dialog: { kind: 'noise', cursor: 0 } });
    case 'noise-moved':
      return step(dialog?.kind === 'noise' ? { ...state, dialog: moveNoiseCursor(dialog, event.by) } : state);
    case 'noise-toggled':
      if (dialog?.kind !== 'noise') {
        return step(state);
      }
      return applyFilter(state, {
        ...state.filter,
        folds: toggleRule(state.filter.folds, dialog),
        showsNoise: false,
      });
    case 'top-opened': {
      const { by = initialTop.by, sortBy = initialTop.sortBy } = event;
      return step({ ...state, dialog: refreshTable({ ...initialTop, by, sortBy }, state) });
    }
    case 'top-changed':
      return step(updateTop(state, topChanges[event.what]));
    case 'top-moved':
      return step(updateTop(state, (top) => moveTopCursor(top, event.by)));
    case 'top-chosen':
      return chooseTopRow(state);
    case 'top-followed':
      return filterByTopRow(state);
    case 'top-left': {
      const above = dialog?.kind === 'top' ? drillUp(dialog) : undefined;
      return step({ ...state, dialog: above && refreshTable(above, state) });
    }
    case 'load-sampled':
      return step(updateTop(state, (top) => addLoadStep(top, event.step)));
    case 'watch-dialog-left':
      return step({ ...state, dialog: undefined });
    case 'export-asked': {
      const { effects } = exportLog(state, event.file, event.scope);
      return step(
        state,
        effects,
        effects.length === 0 ? [] : [{ type: 'notify', tone: 'ok', text: 'Saving the changes…' }],
      );
    }
    case 'export-ended': {
      const tone = event.isDone ? 'ok' : 'warning';
      return step(state, [], [{ type: 'notify', tone, text: event.message }]);
    }
  }
}
