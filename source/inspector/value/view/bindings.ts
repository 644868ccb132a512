import { listFormats } from '../../../keyspace/values/document.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings, pagerKeys } from '../../keymap/list-bindings.js';
import { advise } from '../../keymap/refusal.js';
import { explainNoDelete, explainNoEdit, explainNoUndelete, explainNoUndo } from '../edit.js';
import { explainNoKubectl } from '../kubectl.js';
import { findLostKey } from '../lost-key.js';
import { explainNoOwner } from '../owners.js';
import { explainNoFold, explainNoLine } from '../reduce-folds.js';
import { explainNoSave } from '../save.js';
import { explainNoHits, explainNoSearch } from '../search.js';
import {
  isDiff,
  isEmpty,
  isListing,
  isMasked,
  shownContent,
  shownDocument,
  type ValueEvent,
  type ValueState,
} from '../state.js';
import { hidesCredential } from './preview.js';

type ValueBinding = Binding<ValueState, ValueEvent>;

const masked = ['The value is masked.', advise('x', 'to show it')];

function explainNoLines(state: ValueState): ShortcutRefusal | undefined {
  if (isMasked(state)) {
    return masked;
  }
  return shownDocument(state)?.kind === 'text' ? undefined : 'There are no lines to wrap.';
}

const listed = ['This is the list of changes.', advise('return', 'to open one')];

function explainOneFormat(state: ValueState): ShortcutRefusal | undefined {
  const content = shownContent(state);
  if (isListing(state)) {
    return listed;
  }
  if (isMasked(state)) {
    return masked;
  }
  if (isEmpty(state)) {
    return 'The value is empty.';
  }
  if (isDiff(state)) {
    return ['A diff has only one format.', advise('d', 'to show the value')];
  }
  return content.kind === 'present' && listFormats(content.nature).length > 1
    ? undefined
    : 'The value has no other format.';
}

function explainNoSecret(state: ValueState): ShortcutRefusal | undefined {
  const content = shownContent(state);
  if (isListing(state)) {
    return listed;
  }
  const canMask = content.kind === 'present' && (content.nature.isSecret || state.view.isUnmasked);
  return canMask || hidesCredential(state) ? undefined : 'The value is not masked.';
}

/** True after the shown key was deleted. The plan promised that `u` restores it. */
const undoesDeletion = ({ key, edit }: ValueState): boolean =>
  key === undefined && edit.deletion !== undefined;

const explainNoKey = (key: ValueState['key']): string | undefined =>
  key === undefined ? 'No key is selected.' : undefined;

const explainNoPast = ({ past }: ValueState): ShortcutRefusal | undefined =>
  past === undefined ? ['This is the current value.', advise('h', 'for its history')] : undefined;

function explainNoOlder(state: ValueState): ShortcutRefusal | undefined {
  const { key, past } = state;
  if (past?.list !== undefined) {
    return isListing(state) ? listed : undefined;
  }
  return past !== undefined && past.at >= past.steps.length - 1
    ? 'No older revision is known.'
    : explainNoKey(key);
}

function explainNoNewer(state: ValueState): ShortcutRefusal | undefined {
  if (state.past?.list !== undefined) {
    return isListing(state) ? listed : [advise('h', 'to choose another revision from the list')];
  }
  return state.past?.at === 0
    ? ['This is the newest revision that was read.', advise('escape', 'for the current value')]
    : explainNoPast(state);
}

const nameOtherView = (state: ValueState): string => (isDiff(state) ? 'value' : 'diff');

function findWayOut(state: ValueState) {
  if (state.search !== undefined) {
    return { hint: 'end search', type: 'search-left' } as const;
  }
  return hasListBehind(state)
    ? ({ hint: 'list', type: 'history-listed' } as const)
    : ({ hint: 'now', type: 'history-closed' } as const);
}

function goBack({ past }: ValueState): ValueEvent {
  if (past === undefined) {
    return { type: 'history-opened', compare: 'none' };
  }
  return past.list === undefined ? { type: 'history-moved', by: 1 } : { type: 'history-listed' };
}

const hasListBehind = ({ past }: ValueState): boolean => past?.list?.isShown === false;

