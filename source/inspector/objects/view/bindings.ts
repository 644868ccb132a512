// Key bindings of the Objects pane, as data. Footer, help and docs come from them.

import type { Binding } from '../../keymap/binding.js';
import { listBindings, pagerKeys } from '../../keymap/list-bindings.js';
import { hasPods } from '../query.js';
import { nextColumnsSkipped } from '../reduce.js';
import { type ObjectsEvent, type ObjectsState, selectedRow } from '../state.js';

type ObjectsBinding = Binding<ObjectsState, ObjectsEvent>;

const explainNoObject = (state: ObjectsState): string | undefined =>
  selectedRow(state) === undefined ? 'No object is selected.' : undefined;

const isAboutPods = ({ open }: ObjectsState): boolean => open?.query.kind.plural === 'pods';

const hasListedPods = ({ open }: ObjectsState): boolean => open !== undefined && hasPods(open.query.kind);

const explainNothingBelow = (state: ObjectsState): string | undefined =>
  isAboutPods(state)
    ? 'A pod owns nothing: ⏎ shows it as YAML, o goes to its owner.'
    : explainNoObject(state);

const explainNoNamespaces = ({ open }: ObjectsState): string | undefined =>
  open?.query.kind.isNamespaced === true ? undefined : 'Objects of this kind are in no namespace.';

const explainAllRead = ({ open }: ObjectsState): string | undefined => {
  switch (open?.reading.kind) {
    case 'paused':
      return undefined;
    case 'reading':
      return 'Objects are being read.';
    case 'failed':
      return 'Reading failed. Press r to try again.';
    default:
      return 'All objects are read.';
  }
};

const explainNoSearch = (state: ObjectsState): string | undefined =>
  explainAllRead(state) ??
  (state.open !== undefined && isArranged(state.open.arrangement)
    ? undefined
    : 'Press p or / first, to say what to search for.');

const explainAllColumns = (state: ObjectsState): string | undefined =>
  state.open === undefined || (state.open.columnsSkipped === 0 && nextColumnsSkipped(state, state.open) === 0)
    ? 'All columns are shown.'
    : undefined;

const explainNoTable = ({ open }: ObjectsState): string | undefined =>
  open === undefined ? 'No table is open.' : undefined;

const explainNoSort = ({ open }: ObjectsState): string | undefined =>
  open?.arrangement.sort === undefined ? 'Press s first, to sort by a column.' : undefined;

const explainNoFilter = ({ open, trail }: ObjectsState): string | undefined =>
  open !== undefined && (isArranged(open.arrangement) || trail.length > 0)
    ? undefined
    : 'No filter is set, and this is the first table.';

const isArranged = ({
  filter,
  onlyUnhealthy,
}: {
  readonly filter: string;
  readonly onlyUnhealthy: boolean;
}): boolean => filter !== '' || onlyUnhealthy;

export const objectsBindings: readonly ObjectsBinding[] = [
  {
    keys: ['return'],
    action: 'objects.open',
    description: 'show the pods of a workload, service, node, claim or namespace, or else the object as YAML',
    hint: (state) => (hasListedPods(state) ? 'pods' : 'YAML'),
    disabled: explainNoObject,
    run: (state) => [
      hasListedPods(state) ? { type: 'related-wanted', relation: 'pods' } : { type: 'object-entered' },
    ],
  },
  {
    keys: ['v'],
    action: 'objects.value',
    description: 'show the object as YAML',
    hint: (state) => (hasListedPods(state) ? 'YAML' : undefined),
    disabled: explainNoObject,
    run: () => [{ type: 'object-entered' }],
  },
  {
    keys: ['right', 'l'],
    action: 'objects.pods',
    description:
      'show the pods of a workload, service, node, claim or namespace, or else what the object owns',
    hint: (state) => (hasListedPods(state) ? undefined : 'owned'),
    disabled: explainNothingBelow,
    run: (state) => [{ type: 'related-wanted', relation: hasListedPods(state) ? 'pods' : 'owned' }],
  },
  {
    keys: ['left', 'h'],
    action: 'objects.back',
    description: 'go back to the table before, or to the tree of keys',
    hint: 'back',
    run: () => [{ type: 'table-left' }],
  },
  {
    keys: ['/'],
    action: 'objects.filter',
    description: 'show only rows with these words; a - before a word excludes it',
    hint: 'filter',
    run: () => [{ type: 'object-filter-begun' }],
  },
  {
    keys: ['p'],
    action: 'objects.problems',
    description: 'show only what is unhealthy, or everything again',
    hint: 'problems',
    run: () => [{ type: 'unwell-toggled' }],
  },
  {
    keys: ['d'],
    action: 'objects.describe',
    description: 'describe the object, with its events',
    hint: 'describe',
    disabled: explainNoObject,
    run: () => [{ type: 'description-wanted' }],
  },
  {
    keys: ['o'],
    action: 'objects.owner',
    description: 'go to the owner',
    hint: 'owner',
    disabled: explainNoObject,
    run: () => [{ type: 'related-wanted', relation: 'owner' }],
  },
  {
    keys: ['O'],
    action: 'objects.owned',
    description: 'show what the object owns, such as the replica sets of a deployment',
    disabled: explainNothingBelow,
    run: () => [{ type: 'related-wanted', relation: 'owned' }],
  },
  {
    keys: ['w'],
    action: 'objects.watch',
    description: 'watch the changes of the object',
    hint: 'watch',
    disabled: explainNoObject,
    run: () => [{ type: 'object-watched' }],
  },
  {
    keys: ['u'],
    action: 'objects.undelete',
    changes: 'cluster',
    description: 'bring back what was deleted from this table, or an object that only the past has',
    disabled: explainNoTable,
    run: () => [{ type: 'restore-wanted' }],
  },
  {
    keys: ['n'],
    action: 'objects.namespace',
    description: 'show only the namespace of the selected object, or all namespaces again',
    hint: 'namespace',
    disabled: explainNoNamespaces,
    run: () => [{ type: 'namespace-toggled' }],
  },
  {
    keys: ['s'],
    action: 'objects.sort',
    description: 'sort by the next column; after the last one by name again',
    hint: 'sort',
    run: () => [{ type: 'column-sorted', by: 1 }],
  },
  {
    keys: ['S'],
    action: 'objects.reverse',
    description: 'reverse the order',
    disabled: explainNoSort,
    run: () => [{ type: 'sort-reversed' }],
  },
  {
    keys: ['x'],
    action: 'objects.columns',
    description: 'show the columns that there was no room for, as with kubectl get -o wide',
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
    keys: ['M'],
    action: 'objects.search-rest',
    description:
      'search all objects of a large kind for what the filter shows; the lower border shows the cost',
    disabled: explainNoSearch,
    run: () => [{ type: 'rest-wanted' }],
  },
  {
    keys: ['T'],
    action: 'objects.tree',
    description: 'go to the key in the tree',
    disabled: explainNoObject,
    run: () => [{ type: 'object-revealed' }],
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
    description: 'show all rows again; then go back to the table before',
    disabled: explainNoFilter,
    run: ({ open }) => [
      open !== undefined && open.query.search === undefined && isArranged(open.arrangement)
        ? { type: 'object-filter-left' }
        : { type: 'table-left' },
    ],
  },
  ...listBindings<ObjectsState, ObjectsEvent>('objects', {
    move: (by) => ({ type: 'row-moved', by }),
    pageSize: ({ rows }) => rows,
    overrides: { 'page-down': { keys: pagerKeys } },
  }),
];
