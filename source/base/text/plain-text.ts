const replacement = '\ufffd';
const control = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]/;

/**
 * Decodes UTF-8 text. undefined for other bytes, and for text with control characters except line ends and
 * tabs.
 */
export function plainText(bytes: Uint8Array): string | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const text = buffer.toString('utf8');
  if (control.test(text)) {
    return undefined;
  }
  // Decoding replaces invalid bytes. The text is then different from the bytes.
  const isWhole = !text.includes(replacement) || Buffer.from(text).equals(buffer);
  return isWhole ? text : undefined;
}
