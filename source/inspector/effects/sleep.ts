import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { Services } from './services.js';

/** Creates a sleep function on the session's clock. It rejects if the signal is aborted first. */
export function createSleep(services: Services) {
  return (delayMs: number, signal: AbortSignal | undefined): Promise<void> =>
    new Promise<void>((resolve, reject) => {
      const stopWaiting = (): void => {
        cancel();
        reject(new ExpectedError('Reading was stopped.'));
      };
      const cancel = services.after(delayMs, () => {
        signal?.removeEventListener('abort', stopWaiting);
        resolve();
      });
      if (signal?.aborted === true) {
        stopWaiting();
      } else {
        signal?.addEventListener('abort', stopWaiting, { once: true });
      }
    });
}
