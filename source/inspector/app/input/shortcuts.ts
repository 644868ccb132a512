/** The shortcuts that exist now, in order of precedence. The keyboard and all hints use these lists. */

import { cacheLast } from '../../../base/cache-last.js';
import { dialogRoom } from '../../components/dialog.js';
import {
  adaptBinding,
  type Binding,
  chooseBinding,
  offeredBindings,
  type ShortcutRefusal,
} from '../../keymap/binding.js';
import { type Hint, hintsOf, keyLabel } from '../../keymap/labels.js';
import { formatRefusal } from '../../keymap/refusal.js';
import type { LogsPage } from '../../objects/logs.js';
import { logsBindings } from '../../objects/view/logs.js';
import type { PaneId } from '../../state/intent.js';
import { isFullScreenPage } from '../../ui/reduce.js';
import { findDialogHost, isUnread } from '../layout/dialogs.js';
import { type DialogHostId, dialogOf, type PaneOf, panes } from '../layout/panes.js';
import {
  type AppEvent,
  type AppState,
  type DomainEvents,
  type DomainStates,
  domainEvent,
} from '../reduce.js';
import { type AppBinding, copyBinding, globalBindings } from './bindings.js';
import { guardBinding } from './cursor-guard.js';
import { type Selection, selectionOf } from './subjects/action.js';
import { subjectKinds } from './subjects/kinds.js';

function adaptDomainBindings<Id extends DialogHostId>(
  id: Id,
  bindings: readonly Binding<DomainStates[Id], DomainEvents[Id]>[],
): readonly AppBinding[] {
  return bindings.map((binding) =>
    adaptBinding(
      binding,
      (state: AppState) => state[id],
      (events) => events.map((event) => domainEvent(id, event)),
    ),
  );
}

const adapted: Partial<Record<PaneId, readonly AppBinding[]>> = {};

export function listPaneBindings<Id extends PaneId>(id: Id): readonly AppBinding[] {
  const pane: PaneOf<Id> = panes[id];
  const bindings =
    adapted[id] ?? adaptDomainBindings(id, pane.bindings).map((each) => guardBinding(each, id));
  adapted[id] = bindings;
  return bindings;
}

/** @param closing events that close what covers the pane, before an action runs */
export function listSubjectShortcuts(
  selection: Selection,
  closing: readonly AppEvent[] = [],
): readonly AppBinding[] {
  return subjectKinds
    .flatMap(({ isSelected, actions }) => (isSelected(selection) ? offeredBindings(actions, selection) : []))
    .map((action) =>
      adaptBinding(
        action,
        () => selection,
        (events) => [...closing, ...events],
      ),
    )
    .map((binding) => guardBinding(binding, selection.pane));
}

const dropKeys = (binding: AppBinding, taken: readonly string[]): AppBinding =>
  binding.keys.some((key) => taken.includes(key))
    ? { ...binding, keys: binding.keys.filter((key) => !taken.includes(key)) }
    : binding;

/** A pane keeps its keys also while it refuses them, so that no key changes its meaning with the selected row. */
export const listPaneShortcuts = cacheLast((state: AppState): readonly AppBinding[] => {
  const own = offeredBindings(listPaneBindings(state.ui.focus), state);
  const taken = own.flatMap(({ keys, yields }) => (yields?.(state) === true ? [] : keys));
  const ofSubject = listSubjectShortcuts(selectionOf(state, state.ui.focus));
  return [...own, ...ofSubject.map((binding) => dropKeys(binding, taken)), ...globalBindings];
});

export function listDialogShortcuts<Id extends DialogHostId>(state: AppState, id: Id): readonly AppBinding[] {
  const { bindings = [], closeForAction } = dialogOf(state, id, dialogRoom(state.ui)) ?? {};
  const own = offeredBindings(adaptDomainBindings(id, bindings), state);
  return closeForAction === undefined || id !== state.ui.focus
    ? own
    : [
        ...own,
        copyBinding,
        ...listSubjectShortcuts(selectionOf(state, state.ui.focus), [domainEvent(id, closeForAction)]),
      ];
}

