import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { renderForCaller } from '../../messages/caller.js';
import type { Text } from '../../messages/message.js';

/** A rescue or a rejoin cannot continue. The message is one sentence. */
export class RescueError extends ExpectedError {
  override readonly name = 'RescueError';

  constructor(text: Text, options?: ErrorOptions) {
    super(renderForCaller(text), options);
  }
}
