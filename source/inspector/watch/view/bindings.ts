import { findChangedObject } from '../../../keyspace/watch/changed-object.js';
import { isFiltering } from '../../../keyspace/watch/filter.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { advise } from '../../keymap/refusal.js';
import type { Subject } from '../../keymap/subject.js';
import { currentChange, currentRoutine } from '../selection.js';
import type { WatchEvent, WatchState } from '../state.js';
import { countWorkloadRows, isTailNarrowed, placeCursor, selectedPodKey, selectedTailLine } from '../tail.js';

const explainNoList = ({ tail }: WatchState): ShortcutRefusal | undefined =>
  tail.isShown
    ? ['This shortcut works in the list of changes.', advise('w', 'to show that list')]
    : undefined;

function explainNoSelection(state: WatchState): string | undefined {
  if (state.tail.isShown) {
    return selectedTailLine(state.tail, state)?.workload === undefined
      ? 'Select a workload first.'
      : undefined;
  }
  return currentChange(state) === undefined ? 'No change is selected.' : undefined;
}

const isOnRoutine = (state: WatchState): boolean =>
  !state.tail.isShown && currentRoutine(state) !== undefined;

const hasUnfolded = ({ tail, folded, routines, filter }: WatchState): boolean =>
  !tail.isShown && !isFiltering(filter) && (folded?.size ?? 0) < (routines?.past?.size ?? 0);

function explainNoDetail(state: WatchState): string | undefined {
  const { tail } = state;
  if (isOnRoutine(state)) {
    return undefined;
  }
  return tail.isShown && tail.opened !== undefined && selectedTailLine(tail, state)?.objectKey === undefined
    ? 'Select one pod or a workload first.'
    : explainNoSelection(state);
}

/** True for a row of the tail whose object is a pod, which `d` describes. */
function isOnPod(state: WatchState): boolean {
  const { key, podKey } = findWatchSubject(state) ?? {};
  return podKey !== undefined && podKey === key;
}

function openDetail(state: WatchState): readonly WatchEvent[] {
  if (state.tail.isShown) {
    return [{ type: 'tail-entered' }];
  }
  return [{ type: isOnRoutine(state) ? 'routine-unfolded' : 'detail-opened' }];
}

