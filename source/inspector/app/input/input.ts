import type { Key } from 'ink';
import type { KeyPress } from '../../keymap/binding.js';
import { pastedPress, pressesOf } from '../../keymap/key-press.js';

/** Turns Ink's input into key presses and pastes. */

/** Keys that are not characters: Ink's name and ours. */
const special = [
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['leftArrow', 'left'],
  ['rightArrow', 'right'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
  ['return', 'return'],
  ['escape', 'escape'],
  ['tab', 'tab'],
  ['backspace', 'backspace'],
  ['delete', 'delete'],
] as const satisfies readonly (readonly [keyof Key, string])[];

function withModifiers(name: string, key: Key, isCharacter: boolean): string {
  const shift = key.shift && !isCharacter ? 'shift+' : '';
  return `${key.ctrl ? 'ctrl+' : ''}${key.meta ? 'alt+' : ''}${shift}${name}`;
}

/** Longer input in one read was pasted. Nobody types this much between two reads, even over a slow line. */
const typedAtOnceMax = 32;

export interface Input {
  readonly presses: readonly KeyPress[];
  /** Pasted text goes into text fields only. It must not run commands. */
  readonly isPaste: boolean;
}

/** True for repeats of one character: a key held down over a slow line, which sends its repeats together. */
const isHeld = (input: string): boolean => /^(.)\1*$/su.test(input);

/** Turns one event of Ink's `useInput` into key presses. */
export function parseInput(input: string, key: Key): Input {
  const named = special.find(([flag]) => key[flag]);
  if (named !== undefined) {
    return { presses: [{ name: withModifiers(named[1], key, false), text: '' }], isPaste: false };
  }
  if (key.ctrl || key.meta) {
    const presses = input === '' ? [] : [{ name: withModifiers(input, key, true), text: '' }];
    return { presses, isPaste: false };
  }
  if (input.length > typedAtOnceMax && !isHeld(input)) {
    return parsePaste(input);
  }
  return { presses: pressesOf(input), isPaste: false };
}

/** Turns text that the terminal marked as pasted (bracketed paste) into key presses. */
export function parsePaste(text: string): Input {
  return { presses: [pastedPress(text)], isPaste: true };
}
