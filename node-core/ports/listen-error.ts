import { errorCode } from '../shared/disk-error.js';
import { errorMessage } from '../shared/error-message.js';

/** Says why a port could not be opened, and what to do. */
export function describeListenError(error: unknown): string {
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
