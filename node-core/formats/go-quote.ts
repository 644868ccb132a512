/** Turns bytes into text as Go does, for the error texts of grpc-go and the output of etcdctl. */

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
/** A well-formed UTF-8 sequence of several bytes (Unicode 17, table 3-7), or one byte that needs an escape. */
const special =
  /(?:[\xc2-\xdf]|\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf]|(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf])[\x80-\xbf]|[^ -~]|["\\]/g;

/**
 * Decodes a header value as UTF-8. The value has one character for each byte. Invalid bytes become U+FFFD.
 */
export function headerText(value: string): string {
  return Buffer.from(value, 'latin1').toString('utf8');
}

/** Quotes as Go's `%q` does. The value has one character for each byte, and the result is ordinary text. */
export function goQuote(value: string): string {
  const quoted = value.replace(special, (bytes) =>
    bytes.length === 1
      ? (shortEscapes[bytes] ?? `\\x${hex(bytes.charCodeAt(0), 2)}`)
      : quoteCharacter(headerText(bytes)),
  );
  return `"${quoted}"`;
}

function quoteCharacter(character: string): string {
  if (printable.test(character)) {
    return character;
  }
  const code = character.codePointAt(0) ?? 0;
  return code < 0x1_0000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`;
}

function hex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, '0');
}
