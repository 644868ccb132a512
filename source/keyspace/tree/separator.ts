import type { ByteString } from '../../base/bytes/byte-string.js';
import { parseKeyText } from '../../base/text/parse-key-text.js';
import { childOf } from './child.js';

export const defaultSeparator: ByteString = '/';

/** No separator: every key is its own child. */
export const noSeparator: ByteString = '';

/** Possible separators, the most likely first. They are rarely part of a name. */
const usual: readonly ByteString[] = ['/', ':', '.', '|', '\0', '\x1f', '\x1e', '\x01', '\t', '\\', '#'];

/** The separators that the inspector's key switches between. */
export const offeredSeparators: readonly [ByteString, ...ByteString[]] = ['/', ':', '.', noSeparator];

/** The minimum number of keys for a guess. */
const guessedFrom = 3;

/**
 * Guesses the separator from the first keys: `/` if any of them contains it, else the first that more than
 * half of them contain. undefined when there is none.
 */
export function guessSeparator(keys: readonly ByteString[]): ByteString | undefined {
  if (keys.length < guessedFrom) {
    return undefined;
  }
  const [first, ...others] = usual.map((separator) => ({
    separator,
    split: countSplitKeys(keys, separator),
  }));
  if (first !== undefined && first.split > 0) {
    return first.separator;
  }
  return others.find(({ split }) => split * 2 > keys.length)?.separator;
}

function countSplitKeys(keys: readonly ByteString[], separator: ByteString): number {
  return keys.filter((key) => childOf('', key, separator).directory).length;
}

/**
 * Parses a typed separator: `none`, or plain text with escapes such as `\x00`, `\t` and `\\`. undefined: not
 * valid.
 */
export function parseSeparator(text: string): ByteString | undefined {
  if (text === 'none') {
    return noSeparator;
  }
  return text === '' ? undefined : parseKeyText(text);
}
