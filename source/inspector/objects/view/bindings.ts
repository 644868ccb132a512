import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings, pagerKeys } from '../../keymap/list-bindings.js';
import { advise } from '../../keymap/refusal.js';
import { tableBindings } from '../../keymap/table-bindings.js';
import { hasPods, type RowFilter } from '../query.js';
import { nextColumnsSkipped, pageRows } from '../reduce.js';
import { type ObjectsEvent, type ObjectsState, selectedRow } from '../state.js';

type ObjectsBinding = Binding<ObjectsState, ObjectsEvent>;

const explainNoObject = (state: ObjectsState): string | undefined =>
  selectedRow(state) === undefined ? 'No object is selected.' : undefined;

const isAboutPods = ({ open }: ObjectsState): boolean => open?.query.kind.plural === 'pods';

const hasListedPods = ({ open }: ObjectsState): boolean => open !== undefined && hasPods(open.query.kind);

const explainNoNamespaces = ({ open }: ObjectsState): string | undefined =>
  open?.query.kind.isNamespaced === true ? undefined : 'This kind has no namespaces.';

const explainAllRead = ({ open }: ObjectsState): ShortcutRefusal | undefined => {
  switch (open?.reading.kind) {
    case 'paused':
      return undefined;
    case 'reading':
      return 'Objects are being read.';
    case 'failed':
      return ['Reading failed.', advise('r', 'to try again')];
    default:
      return 'All objects are read.';
  }
};

const explainNoSearch = (state: ObjectsState): ShortcutRefusal | undefined =>
  explainAllRead(state) ??
  (state.open !== undefined && isArranged(state.open.arrangement)
    ? undefined
    : [advise('P', 'or / first, to say what to search for')]);

const explainAllColumns = (state: ObjectsState): string | undefined =>
  state.open === undefined || (state.open.columnsSkipped === 0 && nextColumnsSkipped(state, state.open) === 0)
    ? 'All columns are shown.'
    : undefined;

const explainNoTable = ({ open }: ObjectsState): string | undefined =>
  open === undefined ? 'No table is open.' : undefined;

const explainNoFilter = ({ open, trail }: ObjectsState): string | undefined =>
  open !== undefined && (isArranged(open.arrangement) || trail.length > 0)
    ? undefined
    : 'No filter is set, and this is the first table.';

const isArranged = ({ filter, onlyUnhealthy }: RowFilter): boolean => filter !== '' || onlyUnhealthy;

export const setFilter = (text: string, isTyping: boolean): ObjectsEvent => ({
  type: 'object-filter-typed',
  text,
  isTyping,
});

function leaveFilterOrTable({ open }: ObjectsState): ObjectsEvent {
  if (open === undefined || open.query.search !== undefined || !isArranged(open.arrangement)) {
    return { type: 'table-left' };
  }
  return open.arrangement.filter === '' ? { type: 'unwell-toggled' } : setFilter('', false);
}

export const objectsBindings: readonly ObjectsBinding[] = [
  {
    keys: ['return'],
    action: 'objects.open',
    description:
      'show the pods of a workload, service, node, claim or namespace, or show any other object as YAML',
    hint: (state) => (hasListedPods(state) ? 'pods' : 'YAML'),
    disabled: explainNoObject,
    run: (state) => [
      hasListedPods(state) ? { type: 'related-wanted', relation: 'pods' } : { type: 'object-entered' },
    ],
  },
  {
    keys: ['left'],
    action: 'objects.back',
    description: 'go back to the previous table, or to Keys',
    run: () => [{ type: 'table-left' }],
  },
  {
    keys: ['/'],
    action: 'objects.filter',
    description: 'filter the rows: word, !exclude, this|that, or a label selector such as -l app=web',
    hint: 'filter',
    run: ({ open }) => [setFilter(open?.arrangement.filter ?? '', true)],
  },
  ...tableBindings<ObjectsState>('objects', {
    noun: 'objects',
    unsorted: 'sort by name again',
    isSorted: ({ open }) => open?.arrangement.sort !== undefined,
    hasAllNamespaces: ({ open }) => !open?.query.namespaces.length,
    explainNoNamespace: explainNoNamespaces,
  }),
  {
    keys: ['right'],
    action: 'objects.pods',
    description:
      'show the pods of a workload, service, node, claim or namespace, the logs of a pod, or the objects that any other object owns',
    disabled: explainNoObject,
    run: (state) => [
      isAboutPods(state)
        ? { type: 'pod-logs-wanted', key: selectedRow(state)?.key ?? '' }
        : { type: 'related-wanted', relation: hasListedPods(state) ? 'pods' : 'owned' },
    ],
  },
  {
    keys: ['o'],
    action: 'objects.owner',
    isOnRow: true,
    description: 'go to the owner',
    hint: 'owner',
    disabled: explainNoObject,
    run: () => [{ type: 'related-wanted', relation: 'owner' }],
  },
  {
    keys: ['O'],
    action: 'objects.owned',
    isOnRow: true,
    description: 'show what the object owns, such as the replica sets of a deployment',
    disabled: (state) =>
      isAboutPods(state) ? ['A pod owns no objects.', advise('o', 'for its owner')] : explainNoObject(state),
    run: () => [{ type: 'related-wanted', relation: 'owned' }],
  },
  {
    keys: ['u'],
    action: 'objects.undelete',
    changes: 'cluster',
    target: 'deleted',
    description: 'undelete objects of this table; in the past, restore the selected object',
    disabled: explainNoTable,
    run: () => [{ type: 'restore-wanted' }],
  },
  {
    keys: ['ctrl+w'],
    action: 'objects.columns',
    description: 'show the columns that did not fit, like kubectl get -o wide',
    hint: 'columns',
    disabled: explainAllColumns,
    run: () => [{ type: 'columns-shifted' }],
  },
  {
    keys: ['m'],
    action: 'objects.more',
    description: 'read more objects of a large kind; the lower border shows how many and how large',
    disabled: explainAllRead,
    run: () => [{ type: 'more-wanted' }],
  },
  {
    keys: ['A'],
    action: 'objects.search-rest',
    description: 'apply the filter to all objects of a large kind; the lower border shows the cost',
    disabled: explainNoSearch,
    run: () => [{ type: 'rest-wanted' }],
  },
  {
    keys: ['r'],
    action: 'objects.reload',
    description: 'read the objects again',
    run: () => [{ type: 'objects-reloaded' }],
  },
  {
    keys: ['escape'],
    action: 'objects.leave',
    description: 'clear the filter, or go back to the previous table',
    disabled: explainNoFilter,
    run: (state) => [leaveFilterOrTable(state)],
  },
  ...listBindings<ObjectsState, ObjectsEvent>('objects', {
    move: (by) => ({ type: 'row-moved', by }),
    pageSize: ({ rows, open }) => pageRows(rows, open?.table) + 1,
    overrides: { 'page-down': { keys: pagerKeys } },
  }),
];
