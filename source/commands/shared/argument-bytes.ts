/** Keys and values on a command line may be any bytes, but Node decodes arguments as UTF-8. */

import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';

/** Lone surrogates stand for the bytes above ASCII, because no decoded argument has any. */
const surrogateBase = 0xdc00;

/** Reads the arguments that are not UTF-8 again from the kernel. Without /proc they stay as Node decoded them. */
export function restoreBytes(argv: readonly string[]): readonly string[] {
  const raw = argv.some((argument) => argument.includes('\uFFFD')) ? readRawArguments() : [];
  return argv.map((argument, index) => {
    const bytes = raw.at(index - argv.length);
    return bytes !== undefined &&
      !isUtf8(toBytes(bytes)) &&
      Buffer.from(bytes, 'latin1').toString() === argument
      ? bytes.replace(/[\x80-\xff]/gu, (byte) => String.fromCharCode(surrogateBase + byte.charCodeAt(0)))
      : argument;
  });
}

function readRawArguments(): readonly ByteString[] {
  try {
    return readFileSync('/proc/self/cmdline', 'latin1').split('\0').slice(0, -1);
  } catch {
    return [];
  }
}

/** Returns the bytes that were typed. Latin-1 keeps the low byte of each surrogate. */
export const argumentBytes = (argument: string): Uint8Array =>
  argument.isWellFormed() ? Buffer.from(argument) : toBytes(argument);

export const argumentByteString = (argument: string): ByteString => fromBytes(argumentBytes(argument));
