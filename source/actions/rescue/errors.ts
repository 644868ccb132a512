import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** A rescue or a rejoin cannot continue. The message is one sentence of safe text. */
export class RescueError extends ExpectedError {
  override readonly name = 'RescueError';
}
