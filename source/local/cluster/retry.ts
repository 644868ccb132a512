import { setTimeout } from 'node:timers/promises';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError, type EtcdErrorKind } from '../../etcd/client/errors.js';

const pauseMs = 200;
const timeoutMs = 30_000;

/** Waiting does not help if the client was closed, or if the operator has enabled authentication. */
const finalKinds: readonly EtcdErrorKind[] = ['cancelled', 'unauthenticated', 'permission-denied'];

/** Repeats a call while members reconnect, elect a leader or catch up. Rejects with the last error after 30 s. */
export async function retryUntilAccepted<Result>(call: () => Promise<Result>): Promise<Result> {
  const timeout = AbortSignal.timeout(timeoutMs);
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof EtcdError) || finalKinds.includes(error.kind) || timeout.aborted) {
        throw error;
      }
    }
    await setTimeout(pauseMs);
  }
}

/** A member that has just started serves before the client has reconnected to it, and calls fail at once until then. */
export async function waitUntilServing({ kv }: EtcdClient, endpoints: readonly string[]): Promise<void> {
  const request = { key: Buffer.from('health'), countOnly: true, serializable: false };
  await Promise.all(endpoints.map((endpoint) => retryUntilAccepted(() => kv.range(request, { endpoint }))));
}
