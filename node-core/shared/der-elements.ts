export interface Element {
  readonly tag: number;
  readonly content: Uint8Array;
}

/** Splits DER (X.690) into its top-level elements. @throws RangeError */
export function parseElements(bytes: Uint8Array): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at + 1] ?? 0;
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const start = at + 2 + lengthBytes;
    const length = bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    const end = start + (lengthBytes === 0 ? first : length);
    if (end > bytes.length) {
      throw new RangeError('it is incomplete');
    }
    elements.push({ tag: bytes[at] ?? 0, content: bytes.subarray(start, end) });
    at = end;
  }
  return elements;
}
