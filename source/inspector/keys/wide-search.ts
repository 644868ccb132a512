// Reducer of a search on the server: plan it, show its cost, run it, stop it.

import { step } from '../state/step.js';
import { cursorDirectory, type KeysStep } from './cursor.js';
import {
  extentOf,
  type KeysSearch,
  newSearch,
  reportOf,
  type WidePhase,
  type WideSearch,
  withReport,
} from './search.js';
import type { EventOf, KeysState, WideEvent } from './state.js';

export function reduceWideSearch(state: KeysState, event: WideEvent): KeysStep {
  const { search } = state;
  if (search === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'search-widened':
      return planWideSearch(state, search, event);
    case 'search-planned':
      return offerWideSearch(state, search, event);
    case 'search-agreed':
      return startWideSearch(state, search);
    case 'search-progressed':
      return step({ ...state, search: withReport(search, event.matches, event.report) });
    case 'search-failed':
      return failWideSearch(state, search, event.reason);
    case 'search-left':
      return leaveWideSearch(state, search);
  }
}

function withPhase(state: KeysState, search: KeysSearch, phase: WidePhase): KeysStep {
  const { wide } = search;
  return step(wide === undefined ? state : { ...state, search: { ...search, wide: { ...wide, phase } } });
}

function planWideSearch(
  state: KeysState,
  search: KeysSearch,
  event: Omit<EventOf<'search-widened'>, 'type'>,
): KeysStep {
  const { text, isTyping, isInValues } = search;
  const { isEverywhere, findsDamage = search.wide?.search.findsDamage === true } = event;
  if (text === '' && !findsDamage) {
    return step(state);
  }
  const wide = {
    prefix: event.prefix ?? (isEverywhere ? '' : cursorDirectory(state)),
    text: isInValues ? '' : text,
    value: isInValues ? text : undefined,
    findsDamage,
    revision: state.moment,
  };
  return beginPlanning(state, newSearch(text, isTyping, isInValues), wide);
}

function beginPlanning(state: KeysState, search: KeysSearch, wide: WideSearch): KeysStep {
  const next: KeysSearch = {
    ...search,
    isDone: false,
    wide: { search: wide, phase: { kind: 'planning' } },
  };
  return step({ ...state, search: next }, [{ type: 'plan-search', wide }]);
}

/** Runs a cheap search at once, and asks before any other. */
function offerWideSearch(
  state: KeysState,
  search: KeysSearch,
  { extent, cost, isCheap }: EventOf<'search-planned'>,
): KeysStep {
  const isTyping = search.isTyping && isCheap;
  const offered = withPhase(state, { ...search, isTyping }, { kind: 'offered', extent, cost });
  return isCheap ? reduceWideSearch(offered.state, { type: 'search-agreed' }) : offered;
}

/** Searches the same text in values instead of names, or the reverse. */
export function switchSearch(state: KeysState): KeysStep {
  const { text = '', isTyping = true, isInValues = false } = state.search ?? {};
  const search = newSearch(text, isTyping || text === '', !isInValues);
  return search.isInValues && text !== ''
    ? planWideSearch(state, search, { isEverywhere: true })
    : searchLoadedKeys({ ...state, search }, text, search.isTyping);
}

/** Leaves the text field. Values are read only now, not for each typed character. */
export function enterSearch(state: KeysState, typed: KeysSearch): KeysStep {
  const search = { ...typed, isTyping: false };
  if (search.wide !== undefined) {
    return step({ ...state, search });
  }
  if (search.text === '') {
    return step({ ...state, search: undefined });
  }
  return search.isInValues
    ? planWideSearch(state, search, { isEverywhere: true })
    : step({ ...state, search });
}

/** Starts the search, or continues it where it stopped. */
function startWideSearch(state: KeysState, search: KeysSearch): KeysStep {
  const { wide } = search;
  const extent = wide === undefined ? undefined : extentOf(wide.phase);
  if (wide === undefined || extent === undefined) {
    return step(state);
  }
  const report = reportOf(wide.phase);
  const goesOn = report !== undefined;
  const phase = { kind: 'running', extent, report } as const;
  const next = { ...search, isDone: false, wide: { ...wide, phase } };
  return step({ ...state, search: next }, [{ type: 'search-all', wide: wide.search, extent, goesOn }]);
}

/** Continues a search that a lost connection had interrupted. */
export function resumeWideSearch(state: KeysState): KeysStep {
  const phase = state.search?.wide?.phase;
  if (state.search === undefined || phase?.kind !== 'failed' || phase.report === undefined) {
    return step(state);
  }
  return startWideSearch(state, state.search);
}

function failWideSearch(state: KeysState, search: KeysSearch, reason: string): KeysStep {
  const { wide } = search;
  if (wide === undefined) {
    return step(state);
  }
  const { phase } = wide;
  const next = { ...search, isDone: true };
  return withPhase(state, next, { kind: 'failed', extent: extentOf(phase), report: reportOf(phase), reason });
}

/** Stops a running search and keeps its matches. A search that does not run is closed. */
function leaveWideSearch(state: KeysState, search: KeysSearch): KeysStep {
  const { wide } = search;
  switch (wide?.phase.kind) {
    case 'running': {
      const { extent, report } = wide.phase;
      const phase = { kind: 'stopped', extent, report } as const;
      const stopped = { ...search, isDone: true, wide: { ...wide, phase } };
      return step({ ...state, search: stopped }, [{ type: 'pause-search' }]);
    }
    case 'planning':
    case 'offered':
      return searchLoadedKeys(state, search.text, false);
    case undefined:
    case 'stopped':
    case 'done':
    case 'failed':
      return step({ ...state, search: undefined });
  }
}

/** Searches the names of the loaded keys, and of all keys if that is cheap. A search in values only takes the text. */
export function searchLoadedKeys(state: KeysState, text: string, isTyping: boolean): KeysStep {
  const isInValues = state.search?.isInValues === true;
  const search = text === '' && !isTyping ? undefined : newSearch(text, isTyping, isInValues);
  return step({ ...state, search }, [
    { type: 'search-keys', text: isInValues ? '' : text, tree: state.tree, revision: state.moment },
  ]);
}

/** Starts the open search again. It leaves out the loaded keys, which are outdated. */
export function repeatSearch(state: KeysState): KeysStep {
  if (state.search === undefined) {
    return step(state);
  }
  const { text, isTyping, isInValues, wide: before } = state.search;
  if (before === undefined) {
    const next = searchLoadedKeys(
      { ...state, tree: { ...state.tree, directories: new Map() } },
      text,
      isTyping,
    );
    return step({ ...state, search: next.state.search }, next.effects);
  }
  return beginPlanning(state, newSearch(text, isTyping, isInValues), {
    ...before.search,
    revision: state.moment,
  });
}
