import { type Binding, chooseBinding, offeredBindings } from './binding.js';

/** Names of keys on the screen, and the hints in the footer. */

const labels: Readonly<Record<string, string>> = {
  up: '↑',
  down: '↓',
  left: '←',
  right: '→',
  return: '⏎',
  escape: 'esc',
  pageup: 'PgUp',
  pagedown: 'PgDn',
  home: 'Home',
  end: 'End',
  delete: 'Del',
  backspace: '⌫',
};

/** Returns the name of a key on the screen: `⏎`, `PgUp`, `ctrl+r`, `T`. */
export function keyLabel(key: string): string {
  return labels[key] ?? key;
}

/** Returns the names of all keys of a binding: `↑ k`. */
export function keyLabels(binding: Pick<Binding<never, never>, 'keys'>): string {
  return binding.keys.map(keyLabel).join(' ');
}

export interface Hint {
  readonly key: string;
  readonly text: string;
}

/** Returns the hints of the bindings that work now, each with a key that no earlier binding takes. */
export function hintsOf<State, Event>(
  bindings: readonly Binding<State, Event>[],
  state: State,
): readonly Hint[] {
  const offered = offeredBindings(bindings, state);
  return offered.flatMap((binding) => {
    const { keys, hint, disabled } = binding;
    const text = typeof hint === 'function' ? hint(state) : hint;
    if (text === undefined || disabled?.(state) !== undefined) {
      return [];
    }
    const key = keys.find((each) => chooseBinding(offered, state, each) === binding);
    return key === undefined ? [] : [{ key: keyLabel(key), text }];
  });
}
