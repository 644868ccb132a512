/** Explains a shortcut that does nothing in the focused pane. */

import { formatList } from '../../../base/text/format-list.js';
import { type KeyPress, offeredBindings, type ShortcutRefusal } from '../../keymap/binding.js';
import { findBinding } from '../../keymap/key-press.js';
import { keyLabel } from '../../keymap/labels.js';
import { advise } from '../../keymap/refusal.js';
import type { PaneId } from '../../state/intent.js';
import { type PaneOf, panes } from '../layout/panes.js';
import { listTabbedPanes, paneKey } from '../layout/tabs.js';
import type { AppState } from '../reduce.js';
import { selectionOf } from './subjects/action.js';
import { subjectKinds } from './subjects/kinds.js';

/** The meaning of a shortcut in one pane. */
interface Use {
  /** `Value (2)` */
  readonly place: string;
  readonly description: string;
  /** Empty, or what the session lacks for it, after a blank. */
  readonly condition: string;
}

function describeWriteCondition({ ui: { facts } }: AppState): string {
  if (facts?.file !== undefined) {
    return ' (not in a file)';
  }
  if (facts?.forbidsWrites === true) {
    return ' (not with --read-only)';
  }
  return facts?.writable === true ? '' : ' (needs :write)';
}

function findUse<Id extends PaneId>(state: AppState, id: Id, press: KeyPress): readonly Use[] {
  const { name, bindings }: PaneOf<Id> = panes[id];
  const binding = findBinding(offeredBindings(bindings, state[id]), press);
  if (binding === undefined) {
    return [];
  }
  const [description = ''] = binding.description.split(';');
  const condition = binding.changes === 'cluster' ? describeWriteCondition(state) : '';
  return [{ place: `${name} (${paneKey(id)})`, description, condition }];
}

/** With descriptions the text may take about this many rows. A longer text names only the panes. */
const rowsMax = 2;

/** The replacement for a shortcut from k9s, lazygit or an earlier release, by pane and shortcut. */
const advice: Readonly<Record<string, ShortcutRefusal>> = {
  'keys d': [advise('delete', 'to delete the selection (shows a plan first)'), advise('y', 'for its value')],
  'objects p': [advise('P', 'to show only unhealthy objects'), 'p tails the pods in Overview and Watch.'],
  'watch o': [advise('T', 'to go to the key in the tree')],
  'watch r': [advise('B', 'to see what changes most')],
  'keys a': [advise('m', 'to search below this directory, or A to search all keys')],
  'keys n': [advise('N', 'to create a key')],
  'keys R': [advise('M', 'to rename or move the selection')],
  'value m': [advise('x', 'to show a masked value')],
  'value y': [advise('Y', 'to copy the line'), advise('c', 'to copy the value')],
  'watch f': [advise('*', 'to show only this key')],
  'watch n': [advise('Q', 'to choose the routine changes that are not listed')],
  'members a': [advise('N', 'to add a member')],
  'members p': [advise('V', 'to make a learner a voting member')],
  'members u': [advise('e', 'to change the peer URL')],
};

export const findAdvice = ({ ui }: AppState, press: KeyPress): ShortcutRefusal | undefined =>
  advice[`${ui.focus} ${press.name}`];

/** The advice for a shortcut that works, but does something else in other programs. */
const habitAdvice: Readonly<Record<string, ShortcutRefusal>> = {
  'keys ctrl+d': ['ctrl+d moves a page down.', advise('delete', 'to delete; a plan is shown first')],
  'objects ctrl+d': 'ctrl+d moves a page down. To delete, use kubectl, or press v and then Del.',
  'keys r': ['r reloads the keys.', advise('M', 'to rename or move the selection')],
};

export const findHabitAdvice = ({ ui }: AppState, press: KeyPress): ShortcutRefusal | undefined =>
  habitAdvice[`${ui.focus} ${press.name}`];

export function explainUnusedKey(state: AppState, press: KeyPress): string {
  const { focus, columns } = state.ui;
  const selection = selectionOf(state, focus);
  const nouns = subjectKinds
    .filter(
      ({ isSelected, actions }) =>
        !isSelected(selection) && findBinding(offeredBindings(actions, selection), press) !== undefined,
    )
    .map(({ noun }) => `a ${noun}`);
  const condition = nouns.length === 0 ? '' : ` It acts on ${nouns.join(', or on ')}, if one is selected.`;
  const lead = `${keyLabel(press.name)} does nothing in ${panes[focus].name}.${condition}`;
  const uses = listTabbedPanes(state).flatMap((id) => findUse(state, id, press));
  if (uses.length === 0) {
    return `${lead} ? shows the shortcuts.`;
  }
  const sentences = uses.map(
    ({ place, description, condition }) => `In ${place}: ${description}${condition}.`,
  );
  const full = [lead, ...sentences].join(' ');
  return full.length <= rowsMax * columns
    ? full
    : `${lead} It works in ${formatList(uses.map(({ place, condition }) => place + condition))}.`;
}
