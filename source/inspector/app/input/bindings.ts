import type { Binding } from '../../keymap/binding.js';
import { type PaneId, paneIds } from '../../state/intent.js';
import { placeOf } from '../../ui/places.js';
import { hasRoomForPreview } from '../../ui/preview.js';
import { type PaneOf, panes } from '../layout/panes.js';
import { listTabbedPanes, paneKey } from '../layout/tabs.js';
import { type AppEvent, type AppState, domainEvent } from '../reduce.js';
import { describeNoKubernetes, explainNoRegistry } from '../registry-root.js';
import { copySelection, explainNothingToCopy } from './copy-selection.js';
import { requestKinds } from './palette/kind-commands.js';
import { showKind } from './palette/twins/objects.js';
import { quit } from './quit-question.js';

export type AppBinding = Binding<AppState, AppEvent>;

const focusPane = (pane: PaneId): readonly AppEvent[] => [{ to: 'ui', event: { type: 'focus', pane } }];

/** The pods, unless the count on the tab of Objects has only nodes. */
function chooseFirstKind({ triage: { kubernetes } }: AppState): string {
  const { pods, nodes } = kubernetes.kind === 'judged' ? kubernetes : {};
  return pods?.unhealthy === 0 && (nodes?.unhealthy ?? 0) > 0 ? 'nodes' : 'pods';
}

/** Shows a pane. Objects opens a table if it has none yet. */
function showPane(state: AppState, pane: PaneId): readonly AppEvent[] {
  return pane === 'objects' && state.objects.open === undefined
    ? showKind(state, chooseFirstKind(state))
    : focusPane(pane);
}

function showNeighbourPane(state: AppState, by: 1 | -1): readonly AppEvent[] {
  const { focus } = state.ui;
  const skipsValue = focus !== 'value' && state.value.key === undefined;
  const tabbed = listTabbedPanes(state).filter((pane) => pane !== 'value' || !skipsValue);
  return showPane(state, tabbed.at((tabbed.indexOf(focus) + by) % tabbed.length) ?? focus);
}

const createNumberBinding = (pane: PaneId): AppBinding => ({
  keys: [paneKey(pane)],
  action: `app.show-${pane}`,
  name: panes[pane].name,
  description: `show ${pane}`,
  disabled: (state) => (listTabbedPanes(state).includes(pane) ? undefined : describeNoKubernetes(state)),
  run: (state) => showPane(state, pane),
});

/** The tail searches for the pods itself, so it also opens before triage has found Kubernetes, and on a copy of its keys. */
const tailBinding: AppBinding = {
  ...createNumberBinding('tail'),
  description: 'show the pod tail: the pods by workload, and their changes',
  hint: (state) =>
    ['overview', 'watch'].includes(state.ui.focus) && state.tail.hasKubernetes ? 'tail pods' : undefined,
  disabled: (state) =>
    state.triage.kubernetes.kind === 'absent' && explainNoRegistry(state, 'pods/') !== undefined
      ? 'There are no pods to follow: no Kubernetes stores its objects in this etcd.'
      : undefined,
  run: ({ ui }) => [
    { to: 'ui', event: { type: 'focus', pane: 'tail', isOpened: ui.returns.at(-1) !== 'tail' } },
  ],
};

/** One shortcut per tab. The manual page lists the numbers as a single line. */
export const numberedBindings: readonly AppBinding[] = paneIds.map((pane) =>
  pane === 'tail' ? tailBinding : createNumberBinding(pane),
);

/** Escape dismisses the notice, in addition to what it does in the pane. */
export function dismissNotice({ ui }: AppState): readonly AppEvent[] {
  return ui.toast === undefined ? [] : [{ to: 'ui', event: { type: 'toast-dismissed' } }];
}

const returnToNow: readonly AppEvent[] = [
  { to: 'time', event: { type: 'moment-wanted', text: 'now', use: 'past' } },
];

/**
 * Each escape leaves one thing: the past or the search for a moment, then the pane. Value, Watch and the pod
 * tail are left before the past, because they show a detail of the pane that opened them.
 */
function leaveNearest(state: AppState): readonly AppEvent[] {
  const { focus, openers, returns, moment } = state.ui;
  const opener = returns.at(-1) ?? openers.at(-1);
  const isPast = moment !== undefined || state.time.search !== undefined;
  if (opener !== undefined && (!isPast || ['value', 'watch', 'tail'].includes(focus))) {
    // A pause that is left here has begun with the opening of Watch.
    const resumes = focus === 'watch' ? [domainEvent('watch', { type: 'log-followed' })] : [];
    return [...resumes, ...focusPane(opener)];
  }
  return isPast ? returnToNow : [];
}

function createHistoryBinding(
  by: -1 | 1,
  keys: readonly string[],
  action: string,
  description: string,
): AppBinding {
  return {
    keys,
    action,
    description,
    disabled: ({ ui }) =>
      (by < 0 ? ui.places.back : ui.places.forward).length > 0
        ? undefined
        : `There is no place to go ${by < 0 ? 'back' : 'forward'} to.`,
    run: (state) => [{ to: 'ui', event: { type: 'went', by, from: placeOf(state) } }],
  };
}

/** Closes a view inside the pane, or returns to the pane that opened this pane. Undefined if neither is open. */
function closeView<Id extends PaneId>(state: AppState, id: Id): readonly AppEvent[] | undefined {
  const pane: PaneOf<Id> = panes[id];
  const closing = pane.close?.(state[id]);
  const opener = state.ui.returns.at(-1);
  const leaving = opener && focusPane(opener);
  if (closing === undefined) {
    return leaving;
  }
  // A history that was opened from a list has no value behind it to return to.
  const isBareHistory = id === 'value' && state.value.isOpenedOnHistory;
  return [domainEvent(id, closing), ...(isBareHistory ? (leaving ?? []) : [])];
}

