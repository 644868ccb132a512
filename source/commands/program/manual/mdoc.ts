/** Writes text in mdoc, the language of manual pages. */

import { capitalize } from '../../../base/text/sentence.js';
import type { Examples, FlagSpec } from '../../shared/command.js';
import { describeFlag } from '../help.js';

/** ASCII for characters that a terminal without UTF-8 shows as `<?>`. Many masters have such terminals. */
const inAscii: Readonly<Record<string, string>> = {
  '↑': 'up',
  '↓': 'down',
  '←': 'left',
  '→': 'right',
  '⏎': 'enter',
  '…': '...',
  '’': "'",
};

/** Escapes text so that roff prints each character as it is. */
const escapeRoff = (text: string): string =>
  text
    .replace(/[^\0-\x7f]/gu, (character) => inAscii[character] ?? character)
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('"', '\\(dq')
    .replace(/[^\0-\x7f]/gu, (character) => `\\[u${hexOf(character)}]`);

const hexOf = (character: string): string =>
  (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');

/**
 * Formats words as arguments of a macro. `\\&` stops roff from taking a word of two letters for another
 * macro.
 */
const asArguments = (text: string): string =>
  escapeRoff(text)
    .split(' ')
    .map((word) => `\\&${word}`)
    .join(' ');

/** Editors and reviewers of man pages expect lines no longer than 80 bytes. */
const longestLine = 78;

/**
 * Formats running text. Each sentence begins on a line of its own, as roff expects, and no line looks like a
 * request.
 */
export const paragraph = (text: string): string =>
  text
    .split(/(?<=[.!?]) (?=[A-Z])/u)
    .flatMap((line) => breakLine(escapeRoff(line)))
    .map((line) => line.replace(/^(?=[.'])/u, '\\&'))
    .join('\n');

function breakLine(text: string): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= longestLine) {
      lines[lines.length - 1] = longer;
    } else {
      lines.push(word);
    }
  }
  return lines;
}

/** Makes a sentence of a help text. */
export const sentence = (text: string): string => paragraph(`${capitalize(text)}.`);

/** Formats a command line on a line of its own. */
export const commandLine = (line: string): string => `.Dl ${asArguments(line)}`;

export const examples = (list: Examples): string =>
  Object.entries(list)
    .map(([line, does]) => `.Pp\n${sentence(does)}\n${commandLine(line)}`)
    .join('\n');

/** A list of terms, each with its definition. */
export const definitions = (
  list: readonly (readonly [macro: string, text: string])[],
  layout = '-width Ds',
): string =>
  list.length === 0
    ? ''
    : [`.Bl -tag ${layout}`, ...list.flatMap(([macro, text]) => [`.It ${macro}`, text]), '.El'].join('\n');

export const flagList = (flags: readonly FlagSpec[]): string =>
  definitions(flags.map((flag) => [flagHead(flag), flagText(flag)]));

function flagHead({ name, short, type, placeholder, choices }: FlagSpec): string {
  const long = `Fl \\-${escapeRoff(name)}`;
  const value = type === 'boolean' ? '' : ` Ar ${asArguments(placeholder ?? choices?.join('|') ?? 'VALUE')}`;
  return `${short === undefined ? '' : `Fl ${short} , `}${long}${value}`;
}

const flagText = (flag: FlagSpec): string =>
  `${paragraph(describeFlag(flag))}${flag.environment === undefined ? '' : `\n.Pq Ev ${flag.environment}`}`;

/** Text that the user types: a command or a key. */
export const commandWord = (words: string): string => `Ic ${asArguments(words)}`;
export const variable = (name: string): string => `Ev ${name}`;
export const file = (path: string): string => `Pa ${asArguments(path)}`;
