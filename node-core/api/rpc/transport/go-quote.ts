/** Turns the bytes of headers into text for error messages. */

const printable = /[\p{L}\p{M}\p{N}\p{P}\p{S}]/u;
const shortEscapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\t': '\\t',
  '\n': '\\n',
  '\v': '\\v',
  '\f': '\\f',
  '\r': '\\r',
  '"': '\\"',
  '\\': '\\\\',
};
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Decodes a header value as UTF-8. The value has one character for each byte. Invalid bytes become U+FFFD.
 */
export function headerText(value: string): string {
  return Buffer.from(value, 'latin1').toString('utf8');
}

/**
 * Quotes a header value as Go's `%q` does, for the error texts of grpc-go. The value has one character for
 * each byte. If it is not valid UTF-8, all bytes above ASCII are shown as numbers.
 */
export function goQuote(value: string): string {
  const text = utf8Of(value);
  const show = text === undefined ? quoteByte : quoteCharacter;
  let quoted = '';
  for (const character of text ?? value) {
    quoted += shortEscapes[character] ?? show(character, character.codePointAt(0) ?? 0);
  }
  return `"${quoted}"`;
}

function utf8Of(value: string): string | undefined {
  try {
    return strictUtf8.decode(Buffer.from(value, 'latin1'));
  } catch {
    return undefined;
  }
}

function quoteByte(character: string, code: number): string {
  return code < 0x20 || code >= 0x7f ? `\\x${hex(code, 2)}` : character;
}

function quoteCharacter(character: string, code: number): string {
  if (code < 0x80) {
    return quoteByte(character, code);
  }
  if (printable.test(character)) {
    return character;
  }
  return code < 0x1_0000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`;
}

function hex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, '0');
}
