import { type Binding, offeredBindings } from '../../../keymap/binding.js';
import { keyLabels } from '../../../keymap/labels.js';
import { type PaneId, paneIds } from '../../../state/intent.js';
import type { KeyHelp, KeySection } from '../../../ui/help.js';
import { type PaneOf, panes } from '../../layout/panes.js';
import type { AppState } from '../../reduce.js';
import { type AppBinding, globalBindings } from '../bindings.js';
import { selectionOf } from '../subjects/action.js';
import { type SubjectKind, subjectKinds } from '../subjects/kinds.js';

export const describeBinding = (
  binding: Pick<Binding<never, never>, 'keys' | 'description' | 'action' | 'changes'>,
): KeyHelp => ({
  keys: keyLabels(binding),
  description: binding.description,
  action: binding.action,
  mayActAtOnce: binding.changes === 'this-host',
});

const isNumbered = ({ keys: [key = ''] }: AppBinding): boolean => /^\d$/u.test(key);

function globalHelp(): readonly KeyHelp[] {
  const names = globalBindings.filter(isNumbered).map(({ name = '' }) => name.toLowerCase());
  const numbers = { keys: `0…${names.length - 1}`, description: names.join(', ') };
  return [numbers, ...globalBindings.filter((binding) => !isNumbered(binding)).map(describeBinding)];
}

function paneSection<Id extends PaneId>(id: Id, state: AppState | undefined): readonly KeySection[] {
  const { name, bindings }: PaneOf<Id> = panes[id];
  const lines = (state === undefined ? bindings : offeredBindings(bindings, state[id])).map(describeBinding);
  return lines.length === 0 ? [] : [{ title: name, lines }];
}

function subjectSection({ noun, actions }: SubjectKind, state: AppState | undefined): readonly KeySection[] {
  const existing = actions.filter(
    ({ isOffered }) =>
      state === undefined || paneIds.some((id) => isOffered?.(selectionOf(state, id)) !== false),
  );
  return existing.length === 0
    ? []
    : [{ title: `The selected ${noun}`, lines: existing.map(describeBinding) }];
}

/**
 * Returns the shortcuts that exist in this state: the focused pane and its selection first, then the global
 * shortcuts, then the rest. Without a state, returns all shortcuts for the manual page.
 */
export function keySections(state?: AppState): readonly KeySection[] {
  const focus = state?.ui.focus;
  const first = focus === undefined ? [] : paneSection(focus, state);
  const others = paneIds.filter((id) => id !== focus).flatMap((id) => paneSection(id, state));
  const listKinds = (areSelected: boolean) =>
    subjectKinds
      .filter(
        ({ isSelected }) =>
          areSelected === (state !== undefined && isSelected(selectionOf(state, state.ui.focus))),
      )
      .flatMap((kind) => subjectSection(kind, state));
  return [
    ...first,
    ...listKinds(true),
    { title: 'Everywhere', lines: globalHelp() },
    ...listKinds(false),
    ...others,
  ];
}
