import { createInterface } from 'node:readline/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { escapeLines } from '../../base/text/safe-text.js';
import { type CommandIo, UsageError } from './command.js';
import { unwrapStream } from './output/unwrap-stream.js';
import { write } from './output/write.js';

/**
 * Asks a question on the terminal, and returns the line that is typed.
 * @param declined the message for ctrl+c, ctrl+d and the end of input, which count as "no"
 * @throws Error with that message; the signal's reason when the command is stopped
 */
export async function askLine(question: string, declined: string, io: CommandIo): Promise<string> {
  const prompt = createInterface({ input: io.stdin, output: unwrapStream(io.stderr) });
  // readline leaves a question pending when its input ends.
  const closed = new AbortController();
  prompt.once('close', () => closed.abort());
  try {
    return await prompt.question(escapeLines(question), {
      signal: AbortSignal.any([io.signal, closed.signal]),
    });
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

export interface Confirmation {
  readonly question: string;
  /** The error message for "no". */
  readonly declined: string;
  /**
   * Makes Enter ask again, where it otherwise declines. For commands that are pasted from a runbook: a blank line
   * must not let the shell run the next steps.
   */
  readonly hasNoDefault?: boolean;
}

/** Typing sends nothing after Enter in the same chunk. */
const pastedLines = /(?:\r\n|\r(?!\n)|\n)./su;

/**
 * Asks until the answer is yes or no. Pasted lines do not answer, and reading them keeps the shell from running them.
 * @throws ExpectedError for "no"; the signal's reason when the command is stopped
 */
export async function requireYes(
  { question, declined, hasNoDefault = false }: Confirmation,
  io: CommandIo,
): Promise<void> {
  const prompt = `${question} ${hasNoDefault ? 'Type yes or no:' : '[y/N]'} `;
  for (;;) {
    let isPasted = false;
    const detectPaste = (chunk: unknown): void => {
      isPasted ||= pastedLines.test(String(chunk));
    };
    io.stdin.on('data', detectPaste);
    const line = await askLine(prompt, declined, io).finally(() => io.stdin.off('data', detectPaste));
    const answer = isPasted ? undefined : line.trim().toLowerCase();
    if (answer === 'y' || answer === 'yes') {
      return;
    }
    if (answer === 'n' || answer === 'no' || (answer === '' && !hasNoDefault)) {
      throw new ExpectedError(declined);
    }
  }
}

/**
 * Shows the cost of a large read and asks whether to continue. Without a terminal, `--yes` has to agree.
 * @throws UsageError without a terminal, Error when the answer is no
 */
export async function confirmCost(cost: string, isAgreed: boolean, io: CommandIo): Promise<void> {
  await write(io.stderr, `${cost}\n`);
  if (isAgreed) {
    return;
  }
  if (io.stdin.isTTY !== true) {
    throw new UsageError('cannot ask for confirmation without a terminal; add --yes to accept this cost');
  }
  await requireYes({ question: 'Continue?', declined: 'not confirmed; nothing was read' }, io);
}
