import { chooseBinding, type ShortcutRefusal } from '../../keymap/binding.js';
import { formatRefusal } from '../../keymap/refusal.js';
import type { AppState } from '../reduce.js';
import type { AppBinding } from './bindings.js';

/**
 * Leaves out advice whose shortcut would be refused, too. A refusal is written for one pane and one obstacle, but
 * actions are shared, and there may be a second obstacle. The result can be empty.
 */
export const renderRefusal = (
  state: AppState,
  shortcuts: readonly AppBinding[],
  refusal: ShortcutRefusal,
): string =>
  formatRefusal(refusal, (key) => {
    const binding = chooseBinding(shortcuts, state, key);
    return binding !== undefined && binding.disabled?.(state) === undefined;
  });

/** Returns why a binding does nothing now, or undefined if it works. */
export function explainRefusal(
  state: AppState,
  shortcuts: readonly AppBinding[],
  binding: AppBinding,
): string | undefined {
  const reason = binding.disabled?.(state);
  return reason && (renderRefusal(state, shortcuts, reason) || 'This shortcut has nothing to act on here.');
}
