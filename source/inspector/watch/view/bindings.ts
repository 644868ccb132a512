import { findChangedObject } from '../../../keyspace/watch/changed-object.js';
import { isFiltering } from '../../../keyspace/watch/filter.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { Subject } from '../../keymap/subject.js';
import { currentChange, currentRoutine, isPauseOverrun } from '../selection.js';
import type { WatchEvent, WatchState } from '../state.js';

const explainNoSelection = (state: WatchState): string | undefined =>
  currentChange(state) === undefined ? 'No change is selected.' : undefined;

const isOnRoutine = (state: WatchState): boolean => currentRoutine(state) !== undefined;

const hasUnfolded = ({ folded, routines, filter }: WatchState): boolean =>
  !isFiltering(filter) && (folded?.size ?? 0) < (routines?.past?.size ?? 0);

/** Returns the one step that escape takes back. Undefined if escape leaves the pane. */
function findStepBack(state: WatchState): { readonly hint?: string; readonly event: WatchEvent } | undefined {
  const { filter, pause } = state;
  const resume =
    pause !== undefined && !pause.isOpened ? ({ event: { type: 'log-followed' } } as const) : undefined;
  if (hasUnfolded(state) && filter.cleared === undefined) {
    return { hint: 'fold', event: { type: 'routines-folded' } };
  }
  if (filter.followed !== undefined) {
    return { event: { type: 'follow-toggled' } };
  }
  // The end of an overrun pause loses its entries, so it comes after the filters.
  if (resume !== undefined && !isPauseOverrun(state)) {
    return resume;
  }
  if (filter.cleared !== undefined) {
    return { hint: 'show cleared', event: { type: 'list-restored' } };
  }
  if (isFiltering({ ...filter, scope: undefined })) {
    return { event: { type: 'filter-cleared' } };
  }
  return resume ?? (filter.scope && { hint: 'back', event: { type: 'tail-wanted' } });
}

/** The selected change adds its own actions. */
export const watchBindings: readonly Binding<WatchState, WatchEvent>[] = [
  {
    keys: ['space'],
    action: 'watch.pause',
    description:
      'pause or resume; a pause keeps its entries, and counts the later changes that the log drops',
    hint: ({ pause }) => (pause === undefined ? 'pause' : 'follow'),
    run: () => [{ type: 'pause-toggled' }],
  },
  {
    keys: ['return', 'd'],
    action: 'watch.detail',
    description: 'show the details of the change: its diff, writer and time; unfold a routine',
    hint: (state) => (isOnRoutine(state) ? 'unfold' : 'detail'),
    disabled: (state) => (isOnRoutine(state) ? undefined : explainNoSelection(state)),
    run: (state) => [{ type: isOnRoutine(state) ? 'routine-unfolded' : 'detail-opened' }],
  },
  {
    keys: ['/'],
    action: 'watch.filter',
    description:
      'filter: word, !exclude, this|that, -l app=web, node:n1, kind:pods, ns:shop, type:delete, by:kubelet, re:^/a',
    hint: 'filter',
    run: () => [{ type: 'filter-begun' }],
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
    run: () => [{ type: 'noise-opened' }],
  },
  {
    keys: ['B'],
    action: 'watch.top',
    description: 'show what changes most, and which requests and clients load etcd',
    hint: 'busiest',
    run: () => [{ type: 'top-opened' }],
  },
  {
    keys: ['*'],
    action: 'watch.follow-key',
    isOnRow: true,
    description: 'show only this key, noise included, or all keys again',
    hint: ({ filter }) => (filter.followed === undefined ? 'only this' : 'all keys'),
    disabled: (state) => (state.filter.followed === undefined ? explainNoSelection(state) : undefined),
    run: () => [{ type: 'follow-toggled' }],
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
    run: () => [{ type: 'types-cycled' }],
  },
  {
    keys: ['escape'],
    action: 'watch.clear-filter',
    description:
      'go back one step: fold the routines, end the pause, show the cleared changes, or clear the filter',
    hint: (state) => findStepBack(state)?.hint,
    disabled: (state) => (findStepBack(state) === undefined ? 'Nothing is filtered.' : undefined),
    run: (state) => [findStepBack(state)?.event ?? []].flat(),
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
    pageSize: ({ rows }) => rows,
    overrides: {
      first: { action: 'watch.oldest', description: 'go to the oldest change that is kept' },
      last: {
        action: 'watch.follow',
        description: 'follow the newest change',
        run: () => [{ type: 'log-followed' }],
      },
    },
  }),
];

export function findWatchSubject(state: WatchState): Subject | undefined {
  const change = currentChange(state);
  const cursor = state.pause === undefined && state.dialog?.kind !== 'change' ? 'hidden' : undefined;
  return change && { cursor, change, key: change.key, root: findChangedObject(change)?.root };
}
