import { requireYes } from './ask-line.js';
import { type CommandIo, UsageError } from './command.js';
import { write } from './output/write.js';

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
