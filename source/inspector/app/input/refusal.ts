import { chooseBinding } from '../../keymap/binding.js';
import { keyOfLabel } from '../../keymap/labels.js';
import type { AppState } from '../../state/app.js';
import type { AppBinding } from './bindings.js';

/**
 * Leaves out each sentence "Press X …" whose shortcut would be refused, too. The text is written for one pane and
 * one obstacle, but actions are shared, and there may be a second obstacle. The result can be empty.
 */
export function dropRefusedAdvice(state: AppState, shortcuts: readonly AppBinding[], text: string): string {
  return text
    .replaceAll(/ ?Press (\S+) (?!in [A-Z]).*?\.(?= |$)/gu, (sentence, label: string) => {
      const binding = chooseBinding(shortcuts, state, keyOfLabel(label));
      return binding !== undefined && binding.disabled?.(state) === undefined ? sentence : '';
    })
    .trim();
}

/** Returns why a binding does nothing now, or undefined if it works. */
export function explainRefusal(
  state: AppState,
  shortcuts: readonly AppBinding[],
  binding: AppBinding,
): string | undefined {
  const reason = binding.disabled?.(state);
  return (
    reason && (dropRefusedAdvice(state, shortcuts, reason) || 'This shortcut has nothing to act on here.')
  );
}
