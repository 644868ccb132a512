import type { Binding } from '../../../keymap/binding.js';
import type { Subject } from '../../../keymap/subject.js';
import type { Intent, PaneId } from '../../../state/intent.js';
import { type PaneOf, panes } from '../../layout/panes.js';
import type { AppEvent, AppState } from '../../reduce.js';

export interface Selection {
  readonly app: AppState;
  readonly pane: PaneId;
  readonly subject: Subject;
}

/**
 * An action on what is selected. In the palette, `selected.NAME` acts on the selection of the focused pane, and
 * `PANE.NAME` on the selection of that pane.
 */
export interface SubjectAction extends Binding<Selection, AppEvent> {
  /** Words that choose it in the palette, although other names contain them too. */
  readonly words?: readonly string[];
}

export const send = (...intents: readonly Intent[]): readonly AppEvent[] => [
  { to: 'ui', event: { type: 'intents-sent', intents } },
];

/** By the state of the pane, because each action asks for the subject after each event. */
const subjects = new WeakMap<object, Subject>();

export function selectionOf<Id extends PaneId>(app: AppState, pane: Id): Selection {
  const model: PaneOf<Id> = panes[pane];
  const subject = subjects.get(app[pane]) ?? model.subject?.(app[pane]) ?? {};
  subjects.set(app[pane], subject);
  return { app, pane, subject };
}