export const copyBinding: AppBinding = {
  keys: ['c'],
  action: 'app.copy',
  description:
    "copy the selection: a key, a value, a change with its diff, a member's URLs, or a finding's commands",
  hint: 'copy',
  disabled: explainNothingToCopy,
  run: copySelection,
};

/** Shortcuts that work everywhere except in a text field or a dialog. Panes override only escape, / and p. */
export const globalBindings: readonly AppBinding[] = [
  copyBinding,
  {
    keys: ['/'],
    action: 'app.find-key',
    description: 'find a key by its name or value, from a pane without its own filter',
    hint: ({ ui }) => (ui.focus === 'overview' ? 'find key' : undefined),
    disabled: ({ ui }) =>
      panes[ui.focus].bindings.some(({ keys }) => keys.includes('/'))
        ? 'This pane has its own search.'
        : undefined,
    run: () => [...focusPane('keys'), { to: 'keys', event: { type: 'search-begun' } }],
  },
  {
    keys: ['tab'],
    action: 'app.next-pane',
    description: 'next pane',
    hint: 'next',
    run: (state) => showNeighbourPane(state, 1),
  },
  {
    keys: ['shift+tab'],
    action: 'app.previous-pane',
    description: 'previous pane',
    run: (state) => showNeighbourPane(state, -1),
  },
  ...numberedBindings,
  {
    keys: ['z'],
    action: 'app.zoom',
    description: 'hide or show the value next to Keys, on a wide terminal',
    hint: 'zoom',
    disabled: ({ ui }) => (hasRoomForPreview(ui) ? undefined : 'This pane has the whole screen already.'),
    run: () => [{ to: 'ui', event: { type: 'zoom-toggled' } }],
  },
  {
    keys: ['ctrl+r'],
    action: 'app.refresh',
    description: 'read the members and their status again',
    run: () => [{ to: 'members', event: { type: 'refresh-members' } }],
  },
  {
    keys: ['ctrl+n'],
    action: 'app.connect',
    description: 'connect to another cluster that has appeared at this address',
    hint: 'connect',
    disabled: ({ ui }) =>
      ui.connection.foreign === undefined ? 'No other cluster has appeared at this address.' : undefined,
    run: () => [{ to: 'contexts', event: { type: 'foreign-cluster-wanted' } }],
  },
  {
    keys: ['ctrl+l'],
    action: 'app.redraw',
    description: 'draw the screen again',
    run: () => [{ to: 'ui', event: { type: 'redraw' } }],
  },
  {
    keys: ['!'],
    action: 'app.notices',
    description: 'show the notices of this session, with their times',
    run: () => [{ to: 'ui', event: { type: 'reader-opened', page: 'notices' } }],
  },
  createHistoryBinding(-1, ['[', 'alt+left'], 'app.back', 'go back to the previous place'),
  createHistoryBinding(1, [']', 'alt+right'], 'app.forward', 'go forward again'),
  {
    keys: ['t'],
    action: 'app.at',
    description: 'time travel: choose a past moment on the timeline, or type a time or revision',
    hint: 'time travel',
    run: ({ ui: { focus } }) => [
      { to: 'time', event: { type: 'bar-opened', needsKeys: focus !== 'value' && focus !== 'objects' } },
    ],
  },
  {
    keys: ['X'],
    action: 'app.etcd-leases',
    description: "list etcd's leases with their remaining time and keys; grant, keep alive or revoke a lease",
    run: () => [{ to: 'access', event: { type: 'list-opened', kind: 'leases' } }],
  },
  {
    keys: ['U'],
    action: 'app.users',
    description: "list etcd's users and roles with their permissions; turn authentication on or off",
    disabled: ({ access }) =>
      access.isFile ? 'Users and roles can be read only from a running cluster.' : undefined,
    run: () => [{ to: 'access', event: { type: 'list-opened', kind: 'users' } }],
  },
  {
    keys: ['ctrl+x'],
    action: 'app.hide-values',
    description: 'hide or show all values; mask or redact a shared screen',
    run: () => [{ to: 'ui', event: { type: 'values-toggled' } }],
  },
  {
    keys: ['ctrl+z'],
    action: 'app.suspend',
    description: 'suspend and return to the shell; fg resumes',
    run: () => [{ to: 'ui', event: { type: 'suspend' } }],
  },
  {
    keys: [':'],
    action: 'app.command',
    description: 'run a command by name',
    hint: 'command',
    run: (state) => [{ to: 'ui', event: { type: 'palette-opened' } }, ...requestKinds(state)],
  },
  {
    keys: ['escape'],
    action: 'app.dismiss',
    description:
      'cancel a read, or go back: to the present, or to the previous pane; also dismisses the notice',
    run: (state) => [...dismissNotice(state), ...leaveNearest(state)],
  },
  {
    keys: ['?'],
    action: 'app.help',
    description: 'show what the selection can do; / then searches all shortcuts, commands and actions',
    hint: 'help',
    run: () => [{ to: 'ui', event: { type: 'reader-opened', page: 'help' } }],
  },
  {
    keys: ['q'],
    action: 'app.close',
    description: 'close the view and return to where it was opened; quit if none is open',
    hint: (state) => (closeView(state, state.ui.focus) === undefined ? 'quit' : 'close'),
    run: (state) => closeView(state, state.ui.focus) ?? quit(state),
  },
  { keys: ['ctrl+c'], action: 'app.quit', description: 'quit from anywhere', run: quit },
];
