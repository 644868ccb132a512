/** Commands of the palette that take an argument or open a plan, such as `:at 10m` and `:compact`. */

import { toBytes } from '../../../../base/bytes/byte-string.js';
import { parseKeyOrLiteral, parseKeyText } from '../../../../base/text/parse-key-text.js';
import { offeredSeparators, parseSeparator } from '../../../../keyspace/tree/separator.js';
import { actionItems } from '../../../actions/list.js';
import { explainNoPermission } from '../../../contexts/permission.js';
import type { Binding, ShortcutRefusal } from '../../../keymap/binding.js';
import { keyLabels } from '../../../keymap/labels.js';
import { separatorText } from '../../../keys/separator.js';
import { sortOrders } from '../../../keys/sort.js';
import { findFirstPane, firstPanes, type Settings, skinNames, splitRange } from '../../../ui/settings.js';
import { explainNoDelete, explainNoEdit, explainNoUndelete, explainNoUndo } from '../../../value/edit.js';
import { explainNoKubectl } from '../../../value/kubectl.js';
import type { ValueState } from '../../../value/state.js';
import { panes } from '../../layout/panes.js';
import { type AppEvent, type AppState, createNotice, domainEvent } from '../../reduce.js';
import { explainNoRegistry, hasKubernetes } from '../../registry-root.js';
import { globalBindings, numberedBindings } from '../bindings.js';
import { explainNoCursor } from '../cursor-guard.js';
import type { Command } from './command.js';
import { contextTwin } from './twins/context.js';
import { filterWatch, tailTwin, topTwin, watchTwin } from './twins/follow.js';
import { damagedTwin, exportTwin, searchTwin, searchValues, showUsage, usageTwin } from './twins/keys.js';
import {
  chooseAction,
  compactTwin,
  defragmentTwin,
  disarmTwin,
  loadTwin,
  reclaimTwin,
  repairTwin,
  reportTwin,
  snapshotTwin,
} from './twins/maintenance.js';
import { undeleteTwin } from './twins/subjects.js';
import { focusPane, type Twin } from './twins/twin.js';

type Bound = Pick<Binding<never, never>, 'action' | 'keys'>;

const changeSettings = (settings: Partial<Settings>): readonly AppEvent[] => [
  { to: 'ui', event: { type: 'settings-changed', settings } },
];

function setSplit(percent: number): readonly AppEvent[] {
  const { min, max } = splitRange;
  if (percent >= min && percent <= max) {
    return changeSettings({ split: Math.round(percent) });
  }
  const text = `The split must be a number from ${min} to ${max}: the percentage of the width for Keys.`;
  return [createNotice('warning', text)];
}

function keysOf(bindings: readonly Bound[], wanted: string): string {
  const binding = bindings.find(({ action }) => action === wanted);
  return binding === undefined ? '' : keyLabels(binding);
}

/** Filters Keys, Objects or the pod tail if that pane is focused, and otherwise Watch. */
function applyFilter({ ui }: AppState, text: string): readonly AppEvent[] {
  if (ui.focus === 'keys') {
    return [
      { to: 'keys', event: { type: 'search-begun' } },
      { to: 'keys', event: { type: 'search-typed', text } },
      { to: 'keys', event: { type: 'search-entered' } },
    ];
  }
  if (ui.focus === 'objects') {
    return [{ to: 'objects', event: { type: 'object-filter-typed', text, isTyping: false } }];
  }
  if (ui.focus === 'tail') {
    return [{ to: 'tail', event: { type: 'tail-filter-typed', text, isTyping: false } }];
  }
  return [focusPane('watch'), ...filterWatch(text)];
}

function chooseSeparator(text: string): readonly AppEvent[] {
  const separator = parseSeparator(text);
  if (separator !== undefined) {
    return [{ to: 'keys', event: { type: 'separator-chosen', separator } }, focusPane('keys')];
  }
  const problem =
    'The separator must be text such as /, or none. Write \\x00 for a byte and \\\\ for a backslash.';
  return [createNotice('warning', problem)];
}

function sortKeys(wanted: string): readonly AppEvent[] {
  if (wanted === 'size') {
    return [focusPane('keys'), { to: 'keys', event: { type: 'sizes-wanted' } }];
  }
  const by = sortOrders.find((order) => order === wanted) ?? 'name';
  return [{ to: 'keys', event: { type: 'sort-chosen', by } }, focusPane('keys')];
}

