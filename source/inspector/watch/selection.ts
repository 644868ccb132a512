import {
  findLastShown,
  findNextShown,
  type IncrementalFilter,
} from '../../keyspace/watch/incremental-filter.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import type { Routine } from '../../keyspace/watch/routines/routine.js';
import type { LogEntries } from '../../keyspace/watch/watch-log.js';
import type { WatchPause, WatchState } from './state.js';

/** Selects and scrolls entries of the log while it is paused. */

/** Returns the entries that the pane lists: the entries of the pause, or the live log. */
export const listedLog = (
  state: WatchState,
): Pick<WatchState, 'incrementalFilter'> & { readonly log: LogEntries | undefined } => state.pause ?? state;

/** True if the live log has dropped the selected entry. The end of the pause would then lose what the user reads. */
export const isPauseOverrun = ({ log, pause }: WatchState): boolean =>
  pause !== undefined && log !== undefined && pause.selected < log.first;

function freezeLog({
  log,
  incrementalFilter,
}: WatchState): Pick<WatchPause, 'log' | 'incrementalFilter'> | undefined {
  if (log === undefined || incrementalFilter === undefined) {
    return undefined;
  }
  const frozen = log.freeze();
  return { log: frozen, incrementalFilter: incrementalFilter.copyFor(frozen) };
}

/** Returns the numbers of the visible entries, oldest first. */
export function shownEntries(state: WatchState): readonly number[] {
  const { pause, rows } = state;
  const { log, incrementalFilter } = listedLog(state);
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
  if (pause !== undefined) {
    return pause.incrementalFilter.isShown(pause.selected) ? pause.selected : undefined;
  }
  return findNextShown(incrementalFilter, log.next - 1, -1);
}

/** Pauses the log with an entry selected, and moves the window as little as possible. */
export function selectEntry(state: WatchState, selected: number, wanted = selected): WatchState {
  const frozen = state.pause ?? freezeLog(state);
  if (frozen === undefined) {
    return state;
  }
  const { log, incrementalFilter } = frozen;
  const { rows } = state;
  const at = state.pause?.at ?? log.next;
  const last = Math.max(state.pause?.bottom ?? at - 1, selected);
  const window = findLastShown(incrementalFilter, last, rows);
  const top = Math.min(selected, window[0] ?? selected);
  const stands = window.length === rows && window[0] === top;
  const bottom = stands ? last : findBottom(incrementalFilter, rows, top, at);
  return { ...state, pause: { ...state.pause, log, incrementalFilter, at, selected, wanted, bottom } };
}

export const keepSelectionInView = (state: WatchState): WatchState =>
  state.pause === undefined ? state : selectEntry(state, state.pause.selected, state.pause.wanted);

/** Returns the last entry of the window that begins with `top`. */
function findBottom(incrementalFilter: IncrementalFilter, rows: number, top: number, at: number): number {
  let bottom = top;
  for (let count = 1; count < rows; count += 1) {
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
  const { log, incrementalFilter } = listedLog(state);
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

/** Selects an entry that a new filter shows, as near as possible to the wanted entry. */
export function reselectEntry(state: WatchState): WatchState {
  const { pause } = state;
  if (pause === undefined) {
    return state;
  }
  const { log, incrementalFilter, wanted } = pause;
  const selected =
    findNextShown(incrementalFilter, wanted, -1) ??
    findNextShown(incrementalFilter, Math.max(wanted, log.first), 1);
  if (selected === undefined || selected >= pause.at) {
    return isPauseOverrun(state) ? state : { ...state, pause: undefined };
  }
  const bottom = Math.max(pause.bottom, selected);
  return selectEntry({ ...state, pause: { ...pause, bottom } }, selected, wanted);
}

/** Carries a pause and an open change over to a log that has the same changes under other numbers. */
export function keepPlace({ pause, dialog }: WatchState, state: WatchState): WatchState {
  const frozen = pause && freezeLog(state);
  if (pause === undefined || frozen === undefined) {
    return state;
  }
  const { log } = frozen;
  const renumber = (number: number): number => findSameChange(pause.log, number, log);
  const selected = renumber(pause.selected);
  const change = log.at(selected);
  const isOpen = dialog?.kind === 'change' && change?.kind === 'change' && change.key === dialog.change.key;
  return {
    ...state,
    pause: {
      ...frozen,
      at: renumber(pause.at - 1) + 1,
      selected,
      wanted: selected,
      bottom: renumber(pause.bottom),
    },
    dialog: isOpen ? { ...dialog, number: selected, change } : dialog,
  };
}

/** A mark stands for the change before it. Returns the first entry if the log does not have that change. */
function findSameChange(from: LogEntries, number: number, log: LogEntries): number {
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

/** Returns the routine that the current row stands for. */
export function currentRoutine(state: WatchState): Routine | undefined {
  const number = currentEntry(state);
  return number === undefined ? undefined : listedLog(state).incrementalFilter?.routineAt(number);
}

/** Returns the change that keys act on. */
export function currentChange(state: WatchState): LoggedChange | undefined {
  if (state.dialog?.kind === 'change') {
    return state.dialog.change;
  }
  const number = currentEntry(state);
  const entry = number === undefined ? undefined : listedLog(state).log?.at(number);
  return entry?.kind === 'change' && currentRoutine(state) === undefined ? entry : undefined;
}
