import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { hasPrivateKey } from '../../base/credentials/private-key.js';
import { byteSize } from '../../base/text/quantities.js';
import { RequestTextError } from './text-error.js';

const shortEscapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '"': '"',
  '\\': '\\',
};
const escapePattern = /\\(?:x[\da-fA-F]{2}|[0-3][0-7]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|.)/gsu;
/** A longer line is left out of an error. To cut it could leave a part of a secret that no mask recognizes. */
const shownBytesMax = 2 ** 16;

/** Splits a line of `txn` or `watch -i` into arguments as etcdctl does. Double quotes take Go's escapes. */
export function* splitLine(line: ByteString): Generator<ByteString, undefined> {
  const start = /"|'[^']*'|[^'" \t\n\f\r][^ \t\n\f\r]*/g;
  let canClose = true;
  for (let match = start.exec(line); match !== null; match = start.exec(line)) {
    const [text] = match;
    if (text !== '"') {
      yield text.startsWith("'") ? unquote(text) : text;
      continue;
    }
    // etcdctl skips a quote that is never closed.
    const end: number | undefined = canClose ? findQuotedEnd(line, match.index) : undefined;
    canClose = end !== undefined;
    if (end !== undefined) {
      yield unquote(line.slice(match.index, end));
      start.lastIndex = end;
    }
  }
}

/** Returns the index after the closing double quote. A pattern for this overflows the stack on a value of megabytes. */
export function findQuotedEnd(line: ByteString, start: number): number | undefined {
  for (let at = start + 1; at < line.length; at += line[at] === '\\' ? 2 : 1) {
    if (line[at] === '"') {
      return at + 1;
    }
  }
  return undefined;
}

export function unquote(quoted: ByteString): ByteString {
  const inner = quoted.slice(1, -1);
  if (!quoted.startsWith('"') || !inner.includes('\\')) {
    return inner;
  }
  // `replace` would hold all matches at once, which takes gigabytes for a large binary value. No escape grows.
  const bytes = Buffer.alloc(inner.length);
  let [read, written] = [0, 0];
  for (const { 0: sequence, index } of inner.matchAll(escapePattern)) {
    written += bytes.write(inner.slice(read, index) + decodeEscape(sequence.slice(1)), written, 'latin1');
    read = index + sequence.length;
  }
  return bytes.toString('latin1', 0, written) + inner.slice(read);
}

function decodeEscape(code: string): ByteString {
  const number = /^\d/u.test(code) ? Number.parseInt(code, 8) : Number.parseInt(code.slice(1), 16);
  const short = shortEscapes[code];
  if (short !== undefined) {
    return short;
  }
  if (code.length === 1 || number > 0x10_ffff || (number >= 0xd800 && number <= 0xdfff)) {
    throw new RequestTextError('invalid syntax');
  }
  return /^u/iu.test(code)
    ? fromBytes(Buffer.from(String.fromCodePoint(number)))
    : String.fromCharCode(number);
}

export function showLine(line: ByteString): string {
  if (line.length > shownBytesMax) {
    return `(${byteSize(line.length)} of text)`;
  }
  return hasPrivateKey(line)
    ? '(a line with a private key; write -- before a value that begins with -)'
    : Buffer.from(line, 'latin1').toString();
}

/** Parses as Go's `strconv.ParseInt` does. undefined for anything but a 64-bit integer. */
export function parseInt64(text: string, radix: 10 | 16): bigint | undefined {
  const [, sign, digits] = (radix === 10 ? /^([+-]?)(\d+)$/u : /^([+-]?)([\da-f]+)$/iu).exec(text) ?? [];
  if (digits === undefined) {
    return undefined;
  }
  const value = BigInt(radix === 10 ? digits : `0x${digits}`) * (sign === '-' ? -1n : 1n);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}
