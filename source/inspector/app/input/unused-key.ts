/** Says where a key works that the focused pane does not have. */

import { formatList } from '../../../triage/etcd/responding-members.js';
import { type KeyPress, offeredBindings } from '../../keymap/binding.js';
import { findBinding } from '../../keymap/key-press.js';
import { keyLabel } from '../../keymap/labels.js';
import type { AppState } from '../../state/app.js';
import type { PaneId } from '../../state/intent.js';
import { type PaneOf, panes } from '../layout/panes.js';
import { listTabbedPanes, paneKey } from '../layout/tabs.js';

/** What a key does in one pane. */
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
  return facts?.writable === true ? '' : ' (needs --write)';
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

/** With descriptions the text may take about this many rows. A longer one names only the panes. */
const rowsMax = 2;

export function explainUnusedKey(state: AppState, press: KeyPress): string {
  const { focus, columns } = state.ui;
  const lead = `${keyLabel(press.name)} does nothing in ${panes[focus].name}.`;
  const uses = listTabbedPanes(state).flatMap((id) => findUse(state, id, press));
  if (uses.length === 0) {
    return `${lead} ? shows all keys.`;
  }
  const sentences = uses.map(
    ({ place, description, condition }) => `In ${place}: ${description}${condition}.`,
  );
  const full = [lead, ...sentences].join(' ');
  return full.length <= rowsMax * columns
    ? full
    : `${lead} It works in ${formatList(uses.map(({ place, condition }) => place + condition))}.`;
}