/** The shortcuts of the list of changes and of the pod tail. The selected pod or change adds its own actions. */
export const watchBindings: readonly Binding<WatchState, WatchEvent>[] = [
  {
    keys: ['p', 'w'],
    action: 'watch.workloads',
    needs: 'registry',
    description: 'show the pods of Kubernetes by workload, or the list of changes again',
    hint: ({ tail, hasKubernetes }) => (tail.isShown ? 'changes' : hasKubernetes ? 'tail pods' : undefined),
    run: () => [{ type: 'tail-toggled' }],
  },
  {
    keys: ['i'],
    action: 'watch.crash-logs',
    needs: 'registry',
    description: 'in the pod tail, show or hide the last log line of each crashed pod on this host',
    hint: 'crash logs',
    disabled: ({ tail }) =>
      tail.isShown ? undefined : ['This shortcut works in the pod tail.', advise('p', 'to show it')],
    run: () => [{ type: 'tail-log-lines-toggled' }],
  },
  {
    keys: ['space'],
    action: 'watch.pause',
    description:
      'pause or resume; a pause keeps its entries, and counts the later changes that the log drops',
    hint: ({ tail, pause }) => {
      if (tail.isShown) {
        return tail.isPaused ? 'follow' : undefined;
      }
      return pause === undefined ? 'pause' : 'follow';
    },
    run: ({ tail }) => [{ type: tail.isShown ? 'tail-pause-toggled' : 'pause-toggled' }],
  },
  {
    keys: ['return'],
    action: 'watch.detail',
    description:
      'show the details of the change: its diff, writer and time; unfold a routine; in the pod tail, show all pods of the workload',
    hint: (state) => {
      if (state.tail.isShown) {
        return state.tail.opened === undefined ? 'pods' : undefined;
      }
      return isOnRoutine(state) ? 'unfold' : 'detail';
    },
    disabled: explainNoDetail,
    run: openDetail,
  },
  {
    keys: ['d'],
    action: 'watch.details',
    isOnRow: true,
    description: 'show the details of a change, or the pods of a workload',
    isOffered: (state) => !isOnPod(state),
    disabled: explainNoDetail,
    run: openDetail,
  },
  {
    keys: ['/'],
    action: 'watch.filter',
    description:
      'filter: word, !exclude, this|that, -l app=web, node:n1; the list of changes also takes kind:pods, ns:shop, type:delete, by:kubelet and re:^/a',
    hint: 'filter',
    run: ({ tail }) => [
      tail.isShown
        ? { type: 'tail-filter-typed', text: tail.filter, isTyping: true }
        : { type: 'filter-begun' },
    ],
  },
  {
    keys: ['m'],
    action: 'watch.marker',
    description: 'add a marker line below the newest change',
    hint: 'marker',
    run: () => [{ type: 'marker-added' }],
  },
  {
    keys: ['C'],
    action: 'watch.clear',
    description: 'clear the list: hide the changes so far, until esc shows them again',
    hint: 'clear',
    run: () => [{ type: 'list-cleared' }],
  },
  {
    keys: ['Q'],
    action: 'watch.noise',
    description: 'choose which routine changes, such as lease renewals, are counted and not listed',
    hint: 'noise',
    disabled: explainNoList,
    run: () => [{ type: 'noise-opened' }],
  },
  {
    keys: ['B'],
    action: 'watch.top',
    description: 'show what changes most, and which requests and clients load etcd',
    hint: ({ tail }) => (tail.isShown ? undefined : 'busiest'),
    // A row of the table can filter the list, so the list must be behind it.
    run: ({ tail }) => [...(tail.isShown ? [{ type: 'tail-toggled' } as const] : []), { type: 'top-opened' }],
  },
  {
    keys: ['*'],
    action: 'watch.follow-key',
    isOnRow: true,
    description:
      'show only this key, noise included, or all keys again; in the pod tail, list the changes of the selection',
    hint: ({ tail, filter }) => (tail.isShown || filter.followed === undefined ? 'only this' : 'all keys'),
    disabled: (state) =>
      state.tail.isShown || state.filter.followed !== undefined ? undefined : explainNoSelection(state),
    run: ({ tail }) => [
      tail.isShown ? { type: 'tail-toggled', isNarrowed: true } : { type: 'follow-toggled' },
    ],
  },
  {
    keys: ['ctrl+s'],
    action: 'watch.save',
    changes: 'this-host',
    target: 'none',
    description: 'save the changes in a new file in the working directory; :export takes a name',
    hint: 'save',
    run: () => [{ type: 'export-asked' }],
  },
  {
    keys: ['F'],
    action: 'watch.types',
    description: 'show puts only, deletions only, or both',
    disabled: explainNoList,
    run: () => [{ type: 'types-cycled' }],
  },
  {
    keys: ['escape'],
    action: 'watch.clear-filter',
    description:
      'show the cleared changes, clear the filter, or fold the routines again; in the pod tail, show the changes of all workloads again',
    hint: (state) => {
      const { tail, filter } = state;
      if (filter.cleared) {
        return 'show cleared';
      }
      if (tail.isShown) {
        return tail.opened === undefined && tail.filter === '' ? 'all workloads' : 'back';
      }
      return hasUnfolded(state) ? 'fold' : filter.scope && 'back';
    },
    disabled: (state) => {
      const { tail, filter } = state;
      const isNarrowed = tail.isShown ? isTailNarrowed(tail) : isFiltering(filter);
      return isNarrowed || filter.cleared || hasUnfolded(state) ? undefined : 'Nothing is filtered.';
    },
    run: (state) => {
      const { tail, filter } = state;
      if (filter.cleared) {
        return [{ type: 'list-restored' }];
      }
      if (tail.isShown) {
        return [{ type: 'tail-left' }];
      }
      if (hasUnfolded(state)) {
        return [{ type: 'routines-folded' }];
      }
      return [{ type: isFiltering({ ...filter, scope: undefined }) ? 'filter-cleared' : 'tail-toggled' }];
    },
  },
  {
    keys: ['W'],
    action: 'watch.everything',
    description: 'watch every key',
    disabled: ({ prefix, filter }) =>
      prefix === '' && filter.scope === undefined ? 'Every key is watched already.' : undefined,
    hint: 'watch all',
    run: () => [{ type: 'watch-widened' }],
  },
  ...listBindings<WatchState, WatchEvent>('watch', {
    move: (by) => ({ type: 'log-moved', by }),
    pageSize: (state) => (state.tail.isShown ? countWorkloadRows(state.tail, state) - 1 : state.rows),
    overrides: {
      first: { action: 'watch.oldest', description: 'go to the oldest change that is kept' },
      last: {
        action: 'watch.follow',
        description: 'follow the newest change',
        run: ({ tail }) => [
          tail.isShown ? { type: 'tail-moved', by: Number.POSITIVE_INFINITY } : { type: 'log-followed' },
        ],
      },
    },
  }),
];

export function findWatchSubject(state: WatchState): Subject | undefined {
  if (state.tail.isShown) {
    const podKey = selectedPodKey(state.tail, state);
    const key = selectedTailLine(state.tail, state)?.objectKey ?? podKey;
    const { line, gone } = placeCursor(state.tail, state);
    const absence = (gone ?? line?.goneKey) === undefined ? undefined : 'gone';
    const cursor = line === undefined ? 'following' : absence;
    // Each key of the tail ends with a kind, a namespace and a name.
    return { cursor, key, podKey, root: key?.replace(/[^/]+\/[^/]+\/[^/]+$/u, '') };
  }
  const change = currentChange(state);
  const cursor = state.pause === undefined && state.dialog?.kind !== 'change' ? 'hidden' : undefined;
  return change && { cursor, change, key: change.key, root: findChangedObject(change)?.root };
}
