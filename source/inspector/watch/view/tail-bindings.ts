import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { WatchEvent, WatchState } from '../state.js';
import { selectedTailLine } from '../tail.js';

type WatchBinding = Binding<WatchState, WatchEvent>;

const explainNoObject = (state: WatchState): string | undefined =>
  selectedTailLine(state.tail, state)?.objectKey === undefined
    ? 'Select one pod or a workload first.'
    : undefined;

export const explainNoTail = ({ tail }: WatchState): string | undefined =>
  tail.isShown ? undefined : 'This shortcut works in the pod tail. Press p to show it.';

function explainNoEntry(state: WatchState): string | undefined {
  if (state.tail.opened !== undefined) {
    return explainNoObject(state);
  }
  return selectedTailLine(state.tail, state)?.workload === undefined ? 'Select a workload first.' : undefined;
}

/** What the shortcuts of Watch do in the pod tail. */
const tailBindings: readonly Pick<WatchBinding, 'keys' | 'hint' | 'disabled' | 'run'>[] = [
  {
    keys: ['return'],
    hint: ({ tail }) => (tail.opened === undefined ? 'all its pods' : 'value'),
    disabled: explainNoEntry,
    run: () => [{ type: 'tail-entered' }],
  },
  {
    keys: ['escape'],
    hint: 'back',
    disabled: ({ tail }) =>
      tail.opened === undefined && tail.filter === '' ? 'All workloads are shown.' : undefined,
    run: () => [{ type: 'tail-left' }],
  },
  {
    keys: ['/'],
    hint: 'filter',
    run: ({ tail }) => [{ type: 'tail-filter-typed', text: tail.filter, isTyping: true }],
  },
  {
    keys: ['space'],
    hint: ({ tail }) => (tail.isPaused ? 'follow' : 'pause'),
    run: () => [{ type: 'tail-pause-toggled' }],
  },
  ...listBindings<WatchState, WatchEvent>('watch', {
    move: (by) => ({ type: 'tail-moved', by }),
    pageSize: ({ rows }) => rows,
  }),
];

/** Makes a shortcut depend on whether the changes or the pod tail are shown. */
export function addTailMeaning(log: WatchBinding): WatchBinding {
  const inTail = tailBindings.find(({ keys }) => keys[0] === log.keys[0]) ?? {
    keys: log.keys,
    disabled: () => 'This shortcut works in the list of changes. Press w to show that list.',
    run: () => [],
  };
  const choose = ({ tail }: WatchState) => (tail.isShown ? inTail : log);
  return {
    ...log,
    hint: (state) => {
      const { hint } = choose(state);
      return typeof hint === 'function' ? hint(state) : hint;
    },
    disabled: (state) => choose(state).disabled?.(state),
    run: (state) => choose(state).run(state),
  };
}
