/** Writes out the names of keys in ASCII mode. A sign of one cell, such as `<`, would name another key. */

import { use } from 'react';
import type { Row, Span } from '../../base/text/row.js';
import type { Hint } from '../keymap/labels.js';
import { SkinContext } from './skin-context.js';

const names: Readonly<Record<string, string>> = {
  '⏎': 'Enter',
  '⌫': 'Bksp',
  '←': 'Left',
  '→': 'Right',
  '↑': 'Up',
  '↓': 'Down',
};

const spellLabel = (label: string): string =>
  label.replaceAll(/[⏎⌫←→↑↓]+/gu, (signs) => Array.from(signs, (sign) => names[sign]).join('/'));

/** An arrow is a key only in a list of keys, such as `← h`. Elsewhere it can mean "becomes". */
const spellSpan = ({ text, tone }: Span): string =>
  tone === 'accent' && /^ *(?:\S )?[⌫←→↑↓]+(?: \S)? *$/u.test(text)
    ? spellLabel(text)
    : text.replaceAll('⏎', spellLabel);

/** Takes the cells for the names from the nearest padding, so that columns and borders stay in place. */
function spellRow(row: Row): Row {
  const parts = row.map((part) => ({ ...part }));
  for (const [at, part] of parts.entries()) {
    const text = spellSpan(part);
    const added = text.length - part.text.length;
    if (added > 0) {
      part.text = text;
      const padding = new RegExp(`([ ─])\\1{${added}}`, 'u');
      const padded = parts
        .toSorted((one, other) => Math.abs(parts.indexOf(one) - at) - Math.abs(parts.indexOf(other) - at))
        .find((each) => padding.test(each.text));
      if (padded !== undefined) {
        padded.text = padded.text.replace(padding, '$1');
      }
    }
  }
  return parts;
}

/** A row without padding grows, so the caller cuts it afterwards. */
export const useSpelledRow = (row: Row): Row => (use(SkinContext).inAscii ? spellRow(row) : row);

export const useSpelledHints = (hints: readonly Hint[]): readonly Hint[] =>
  use(SkinContext).inAscii ? hints.map((hint) => ({ ...hint, key: spellLabel(hint.key) })) : hints;
