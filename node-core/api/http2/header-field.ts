/**
 * A header field. It is checked when it is decoded, and not again for each request, because clients repeat
 * the same few fields.
 */
export interface HeaderField {
  readonly name: string;
  readonly value: string;
  /** The size by the rules of HPACK and of SETTINGS_MAX_HEADER_LIST_SIZE (RFC 7541 §4.1). */
  readonly byteLength: number;
  /** True if a request with this field is malformed (RFC 9113 §8.2). */
  readonly isMalformed: boolean;
  /** True if the name ends in `-bin`, which in gRPC means that the value is base64. */
  readonly isBinary: boolean;
}

const overheadBytes = 32;
const pseudoNames: ReadonlySet<string> = new Set([':method', ':scheme', ':authority', ':path']);
/** Fields that only HTTP/1 connections may have (§8.2.2). */
const connectionNames: ReadonlySet<string> = new Set([
  'connection',
  'proxy-connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
]);
/** Visible ASCII except capital letters and the colon (§8.2.1). */
const namePattern = /^[!-9;-@[-~]+$/;
/** The standard forbids NUL and line ends. Go's servers refuse every control character except the tab. */
const valueFlaw = /[\0-\x08\x0a-\x1f\x7f]|^[ \t]|[ \t]$/;

/** @param name one character for each byte, like the value */
export function headerField(name: string, value: string): HeaderField {
  return {
    name,
    value,
    byteLength: name.length + value.length + overheadBytes,
    isMalformed: !isName(name) || valueFlaw.test(value) || (name === 'te' && value !== 'trailers'),
    isBinary: name.endsWith('-bin'),
  };
}

export function isPseudo(field: HeaderField): boolean {
  return field.name.charCodeAt(0) === 0x3a;
}

function isName(name: string): boolean {
  return pseudoNames.has(name) || (namePattern.test(name) && !connectionNames.has(name));
}
