import { setTimeout as sleep } from 'node:timers/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { secondMs } from '../../base/text/quantities.js';
import type { EtcdClient } from '../client/api.js';

/** The lease of a session has ended, or its key was deleted: another client may have the lock now. */
export class SessionExpiredError extends ExpectedError {
  override readonly name = 'SessionExpiredError';

  constructor() {
    super('the session has expired, or its key was deleted: another client may have its place now');
  }
}

/** A lease that is kept alive, as in Go's `concurrency` package. */
export interface Session {
  readonly client: EtcdClient;
  readonly lease: bigint;
  /** Aborts with a SessionExpiredError when the lease is gone, or no keep-alive succeeded within its TTL. */
  readonly expired: AbortSignal;
  /** Stops the keep-alives, and revokes the lease, which deletes its keys. Never rejects: the lease also expires. */
  close(): Promise<void>;
}

const defaultTtlSeconds = 60;
const retryMs = 500;
/** A timer cannot wait for longer than 24 days, and a lease can last for centuries. */
const timerMaxMs = 2 ** 31 - 1;

/** A TTL that is not positive means 60 seconds, as in Go. */
export async function openSession(
  client: EtcdClient,
  ttlSeconds = 0,
  signal?: AbortSignal,
): Promise<Session> {
  const closing = new AbortController();
  const expiry = new AbortController();
  const ended = AbortSignal.any([closing.signal, expiry.signal]);
  const expire = (): void => expiry.abort(new SessionExpiredError());
  let deadline: NodeJS.Timeout | undefined;

  /** The TTL counts from the request, so the session ends here no later than in etcd. */
  function extend(ttl: number, sentMs: number): void {
    clearTimeout(deadline);
    const leftMs = Math.max(0, sentMs + ttl * secondMs - performance.now());
    deadline = setTimeout(expire, Math.min(leftMs, timerMaxMs)).unref();
  }

  const grantedMs = performance.now();
  const { id, ttl } = await client.lease.grant(
    { ttl: ttlSeconds > 0 ? ttlSeconds : defaultTtlSeconds },
    { signal },
  );
  const intervalMs = Math.min((ttl * secondMs) / 3, timerMaxMs);

  async function keepAlive(): Promise<void> {
    for (let waitMs = intervalMs; !ended.aborted;) {
      try {
        await sleep(waitMs, undefined, { signal: ended });
        const sentMs = performance.now();
        const timeoutMs = Math.min(intervalMs, client.commandTimeoutMs);
        const response = await client.lease.keepAliveOnce(id, {
          signal: ended,
          timeoutMs,
          unexplained: true,
        });
        extend(response.ttl, sentMs);
        waitMs = intervalMs;
      } catch {
        waitMs = Math.min(retryMs, intervalMs);
      }
    }
  }

  extend(ttl, grantedMs);
  void keepAlive();
  return {
    client,
    lease: id,
    expired: expiry.signal,
    async close() {
      closing.abort();
      clearTimeout(deadline);
      if (!expiry.signal.aborted) {
        await client.lease.revoke(id).catch(() => undefined);
      }
    },
  };
}
