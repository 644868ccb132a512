import { addAbortSignal } from 'node:stream';
import { readBoundedFile } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { readStream } from '../../../node-core/shared/read-stream.js';
import { safeText } from '../../base/text/safe-text.js';
import type { CommandIo } from '../shared/command.js';

/** Largest input in bytes. etcd accepts values up to 1.5 MB by default. */
export const inputMax = 64_000_000;
const valueLimit: InputLimit = {
  bytes: inputMax,
  tooLarge: `it is larger than ${inputMax / 1_000_000} MB, which no value in etcd is`,
};

interface InputLimit {
  readonly bytes: number;
  readonly tooLarge: string;
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'the file does not exist',
  EACCES: 'you have no permission to read it',
  EISDIR: 'it is a directory; name a file',
};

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
  limit = valueLimit,
): Promise<Buffer> {
  try {
    return await (operand === '-'
      ? readStream(addAbortSignal(signal, stdin), limit.bytes, () => new ExpectedError(limit.tooLarge))
      : readBoundedFile(operand, limit.bytes, signal));
  } catch (error) {
    signal.throwIfAborted();
    const code = errorCode(error) ?? '';
    const reason = code === 'EFBIG' ? limit.tooLarge : reasons[code];
    throw reason === undefined ? error : new ExpectedError(reason);
  }
}
