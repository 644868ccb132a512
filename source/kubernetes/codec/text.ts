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

/**
 * A cache of recently decoded short strings. Objects of a list repeat the same words, such as `Ready`, and
 * comparing one with its bytes is faster than making it again. It also takes no memory again.
 */
const textCache: string[] = new Array<string>(2_048).fill('');
const cachedBytesMax = 40;
/** The slot is a hash of the length and the last bytes, because names share their prefixes. */
const hashedBytes = 8;

function shortText(bytes: Buffer, start: number, end: number): string {
  let hash = end - start;
  for (let at = Math.max(start, end - hashedBytes); at < end; at += 1) {
    hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0;
  }
  const place = (hash ^ (hash >>> 11)) & (textCache.length - 1);
  const kept = textCache[place] ?? '';
  if (isSameText(kept, bytes, start, end)) {
    return kept;
  }
  const text = longText(bytes, start, end);
  // Text that is not ASCII has fewer characters than bytes, and cannot be compared with them.
  if (text.length === end - start) {
    textCache[place] = text;
  }
  return text;
}

function isSameText(text: string, bytes: Buffer, start: number, end: number): boolean {
  if (text.length !== end - start) {
    return false;
  }
  for (let at = 0; at < text.length; at += 1) {
    if (text.charCodeAt(at) !== bytes[start + at]) {
      return false;
    }
  }
  return true;
}

/** Decodes UTF-8 as Go does for JSON: each byte that belongs to no character becomes one U+FFFD. */
export function textOf(bytes: Buffer, { start, end }: Range): string {
  if (start === end) {
    return '';
  }
  return end - start <= cachedBytesMax ? shortText(bytes, start, end) : longText(bytes, start, end);
}

function longText(bytes: Buffer, start: number, end: number): string {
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