const planBinding = panes.actions.bindings.find(({ action }) => action === 'actions.plan');

/** The rows of the Actions pane under their own names, for the search of the help. */
export const actionCommands: readonly Command[] = actionItems.map(
  ({ id, name, purpose, commands }, cursor) => ({
    name,
    aliases: commands,
    description: purpose,
    disabled: ({ actions }) => planBinding?.disabled?.({ ...actions, cursor }),
    run: (state) => chooseAction(state, id),
  }),
);

/** All actions that change the cluster are disabled for the same reasons as the first action. */
const explainActionsDisabled = ({ actions }: AppState): ShortcutRefusal | undefined =>
  planBinding?.disabled?.({ ...actions, cursor: 0 });

const createPlanCommand = (name: string, description: string, twin: Twin): Command => ({
  name,
  isChange: true,
  description,
  disabled: explainActionsDisabled,
  ...twin,
});

/**
 * Creates a command that changes an object of Kubernetes without the API server. No shortcut does that, only
 * a command whose name says so.
 */
function createBypassCommand(
  word: 'edit' | 'undo' | 'delete',
  type: 'edit-wanted' | 'undo-wanted' | 'delete-wanted',
  obstacle: (state: ValueState) => ShortcutRefusal | undefined,
): Command {
  return {
    name: `bypass-${word}`,
    isChange: true,
    needs: 'object',
    description: `${word === 'undo' ? 'undo a change of' : word} an object of Kubernetes without its API server, once its plan is confirmed`,
    disabled: (state) =>
      obstacle(state.value) ??
      explainNoCursor(state, 'value', { changes: 'cluster', ...(word === 'undo' && { target: 'deleted' }) }),
    run: () => [focusPane('value'), { to: 'value', event: { type, bypasses: true } }],
  };
}

function createPrefixDeletion(bypasses: boolean): Command {
  return {
    name: bypasses ? 'bypass-delete-prefix' : 'delete-prefix',
    argument: { label: 'PREFIX', isRequired: true },
    isChange: true,
    description: bypasses
      ? 'delete a prefix of Kubernetes without its API server, once its plan is confirmed'
      : 'delete all keys with a prefix, once its plan is confirmed',
    disabled: explainActionsDisabled,
    run: (_, text) => {
      const key = parseKeyText(text);
      if (key === undefined) {
        return [createNotice('warning', 'Write \\\\ for a backslash, and \\x00 for a byte.')];
      }
      return [
        domainEvent('actions', { type: 'change-keys', action: 'delete', key, isPrefix: true, bypasses }),
      ];
    },
  };
}

