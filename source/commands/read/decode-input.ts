import { addAbortSignal, type Readable } from 'node:stream';
import { readBoundedFile } from '../../../node-core/ports/bounded-read.js';
import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { errorCode } from '../../base/files/error-code.js';
import { safeText } from '../../base/text/safe-text.js';
import type { CommandIo } from '../shared/command.js';

/** Largest input in bytes. etcd accepts values up to 1.5 MB by default. */
export const inputMax = 64_000_000;
const tooLarge = `it is larger than ${inputMax / 1_000_000} MB, which no value in etcd is`;

async function readAll(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of stream) {
    const bytes = Buffer.from(chunk);
    length += bytes.length;
    if (length > inputMax) {
      throw new ExpectedError(tooLarge);
    }
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'the file does not exist',
  EACCES: 'you have no permission to read it',
  EFBIG: tooLarge,
  EISDIR: 'it is a directory; name a file that holds one value',
};

function explainReadError(error: unknown): unknown {
  const code = errorCode(error) ?? '';
  const reason = reasons[code];
  return reason === undefined ? error : new ExpectedError(reason);
}

/** The name of an input in messages. */
export function inputName(operand: string): string {
  return operand === '-' ? 'standard input' : safeText(operand);
}

/**
 * Reads a file, or standard input for `-`.
 * @throws Error with a sentence when it cannot be read or is too large; the signal's reason when the command
 * is stopped.
 */
export async function readInput(
  operand: string,
  { stdin, signal }: Pick<CommandIo, 'stdin' | 'signal'>,
): Promise<Buffer> {
  try {
    return await (operand === '-'
      ? readAll(addAbortSignal(signal, stdin))
      : readBoundedFile(operand, inputMax, signal));
  } catch (error) {
    signal.throwIfAborted();
    throw explainReadError(error);
  }
}
