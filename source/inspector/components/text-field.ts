import { graphemes } from '../../base/text/graphemes.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KeyPress } from '../keymap/binding.js';
import { findListStep, isNavigationKey } from '../keymap/list-bindings.js';

export interface TextField {
  readonly label: string;
  readonly text: string;
  /** True if `text` has one bullet for each code point of a password. */
  readonly isSecret?: boolean;
  /** Examples of the syntax, shown at the right while there is room. */
  readonly syntax?: string;
}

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

/** The cursor belongs to the UI, so that a domain keeps only the text. Without this event, it goes to the end. */
export interface CaretPlaced {
  readonly type: 'caret-placed';
  readonly afterCaret: string;
}

/** Returns undefined for a key that it leaves to the bindings. */
export type TypingHandler<Event> = (key: KeyPress) => readonly (Event | CaretPlaced)[] | undefined;

export const isCaretPlaced = (event: object): event is CaretPlaced =>
  'type' in event && event.type === 'caret-placed';

/** Returns the offset to which a motion leads from the offset `at`. It never splits a character. */
type Motion = (text: string, at: number) => number;

/** Passes one character, or else the gap before the next word and that word. */
const createMotion =
  (direction: -1 | 1, wordPart?: RegExp): Motion =>
  (text, from) => {
    const characters = graphemes.segment(text);
    let at = from;
    for (let isInWord = false; ;) {
      const next = characters.containing(direction < 0 ? at - 1 : at);
      const isPart = wordPart?.test(next?.segment ?? '') === true;
      if (next === undefined || (isInWord && !isPart)) {
        return at;
      }
      at = direction < 0 ? next.index : next.index + next.segment.length;
      isInWord = isPart;
      if (wordPart === undefined) {
        return at;
      }
    }
  };

const alphanumeric = /[\p{L}\p{N}]/u;
const [back, forward] = [createMotion(-1), createMotion(1)];
const [wordBack, wordForward] = [createMotion(-1, alphanumeric), createMotion(1, alphanumeric)];
const toStart: Motion = () => 0;
const toEnd: Motion = (text) => text.length;

const moves: ReadonlyMap<string, Motion> = new Map([
  ['left', back],
  ['ctrl+b', back],
  ['right', forward],
  ['ctrl+f', forward],
  ['alt+b', wordBack],
  ['alt+left', wordBack],
  ['ctrl+left', wordBack],
  ['alt+f', wordForward],
  ['alt+right', wordForward],
  ['ctrl+right', wordForward],
  ['home', toStart],
  ['ctrl+a', toStart],
  ['end', toEnd],
  ['ctrl+e', toEnd],
]);

/** As in readline, ctrl+w deletes up to a blank, and alt+backspace deletes one part of a path. */
const deletions: ReadonlyMap<string, Motion> = new Map([
  ['backspace', back],
  ['ctrl+h', back],
  ['delete', forward],
  ['ctrl+d', forward],
  ['ctrl+w', createMotion(-1, /\S/u)],
  ['alt+backspace', wordBack],
  ['alt+d', wordForward],
  ['ctrl+u', toStart],
  ['ctrl+k', toEnd],
]);

/** True for a key that moves the cursor of a field, or deletes in it. */
export const isEditingKey = ({ name }: KeyPress): boolean => moves.has(name) || deletions.has(name);

/**
 * Creates the key handler of a one-line text field, with the keys of readline. Return enters the text, and
 * escape or backspace in an empty field leaves it. Above a list, home and end move in that list while the
 * cursor is at the end of the text.
 */
export function createTypingHandler<Event>(
  text: string,
  handlers: TypingHandlers<Event>,
): (key: KeyPress) => readonly (Event | CaretPlaced)[] {
  return (key) => {
    const { name, afterCaret = '' } = key;
    if (name === 'return') {
      return handlers.onEnter();
    }
    if (name === 'escape' || (name === 'backspace' && text === '')) {
      return handlers.onLeave();
    }
    const at = text.length - (text.endsWith(afterCaret) ? afterCaret.length : 0);
    const placeCaret = (offset: number): readonly CaretPlaced[] =>
      offset < text.length ? [{ type: 'caret-placed', afterCaret: text.slice(offset) }] : [];
    const move = moves.get(name);
    const by = isNavigationKey(key) ? findListStep(key, handlers.pageSize) : undefined;
    if (by !== undefined && handlers.onMove !== undefined && (move === undefined || at === text.length)) {
      return [...handlers.onMove(by), ...placeCaret(at)];
    }
    if (move !== undefined) {
      return placeCaret(move(text, at));
    }
    const to = deletions.get(name)?.(text, at) ?? at;
    const end = Math.max(at, to);
    const edited = text.slice(0, Math.min(at, to)) + key.text + text.slice(end);
    return [...(edited === text ? [] : handlers.onText(edited)), ...placeCaret(end)];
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
