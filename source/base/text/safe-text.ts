/**
 * Escapes the characters that can move a terminal's cursor, or reorder, hide or imitate the text next to them. Every
 * exit of the program applies `escapeLines` or `escapeRow`. Neither changes text that is already escaped.
 */

/** Characters that must be escaped: they control the terminal, are invisible, or are not valid characters. */
export const invisible =
  /[\p{C}\p{Default_Ignorable_Code_Point}\p{Me}\p{Emoji_Modifier}\p{Regional_Indicator}\u2800]|(?! )\p{Z}/u;
const combining = /[\p{Mn}\p{Mc}]/u;
const plainAscii = /^[\x20-\x7e]*$/;

/** The maximum number of combining marks on one character. More of them would reach into other rows. */
const marksMax = 3;

/** Text that no exit lets pass. JSON and YAML write it with their own escapes, so that the exits leave them valid. */
export const forbidden = new RegExp(`${invisible.source}|${combining.source}{${marksMax + 1},}`, 'u');
const everyForbidden = new RegExp(forbidden, 'gu');

const namedEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

const hexByte = (byte: number): string => `\\x${byte.toString(16).padStart(2, '0')}`;

function escapeCharacter(character: string): string {
  const named = namedEscapes[character];
  if (named !== undefined) {
    return named;
  }
  const codePoint = character.codePointAt(0) ?? 0;
  return codePoint < 0x80 ? hexByte(codePoint) : `\\u{${codePoint.toString(16)}}`;
}

function safeString(text: string): string {
  if (plainAscii.test(text)) {
    return text;
  }
  let safe = '';
  let marksLeft = 0;
  for (const character of text) {
    const isMark = combining.test(character);
    if (invisible.test(character) || (isMark && marksLeft === 0)) {
      safe += escapeCharacter(character);
      marksLeft = 0;
    } else {
      safe += character;
      marksLeft = isMark ? marksLeft - 1 : character === ' ' ? 0 : marksMax;
    }
  }
  return safe;
}

/**
 * The length of a UTF-8 sequence, and the range of its second byte, by its first byte (Unicode 17, table
 * 3-7).
 */
function sequenceShape(first: number): readonly [length: number, low: number, high: number] {
  if (first < 0x80) {
    return [1, 0, 0];
  }
  if (first < 0xc2 || first > 0xf4) {
    return [0, 0, 0];
  }
  if (first < 0xe0) {
    return [2, 0x80, 0xbf];
  }
  if (first < 0xf0) {
    return [3, first === 0xe0 ? 0xa0 : 0x80, first === 0xed ? 0x9f : 0xbf];
  }
  return [4, first === 0xf0 ? 0x90 : 0x80, first === 0xf4 ? 0x8f : 0xbf];
}

/** The length of the well-formed sequence at `at`, or 0. */
function wellFormedLength(bytes: Uint8Array, at: number): number {
  const [length, low, high] = sequenceShape(bytes[at] ?? 0xff);
  for (let offset = 1; offset < length; offset += 1) {
    const byte = bytes[at + offset] ?? 0;
    if (byte < (offset === 1 ? low : 0x80) || byte > (offset === 1 ? high : 0xbf)) {
      return 0;
    }
  }
  return length;
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const lenientDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes bytes as UTF-8. `render` formats each well-formed run; every other byte becomes an escape. */
function renderBytes(bytes: Uint8Array, render: (text: string) => string): string {
  const text = lenientDecoder.decode(bytes);
  // Each malformed sequence becomes U+FFFD, so a text without it is one well-formed run.
  if (!text.includes('\ufffd')) {
    return render(text);
  }
  let out = '';
  let runStart = 0;
  const endRun = (end: number): void => {
    if (end > runStart) {
      out += render(decoder.decode(bytes.subarray(runStart, end)));
    }
  };
  for (let at = 0; at < bytes.length;) {
    const length = wellFormedLength(bytes, at);
    if (length === 0) {
      endRun(at);
      out += hexByte(bytes[at] ?? 0);
      runStart = at + 1;
    }
    at += Math.max(1, length);
  }
  endRun(bytes.length);
  return out;
}

const escapeForbidden = (text: string): string =>
  text.replace(everyForbidden, (found) => Array.from(found, escapeCharacter).join(''));

// The two patterns skip ASCII, borders and bars, because a search by Unicode properties is many times slower.
const unusualInLines = /[^\n\t\x20-\x7e\u2500-\u25fc]+/g;
const unusualInRow = /[^\x20-\x7e\u2500-\u25fc]+/g;

/** The check at an exit for text of several lines. Line feeds and tabs stay. */
export function escapeLines(input: string | Uint8Array): string {
  return typeof input === 'string'
    ? input.replace(unusualInLines, escapeForbidden)
    : renderBytes(input, escapeLines);
}

/** The check at an exit for text that must stay in its row or cell. */
export const escapeRow = (text: string): string => text.replace(unusualInRow, escapeForbidden);

/**
 * Formats a name or bytes as part of one line. Control and escape characters, bidi overrides, invisible characters
 * and bytes that are not UTF-8 become visible escapes, such as `\n`, `\x1b`, `\u{202e}`, and `\xff` for a
 * byte. Use it in a command's sentence, where the exit cannot tell a name's line feed from the program's.
 */
export function safeText(input: string | Uint8Array): string {
  return typeof input === 'string' ? safeString(input) : renderBytes(input, safeString);
}

/**
 * Like `safeText`, but no two keys look the same. A backslash in the key itself is doubled, so
 * `\x00` is a zero byte and `\\x00` the four characters.
 */
export function keyLine(key: Uint8Array): string {
  return renderBytes(key, (text) => safeString(text.replaceAll('\\', '\\\\')));
}

/** True for printable ASCII without a backslash, which `keyLine` leaves as it is. */
export function isPlainKey(key: Uint8Array): boolean {
  for (const byte of key) {
    if (byte < 0x20 || byte > 0x7e || byte === 0x5c) {
      return false;
    }
  }
  return true;
}

/** Formats a key for people. Unlike `keyLine`, it shows a space at the end, as `\x20`. */
export function keyText(key: Uint8Array): string {
  const line = keyLine(key);
  return line.endsWith(' ') ? `${line.slice(0, -1)}\\x20` : line;
}

/** Returns true when the bytes are UTF-8 that `safeText` does not change, apart from line ends and tabs. */
export function isPlainText(bytes: Uint8Array): boolean {
  try {
    const text = decoder.decode(bytes).replaceAll(/[\n\r\t]/g, ' ');
    return safeString(text) === text;
  } catch {
    return false;
  }
}
