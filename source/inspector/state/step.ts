import type { Intent } from './intent.js';

/** The result of a reducer: the next state, effects (I/O to run) and intents (requests to other domains). */
export interface Step<State, Effect> {
  readonly state: State;
  readonly effects: readonly Effect[];
  readonly intents: readonly Intent[];
}

/** A pure function: no clock, no I/O, no randomness. Times arrive inside events. */
export type Reduce<State, Event, Effect> = (state: State, event: Event) => Step<State, Effect>;

/** Runs one effect, and reports its results as events. */
export type RunEffect<Effect, Event, Services> = (
  effect: Effect,
  services: Services,
  dispatch: (event: Event) => void,
) => void;

/**
 * Names the slot of each type of effect that replaces an earlier effect. Effects that share a slot replace
 * each other: once the next effect runs, the runtime drops all further events of the earlier effects.
 */
export type EffectSlots<Effect extends { readonly type: string }> = {
  readonly [Type in Effect['type']]?: string;
};

/** The type of the state comes from the caller's return type, so that a misspelled field is an error. */
export function step<State, Effect = never>(
  state: NoInfer<State>,
  effects: readonly Effect[] = [],
  intents: readonly Intent[] = [],
): Step<State, Effect> {
  return { state, effects, intents };
}
