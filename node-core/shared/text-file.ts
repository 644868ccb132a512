import { isUtf8 } from 'node:buffer';
import { ExpectedError } from './expected-error.js';

const byteOrderMark = '\uFEFF';

/**
 * Decodes a text file that a person has saved: UTF-8, or UTF-16 from Windows, with or without a byte-order
 * mark, and with any line ends. The result has `\n` as its line ends and no byte-order mark. Invalid bytes
 * become U+FFFD.
 */
export function textOfFile(bytes: Uint8Array): string {
  const text = new TextDecoder(encodingOf(bytes), { ignoreBOM: true }).decode(bytes);
  return (text.startsWith(byteOrderMark) ? text.slice(1) : text).replaceAll(/\r\n?/gu, '\n');
}

/**
 * Decodes a text that will be stored, so that no byte may be replaced.
 * @throws ExpectedError that names the first invalid line
 */
export function exactTextOfFile(bytes: Uint8Array): string {
  const text = textOfFile(bytes);
  if (!text.includes('\uFFFD')) {
    return text;
  }
  const encoding = encodingOf(bytes);
  const decoded = new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
  const encoded = Buffer.from(decoded, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  const at = (encoding === 'utf-16be' ? encoded.swap16() : encoded).findIndex(
    (byte, index) => byte !== bytes[index],
  );
  if (at >= 0) {
    const line = textOfFile(bytes.subarray(0, at)).split('\n').length;
    throw new ExpectedError(`line ${line} is not valid ${encoding.toUpperCase()}; save the file as UTF-8`);
  }
  return text;
}

/** Like `exactTextOfFile`, but returns UTF-8. A file in UTF-8 is not copied, and keeps its line ends. */
export function exactUtf8OfFile(bytes: Uint8Array): Uint8Array {
  if (encodingOf(bytes) !== 'utf-8' || !isUtf8(bytes)) {
    return Buffer.from(exactTextOfFile(bytes));
  }
  return hasByteOrderMark(bytes) ? bytes.subarray(Buffer.byteLength(byteOrderMark)) : bytes;
}

export function hasByteOrderMark([first, second, third]: Uint8Array): boolean {
  const isOfUtf8 = first === 0xef && second === 0xbb && third === 0xbf;
  return isOfUtf8 || (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
}

/** Converts a PEM file to the encoding that OpenSSL can read. Other files stay unchanged. */
export function plainPem(bytes: Buffer): Buffer {
  const text = textOfFile(bytes);
  return text.includes('-----BEGIN ') ? Buffer.from(text) : bytes;
}

/** Detects UTF-16 by its NUL bytes: in ASCII text, every second byte is NUL. UTF-8 text has none. */
function encodingOf([first, second, third, fourth]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) {
    return 'utf-16le';
  }
  if (first === 0xfe && second === 0xff) {
    return 'utf-16be';
  }
  const isNul = [first, second, third, fourth].map((byte) => byte === 0).join();
  if (isNul === 'false,true,false,true') {
    return 'utf-16le';
  }
  return isNul === 'true,false,true,false' ? 'utf-16be' : 'utf-8';
}
