import { unlessAborted } from '../../etcd/client/unless-aborted.js';

/** Returns undefined at the deadline. The probe is not cancelled, because a cancelled probe looks like a fault. */
export function awaitUntil<T>(
  probe: T | Promise<T>,
  deadline: AbortSignal | undefined,
): Promise<T | undefined> {
  const probing = Promise.resolve(probe);
  return deadline === undefined
    ? probing
    : unlessAborted(probing, deadline).catch((error) =>
        error === deadline.reason ? undefined : Promise.reject(error),
      );
}
