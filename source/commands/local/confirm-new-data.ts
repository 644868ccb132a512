import { readFileSync } from 'node:fs';
import type { CommandIo } from '../shared/command.js';
import { linesText, write } from '../shared/output/write.js';

/** A service in a container may have a terminal without an operator. */
const responseTimeoutMs = 60_000;

/**
 * Returns a function that shows a text on the terminal, and asks whether to continue. Without an answer, it continues after a
 * minute. Undefined for scripts, services and jobs in the background, which never wait for an answer.
 */
export function createConfirm(io: CommandIo): ((text: string) => Promise<void>) | undefined {
  return io.stdin.isTTY === true && isInForeground() ? (text) => confirm(text, io) : undefined;
}

async function confirm(text: string, io: CommandIo): Promise<void> {
  const lines = [text, 'Without an answer, the member starts in a minute.'];
  await write(io.stderr, linesText(lines));
  // Loaded only here, because few starts ask.
  const { requireYes } = await import('../shared/ask-line.js');
  const timeout = AbortSignal.timeout(responseTimeoutMs);
  const signal = AbortSignal.any([io.signal, timeout]);
  try {
    await requireYes(
      { question: 'Continue?', declined: 'not confirmed; nothing was initialized', hasNoDefault: true },
      { ...io, signal },
    );
  } catch (error) {
    if (io.signal.aborted || !timeout.aborted) {
      throw error;
    }
    await write(io.stderr, '\n');
  }
}

/** The kernel stops a job in the background that reads from its terminal. */
function isInForeground(): boolean {
  try {
    const status = readFileSync('/proc/self/stat', 'utf8');
    // The name in parentheses may have spaces. The process group and the foreground process group are the
    // third and the sixth field after it.
    const fields = status.slice(status.lastIndexOf(')') + 2).split(' ');
    return fields[2] === fields[5];
  } catch {
    return false;
  }
}
