/** Sends each key press to what is in front: a question, a page, the palette, a dialog or a pane. */

import { isEditingKey } from '../../components/text-field.js';
import { chooseBinding, type KeyPress, offeredBindings, type ShortcutRefusal } from '../../keymap/binding.js';
import { findBinding, pressesOf } from '../../keymap/key-press.js';
import { isForeignLetter, latinPress } from '../../keymap/latin-keys.js';
import { defaultPageSize, findListStep, isNavigationKey } from '../../keymap/list-bindings.js';
import { cursorRefusals } from '../../keymap/subject.js';
import type { PaneId } from '../../state/intent.js';
import { findDialogHost, isUnread } from '../layout/dialogs.js';
import { isTooSmall } from '../layout/layout.js';
import { type DialogHostId, findTypingHandler } from '../layout/panes.js';
import {
  type AppEvent,
  type AppState,
  createNotice,
  type DomainEvents,
  domainEvent,
  fieldEvents,
  reduceApp,
} from '../reduce.js';
import { type AppBinding, dismissNotice, globalBindings } from './bindings.js';
import { needsCursor } from './cursor-guard.js';
import { createHelp } from './help/menu.js';
import { handlePaletteKey } from './palette/palette.js';
import { findPendingView } from './pending-view.js';
import { handleQuestionKey, quit } from './quit-question.js';
import { handleReaderKey } from './reader.js';
import {
  explainRefusal,
  listDialogShortcuts,
  listPageShortcuts,
  listPaneBindings,
  listPaneShortcuts,
  renderRefusal,
} from './shortcuts.js';
import { explainUnusedKey, findAdvice, findHabitAdvice } from './unused-key.js';

/** True while key presses type text: a command, a filter, or the name of a cluster. */
export function isTyping(state: AppState): boolean {
  return (
    state.ui.palette !== undefined ||
    state.ui.reader?.isTyping === true ||
    findTypingHandler(state, findDialogHost(state) ?? state.ui.focus) !== null
  );
}

/** True while a page, the palette, a question or a dialog covers the panes. */
export function isPaneCovered(state: AppState): boolean {
  const { reader, palette, leaving } = state.ui;
  return (
    reader !== undefined ||
    palette !== undefined ||
    leaving === 'asked' ||
    findDialogHost(state) !== undefined
  );
}

function typeIntoField<Id extends DialogHostId>(
  state: AppState,
  id: Id,
  press: KeyPress,
): readonly AppEvent[] | undefined {
  const events = findTypingHandler(state, id)?.(press);
  return events && fieldEvents<DomainEvents[Id]>(events, (event) => domainEvent(id, event));
}

function runShortcut(
  state: AppState,
  shortcuts: readonly AppBinding[],
  press: KeyPress,
): readonly AppEvent[] | undefined {
  const binding = chooseBinding(shortcuts, state, press.name);
  const reason = binding && explainRefusal(state, shortcuts, binding);
  return reason === undefined ? binding?.run(state) : [createNotice('warning', reason)];
}

/**
 * Returns the events of a pane's shortcut, whether the pane is focused or not; none if the pane has no such
 * shortcut.
 */
export function runPaneBinding(state: AppState, id: PaneId, press: KeyPress): readonly AppEvent[] {
  return runShortcut(state, offeredBindings(listPaneBindings(id), state), press) ?? [];
}

/**
 * Returns by how many lines a key scrolls a dialog that is longer than the screen. While there are unread
 * lines, return scrolls, too, so that a plan cannot be confirmed before its end was shown.
 */
function findScrollStep(state: AppState, press: KeyPress): number | undefined {
  if (state.ui.dialog.topMax === 0) {
    return undefined;
  }
  if (press.name === 'return') {
    return isUnread(state) ? defaultPageSize : undefined;
  }
  return isNavigationKey(press) ? findListStep(press) : undefined;
}

function handleDialogKey<Id extends DialogHostId>(
  state: AppState,
  id: Id,
  press: KeyPress,
): readonly AppEvent[] {
  const by = findScrollStep(state, press);
  if (by !== undefined) {
    return [{ to: 'ui', event: { type: 'dialog-scrolled', by } }];
  }
  return (
    typeIntoField(state, id, press) ??
    runShortcut(state, listDialogShortcuts(state, id), press) ??
    scrollByLetter(press)
  );
}

/** The other list shortcuts scroll a dialog, unless the dialog uses them itself. */
function scrollByLetter(press: KeyPress): readonly AppEvent[] {
  const by = findListStep(press);
  return by === undefined ? [] : [{ to: 'ui', event: { type: 'dialog-scrolled', by } }];
}

const renderAdvice = (state: AppState, advice: ShortcutRefusal = ''): string | undefined =>
  renderRefusal(state, listPaneShortcuts(state), advice) || undefined;

function explainKey(state: AppState, press: KeyPress): AppEvent {
  if (isForeignLetter(press)) {
    return createNotice(
      'warning',
      `There is no shortcut ${press.name}: switch the keyboard to Latin letters.`,
    );
  }
  const text = renderAdvice(state, findAdvice(state, press)) ?? explainUnusedKey(state, press);
  return { to: 'ui', event: { type: 'key-explained', text } };
}

