// Large values, which a thread analyses and compares, so that key presses do not wait. Decoding in steps between key
// presses would need a second decoder.

import {
  type Natures,
  prepareContent,
  type StoredValue,
  type ValueContent,
} from '../../keyspace/values/content.js';
import { step } from '../state/step.js';
import { isSamePair, largePair, pastContent } from './history.js';
import type { EventOf, ValueState, ValueStep } from './state.js';

/** The shown content first, then the live content if the history hides it. */
const listContents = (state: ValueState): readonly ValueContent[] =>
  state.past === undefined ? [state.live.content] : [state.past.content, state.live.content];

/**
 * Large values to analyse, the shown value first. While the history is shown, newer values of the key can
 * wait.
 */
function listAwaitedValues(state: ValueState): readonly Uint8Array[] {
  const shown = listContents(state).flatMap((each) => (each.kind === 'preparing' ? [each.stored.value] : []));
  return state.past === undefined ? [...shown, ...state.live.upcoming.map(({ value }) => value)] : shown;
}

/** Drops the analysis results of values that are no longer shown. */
function keepNatures(state: ValueState): Natures {
  const { natures } = state.large;
  const looked = listContents(state).flatMap((each) => (each.kind === 'present' ? [each.stored.value] : []));
  const kept = [...natures].filter(([value]) => looked.includes(value));
  return kept.length === natures.size ? natures : new Map(kept);
}

/**
 * Starts to analyse the next large value, and the comparison that the shown diff needs once the value itself
 * is analysed. Stops work that is no longer needed.
 */
export function requestLargeWork(state: ValueState): ValueStep {
  const { key = '', past, large } = state;
  const { preparing, comparing } = large;
  const waiting = listAwaitedValues(state);
  const isPreparing = preparing === undefined ? waiting.length === 0 : waiting.includes(preparing);
  const value = isPreparing ? preparing : waiting[0];
  const needed = past?.content.kind === 'present' ? largePair(past) : undefined;
  const comparison =
    needed !== undefined && isSamePair(needed, large.comparison) ? large.comparison : undefined;
  const pair = comparison === undefined ? needed : undefined;
  const next = { natures: keepNatures(state), preparing: value, comparison, comparing: pair };
  return step({ ...state, large: next }, [
    ...(isPreparing ? [] : [{ type: 'prepare-value', key, value } as const]),
    ...(isSamePair(pair, comparing) ? [] : [{ type: 'compare-values', key, pair } as const]),
  ]);
}

/**
 * Adds the newest value of the key. The one being analysed stays in the list: if each change replaced it, a
 * value that changes all the time would never be shown.
 */
export function addUpcoming({ live, large }: ValueState, stored: StoredValue): readonly StoredValue[] {
  return [...live.upcoming.filter(({ value }) => value === large.preparing), stored];
}

/** Shows an analysed value, unless another value is needed by now. */
export function showPreparedValue(
  state: ValueState,
  { value, nature }: EventOf<'value-prepared'>,
): ValueState {
  const { key = '', live, past, view, large } = state;
  if (value !== large.preparing) {
    return state;
  }
  const natures = new Map([...large.natures, [value, nature]]);
  const at = live.upcoming.findIndex((each) => each.value === value);
  const ready = live.upcoming[at] ?? (live.content.kind === 'preparing' ? live.content.stored : undefined);
  const content = ready === undefined ? live.content : prepareContent(key, ready, view.format, natures);
  const next = {
    ...state,
    live: { ...live, content, upcoming: live.upcoming.slice(at + 1) },
    large: { ...large, natures, preparing: undefined },
  };
  return past === undefined ? next : { ...next, past: { ...past, content: pastContent(past, next) } };
}

/** Shows a finished comparison, unless another comparison is needed by now. */
export function showComparison(state: ValueState, { comparison }: EventOf<'values-compared'>): ValueState {
  const { past, large } = state;
  if (past === undefined || large.comparing === undefined || !isSamePair(comparison, large.comparing)) {
    return state;
  }
  const next = { ...state, large: { ...large, comparison, comparing: undefined } };
  return { ...next, past: { ...past, content: pastContent(past, next) } };
}
