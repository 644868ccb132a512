import { offeredSeparators } from '../../../keyspace/tree/separator.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { advise } from '../../keymap/refusal.js';
import { cursorRefusals } from '../../keymap/subject.js';
import { explainNoPlan } from '../../state/session.js';
import { cursorRow } from '../cursor.js';
import type { KeysEvent, KeysState } from '../reduce.js';
import { isBySize, sortOrders } from '../sort.js';
import { marksBindings } from './marks.js';

type KeysBinding = Binding<KeysState, KeysEvent>;

const explainNoDirectory = (state: KeysState): string | undefined => {
  const row = cursorRow(state);
  return row?.kind === 'child' && row.child.directory !== undefined ? undefined : 'Select a directory first.';
};

/** A search has rows of its own, and ⏎ on the row of a failed read tries again. */
function explainNoRow(state: KeysState): string | undefined {
  const row = cursorRow(state);
  const hasRow = state.search !== undefined || row?.kind === 'child' || row?.parent.reading.kind === 'failed';
  const reason = state.gone === undefined ? 'Select a key or a directory first.' : cursorRefusals.gone;
  return hasRow ? undefined : reason;
}

const explainNotBusy = ({ search, toEnd }: KeysState): string | undefined =>
  search === undefined && toEnd === undefined
    ? 'No search is open, and no directory is being read to its end.'
    : undefined;

const clearsMarks = (state: KeysState): boolean =>
  state.marks.length > 0 && explainNotBusy(state) !== undefined;

/** The next item. After the last one, and for an unknown item, it is the first. */
const nextOf = <Item extends string>(items: readonly [Item, ...Item[]], item: Item): Item =>
  items[items.indexOf(item) + 1] ?? items[0];

const explainNoSearchText = ({ search }: KeysState): ShortcutRefusal | undefined =>
  search === undefined || (search.text === '' && search.wide === undefined)
    ? [advise('/', 'and type a part of a key first')]
    : undefined;

const explainNoTree = ({ search }: KeysState): string | undefined =>
  search && 'Go to a match with ⏎ first, or close the search.';

const explainNoneOpen = ({ tree }: KeysState): string | undefined =>
  [...tree.directories.values()].some(({ path, isOpen }) => isOpen && path !== '')
    ? undefined
    : 'No directory is open.';

function createChangeBinding(key: string, action: 'new' | 'import', description: string): KeysBinding {
  return {
    keys: [key],
    action: `keys.${action}`,
    changes: 'cluster',
    target: 'none',
    description,
    disabled: (state) =>
      explainNoTree(state) ?? explainNoPlan({ isFile: state.isFile, isPast: state.moment !== undefined }),
    run: () => [{ type: 'change-wanted', action }],
  };
}

export const keysBindings: readonly KeysBinding[] = [
  {
    keys: ['return'],
    action: 'keys.enter',
    description: 'open the directory or the value; a Kubernetes kind opens as a table',
    hint: 'open',
    disabled: explainNoRow,
    run: () => [{ type: 'row-entered' }],
  },
  {
    keys: ['right', 'l'],
    action: 'keys.expand',
    description: 'open a directory, or go into it',
    run: () => [{ type: 'row-opened' }],
  },
  {
    keys: ['left', 'h'],
    action: 'keys.collapse',
    description: 'close a directory, or go to its parent',
    run: () => [{ type: 'row-closed' }],
  },
  {
    keys: ['_'],
    action: 'keys.collapse-all',
    description: 'close all directories',
    disabled: (state) => explainNoTree(state) ?? explainNoneOpen(state),
    run: () => [{ type: 'all-closed' }],
  },
  {
    keys: ['/'],
    action: 'keys.search',
    description: 'search key names: word, !exclude, this|that',
    hint: 'filter',
    run: () => [{ type: 'search-begun' }],
  },
  {
    keys: ['V'],
    action: 'keys.search-switch',
    name: 'search-values',
    description: 'find keys by their values, or by their names again; tab while you type',
    hint: ({ search }) => search && (search.isInValues ? 'names' : 'values'),
    run: () => [{ type: 'search-switched' }],
  },
  {
    keys: ['m'],
    action: 'keys.search-all',
    description: 'search below this directory; asks first if that is expensive',
    hint: 'search below',
    disabled: explainNoSearchText,
    run: () => [{ type: 'search-widened', isEverywhere: false }],
  },
  {
    keys: ['A'],
    action: 'keys.search-everywhere',
    description: 'search all keys; ctrl+a while you type; asks first if that is expensive',
    hint: 'search all',
    disabled: explainNoSearchText,
    run: () => [{ type: 'search-widened', isEverywhere: true }],
  },
  {
    keys: ['escape'],
    action: 'keys.leave-search',
    description: 'stop a running search or read, close the search, or clear the marks',
    hint: (state) => (clearsMarks(state) ? 'clear' : 'back'),
    disabled: (state) => (clearsMarks(state) ? undefined : explainNotBusy(state)),
    run: (state) =>
      clearsMarks(state)
        ? [{ type: 'marks-cleared' }]
        : [{ type: state.search === undefined ? 'end-given-up' : 'search-left' }],
  },
  ...marksBindings,
  {
    keys: ['w'],
    action: 'keys.watch',
    isOnRow: true,
    description: 'watch this directory',
    hint: 'watch here',
    run: () => [{ type: 'watch-wanted' }],
  },
  {
    keys: ['#'],
    action: 'keys.count',
    isOnRow: true,
    description: 'count the keys in the directory; the server visits every key to count them',
    disabled: (state) => explainNoTree(state) ?? explainNoDirectory(state),
    run: () => [{ type: 'count-wanted' }],
  },
  {
    ...createChangeBinding('N', 'new', 'create a key in this directory, optionally with a TTL'),
    hint: 'new',
  },
  createChangeBinding('I', 'import', 'import keys from a file; shows the changes first'),
  {
    keys: ['u'],
    action: 'keys.undelete',
    changes: 'cluster',
    target: 'deleted',
    description: 'undelete keys of this directory; in the past, restore the selected key',
    run: () => [{ type: 'restore-wanted' }],
  },
  {
    keys: ['r'],
    action: 'keys.reload',
    description: 'read the open directories again',
    hint: 'reload',
    run: () => [{ type: 'reload-wanted' }],
  },
  {
    keys: ['s'],
    action: 'keys.sort',
    description: 'sort the loaded keys by name, revision, version or lease',
    run: ({ tree: { sortedBy } }) => [
      { type: 'sort-chosen', by: isBySize(sortedBy) ? 'name' : nextOf(sortOrders, sortedBy) },
    ],
  },
  {
    keys: ['Z'],
    action: 'keys.sort-by-size',
    description: 'sort this directory by size; shows the cost of reading its values first',
    disabled: explainNoTree,
    run: () => [{ type: 'sizes-wanted' }],
  },
  {
    keys: ['|'],
    action: 'keys.separator',
    description: 'split keys at another separator: / : . or none',
    run: ({ tree }) => [{ type: 'separator-chosen', separator: nextOf(offeredSeparators, tree.separator) }],
  },
  ...listBindings<KeysState, KeysEvent>('keys', {
    move: (by) => ({ type: 'cursor-moved', by }),
    pageSize: ({ rows }) => rows,
    overrides: {
      last: {
        description: 'go to the end of this directory; reads all its keys',
        run: () => [{ type: 'end-wanted' }],
      },
    },
  }),
];
