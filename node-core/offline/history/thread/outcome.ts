import { errorMessage } from '../../../shared/error-message.js';
import { ExpectedError, isDefect } from '../../../shared/expected-error.js';
import type { Failure, Outcome } from './messages.js';

/** Never rejects. */
export function awaitOutcome(id: number, work: Promise<unknown>): Promise<Outcome> {
  return work.then(
    (value) => ({ type: 'result', id, value }),
    (error: unknown) => ({ type: 'failure', id, failure: describeFailure(error) }),
  );
}

function describeFailure(error: unknown): Failure {
  const message = errorMessage(error);
  if (isDefect(error) || !(error instanceof Error)) {
    return { message, stack: (error instanceof Error && error.stack) || '' };
  }
  return { message, kind: 'kind' in error && typeof error.kind === 'string' ? error.kind : undefined };
}

class ThreadDefect extends Error {
  override readonly name = 'ThreadDefect';
}

/** Returns an error that is a defect if the original one was. */
export function rebuildError({ message, stack, kind }: Failure): Error {
  return stack === undefined
    ? Object.assign(new ExpectedError(message), { kind })
    : Object.assign(new ThreadDefect(message), { stack });
}