/** Another run opens at its end. */
const listLogsShortcuts = (logs: LogsPage): readonly AppBinding[] =>
  logsBindings.map((binding) =>
    adaptBinding(
      binding,
      () => logs,
      (events): readonly AppEvent[] => [
        ...events.map((event) => domainEvent('objects', event)),
        ...(binding.action === 'logs.previous'
          ? [{ to: 'ui', event: { type: 'reader-scrolled', by: Number.POSITIVE_INFINITY } } as const]
          : []),
      ],
    ),
  );

/** The description and the logs of an object lead to its other views. */
export function listPageShortcuts(app: AppState): readonly AppBinding[] {
  const { reader } = app.ui;
  const { pageSubject: subject, logs } = app.objects;
  if (reader === undefined || reader.isTyping || !isFullScreenPage(reader.page)) {
    return [];
  }
  const ofLogs = logs === undefined || reader.page !== 'logs' ? [] : listLogsShortcuts(logs);
  if (subject === undefined) {
    return ofLogs;
  }
  const own = reader.page === 'logs' ? 'selected.logs' : 'selected.describe';
  const ofSubject = listSubjectShortcuts({ app, pane: 'objects', subject }, closePage)
    .filter(({ action, changes }) => action !== own && changes === undefined)
    .map((binding) => dropKeys(binding, closingKeys));
  return [...ofLogs, ...ofSubject];
}

export const pageHints = (state: AppState): readonly Hint[] => hintsOf(listPageShortcuts(state), state);

/** Puts the hints of these keys first, and leaves out a hint that repeats an earlier text. */
function rankHints(hints: readonly Hint[], keys: readonly string[]): readonly Hint[] {
  const first = keys.flatMap((key) => hints.find((hint) => hint.key === keyLabel(key)) ?? []);
  return [...first, ...hints].filter(
    ({ text }, at, all) => all.findIndex((hint) => hint.text === text) === at,
  );
}

function listFooterKeys<Id extends PaneId>(state: AppState, id: Id): readonly string[] {
  const pane: PaneOf<Id> = panes[id];
  const connect = state.contexts.replacedBy === undefined ? [] : ['ctrl+n'];
  return [...connect, ...(pane.listUrgentHints?.(state[id]) ?? []), ...(pane.footer ?? [])];
}

/** Cached, because React asks several times for each frame. */
export const paneHints = cacheLast((state: AppState): readonly Hint[] =>
  rankHints(hintsOf(listPaneShortcuts(state), state), listFooterKeys(state, state.ui.focus)),
);

/** Return scrolls while the dialog has unread lines, and its hint says so. */
export function dialogHints(state: AppState): readonly Hint[] {
  const host = findDialogHost(state);
  const hints = host === undefined ? [] : hintsOf(listDialogShortcuts(state, host), state);
  const { footer } = (host && dialogOf(state, host, dialogRoom(state.ui))) ?? {};
  return (footer === undefined ? hints : rankHints(hints, footer)).map((hint) =>
    isUnread(state) && hint.key === keyLabel('return') ? { ...hint, text: 'read on' } : hint,
  );
}

export const closingKeys = ['?', '!', 'd', 'escape', 'q', 'return'];

export const closePage: readonly AppEvent[] = [
  { to: 'ui', event: { type: 'reader-closed' } },
  { to: 'objects', event: { type: 'page-left' } },
];

/**
 * Leaves out advice whose shortcut would be refused, too. A refusal is written for one pane and one obstacle, but
 * actions are shared, and there may be a second obstacle. The result can be empty.
 */
export const renderRefusal = (
  state: AppState,
  shortcuts: readonly AppBinding[],
  refusal: ShortcutRefusal,
): string =>
  formatRefusal(refusal, (key) => {
    const binding = chooseBinding(shortcuts, state, key);
    return binding !== undefined && binding.disabled?.(state) === undefined;
  });

/** Returns why a binding does nothing now, or undefined if it works. */
export function explainRefusal(
  state: AppState,
  shortcuts: readonly AppBinding[],
  binding: AppBinding,
): string | undefined {
  const reason = binding.disabled?.(state);
  return reason && (renderRefusal(state, shortcuts, reason) || 'This shortcut has nothing to act on here.');
}
