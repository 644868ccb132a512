import { isLoadDimension } from '../../../triage/report/load-table.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { WatchEvent, WatchState } from '../state.js';

type WatchBinding = Binding<WatchState, WatchEvent>;

const createLeaveBinding = (keys: readonly string[]): WatchBinding => ({
  keys,
  action: 'watch.dialog.leave',
  description: 'back to the log',
  hint: 'close',
  run: () => [{ type: 'watch-dialog-left' }],
});

/** Shortcuts of the dialog that shows one change. Arrows scroll it, as in every dialog. */
export const changeBindings: readonly WatchBinding[] = [
  {
    keys: ['left', 'p'],
    action: 'watch.change.previous',
    description: 'the previous change',
    hint: 'previous',
    run: () => [{ type: 'detail-moved', by: -1 }],
  },
  {
    keys: ['right', 'n'],
    action: 'watch.change.next',
    description: 'the next change',
    hint: 'next',
    run: () => [{ type: 'detail-moved', by: 1 }],
  },
  {
    keys: ['o'],
    action: 'watch.change.reveal',
    description: 'go to the key in the tree',
    run: () => [{ type: 'change-revealed' }],
  },
  {
    keys: ['*'],
    action: 'watch.change.follow',
    description: 'show only this key in the log',
    hint: 'only this',
    run: () => [{ type: 'follow-toggled' }],
  },
  {
    keys: ['x'],
    action: 'watch.change.mask',
    description: 'show or mask the values of a Secret',
    run: () => [{ type: 'secret-toggled' }],
  },
  {
    keys: ['M'],
    action: 'watch.change.managers',
    description: 'show managedFields in full, or in one line',
    run: () => [{ type: 'managers-toggled' }],
  },
  createLeaveBinding(['escape', 'q', 'return', 'd']),
];

export const noiseBindings: readonly WatchBinding[] = [
  ...listBindings<WatchState, WatchEvent>('watch.noise', { move: (by) => ({ type: 'noise-moved', by }) }),
  {
    keys: ['space', 'return'],
    action: 'watch.noise.switch',
    description: 'hide or show the changes that match this rule',
    hint: 'fold or show',
    run: () => [{ type: 'noise-toggled' }],
  },
  {
    keys: ['a'],
    action: 'watch.noise.all',
    description: 'show all changes, or hide routine changes again',
    hint: 'all',
    run: () => [{ type: 'folds-toggled' }],
  },
  createLeaveBinding(['escape', 'q', 'Q']),
];

const explainNoChanges = ({ dialog }: WatchState): string | undefined =>
  dialog?.kind === 'top' && isLoadDimension(dialog.by)
    ? 'This works only in the tables of changes.'
    : undefined;

export const topBindings: readonly WatchBinding[] = [
  {
    keys: ['tab', 'b'],
    action: 'watch.top.dimension',
    description: 'switch between kind, prefix, writer, key, method and client',
    hint: 'next view',
    run: () => [{ type: 'top-changed', what: 'dimension' }],
  },
  {
    keys: ['w'],
    action: 'watch.top.window',
    description: 'count over ten seconds, or over a minute',
    hint: '10 s, 1 m',
    run: () => [{ type: 'top-changed', what: 'window' }],
  },
  {
    keys: ['s'],
    action: 'watch.top.order',
    description: 'sort by events, or by bytes',
    hint: 'sort',
    disabled: explainNoChanges,
    run: () => [{ type: 'top-changed', what: 'order' }],
  },
  ...listBindings<WatchState, WatchEvent>('watch.top', { move: (by) => ({ type: 'top-moved', by }) }),
  {
    keys: ['return'],
    action: 'watch.top.choose',
    description:
      'show the keys of this row, or go to this key in the tree; for a method that reads, show the clients',
    hint: 'details',
    disabled: ({ dialog }) =>
      dialog?.kind === 'top' && dialog.by === 'client' ? 'A connection does not show its keys.' : undefined,
    run: () => [{ type: 'top-chosen' }],
  },
  {
    keys: ['*'],
    action: 'watch.top.follow',
    description: 'list only these changes',
    hint: 'only these',
    disabled: explainNoChanges,
    run: () => [{ type: 'top-followed' }],
  },
  {
    keys: ['escape'],
    action: 'watch.top.back',
    description: 'back to the previous table, or to the log',
    hint: 'back',
    run: () => [{ type: 'top-left' }],
  },
  createLeaveBinding(['q', 'B']),
];
