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

/** Recent short texts, by a hash of their bytes. Objects repeat texts such as `True`, a label or the name of a node. */
const recentTexts = new Array<string>(4_096).fill('');
const recentLengthMax = 32;

/** Decodes UTF-8 as Go does for JSON: each byte that belongs to no character becomes one U+FFFD. */
export function textOf(bytes: Buffer, { start, end }: Range): string {
  if (end - start > recentLengthMax) {
    return decodeText(bytes, start, end);
  }
  let hash = 0;
  for (let at = start; at < end; at += 1) {
    hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0;
  }
  const slot = hash & (recentTexts.length - 1);
  const recent = recentTexts[slot] ?? '';
  if (isAsciiOf(recent, bytes, start, end)) {
    return recent;
  }
  const text = decodeText(bytes, start, end);
  recentTexts[slot] = text;
  return text;
}

function isAsciiOf(text: string, bytes: Buffer, start: number, end: number): boolean {
  if (text.length !== end - start) {
    return false;
  }
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code >= 0x80 || code !== bytes[start + at]) {
      return false;
    }
  }
  return true;
}

function decodeText(bytes: Buffer, start: number, end: number): string {
  const text = bytes.toString('utf8', start, end);
  if (!text.includes(replacement)) {
    return text;
  }
  let exact = '';
  for (let at = start; at < end;) {
    const [character, length] = characterAt(bytes, at, end);
    exact += character;
    at += length;
  }
  return exact;
}
