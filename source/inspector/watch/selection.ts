import { findLastShown, findNextShown } from '../../keyspace/watch/incremental-filter.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import type { WatchLogView } from '../../keyspace/watch/watch-log.js';
import type { WatchState } from './state.js';

/** Selects and scrolls entries of the log while it is paused. */

/** Returns the numbers of the visible entries, oldest first. */
export function shownEntries(state: WatchState): readonly number[] {
  const { log, incrementalFilter, pause, rows } = state;
  if (log === undefined || incrementalFilter === undefined) {
    return [];
  }
  return findLastShown(incrementalFilter, pause?.bottom ?? log.next - 1, rows);
}

/** Returns the number of the entry that shortcuts act on: the selected entry, or the newest that is shown. */
export function currentEntry(state: WatchState): number | undefined {
  const { log, incrementalFilter, pause } = state;
  if (log === undefined || incrementalFilter === undefined) {
    return undefined;
  }
  return pause?.selected ?? findNextShown(incrementalFilter, log.next - 1, -1);
}

/** Pauses the log with an entry selected, and moves the window as little as possible. */
export function selectEntry(state: WatchState, selected: number, wanted = selected): WatchState {
  const { log, incrementalFilter, rows } = state;
  if (log === undefined || incrementalFilter === undefined) {
    return state;
  }
  const at = state.pause?.at ?? log.next;
  const bottom = Math.max(state.pause?.bottom ?? at - 1, selected);
  const window = findLastShown(incrementalFilter, bottom, rows);
  const top = Math.min(selected, window[0] ?? selected);
  const stands = window.length === rows && window[0] === top;
  return { ...state, pause: { at, selected, wanted, bottom: stands ? bottom : findBottom(state, top, at) } };
}

/** Returns the last entry of the window that begins with `top`. */
function findBottom({ incrementalFilter, rows }: WatchState, top: number, at: number): number {
  let bottom = top;
  for (let count = 1; count < rows && incrementalFilter !== undefined; count += 1) {
    const next = findNextShown(incrementalFilter, bottom + 1, 1);
    if (next === undefined || next >= at) {
      break;
    }
    bottom = next;
  }
  return bottom;
}

/** Pauses the log on its newest entry. Entries since the last tick are judged first. */
export function pauseLog(state: WatchState): WatchState {
  state.incrementalFilter?.judgeEntries();
  const newest = currentEntry(state);
  return newest === undefined ? state : selectEntry(state, newest);
}

export function moveSelection(state: WatchState, by: number): WatchState {
  const { log, incrementalFilter } = state;
  incrementalFilter?.judgeEntries();
  const start = currentEntry(state);
  if (log === undefined || incrementalFilter === undefined || start === undefined) {
    return state;
  }
  const direction = by < 0 ? -1 : 1;
  const end = state.pause?.at ?? log.next;
  let selected = Math.max(start, log.first);
  for (let left = Math.abs(by); left > 0; left -= 1) {
    const next = findNextShown(incrementalFilter, selected + direction, direction);
    if (next === undefined || next >= end) {
      break;
    }
    selected = next;
  }
  return selectEntry(state, selected);
}

/** Selects the oldest entry if the selected entry was dropped from the log. */
export function keepSelectionInLog(state: WatchState): WatchState {
  const { log, pause, incrementalFilter } = state;
  if (log === undefined || incrementalFilter === undefined || pause === undefined) {
    return state;
  }
  if (pause.selected >= log.first) {
    return state;
  }
  const oldest = findNextShown(incrementalFilter, log.first, 1);
  if (oldest === undefined || oldest >= pause.at) {
    return { ...state, pause: undefined };
  }
  return selectEntry(state, oldest);
}

/** Selects an entry that a new filter shows, as near as possible to the wanted entry. */
export function reselectEntry(state: WatchState): WatchState {
  const { log, pause, incrementalFilter } = state;
  if (log === undefined || incrementalFilter === undefined || pause === undefined) {
    return state;
  }
  const { wanted } = pause;
  const selected =
    findNextShown(incrementalFilter, wanted, -1) ??
    findNextShown(incrementalFilter, Math.max(wanted, log.first), 1);
  if (selected === undefined || selected >= pause.at) {
    return { ...state, pause: undefined };
  }
  const bottom = Math.max(pause.bottom, selected);
  return selectEntry({ ...state, pause: { ...pause, bottom } }, selected, wanted);
}

/** Carries a pause and an open change over to a log that has the same changes under other numbers. */
export function keepPlace({ log: before, pause, dialog }: WatchState, state: WatchState): WatchState {
  const { log } = state;
  if (before === undefined || log === undefined || pause === undefined) {
    return state;
  }
  const renumber = (number: number): number => findSameChange(before, number, log);
  const selected = renumber(pause.selected);
  const change = log.at(selected);
  const isOpen = dialog?.kind === 'change' && change?.kind === 'change' && change.key === dialog.change.key;
  return {
    ...state,
    pause: { at: renumber(pause.at - 1) + 1, selected, wanted: selected, bottom: renumber(pause.bottom) },
    dialog: isOpen ? { ...dialog, number: selected, change } : dialog,
  };
}

/** A mark stands for the change before it. Returns the first entry if the log does not have that change. */
function findSameChange(from: WatchLogView, number: number, log: WatchLogView): number {
  let wanted = from.at(number);
  for (let earlier = number - 1; wanted !== undefined && wanted.kind !== 'change'; earlier -= 1) {
    wanted = from.at(earlier);
  }
  for (let at = log.next - 1; wanted !== undefined && at > log.first; at -= 1) {
    const entry = log.peek(at);
    if (entry?.kind === 'change' && entry.revision === wanted.revision && entry.key === wanted.key) {
      return at;
    }
  }
  return log.first;
}

/** Makes the selected entry the wanted entry. */
export function settleSelection(state: WatchState): WatchState {
  const { pause } = state;
  return pause === undefined ? state : { ...state, pause: { ...pause, wanted: pause.selected } };
}

/** Returns the change that keys act on. */
export function currentChange(state: WatchState): LoggedChange | undefined {
  if (state.dialog?.kind === 'change') {
    return state.dialog.change;
  }
  const number = currentEntry(state);
  const entry = number === undefined ? undefined : state.log?.at(number);
  return entry?.kind === 'change' ? entry : undefined;
}
