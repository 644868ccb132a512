import { type ByteString, fromBytes } from '../bytes/byte-string.js';

const part = /\\x[0-9a-fA-F]{2}|\\u\{(?:10|[0-9a-fA-F])?[0-9a-fA-F]{1,4}\}|\\[tnr0\\]|[^\\]+/gu;
const named: Readonly<Record<string, ByteString>> = { t: '\t', n: '\n', r: '\r', '0': '\0', '\\': '\\' };

/** The inverse of `keyText`: reads text with escapes such as `\x00`, `\t` and `\\`. Undefined for an unknown escape. */
export function parseKeyText(text: string): ByteString | undefined {
  const parts = text.match(part) ?? [];
  return parts.join('') === text ? parts.map(decodePart).join('') : undefined;
}

/** Like `parseKeyText`, but text with an unknown escape is taken literally. */
export const parseKeyOrLiteral = (text: string): ByteString =>
  parseKeyText(text) ?? fromBytes(Buffer.from(text));

function decodePart(text: string): ByteString {
  const [first, letter = ''] = text;
  if (first !== '\\') {
    return fromBytes(Buffer.from(text));
  }
  return letter === 'u'
    ? fromBytes(Buffer.from(String.fromCodePoint(Number.parseInt(text.slice(3), 16))))
    : (named[letter] ?? String.fromCharCode(Number.parseInt(text.slice(2), 16)));
}
