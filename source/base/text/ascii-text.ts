/** Replaces symbols and lines for terminals without UTF-8. */

import { cellWidth } from './cells.js';
import { graphemes } from './graphemes.js';

/**
 * ASCII for each symbol of this program, for terminals that draw nothing else. Each takes one cell, as the sign
 * does.
 */
const signs: Readonly<Record<string, string>> = {
  ...mapCharacters('╭╮╰╯', '+'),
  ...mapCharacters('─┄–−⋯', '-'),
  ...mapCharacters('│▏▎▍▌▋▊▉', '|'),
  ...mapCharacters('❯→≥', '>'),
  ...mapCharacters('▸', '+'),
  ...mapCharacters('▾', '-'),
  ...mapCharacters('←⏎⌫', '<'),
  ...mapCharacters('↑', '^'),
  ...mapCharacters('↓', 'v'),
  ...mapCharacters('●', 'o'),
  ...mapCharacters('○◆', '?'),
  ...mapCharacters('▲', '!'),
  ...mapCharacters('✖×', 'x'),
  ...mapCharacters('✔', 'v'),
  ...mapCharacters('•', '*'),
  ...mapCharacters('…', '~'),
  ...mapCharacters('·□', '.'),
  ...mapCharacters('░', '-'),
  ...mapCharacters('▒═', '='),
  ...mapCharacters('▁', '_'),
  ...mapCharacters('▂▃', '.'),
  ...mapCharacters('▄▅', ':'),
  ...mapCharacters('▆▇', '|'),
  ...mapCharacters('█■', '#'),
  ...mapCharacters('’', "'"),
  ...mapCharacters('±', '~'),
  ...mapCharacters('µμ', 'u'),
};

function mapCharacters(characters: string, sign: string): Record<string, string> {
  return Object.fromEntries([...characters].map((character) => [character, sign]));
}

const isAscii = /^[ -~]*$/u;

/**
 * Converts text to ASCII of the same width. Characters that are no symbols of this program, such as CJK, become
 * `?`.
 */
export function asciiText(text: string): string {
  if (isAscii.test(text)) {
    return text;
  }
  return Array.from(graphemes.segment(text), ({ segment }) =>
    isAscii.test(segment) ? segment : (signs[segment] ?? '?'.repeat(cellWidth(segment))),
  ).join('');
}

/**
 * True for consoles, whose fonts lack most signs. The locale does not count: containers, services and `sudo`
 * leave `LC_ALL=C`, or none, to terminals that draw UTF-8.
 */
export function drawsAsciiOnly({
  TERM: terminal = '',
}: Readonly<Record<string, string | undefined>>): boolean {
  return /^(linux|vt\d|ansi|cons25|sun)/u.test(terminal);
}
