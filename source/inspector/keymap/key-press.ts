import { graphemes } from '../../base/text/graphemes.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Binding, KeyPress } from './binding.js';

/** Splits terminal input into key presses, and finds their bindings. */

const controlNames: Readonly<Record<string, string>> = {
  '\r': 'return',
  '\n': 'return',
  '\t': 'tab',
  '\x1b': 'escape',
  '\x7f': 'backspace',
  '\b': 'backspace',
};

/**
 * Most input is ASCII, where each unit is a character. Only other text needs the slower search for
 * characters.
 */
const printableAscii = /^[ -~]*$/u;

/** Invisible parts of ordinary text, such as emoji and Persian words. */
const spellingMarks = /\p{Join_Control}|\p{Variation_Selector}|\p{Emoji_Modifier}|\p{Regional_Indicator}/gu;

function pressOf(character: string): KeyPress | undefined {
  const name = controlNames[character[0] ?? ''];
  if (name !== undefined) {
    return { name, text: '' };
  }
  const code = character.charCodeAt(0);
  if (code >= 1 && code <= 26) {
    return { name: `ctrl+${String.fromCharCode(0x60 + code)}`, text: '' };
  }
  if (character === ' ') {
    return { name: 'space', text: ' ' };
  }
  const [text, visible] = [safeText(character), character.replaceAll(spellingMarks, '')];
  if (text === character) {
    return { name: text, text };
  }
  return safeText(visible) === visible ? { name: text, text, unescaped: character } : undefined;
}

/** For a field that needs the exact characters, and escapes them itself before it draws them. */
export const unescapePress = (press: KeyPress): KeyPress => ({
  ...press,
  text: press.unescaped ?? press.text,
});

/**
 * Splits a chunk of input into key presses: `jjj` is three. Invisible characters that are no key, which a
 * paste may bring, are dropped or escaped, because typed text is drawn and quoted in messages.
 */
export function pressesOf(chunk: string): readonly KeyPress[] {
  const characters = printableAscii.test(chunk)
    ? Array.from(chunk)
    : Array.from(graphemes.segment(chunk), ({ segment }) => segment);
  return characters.map(pressOf).filter((press) => press !== undefined);
}

/** The most that is taken of a paste, in UTF-16 units. A clipboard may hold a whole file. */
const pastedMax = 4_096;

/**
 * Turns pasted text into one press that only types, so that a paste can neither submit a field nor leave it.
 * In its `text`, line ends and tabs become blanks, and everything after 4,096 UTF-16 units is dropped.
 */
export function pastedPress(text: string): KeyPress {
  const line = text.slice(0, pastedMax).replaceAll(/[\r\n\t]+/g, ' ');
  const typed = pressesOf(line);
  return {
    name: 'paste',
    text: typed.map((press) => press.text).join(''),
    unescaped: typed.map((press) => unescapePress(press).text).join(''),
    // Terminals send a pasted line end as a carriage return.
    pasted: text.replaceAll(/\r\n?/g, '\n'),
  };
}

/** Returns the binding of a key. Bindings of one list never share a key. */
export function findBinding<State, Event>(
  bindings: readonly Binding<State, Event>[],
  press: KeyPress,
): Binding<State, Event> | undefined {
  return bindings.find(({ keys }) => keys.includes(press.name));
}
