import type { KeyPress } from './binding.js';

/** Translates keys of other keyboards, so that bindings work without switching to Latin letters. */

/**
 * The characters of the same keys on a Latin and a Cyrillic keyboard: Russian, and the letters in which
 * Ukrainian and Belarusian differ. A Cyrillic keyboard has the full stop and the comma where `/` and `?` are.
 */
const cyrillic = [
  ["qwertyuiop[]asdfghjkl;'zxcvbnm`", 'йцукенгшщзхъфывапролджэячсмитьё'],
  ['QWERTYUIOP{}ASDFGHJKL:"ZXCVBNM~', 'ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬЁ'],
  ['s]\'oS}"O', 'іїєўІЇЄЎ'],
  ['#/?', '№.,'],
] as const;

/**
 * Signs that Chinese and Japanese input methods type in place of ASCII signs. Full-width forms are not among
 * them: `fullWidth` has them.
 */
const eastAsian = [
  ['/[]', '、【】'],
  ['/[]-', '・「」ー'],
] as const;

const latinKeys = new Map(
  [...cyrillic, ...eastAsian].flatMap(([latin, others]) =>
    Array.from(others, (other, index) => [other, latin[index] ?? ''] as const),
  ),
);

/** The characters `！` to `～` are `!` to `~`, drawn as wide as a Chinese character. */
const fullWidth = /^[\uff01-\uff5e]$/u;
const fullWidthOffset = 0xff01 - 0x21;

function latinName(name: string): string | undefined {
  if (name === '\u3000') {
    return 'space';
  }
  if (fullWidth.test(name)) {
    return String.fromCharCode(name.charCodeAt(0) - fullWidthOffset);
  }
  return latinKeys.get(name);
}

/**
 * Returns the press that the same key makes on a Latin keyboard. It is not for text fields, where the typed
 * character counts.
 */
export function latinPress(press: KeyPress): KeyPress {
  const name = latinName(press.name);
  return name === undefined ? press : { name, text: name === 'space' ? ' ' : name };
}

/** True for a letter that is not Latin. */
export const isForeignLetter = ({ name }: KeyPress): boolean =>
  /^\p{L}/u.test(name) && !/^\p{Script=Latin}/u.test(name);
