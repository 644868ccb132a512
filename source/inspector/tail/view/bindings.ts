import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { tableBindings } from '../../keymap/table-bindings.js';
import type { Intent } from '../../state/intent.js';
import { findScopes } from '../changes.js';
import { countWorkloadRows, findSelectedLine } from '../layout.js';
import type { TailEvent, TailState } from '../state.js';

const send = (...intents: readonly Intent[]): TailEvent => ({ type: 'intents-sent', intents });

export const setFilter = (text: string, isTyping: boolean): TailEvent => ({
  type: 'tail-filter-typed',
  text,
  isTyping,
});

const explainNoWorkload = (state: TailState): string | undefined =>
  findSelectedLine(state)?.workload === undefined ? 'Select a workload first.' : undefined;

const explainNothingToOpen = (state: TailState): string | undefined =>
  state.arrangement.opened !== undefined && findSelectedLine(state)?.objectKey === undefined
    ? 'Select one pod or a workload first.'
    : explainNoWorkload(state);

/** From all pods, Watch lists what it has listed before. */
function showInWatch(state: TailState, part: 'selected' | 'whole', ...more: readonly Intent[]): TailEvent {
  const scope = findScopes(state)[part];
  const isNarrow = scope.namespaces.length > 0 || scope.filter !== undefined;
  return send(
    { type: 'scope-changes', scope: isNarrow ? scope : undefined },
    { type: 'focus', pane: 'watch' },
    ...more,
  );
}

/** Returns the one step that escape takes back. Undefined if escape leaves the pane. */
function findStepBack(state: TailState): { readonly hint: string; readonly event: TailEvent } | undefined {
  const { filter = '', onlyUnhealthy, sort } = state.arrangement;
  if (state.shared.cleared !== undefined) {
    return { hint: 'show cleared', event: send({ type: 'list-restored' }) };
  }
  if (filter !== '' && filter !== state.outer?.filter) {
    return { hint: 'back', event: setFilter('', false) };
  }
  if (state.outer !== undefined) {
    return { hint: 'back', event: { type: 'workload-left' } };
  }
  if (sort !== undefined) {
    return { hint: 'by workload', event: { type: 'sort-cleared' } };
  }
  if (onlyUnhealthy === true) {
    return { hint: 'all pods', event: { type: 'unwell-toggled' } };
  }
  if (state.cursor.line !== undefined) {
    return { hint: 'all workloads', event: { type: 'cursor-released' } };
  }
  return state.isPaused ? { hint: 'follow', event: { type: 'tail-pause-toggled' } } : undefined;
}

/** The selected pod or workload adds its own actions. */
export const tailBindings: readonly Binding<TailState, TailEvent>[] = [
  {
    keys: ['return'],
    action: 'tail.open',
    description: 'show all pods of the workload; there, show the selected pod as YAML',
    hint: ({ arrangement }) => (arrangement.opened === undefined ? 'pods' : undefined),
    disabled: explainNothingToOpen,
    run: () => [{ type: 'tail-entered' }],
  },
  {
    keys: ['/'],
    action: 'tail.filter',
    description: 'filter the pods: word, !exclude, this|that, -l app=web, node:n1',
    hint: 'filter',
    run: ({ arrangement: { filter = '' } }) => [setFilter(filter, true)],
  },
  ...tableBindings<TailState>('tail', {
    noun: 'pods',
    unsorted: 'group the pods by workload again',
    isSorted: ({ arrangement }) => arrangement.sort !== undefined,
    hasAllNamespaces: ({ namespaces }) => namespaces.length === 0,
    explainNoNamespace: (state) => (state.namespaces.length === 0 ? explainNoWorkload(state) : undefined),
  }),
  {
    keys: ['w', 'p'],
    action: 'tail.watch',
    description: 'list each change of these pods in Watch',
    hint: 'changes',
    run: (state) => [showInWatch(state, 'whole')],
  },
  {
    keys: ['*'],
    action: 'tail.follow-key',
    isOnRow: true,
    description: 'list each change of the selected pod or workload in Watch',
    hint: 'only this',
    run: (state) => [showInWatch(state, 'selected')],
  },
  {
    keys: ['space'],
    action: 'tail.pause',
    description: 'pause or resume the pods and their changes',
    hint: ({ isPaused }) => (isPaused ? 'follow' : undefined),
    run: () => [{ type: 'tail-pause-toggled' }],
  },
  {
    keys: ['i'],
    action: 'tail.crash-logs',
    description: 'show or hide the last log line of each crashed pod on this host',
    hint: 'crash logs',
    run: () => [{ type: 'tail-log-lines-toggled' }],
  },
  {
    keys: ['m'],
    action: 'tail.marker',
    description: 'add a marker line below the newest change',
    hint: 'marker',
    run: () => [send({ type: 'marker-added' })],
  },
  {
    keys: ['C'],
    action: 'tail.clear',
    description: 'clear the changes: hide them, until esc shows them again',
    hint: 'clear',
    run: () => [send({ type: 'list-cleared' })],
  },
  {
    keys: ['B'],
    action: 'tail.top',
    description: 'show what changes most, and which requests and clients load etcd',
    // A row of that table can filter Watch, so Watch must be behind it.
    run: (state) => [showInWatch(state, 'whole', { type: 'top-opened' })],
  },
  {
    keys: ['ctrl+s'],
    action: 'tail.save',
    changes: 'this-host',
    target: 'none',
    description: 'save the changes in a new file in the working directory; :export takes a name',
    hint: 'save',
    run: () => [{ type: 'export-asked' }],
  },
  {
    keys: ['W'],
    action: 'tail.everything',
    description: 'watch every key, so that the changes of all pods are listed',
    hint: 'watch all',
    disabled: ({ shared }) => (shared.prefix === '' ? 'Every key is watched already.' : undefined),
    run: () => [send({ type: 'watch-widened' })],
  },
  {
    keys: ['escape'],
    action: 'tail.back',
    description: 'go back one step: from a filter, a workload, an order, a selection or a pause',
    hint: (state) => findStepBack(state)?.hint,
    disabled: (state) => (findStepBack(state) === undefined ? 'Nothing is filtered.' : undefined),
    run: (state) => [findStepBack(state)?.event ?? []].flat(),
  },
  ...listBindings<TailState, TailEvent>('tail', {
    move: (by) => ({ type: 'tail-moved', by }),
    pageSize: (state) => countWorkloadRows(state) - 1,
  }),
];
