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
import { hasKubernetes } from '../registry-root.js';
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

/** Finds the action of a key on a kind of row that the pane can have. */
function listActions(state: AppState, id: PaneId, press: KeyPress) {
  const selection = selectionOf(state, id);
  return subjectKinds.flatMap(({ noun, isIn, actions }) => {
    const offered = isIn(id) ? offeredBindings(actions, selection) : [];
    const action = findBinding(offered, press);
    return action === undefined || (action.needs !== undefined && !hasKubernetes(state))
      ? []
      : [{ noun, action }];
  });
}

/** The actions on a member count as shortcuts of Members, where every row is a member. */
function findUse<Id extends PaneId>(state: AppState, id: Id, press: KeyPress): readonly Use[] {
  const { name, bindings }: PaneOf<Id> = panes[id];
  const binding =
    findBinding(offeredBindings(bindings, state[id]), press) ??
    (id === 'members' ? listActions(state, id, press)[0]?.action : undefined);
  if (binding === undefined) {
    return [];
  }
  const description = summarize(binding);
  const condition = binding.changes === 'cluster' ? describeWriteCondition(state) : '';
  return [{ place: `${name} (${paneKey(id)})`, description, condition }];
}

const summarize = ({ description }: { readonly description: string }): string =>
  description.split(';')[0] ?? '';

/** With descriptions the text may take about this many rows. A longer text names only the panes. */
const rowsMax = 2;

/** The replacement for a shortcut from k9s or lazygit, by pane and shortcut. */
const advice: Readonly<Record<string, ShortcutRefusal>> = {
  'keys d': [advise('delete', 'to delete the selection (shows a plan first)'), advise('y', 'for its value')],
};

export const findAdvice = ({ ui }: AppState, press: KeyPress): ShortcutRefusal | undefined =>
  advice[`${ui.focus} ${press.name}`];

/** The advice for a shortcut that works, but does something else in other programs. */
const habitAdvice: Readonly<Record<string, ShortcutRefusal>> = {
  'keys ctrl+d': ['ctrl+d moves a page down.', advise('delete', 'to delete; a plan is shown first')],
  'objects ctrl+d': 'ctrl+d moves a page down. To delete, use kubectl, or press v and then Del.',
  'keys l': [advise('L', 'to follow the logs')],
  'triage d': [advise('D', 'to describe the object')],
  'keys r': ['r reloads the keys.', advise('M', 'to rename or move the selection')],
};

export const findHabitAdvice = ({ ui }: AppState, press: KeyPress): ShortcutRefusal | undefined =>
  habitAdvice[`${ui.focus} ${press.name}`];

export function explainUnusedKey(state: AppState, press: KeyPress): string {
  const { focus, columns } = state.ui;
  const label = keyLabel(press.name);
  const here = listActions(state, focus, press);
  if (here.length > 0) {
    const choices = here.map(({ noun, action }) => `On a ${noun}: ${summarize(action)}.`);
    return [`${label} does nothing on this row.`, ...choices].join(' ');
  }
  const lead = `${label} does nothing in ${panes[focus].name}.`;
  const uses = listTabbedPanes(state).flatMap((id) => findUse(state, id, press));
  const ofRows = listActions(state, 'keys', press).map(({ noun }) => `on a ${noun}`);
  if (uses.length === 0) {
    return `${lead} ${ofRows.length === 0 ? '? shows the shortcuts.' : `It works ${formatList(ofRows)}.`}`;
  }
  const sentences = uses.map(
    ({ place, description, condition }) => `In ${place}: ${description}${condition}.`,
  );
  const full = [lead, ...sentences, ...ofRows.map((place) => `It also works ${place}.`)].join(' ');
  const places = [...uses.map(({ place, condition }) => `in ${place}${condition}`), ...ofRows];
  return full.length <= rowsMax * columns ? full : `${lead} It works ${formatList(places)}.`;
}
