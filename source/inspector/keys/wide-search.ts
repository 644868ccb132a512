// Reducer of a search on the server: plan it, show its cost, run it, stop it.

import { step } from '../state/step.js';
import { cursorDirectory, type KeysStep } from './cursor.js';
import { extentOf, type KeysSearch, newSearch, reportOf, type WidePhase, withReport } from './search.js';
import type { KeysEvent, KeysState } from './state.js';
import { isSmall } from './tree.js';

type EventOf<Type extends KeysEvent['type']> = Extract<KeysEvent, { type: Type }>;

type WideEvent = EventOf<
  | 'search-widened'
  | 'search-planned'
  | 'search-agreed'
  | 'search-progressed'
  | 'search-failed'
  | 'search-left'
>;

export function reduceWideSearch(state: KeysState, event: WideEvent): KeysStep {
  const { search } = state;
  if (search === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'search-widened':
      return planWideSearch(state, search, event);
    case 'search-planned':
      return withPhase(state, search, { kind: 'offered', extent: event.extent, cost: event.cost });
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

function planWideSearch(state: KeysState, search: KeysSearch, event: EventOf<'search-widened'>): KeysStep {
  const prefix = event.isEverywhere ? '' : cursorDirectory(state);
  const { value, findsDamage = false } = event;
  if (search.text === '' && value === undefined && !findsDamage) {
    return step(state);
  }
  const wide = { prefix, text: search.text, value, findsDamage, revision: state.moment };
  const next: KeysSearch = {
    ...search,
    isTyping: false,
    isDone: true,
    wide: { search: wide, phase: { kind: 'planning' } },
  };
  return step({ ...state, search: next }, [{ type: 'plan-search', wide }]);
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
  const fresh = goesOn ? {} : { matches: [], matchCount: 0, searched: 0, selected: 0 };
  const phase = { kind: 'running', extent, report } as const;
  const next = { ...search, ...fresh, isDone: false, wide: { ...wide, phase } };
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

/** Starts a search without a cost: in the loaded keys, or in all keys of a small keyspace. */
export function searchLoadedKeys(state: KeysState, text: string, isTyping: boolean): KeysStep {
  const search = text === '' && !isTyping ? undefined : newSearch(text, isTyping, isSmall(state.tree));
  return step({ ...state, search }, [
    text === ''
      ? { type: 'stop-search' }
      : { type: 'search-keys', text, tree: state.tree, revision: state.moment },
  ]);
}
