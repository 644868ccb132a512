import { explainError } from '../../../base/errors/explain-error.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { ExitError } from '../exit-error.js';

const deadlineText = 'context deadline exceeded';

/** Returns the text that etcdctl has for a failed request. Other failures keep our sentence. */
export function describeError(error: unknown): string {
  if (!(error instanceof EtcdError)) {
    return explainError(error);
  }
  if (error.detail.startsWith('etcdserver: ')) {
    return error.detail;
  }
  return error.kind === 'timeout' ? deadlineText : error.message;
}

/** etcdctl logs in while it connects, so a failed login ends it with the exit code of a bad connection. */
export const isLoginFailure = (error: unknown): boolean =>
  error instanceof EtcdError && error.detail.startsWith('etcdserver: authentication failed');

/** Creates a handler that gives a failed request the exit code and the words of one command. */
export const failWith =
  (exitCode: number, describe = (text: string) => text) =>
  (error: unknown): never => {
    throw error instanceof EtcdError && !isLoginFailure(error)
      ? new ExitError(exitCode, describe(describeError(error)))
      : error;
  };
