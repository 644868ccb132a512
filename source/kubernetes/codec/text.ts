import type { Range } from './wire.js';

/** Decodes UTF-8 as Go does. */

const replacement = '\ufffd';

/** The length in bytes of a UTF-8 character that begins with this byte. 0 when no character does. */
function sequenceLength(first: number): number {
  if (first < 0x80) {
    return 1;
  }
  if (first < 0xc2 || first > 0xf4) {
    return 0;
  }
  return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

/**
 * Returns the character at `at`. For a byte that belongs to no character it returns the replacement
 * character, with length 1.
 */
function characterAt(bytes: Buffer, at: number, end: number): readonly [text: string, length: number] {
  const length = sequenceLength(bytes[at] ?? 0xff);
  if (length === 0 || at + length > end) {
    return [replacement, 1];
  }
  const text = bytes.toString('utf8', at, at + length);
  const isWhole = text.length === (length === 4 ? 2 : 1);
  const isReplaced = text === replacement && !(bytes[at] === 0xef && bytes[at + 1] === 0xbf);
  return isWhole && !isReplaced ? [text, length] : [replacement, 1];
}

/** Decodes UTF-8 as Go does for JSON: each byte that belongs to no character becomes one U+FFFD. */
export function textOf(bytes: Buffer, { start, end }: Range): string {
  const text = bytes.toString('utf8', start, end);
  if (!text.includes(replacement)) {
    return text;
  }
  let exact = '';
  for (let at = start; at < end; ) {
    const [character, length] = characterAt(bytes, at, end);
    exact += character;
    at += length;
  }
  return exact;
}
