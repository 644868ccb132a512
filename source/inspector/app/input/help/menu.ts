/** The help as a menu: what the selection can do comes first, and each line can be run. */

import { toBytes } from '../../../../base/bytes/byte-string.js';
import { cacheLast } from '../../../../base/cache-last.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { chooseBinding } from '../../../keymap/binding.js';
import { keyLabel } from '../../../keymap/labels.js';
import { isMovement } from '../../../keymap/list-bindings.js';
import type { KeyHelp, KeySection, OpenHelp } from '../../../ui/help.js';
import { findDialogHost } from '../../layout/dialogs.js';
import { contentOf, panes } from '../../layout/panes.js';
import { type AppEvent, type AppState, createNotice } from '../../reduce.js';
import { type AppBinding, copyBinding, globalBindings, numberedBindings } from '../bindings.js';
import { needsCursor } from '../cursor-guard.js';
import { actionCommands } from '../palette/argument-commands.js';
import { startCommand } from '../palette/palette.js';
import { findCommand, listSuggestedCommands } from '../palette/suggestions.js';
import { explainRefusal, listPaneBindings, listPaneShortcuts, listSubjectShortcuts } from '../shortcuts.js';
import { selectionOf } from '../subjects/action.js';
import { addAliases, createIndex } from './search.js';
import { describeBinding } from './sections.js';

const findMember = ({ members }: AppState, index: number | undefined) =>
  members.gone ?? members.evidence?.members[index ?? -1];

const identifyRow = cacheLast((state: AppState): string => {
  const { focus } = state.ui;
  if (panes[focus].subject === undefined) {
    return contentOf(state, focus, state.ui).lines.find(({ selected }) => selected)?.key ?? '';
  }
  const { key, directory, change, member, finding } = selectionOf(state, focus).subject;
  const memberId = member === undefined ? '' : findMember(state, member)?.id;
  return [key, directory, change?.revision, memberId, finding?.code, finding?.subject].join('\n');
});

function nameSelection(state: AppState): string {
  const { key, directory, member, finding, cursor } = selectionOf(state, state.ui.focus).subject;
  const path = directory ?? key;
  const name = finding?.title ?? (member === undefined ? undefined : findMember(state, member)?.name);
  const text = name === undefined ? path && keyText(toBytes(path)) : safeText(name);
  return text ? `${cursor === 'hidden' ? 'Newest' : 'Selected'}: ${text}` : 'Selected row';
}

const isOfRow = ({ ui }: AppState, binding: AppBinding): boolean =>
  !listPaneBindings(ui.focus).includes(binding) ||
  binding.isOnRow === true ||
  binding.keys.includes('return') ||
  needsCursor(binding);

/** Return comes first and changes come last, so that the cursor never starts on a change by chance. */
const rank = ({ keys, changes, target }: AppBinding): number =>
  keys.includes('return') ? 0 : changes === undefined ? 1 : target === 'deleted' ? 3 : 2;

const nameBinding = (state: AppState, { hint, action, name = action }: AppBinding): string =>
  (typeof hint === 'function' ? hint(state) : hint) ?? name.replace(/^.*\./u, '').replaceAll('-', ' ');

export function createHelp(state: AppState): OpenHelp {
  const { focus } = state.ui;
  const shortcuts = listPaneShortcuts(state);
  const listKeys = (binding: AppBinding): readonly string[] =>
    binding.keys.filter((key) => chooseBinding(shortcuts, state, key) === binding);
  const working = shortcuts.filter(
    (each) =>
      (each === copyBinding || !globalBindings.includes(each)) &&
      !isMovement(each) &&
      each.disabled?.(state) === undefined &&
      listKeys(each).length > 0,
  );
  const commands = listSuggestedCommands(state);
  const createSection = (title: string, bindings: readonly AppBinding[]): KeySection => ({
    title,
    lines: bindings
      .toSorted((one, other) => rank(one) - rank(other))
      .map((each) => ({
        ...addAliases(describeBinding(each), commands),
        keys: listKeys(each).map(keyLabel).join(' '),
        name: nameBinding(state, each),
      })),
  });
  const menu = working.map(({ action }) => action);
  const sections = [
    createSection(
      nameSelection(state),
      working.filter((each) => isOfRow(state, each)),
    ),
    createSection(
      panes[focus].name,
      working.filter((each) => !isOfRow(state, each)),
    ),
    createSection(
      'Panes',
      numberedBindings.filter(({ disabled }) => disabled?.(state) === undefined),
    ),
  ];
  return {
    sections,
    index: createIndex(state, menu),
    menu,
    subject: selectionOf(state, focus).subject,
    rowId: identifyRow(state),
  };
}

/**
 * Returns the binding of a line, or why the line cannot run. If the cursor of a live list has followed another
 * row meanwhile, a view still opens for the row that the help names, and a change is refused.
 */
function findRunnable(state: AppState, help: OpenHelp, action: string): AppBinding | string {
  const shortcuts = listPaneShortcuts(state);
  const isMeant = (each: AppBinding): boolean => each.action === action;
  const isGlobal = globalBindings.some((each) => each !== copyBinding && isMeant(each));
  let binding = shortcuts.find(isMeant);
  if (!isGlobal && identifyRow(state) !== help.rowId && (binding || help.menu.includes(action))) {
    const { subject } = help;
    const earlier = listSubjectShortcuts({ app: state, pane: state.ui.focus, subject }).find(isMeant);
    const needsNoRow = binding !== undefined && subject.cursor === 'hidden' && !isOfRow(state, binding);
    binding = earlier ?? (needsNoRow ? binding : undefined);
    if (binding === undefined || needsCursor(binding)) {
      return 'The selection has changed since the help opened, so nothing was done.';
    }
  }
  if (binding === undefined) {
    return 'This shortcut needs another pane or selection.';
  }
  return explainRefusal(state, shortcuts, binding) ?? binding;
}

const isOfFocus = (state: AppState, help: OpenHelp, action: string): boolean =>
  help.menu.includes(action) || listPaneShortcuts(state).some((each) => each.action === action);

/** True for a line of the focused pane or the selection that is refused now. */
export const isRefused = (state: AppState, help: OpenHelp, { action = '' }: KeyHelp): boolean =>
  isOfFocus(state, help, action) && typeof findRunnable(state, help, action) === 'string';

/** Closes the help and runs a line. A dialog that has opened behind the help takes the keys, so nothing runs. */
export function runHelpLine(state: AppState, help: OpenHelp, action = ''): readonly AppEvent[] {
  const closed: AppEvent = { to: 'ui', event: { type: 'reader-closed' } };
  if (findDialogHost(state) !== undefined) {
    return [closed];
  }
  const command = actionCommands.find(({ name }) => name === action) ?? findCommand(state, action);
  if (command !== undefined && !isOfFocus(state, help, action)) {
    return [closed, ...startCommand(state, command)];
  }
  const found = findRunnable(state, help, action);
  return typeof found === 'string' ? [closed, createNotice('warning', found)] : [closed, ...found.run(state)];
}

/** Returns the action of the menu that a key stands for. */
export function findMenuAction(help: OpenHelp, key: string): string | undefined {
  const label = keyLabel(key);
  return help.sections
    .flatMap(({ lines }) => lines)
    .find(({ keys, action = '' }) => help.menu.includes(action) && keys.split(' ').includes(label))?.action;
}
