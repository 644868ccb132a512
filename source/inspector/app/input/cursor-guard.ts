/** A change hits only the row that the operator chose and can see. Shortcuts and palette commands both ask here. */

import type { Binding } from '../../keymap/binding.js';
import { cursorRefusals } from '../../keymap/subject.js';
import type { PaneId } from '../../state/intent.js';
import { panes } from '../layout/panes.js';
import type { AppState } from '../reduce.js';
import { selectionOf } from './subjects/action.js';

type Change = Pick<Binding<never, never>, 'changes' | 'target'>;

export const needsCursor = ({ changes, target }: Change): boolean =>
  changes !== undefined && target !== 'none';

/** Returns why a binding may not act on the selection of a pane now, or undefined if it may. */
export function explainNoCursor(app: AppState, pane: PaneId, binding: Change): string | undefined {
  if (!needsCursor(binding)) {
    return undefined;
  }
  const { key, cursor } = selectionOf(app, app.ui.focus).subject;
  // The commands of Value also work from a list whose cursor is on the same key.
  if (pane !== app.ui.focus && (pane !== 'value' || (app.value.key ?? key) !== key)) {
    return `This acts on the selection of ${panes[pane].name}. Go there first.`;
  }
  const isAllowed =
    (binding.target === 'deleted' && (cursor === 'gone' || cursor === 'following')) ||
    (binding.target === 'diagnosis' && cursor === 'following');
  return cursor === undefined || isAllowed ? undefined : cursorRefusals[cursor];
}

export function guardBinding<Event>(
  binding: Binding<AppState, Event>,
  pane: PaneId,
): Binding<AppState, Event> {
  return needsCursor(binding)
    ? { ...binding, disabled: (app) => explainNoCursor(app, pane, binding) ?? binding.disabled?.(app) }
    : binding;
}
