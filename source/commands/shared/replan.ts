import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { Command, Invocation } from './command.js';
import { writeHint } from './output/hint.js';

/** Nothing was done, because a reconnection before the first step leaves unknown whether the plan's cluster responds. */
export class UnprovenPlanError extends ExpectedError {
  override readonly name = 'UnprovenPlanError';
}

/**
 * Runs a command again while its plan ends unproven. Each run reads the cluster again, and asks the operator again.
 * A script's command fails instead: nobody would read the new plan, and its stdin is used up.
 */
export async function runWithReplanning(command: Command, invocation: Invocation): Promise<number> {
  const isScripted = invocation.flags.has('yes') || invocation.flags.has('confirm');
  for (;;) {
    try {
      return await command.run(invocation);
    } catch (error) {
      if (!(error instanceof UnprovenPlanError) || isScripted || invocation.io.signal.aborted) {
        throw error;
      }
      await writeHint(invocation.io, `warning: ${error.message}. A new plan follows.\n\n`);
    }
  }
}