/** None of these commands changes a cluster without a confirmation. */
export const argumentCommands: readonly Command[] = [
  {
    name: 'key',
    argument: { label: 'KEY', isRequired: true },
    description: 'go to a key in the tree',
    run: (_, text) => [
      {
        to: 'keys',
        event: { type: 'reveal-key', key: toBytes(parseKeyOrLiteral(text)), literal: Buffer.from(text) },
      },
      focusPane('keys'),
    ],
  },
  {
    name: 'watch',
    argument: { label: 'PREFIX', isRequired: false },
    description: 'show the log, or watch the keys under a prefix',
    keys: keysOf(numberedBindings, 'app.show-watch'),
    ...watchTwin,
  },
  {
    name: 'tail',
    argument: { label: 'NAMESPACE', isRequired: false },
    description: 'follow the pods of a namespace, or of all, by workload',
    isListed: hasKubernetes,
    disabled: (state, text = '') => (text === '' ? explainNoRegistry(state) : undefined),
    ...tailTwin,
  },
  {
    name: 'since',
    argument: {
      label: 'REVISION|TIME',
      isRequired: true,
      suggestValues: () => ['10m', '1h', '-100'],
    },
    description: 'show the log from then on: 28900112, -100, 10m, 10:32',
    run: (_, text) => [
      { to: 'time', event: { type: 'moment-wanted', text, use: 'log' } },
      focusPane('watch'),
    ],
  },
  {
    name: 'at',
    argument: {
      label: 'REVISION|TIME',
      isRequired: true,
      suggestValues: () => ['now', '5m', '1h', '-100'],
    },
    description: 'keys and values as they were: 28900112, -100, 10m, 10:32, now',
    keys: keysOf(globalBindings, 'app.at'),
    run: ({ ui }, text) => [
      { to: 'time', event: { type: 'moment-wanted', text, use: 'past' } },
      ...(ui.focus === 'value' || ui.focus === 'objects' ? [] : [focusPane('keys')]),
    ],
  },
  {
    name: 'ctx',
    aliases: ['context', 'contexts'],
    argument: {
      label: 'NAME|URL',
      isRequired: false,
      suggestValues: ({ contexts }) => contexts.names,
      valuesRequest: { to: 'contexts', event: { type: 'names-wanted' } },
    },
    description: 'switch to another cluster: saved, on this host, or at a URL',
    ...contextTwin,
  },
  {
    name: 'write',
    isChange: true,
    description: 'allow changes on this connection; asks for the name of the cluster',
    disabled: ({ contexts }) => explainNoPermission(contexts),
    run: () => [{ to: 'contexts', event: { type: 'write-wanted' } }],
  },
  {
    name: 'login',
    description: 'log in to this cluster with a user and a password',
    disabled: ({ ui }) => (ui.facts?.file === undefined ? undefined : 'A file needs no login.'),
    run: () => [{ to: 'contexts', event: { type: 'login-wanted' } }],
  },
  {
    name: 'filter',
    argument: { label: 'TEXT', isRequired: true },
    description: 'filter Keys, the object table, the pod tail or Watch',
    keys: keysOf(panes.watch.bindings, 'watch.filter'),
    run: applyFilter,
  },
  {
    name: 'separator',
    argument: {
      label: 'TEXT|none',
      isRequired: true,
      suggestValues: () => offeredSeparators.map(separatorText),
    },
    description: 'set the separator between names in keys: / : . \\x00, or none',
    keys: keysOf(panes.keys.bindings, 'keys.separator'),
    run: (_, text) => chooseSeparator(text),
  },
  {
    name: 'sort',
    argument: { label: 'ORDER', isRequired: true, values: [...sortOrders, 'size'] },
    description: 'sort the loaded keys',
    keys: keysOf(panes.keys.bindings, 'keys.sort'),
    run: (_, wanted) => sortKeys(wanted),
  },
  {
    name: 'search',
    argument: { label: 'TEXT', isRequired: true },
    description: 'search the names of all keys',
    keys: keysOf(panes.keys.bindings, 'keys.search-everywhere'),
    ...searchTwin,
  },
  {
    name: 'search-value',
    aliases: ['grep'],
    argument: { label: 'TEXT', isRequired: true },
    description: 'find keys by text in their stored values; in Keys, below this directory',
    keys: keysOf(panes.keys.bindings, 'keys.search-switch'),
    run: searchValues,
  },
  {
    name: 'damaged',
    needs: 'registry',
    description:
      'find values that an API server cannot read: one of them makes kubectl fail; in Keys, below this directory',
    ...damagedTwin,
  },
  {
    name: 'du',
    argument: {
      label: 'key|kind|namespace|PREFIX',
      isRequired: false,
      suggestValues: (state) => (hasKubernetes(state) ? ['key', 'kind', 'namespace'] : ['key']),
    },
    description: 'show what fills the database: keys and bytes by key, kind, namespace or prefix',
    ...usageTwin,
  },
  {
    name: 'kinds',
    needs: 'registry',
    description: 'show keys and bytes of each kind of Kubernetes; → shows its namespaces',
    run: () => showUsage('kind'),
  },
  {
    // The name `namespaces` is taken: it goes to the directory of that kind.
    name: 'du-namespaces',
    needs: 'registry',
    description: 'show keys and bytes of each namespace of Kubernetes; → shows its kinds',
    run: () => showUsage('namespace'),
  },
  {
    name: 'top',
    description: 'show what changes most, and which requests and clients load etcd',
    keys: keysOf(panes.watch.bindings, 'watch.top'),
    ...topTwin,
  },
  {
    name: 'export',
    isChange: true,
    argument: { label: 'FILE', isRequired: true },
    description: 'save the changes that the log shows as JSON Lines in a new file',
    ...exportTwin,
  },
  {
    name: 'skin',
    argument: { label: 'NAME', isRequired: true, values: skinNames },
    description: 'choose the colours; :save keeps them',
    run: (_, name) => changeSettings({ skin: skinNames.find((skin) => skin === name) }),
  },
  {
    name: 'ascii',
    argument: { label: 'on|off', isRequired: true, values: ['on', 'off'] },
    description: 'draw lines and symbols with ASCII characters only',
    run: (_, wanted) => changeSettings({ ascii: wanted === 'on' }),
  },
  {
    name: 'mouse',
    argument: { label: 'on|off', isRequired: true, values: ['on', 'off'] },
    description: 'use the mouse here, or leave it to the terminal',
    run: (_, wanted) => changeSettings({ mouse: wanted === 'on' }),
  },
  {
    name: 'split',
    argument: { label: 'PERCENT', isRequired: true, suggestValues: () => ['50', '40', '60'] },
    description: 'set the width of Keys next to the value; the mouse can also drag it',
    run: (_, percent) => setSplit(Number(percent)),
  },
  {
    name: 'first-pane',
    argument: { label: 'NAME', isRequired: true, values: firstPanes },
    description: 'choose the pane that is shown at the start; :save keeps it',
    run: (_, name) => [
      ...changeSettings({ firstPane: findFirstPane(name) ?? 'overview' }),
      createNotice('ok', `After :save, the next start shows ${name}.`),
    ],
  },
  {
    name: 'save',
    isChange: true,
    description: 'save skin, ascii, mouse, split and first-pane for later sessions',
    run: () => [{ to: 'ui', event: { type: 'settings-kept' } }],
  },
  {
    name: 'recover',
    description: 'show how to bring the cluster back when most members are permanently lost',
    run: (state) => chooseAction(state, 'recover'),
  },
  {
    name: 'repair',
    isChange: true,
    argument: { label: 'FLAGS', isRequired: false },
    description: 'plan to fix the first problem on this host, or a choice such as: --from BACKUP',
    disabled: explainActionsDisabled,
    ...repairTwin,
  },
  createPlanCommand(
    'reclaim',
    'plan to free space: snapshot, compact, defragment, disarm NOSPACE',
    reclaimTwin,
  ),
  {
    ...createPlanCommand('compact', 'plan a compaction, such as: keep 10,000 or keep 1h', compactTwin),
    argument: { label: 'TARGET', isRequired: false },
  },
  createPlanCommand('defrag', 'plan a defragmentation', defragmentTwin),
  createPlanCommand('disarm', 'plan to clear an alarm once its cause is gone', disarmTwin),
  {
    ...createPlanCommand('check-perf', 'plan a load test, such as: s or m 30s', loadTwin),
    argument: { label: 'LOAD', isRequired: false, suggestValues: () => ['s', 'm', 'l', 'xl'] },
  },
  {
    name: 'snapshot',
    aliases: ['backup'],
    isChange: true,
    argument: { label: 'FILE', isRequired: false },
    description: 'save a backup of all data to a new file; works without :write',
    disabled: ({ actions }) => planBinding?.disabled?.({ ...actions, isPast: false }),
    ...snapshotTwin,
  },
  {
    name: 'report',
    isChange: true,
    argument: { label: 'FILE', isRequired: false },
    description: 'write a report for a support request, without secrets',
    disabled: ({ actions }) => (actions.isFile ? planBinding?.disabled?.(actions) : undefined),
    ...reportTwin,
  },
  {
    name: 'session',
    aliases: ['audit', 'undo', 'changes', 'my-changes'],
    description: 'list your changes in this session; u undoes the selected change',
    disabled: ({ actions }) =>
      actions.past.length === 0 ? 'You have changed nothing in this session.' : undefined,
    run: ({ actions }) => [
      focusPane('actions'),
      { to: 'actions', event: { type: 'cursor-moved', by: actionItems.length - actions.cursor } },
    ],
  },
  {
    name: 'undelete',
    isChange: true,
    description: 'plan to restore the key that was deleted last in this session',
    disabled: ({ value }, text = '') => (text === '' ? explainNoUndelete(value) : undefined),
    ...undeleteTwin,
  },
  {
    name: 'kubectl',
    needs: 'object',
    description: 'copy the kubectl command that prints the object',
    keys: keysOf(panes.value.bindings, 'value.kubectl'),
    disabled: ({ value }) => explainNoKubectl(value),
    run: () => [{ to: 'value', event: { type: 'kubectl-copied' } }],
  },
  createPrefixDeletion(false),
  createPrefixDeletion(true),
  createBypassCommand('edit', 'edit-wanted', explainNoEdit),
  createBypassCommand('undo', 'undo-wanted', explainNoUndo),
  createBypassCommand('delete', 'delete-wanted', explainNoDelete),
];
