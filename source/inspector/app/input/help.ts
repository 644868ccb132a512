import { type Binding, offeredBindings } from '../../keymap/binding.js';
import { keyLabels } from '../../keymap/labels.js';
import type { AppState } from '../../state/app.js';
import { type PaneId, paneIds } from '../../state/intent.js';
import { type PaneOf, panes } from '../layout/panes.js';
import { type AppBinding, globalBindings, numberedBindings } from './bindings.js';

/** One line of the key help. */
export interface KeyHelp {
  readonly keys: string;
  readonly description: string;
}

export interface KeySection {
  readonly title: string;
  readonly lines: readonly KeyHelp[];
}

const describeBinding = (binding: Pick<Binding<never, never>, 'keys' | 'description'>): KeyHelp => ({
  keys: keyLabels(binding),
  description: binding.description,
});

const isNumbered = (binding: AppBinding): boolean => numberedBindings.includes(binding);

function globalHelp(): readonly KeyHelp[] {
  const names = paneIds.map((id) => panes[id].name.toLowerCase());
  const numbers = { keys: `0…${paneIds.length - 1}`, description: names.join(', ') };
  return [numbers, ...globalBindings.filter((binding) => !isNumbered(binding)).map(describeBinding)];
}

function paneSection<Id extends PaneId>(id: Id, state: AppState | undefined): readonly KeySection[] {
  const { name, bindings }: PaneOf<Id> = panes[id];
  const lines = (state === undefined ? bindings : offeredBindings(bindings, state[id])).map(describeBinding);
  return lines.length === 0 ? [] : [{ title: name, lines }];
}

/**
 * Returns the keys that exist in this state: those of the focused pane, then those that work everywhere, then
 * those of the other panes. Without a state, returns all keys for the docs.
 */
export function keySections(state?: AppState): readonly KeySection[] {
  const focus = state?.ui.focus;
  const first = focus === undefined ? [] : paneSection(focus, state);
  const others = paneIds.filter((id) => id !== focus).flatMap((id) => paneSection(id, state));
  return [...first, { title: 'Everywhere', lines: globalHelp() }, ...others];
}