const historyBindings: readonly ValueBinding[] = [
  {
    keys: ['h', 'left'],
    action: 'value.older',
    isOnRow: true,
    description:
      'list the changes of a Kubernetes object; for other keys, show the history, then older revisions',
    hint: ({ past }) => (past === undefined || past.list !== undefined ? 'history' : 'older'),
    disabled: explainNoOlder,
    run: (state) => [goBack(state)],
  },
  {
    keys: ['l', 'right'],
    action: 'value.newer',
    description: 'in the history: show the next newer revision',
    hint: 'newer',
    disabled: explainNoNewer,
    yields: ({ past }) => past === undefined,
    run: () => [{ type: 'history-moved', by: -1 }],
  },
  {
    keys: ['@'],
    action: 'value.versions',
    isOnRow: true,
    description: 'list the versions of the key, with what each one changed',
    hint: ({ past }) => (past !== undefined && past.list === undefined ? 'list' : undefined),
    disabled: (state) => (isListing(state) ? listed : explainNoKey(state.key)),
    run: () => [{ type: 'history-listed' }],
  },
  {
    keys: ['d'],
    action: 'value.diff',
    description: 'show or hide what this revision changed',
    hint: (state) => (isListing(state) ? undefined : nameOtherView(state)),
    disabled: ({ key }) => explainNoKey(key),
    run: ({ past }) => [
      past === undefined
        ? { type: 'history-opened', compare: 'older' }
        : { type: 'history-compared', compare: 'older' },
    ],
  },
  {
    keys: ['D'],
    action: 'value.diff-newer',
    description: 'in the history: show or hide what the next revision changed',
    disabled: explainNoPast,
    yields: ({ past }) => past === undefined,
    run: () => [{ type: 'history-compared', compare: 'newer' }],
  },
  {
    keys: ['escape'],
    action: 'value.live',
    description: 'end the search, go back to the list of changes, or leave the history',
    hint: (state) => findWayOut(state).hint,
    disabled: (state) => (state.search === undefined ? explainNoPast(state) : undefined),
    run: (state) => [{ type: findWayOut(state).type }],
  },
];

const searchBindings: readonly ValueBinding[] = [
  {
    keys: ['/'],
    action: 'value.search',
    description: 'search the value; in hex and base64, a query such as 0x6b38 finds bytes',
    hint: 'search',
    disabled: explainNoSearch,
    run: () => [{ type: 'search-begun' }],
  },
  {
    keys: ['n'],
    action: 'value.next-hit',
    description: 'to the next match',
    disabled: explainNoHits,
    run: () => [{ type: 'search-stepped', by: 1 }],
  },
  {
    keys: ['N'],
    action: 'value.previous-hit',
    description: 'to the previous match',
    disabled: explainNoHits,
    run: () => [{ type: 'search-stepped', by: -1 }],
  },
];

function chooseEnter(state: ValueState): { hint: 'diff' | 'open' | 'fold'; event: ValueEvent } {
  if (isListing(state)) {
    return { hint: 'diff', event: { type: 'history-compared', compare: 'older' } };
  }
  return hidesCredential(state)
    ? { hint: 'open', event: { type: 'mask-toggled' } }
    : { hint: 'fold', event: { type: 'fold-toggled' } };
}

const foldBindings: readonly ValueBinding[] = [
  {
    keys: ['return'],
    action: 'value.fold',
    description: 'fold or unfold the block at the cursor; in a list of changes, show the diff',
    hint: (state) => chooseEnter(state).hint,
    disabled: (state) => (chooseEnter(state).hint === 'fold' ? explainNoFold(state) : undefined),
    run: (state) => [chooseEnter(state).event],
  },
  {
    keys: ['-'],
    action: 'value.fold-block',
    description: 'fold the block at the cursor, or the enclosing block if it is folded already',
    disabled: explainNoFold,
    run: () => [{ type: 'fold-closed' }],
  },
  {
    keys: ['+'],
    action: 'value.open-block',
    description: 'open the block at the cursor',
    disabled: explainNoFold,
    run: () => [{ type: 'fold-opened' }],
  },
  {
    keys: ['_'],
    action: 'value.fold-all',
    description: 'fold all outermost blocks',
    disabled: explainNoFold,
    run: () => [{ type: 'folds-closed' }],
  },
  {
    keys: ['='],
    action: 'value.open-all',
    description: 'open every block',
    disabled: explainNoFold,
    run: () => [{ type: 'folds-opened' }],
  },
  {
    keys: ['Y'],
    action: 'value.copy-line',
    description: 'copy the value of the line at the cursor, or the block that begins there',
    disabled: explainNoLine,
    run: () => [{ type: 'line-copied' }],
  },
];

