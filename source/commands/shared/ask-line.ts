import { createInterface } from 'node:readline/promises';
import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import type { CommandIo } from './command.js';
import { write } from './output/write.js';

/**
 * Asks a question on the terminal, and returns the line that is typed.
 * @param declined the message for ctrl+c and ctrl+d, which count as "no"
 * @throws Error with that message; the signal's reason when the command is stopped
 */
export async function askLine(question: string, declined: string, io: CommandIo): Promise<string> {
  const prompt = createInterface({ input: io.stdin, output: io.stderr });
  try {
    return await prompt.question(question, { signal: io.signal });
  } catch (error) {
    if (io.signal.aborted) {
      throw error;
    }
    await write(io.stderr, '\n');
    throw new ExpectedError(declined);
  } finally {
    prompt.close();
  }
}

/**
 * Asks whether to continue, until the answer is yes or no. Lines that were pasted after the command are no answer. Reading
 * them keeps the shell from running them.
 * @param declined the message for "no"
 * @throws Error with that message; the signal's reason when the command is stopped
 */
export async function requireYes(declined: string, io: CommandIo): Promise<void> {
  for (;;) {
    const answer = (await askLine('Continue? Type yes or no: ', declined, io)).trim();
    if (/^(?:y|yes)$/iu.test(answer)) {
      return;
    }
    if (/^(?:n|no)$/iu.test(answer)) {
      throw new ExpectedError(declined);
    }
  }
}
