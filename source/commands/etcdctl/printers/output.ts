import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import type { OutputStream } from '../../shared/command.js';
import { writeExact } from '../../shared/output/write.js';

/** Bytes in pieces, because a large response does not fit into one string. No piece ends inside a character. */
export type Output = readonly ByteString[];

/** Makes a line of output. Text becomes UTF-8, and bytes stay as they are. */
export function line(...parts: readonly (string | Uint8Array)[]): ByteString {
  return `${parts.map((part) => (typeof part === 'string' ? encodeText(part) : fromBytes(part))).join('')}\n`;
}

export const encodeText = (text: string): ByteString => fromBytes(Buffer.from(text));

const batchBytes = 64 * 1024;

/** Writes exact bytes to a pipe or a file. A terminal gets escapes for all control characters but newline and tab. */
export async function writeOutput(stream: OutputStream, output: Output): Promise<void> {
  let batch = '';
  for (const [index, piece] of output.entries()) {
    batch += piece;
    if (batch.length >= batchBytes || index === output.length - 1) {
      await writeExact(stream, toBytes(batch));
      batch = '';
    }
  }
}

export const writeText = (stream: OutputStream, text: string): Promise<void> =>
  writeOutput(stream, [encodeText(text)]);