const kubeBindings: readonly ValueBinding[] = [
  {
    keys: ['o', 'J'],
    action: 'value.owner',
    needs: 'object',
    description: 'go to the owner of the object, or choose an owner if it has several',
    hint: 'owner',
    disabled: explainNoOwner,
    run: () => [{ type: 'owners-wanted' }],
  },
  {
    keys: ['K'],
    action: 'value.kubectl',
    needs: 'object',
    description: 'copy the kubectl command that prints the object',
    disabled: explainNoKubectl,
    run: () => [{ type: 'kubectl-copied' }],
  },
];

const changeBindings: readonly ValueBinding[] = [
  {
    keys: ['e'],
    action: 'value.edit',
    changes: 'cluster',
    description: 'edit the value in $EDITOR; shows a plan before it writes',
    hint: 'edit',
    disabled: explainNoEdit,
    run: () => [{ type: 'edit-wanted', bypasses: false }],
  },
  {
    keys: ['ctrl+s'],
    action: 'value.save',
    changes: 'this-host',
    description: 'save the value as a file; protobuf as YAML',
    disabled: explainNoSave,
    run: () => [{ type: 'save-wanted' }],
  },
  {
    keys: ['u'],
    action: 'value.undo',
    changes: 'cluster',
    target: 'deleted',
    description:
      'undo the last change or deletion; in the history: restore this revision; undelete a deleted key',
    hint: (state) => (findLostKey(state) === undefined ? 'undo' : 'undelete'),
    disabled: (state) => {
      if (findLostKey(state) !== undefined) {
        return undefined;
      }
      return undoesDeletion(state) ? explainNoUndelete(state) : explainNoUndo(state);
    },
    run: (state) => {
      if (findLostKey(state) !== undefined) {
        return [{ type: 'restore-wanted' }];
      }
      return [undoesDeletion(state) ? { type: 'undelete-wanted' } : { type: 'undo-wanted', bypasses: false }];
    },
  },
  {
    keys: ['delete'],
    action: 'value.delete',
    changes: 'cluster',
    description: 'delete the key; shows a plan first',
    disabled: explainNoDelete,
    run: () => [{ type: 'delete-wanted', bypasses: false }],
  },
];

export const valueBindings: readonly ValueBinding[] = [
  {
    keys: ['f'],
    action: 'value.format',
    description: 'switch the format: JSON, YAML, text, hex or base64',
    hint: 'format',
    disabled: explainOneFormat,
    run: () => [{ type: 'format-cycled' }],
  },
  {
    keys: ['H'],
    action: 'value.hex',
    description: 'show or leave the hex dump',
    hint: 'hex',
    disabled: explainOneFormat,
    run: () => [{ type: 'hex-toggled' }],
  },
  {
    keys: ['ctrl+w'],
    action: 'value.wrap',
    description: 'wrap long lines, or cut them',
    hint: 'wrap',
    disabled: explainNoLines,
    run: () => [{ type: 'wrap-toggled' }],
  },
  {
    keys: ['x'],
    action: 'value.mask',
    description: 'show a masked value and decode a Secret, or hide it again',
    hint: (state) => (state.view.isUnmasked ? 'mask' : 'show'),
    disabled: explainNoSecret,
    run: () => [{ type: 'mask-toggled' }],
  },
  {
    keys: ['r'],
    action: 'value.reload',
    description: 'read the value again',
    hint: 'reload',
    disabled: ({ key, past }) =>
      past === undefined
        ? explainNoKey(key)
        : ['A past value does not change.', advise('escape', 'for the current value')],
    run: () => [{ type: 'value-reload' }],
  },
  ...historyBindings,
  ...searchBindings,
  ...foldBindings,
  ...kubeBindings,
  ...changeBindings,
  ...listBindings<ValueState, ValueEvent>('value', {
    move: (by) => ({ type: 'value-scrolled', by }),
    pageSize: ({ view }) => view.viewport.rows,
    overrides: {
      'page-down': { keys: pagerKeys },
      first: { action: 'value.start', description: 'to the start', run: () => [{ type: 'value-start' }] },
      last: { action: 'value.end', description: 'to the end', run: () => [{ type: 'value-end' }] },
    },
  }),
];