/** Advises on a shortcut that works, but may have been meant as something else. */
function adviseOnHabit(state: AppState, press: KeyPress, events: readonly AppEvent[]): readonly AppEvent[] {
  const advice = findHabitAdvice(state, press);
  if (advice === undefined) {
    return [];
  }
  if (press.name === 'ctrl+d') {
    return adviseOnPageDown(state, advice, events);
  }
  const text = renderAdvice(state, advice);
  return text === undefined ? [] : [{ to: 'ui', event: { type: 'key-explained', text, tone: 'ok' } }];
}

/** In k9s, ctrl+d deletes. The advice is shown once, because other users page with this shortcut. */
function adviseOnPageDown(
  state: AppState,
  advice: ShortcutRefusal,
  move: readonly AppEvent[],
): readonly AppEvent[] {
  const moved = move.reduce((before, event) => reduceApp(before, event).state, state);
  const text = renderAdvice(moved, advice);
  return text === undefined || state.ui.notices.some((notice) => notice.text === text)
    ? []
    : [createNotice('warning', text)];
}

/** Shortcuts that always work, also in dialogs and text fields. */
const freeKeys = ['ctrl+c', 'ctrl+l', 'ctrl+x', 'ctrl+z'];

const escapePress: KeyPress = { name: 'escape', text: '' };

/**
 * Splits a press with alt into escape and the key after it. The two look like one press when they arrive
 * together, as they do in tmux, which by default holds escape back for half a second. A press that is bound
 * with alt stays as it is.
 */
export function separateEscape(state: AppState, press: KeyPress): readonly KeyPress[] {
  if (/^ctrl\+alt\+[a-z]$/u.test(press.name)) {
    return [escapePress, { name: press.name.replace('alt+', ''), text: '' }];
  }
  const [, name] = /^alt\+(.[^+]*)$/su.exec(press.name) ?? [];
  if (name === undefined || findBinding(globalBindings, press) !== undefined) {
    return [press];
  }
  if (isTyping(state) && isEditingKey(press)) {
    return [press];
  }
  return [escapePress, ...(/^[a-z]{2,}$/u.test(name) ? [{ name, text: '' }] : pressesOf(name))];
}

/** Handles a key that has cancelled a pending view. A change was meant for that view, not for the old selection. */
function handleCancellingKey(state: AppState, press: KeyPress): readonly AppEvent[] {
  if (press.name === 'escape' || (press.name === 'q' && !isTyping(state))) {
    return [];
  }
  const binding = isTyping(state) ? undefined : chooseBinding(listPaneShortcuts(state), state, press.name);
  return binding !== undefined && needsCursor(binding)
    ? [createNotice('warning', cursorRefusals.pending)]
    : routeKey(state, press);
}

/** Returns the events that a key press causes. */
export function handleKey(state: AppState, press: KeyPress): readonly AppEvent[] {
  const { afterCaret } = state.ui;
  const events = routeKey(state, { ...press, afterCaret });
  const opensHelp = events.some(({ event }) => event.type === 'reader-opened' && event.page === 'help');
  // A field that keeps its cursor places it again, so that the next field begins with the cursor at its end.
  const resetsCaret = afterCaret !== '' && !freeKeys.includes(press.name);
  return [
    ...(resetsCaret ? [{ to: 'ui', event: { type: 'caret-placed', afterCaret: '' } } as const] : []),
    ...events,
    ...(opensHelp ? [{ to: 'ui', event: { type: 'help-listed', help: createHelp(state) } } as const] : []),
  ];
}

function routeKey(state: AppState, typedPress: KeyPress): readonly AppEvent[] {
  const press = isTyping(state) ? typedPress : latinPress(typedPress);
  if (freeKeys.includes(press.name)) {
    return runShortcut(state, globalBindings, press) ?? [];
  }
  if (isTooSmall(state.ui)) {
    return press.name === 'q' ? quit(state) : [];
  }
  const cancel = findPendingView(state)?.cancel;
  if (cancel !== undefined && findListStep(press) === undefined) {
    return [cancel, ...handleCancellingKey(reduceApp(state, cancel).state, press)];
  }
  if (state.ui.leaving === 'asked') {
    return handleQuestionKey(press);
  }
  if (state.ui.reader !== undefined) {
    return (
      runShortcut(state, listPageShortcuts(state), press) ?? handleReaderKey(state, state.ui.reader, press)
    );
  }
  if (state.ui.palette !== undefined) {
    return handlePaletteKey(state, press);
  }
  const dialog = findDialogHost(state);
  if (dialog !== undefined) {
    return handleDialogKey(state, dialog, press);
  }
  const events = handlePaneKey(state, press);
  return press.name === 'escape' ? [...dismissNotice(state), ...events] : events;
}

function handlePaneKey(state: AppState, press: KeyPress): readonly AppEvent[] {
  const typed = typeIntoField(state, state.ui.focus, press);
  if (typed !== undefined) {
    return typed;
  }
  const events = runShortcut(state, listPaneShortcuts(state), press);
  return events === undefined
    ? [explainKey(state, press)]
    : [...events, ...adviseOnHabit(state, press, events)];
}
