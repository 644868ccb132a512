import { isFiltering } from '../../../keyspace/watch/filter.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { currentChange } from '../selection.js';
import type { WatchEvent, WatchState } from '../state.js';
import { addTailMeaning, explainNoTail } from './tail-bindings.js';

type WatchBinding = Binding<WatchState, WatchEvent>;

const explainNoChange = (state: WatchState): string | undefined =>
  currentChange(state) === undefined ? 'No change is selected.' : undefined;

const logBindings: readonly WatchBinding[] = [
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
    description:
      'show the details of the change: its diff, writer and time; in the pod tail, show all pods of the workload',
    hint: 'detail',
    disabled: explainNoChange,
    run: () => [{ type: 'detail-opened' }],
  },
  {
    keys: ['/'],
    action: 'watch.filter',
    description:
      'filter: word, !exclude, this|that, -l app=web; the list of changes also takes kind:pods, ns:shop, type:delete, by:kubelet and re:^/a',
    hint: 'filter',
    run: () => [{ type: 'filter-begun' }],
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
    description: 'show only this key, noise included, or all keys again',
    hint: ({ filter }) => (filter.followed === undefined ? 'only this' : 'all keys'),
    disabled: (state) => (state.filter.followed === undefined ? explainNoChange(state) : undefined),
    run: () => [{ type: 'follow-toggled' }],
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
    description: 'clear the filter',
    disabled: ({ filter }) => (isFiltering(filter) ? undefined : 'Nothing is filtered.'),
    run: () => [{ type: 'filter-cleared' }],
  },
  {
    keys: ['W'],
    action: 'watch.everything',
    description: 'watch every key',
    disabled: ({ prefix }) => (prefix === '' ? 'Every key is watched already.' : undefined),
    hint: 'watch all',
    run: () => [{ type: 'watch-prefix', prefix: new Uint8Array() }],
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

export const watchBindings: readonly WatchBinding[] = [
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
    hint: ({ tail }) => (tail.isShown ? 'crash logs' : undefined),
    disabled: explainNoTail,
    run: () => [{ type: 'tail-log-lines-toggled' }],
  },
  ...logBindings.map(addTailMeaning),
];
