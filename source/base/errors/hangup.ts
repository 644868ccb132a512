import { ExpectedError } from '../../../node-core/shared/expected-error.js';

const hangupText = 'stopped because the terminal was closed';

/** The reason of a stop that the operator has not asked for, such as after a dropped SSH connection. */
export class HangupError extends ExpectedError {
  override readonly name = 'HangupError';
  readonly isHangup = true;

  constructor() {
    super(hangupText);
  }
}

/** Says why a run was stopped, for its result and the audit log. Any reason with `isHangup` counts as a hang-up. */
export const describeStop = ({ reason }: AbortSignal): string =>
  reason?.isHangup === true ? hangupText : 'stopped as asked';
