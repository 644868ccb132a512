import { createTypingHandler, isEditingKey, type TypingHandler } from '../../components/text-field.js';
import type { Binding } from '../../keymap/binding.js';
import type { BarCursor } from '../bar.js';
import type { MomentUse, TimeEvent, TimeState } from '../reduce.js';
import { type BarWindow, findCursorRevision, moveByColumns, moveToMark } from './bar-window.js';

type TimeBinding = Binding<TimeState, TimeEvent>;

const moveTo = (cursor: BarCursor | undefined): readonly TimeEvent[] =>
  cursor === undefined ? [] : [{ type: 'bar-moved', cursor }];

function zoom({ steps, step }: BarWindow, by: 1 | -1): readonly TimeEvent[] {
  // Neighbouring widths differ too little to be worth a key press.
  const index = Math.max(0, steps.indexOf(step) + 2 * by);
  return [{ type: 'bar-zoomed', step: index >= steps.length - 1 ? undefined : steps[index] }];
}

type Move = readonly [key: string, description: string, run: (window: BarWindow) => readonly TimeEvent[]];

const moves: readonly Move[] = [
  ['left', 'one column earlier', (window) => moveTo(moveByColumns(window, -1))],
  ['right', 'one column later', (window) => moveTo(moveByColumns(window, 1))],
  ['up', 'to the previous mark', (window) => moveTo(moveToMark(window, -1))],
  ['down', 'to the next mark', (window) => moveTo(moveToMark(window, 1))],
  ['home', 'to the oldest moment', (window) => moveTo(moveByColumns(window, Number.NEGATIVE_INFINITY))],
  ['end', 'to the newest moment', (window) => moveTo(moveByColumns(window, Number.POSITIVE_INFINITY))],
  ['pagedown', 'zoom in', (window) => zoom(window, -1)],
  ['pageup', 'zoom out', (window) => zoom(window, 1)],
];

/** @param window undefined while there is no bar. Only a typed moment can then be shown. */
export function listBarBindings(window: BarWindow | undefined): readonly TimeBinding[] {
  const enter = (use: MomentUse): Pick<TimeBinding, 'run'> => ({
    run({ bar }) {
      const revision = window && `${findCursorRevision(window)}`;
      const text = bar?.text.trim() || revision;
      return text === undefined ? [] : [{ type: 'bar-entered', text, use }];
    },
  });
  return [
    {
      keys: ['return'],
      action: 'time.show',
      description:
        'show keys and values as they were at the cursor, just before its mark, or at the typed moment',
      hint: 'show that moment',
      ...enter('past'),
    },
    {
      keys: ['tab'],
      action: 'time.since',
      description: 'show what has changed since then',
      hint: 'what changed since',
      ...enter('log'),
    },
    ...moves.map(([key, description, run]) => ({
      keys: [key],
      action: `time.${key}`,
      description,
      run: () => (window === undefined ? [] : run(window)),
    })),
    {
      keys: ['escape'],
      action: 'time.close',
      description: 'close the bar, and stop reading',
      hint: 'close',
      run: () => [{ type: 'bar-closed' }],
    },
  ];
}

/** Takes the keys that edit the field, and leaves the others to the bindings. The arrows move on the timeline. */
export function findTimeTypingHandler({ bar }: TimeState): TypingHandler<TimeEvent> | null {
  if (bar === undefined) {
    return null;
  }
  const field = createTypingHandler<TimeEvent>(bar.text, {
    onText: (text) => [{ type: 'bar-typed', text }],
    onEnter: () => [],
    onLeave: () => [{ type: 'bar-closed' }],
  });
  return (key) =>
    key.text !== '' || (isEditingKey(key) && !moves.some(([name]) => name === key.name))
      ? field(key)
      : undefined;
}
