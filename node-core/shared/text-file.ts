import { isUtf8 } from 'node:buffer';
import { ExpectedError } from './expected-error.js';

/** A file is not in UTF-8. The message is a clause about the file, with the way to convert it. */
export class EncodingError extends ExpectedError {}

/** Returns the encoding that the file's byte-order mark names, if it has a mark. */
export function findMarkedEncoding(bytes: Uint8Array): 'UTF-8' | 'UTF-16LE' | 'UTF-16BE' | undefined {
  const start = Buffer.from(bytes.subarray(0, 3)).toString('hex');
  if (start.startsWith('fffe')) {
    return 'UTF-16LE';
  }
  if (start.startsWith('feff')) {
    return 'UTF-16BE';
  }
  return start === 'efbbbf' ? 'UTF-8' : undefined;
}

/** Decodes UTF-8. The result has `\n` as its line ends. Invalid bytes become U+FFFD, and the default decoder drops a byte-order mark. */
export const textOfFile = (bytes: Uint8Array, decoder = new TextDecoder()): string =>
  decoder.decode(bytes).replaceAll(/\r\n?/gu, '\n');

/** Keeps a byte-order mark, because it hides the first line from a shell and from systemd's reader of variables. */
export const textOfHostFile = (bytes: Uint8Array): string =>
  textOfFile(bytes, new TextDecoder('utf-8', { ignoreBOM: true }));

/** Decodes as go-yaml does for etcd and Kubernetes: UTF-8, or UTF-16 with a byte-order mark. */
export const textOfYaml = (bytes: Uint8Array): string =>
  textOfFile(bytes, new TextDecoder(findMarkedEncoding(bytes)));

/** @throws EncodingError if the file has the byte-order mark of UTF-16 */
export function refuseUtf16(bytes: Uint8Array): void {
  if (findMarkedEncoding(bytes)?.startsWith('UTF-16')) {
    throw new EncodingError('it is in UTF-16; convert it to UTF-8 with "iconv -f UTF-16 -t UTF-8 OLD > NEW"');
  }
}

function refuseBinary(bytes: Uint8Array): void {
  refuseUtf16(bytes);
  if (bytes.includes(0)) {
    throw new EncodingError('it has NUL bytes, like UTF-16 or a binary file; save it as text in UTF-8');
  }
}

/** Decodes a file that the user has written for this program. @throws EncodingError */
export function textOfUserFile(bytes: Uint8Array): string {
  refuseBinary(bytes);
  return textOfFile(bytes);
}

/** Returns a PEM file without a byte-order mark. Its parser refuses a binary file. @throws EncodingError */
export function pemOfFile(bytes: Uint8Array): Buffer {
  refuseUtf16(bytes);
  return Buffer.from(textOfFile(bytes));
}

/**
 * Checks a text that will be stored, so that no byte is replaced. It drops a byte-order mark, and copies nothing.
 * @throws EncodingError, which names the first invalid line
 */
export function exactUtf8OfFile(bytes: Uint8Array): Uint8Array {
  refuseBinary(bytes);
  if (!isUtf8(bytes)) {
    throw new EncodingError(`line ${findInvalidLine(bytes)} is not valid UTF-8; save the file as UTF-8`);
  }
  return findMarkedEncoding(bytes) === 'UTF-8' ? bytes.subarray(3) : bytes;
}

/** Counts from 1. @param bytes not valid UTF-8 */
function findInvalidLine(bytes: Uint8Array): number {
  for (let [line, start] = [1, 0]; ; line += 1) {
    const end = bytes.indexOf(0x0a, start);
    if (end < 0 || !isUtf8(bytes.subarray(start, end))) {
      return line;
    }
    start = end + 1;
  }
}
