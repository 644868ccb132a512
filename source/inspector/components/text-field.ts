import { graphemes } from '../../base/text/graphemes.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KeyPress } from '../keymap/binding.js';
import { findListStep, isNavigationKey } from '../keymap/list-bindings.js';
import type { TextField } from './pane-model.js';

/** The field of a list's filter. Only Kubernetes objects have labels. */
export const filterField = (text: string, hasLabels: boolean): TextField => ({
  label: '/',
  text: safeText(text),
  syntax: `word  !exclude  this|that${hasLabels ? '  -l app=web' : ''}`,
});

/** The events that a text field leads to. */
export interface TypingHandlers<Event> {
  readonly onText: (text: string) => readonly Event[];
  readonly onEnter: () => readonly Event[];
  readonly onLeave: () => readonly Event[];
  /** Moves the selection in the list below the field, by rows. */
  readonly onMove?: (by: number) => readonly Event[];
  readonly pageSize?: number;
}

function dropLastCharacter(text: string): string {
  const last = graphemes.segment(text).containing(text.length - 1);
  return last === undefined ? text : text.slice(0, last.index);
}

/**
 * Creates the key handler of a one-line text field. Characters are appended, backspace deletes one, ctrl+u
 * deletes all, return enters the text, and escape or backspace in an empty field leaves it.
 */
export function createTypingHandler<Event>(
  text: string,
  handlers: TypingHandlers<Event>,
): (key: KeyPress) => readonly Event[] {
  return (key) => {
    const by = isNavigationKey(key) ? findListStep(key, handlers.pageSize) : undefined;
    if (by !== undefined) {
      return handlers.onMove?.(by) ?? [];
    }
    switch (key.name) {
      case 'return':
        return handlers.onEnter();
      case 'escape':
        return handlers.onLeave();
      case 'backspace':
        return text === '' ? handlers.onLeave() : handlers.onText(dropLastCharacter(text));
      case 'ctrl+u':
        return handlers.onText('');
      default:
        return key.text === '' ? [] : handlers.onText(text + key.text);
    }
  };
}

/** Creates the key handler of a filter that applies while it is typed. Escape clears the filter. */
export const createFilterHandler = <Event>(
  filter: string,
  setFilter: (text: string, isTyping: boolean) => Event,
  moves: Pick<TypingHandlers<Event>, 'onMove' | 'pageSize'> = {},
) =>
  createTypingHandler(filter, {
    onText: (text) => [setFilter(text, true)],
    onEnter: () => [setFilter(filter, false)],
    onLeave: () => [setFilter('', false)],
    ...moves,
  });
