import { errorCode } from '../shared/disk-error.js';
import { errorMessage } from '../shared/error-message.js';
import { ExpectedError } from '../shared/expected-error.js';

export class ListenError extends ExpectedError {
  override readonly name = 'ListenError';

  constructor(address: string, cause: unknown) {
    super(`cannot listen on ${address}: ${describeListenError(cause)}`);
  }
}

/** Says why a port could not be opened, and what to do. */
function describeListenError(error: unknown): string {
  switch (errorCode(error)) {
    case 'EADDRINUSE':
      return 'another program uses this port; stop it or choose another URL';
    case 'EACCES':
      return 'this user cannot open that port; choose one above 1023';
    case 'EADDRNOTAVAIL':
      return 'this machine does not have that address; choose another URL';
    default:
      return errorMessage(error);
  }
}
