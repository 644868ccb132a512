/** Finds out, with reads only, whether etcd would refuse a write. No RPC reports its limits. */

import { toBytes } from '../../../base/bytes/byte-string.js';
import { byteSize, formatNumber, hexLease } from '../../../base/text/quantities.js';
import { keyText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { probeOperations } from '../../../etcd/client/probe-operations.js';
import { message, setting } from '../../../messages/message.js';
import type { PlanCheck } from '../plan.js';
import { failCheck } from '../plan-checks.js';
import type { KeysEffect } from './effect.js';

interface Ports {
  readonly client: Pick<EtcdClient, 'kv' | 'lease'>;
  readonly signal?: AbortSignal | undefined;
}

/** Each lease costs a request. If a later lease has ended, etcd refuses that batch as a whole. */
const leasesMax = 100;

export async function checkLeases(
  { client, signal }: Ports,
  { leases }: KeysEffect,
): Promise<readonly PlanCheck[]> {
  const ids = [...new Set(leases)].filter((id) => id !== 0n).slice(0, leasesMax);
  const haveEnded = await Promise.all(
    ids.map(async (id) => (await client.lease.timeToLive({ id }, { signal })).ttl < 0),
  );
  const ended = ids.find((_, index) => haveEnded[index]);
  return ended === undefined ? [] : [failCheck(`lease ${hexLease(ended)} does not exist, or has expired`)];
}

/** A probe sends 0.5 MB more than the request, and no cluster works with limits below these. */
const probedBytesMin = 8_000;
const probedOperationsMin = 3;

export async function checkLimits(
  ports: Ports,
  { volume, operations = 0 }: KeysEffect,
): Promise<readonly PlanCheck[]> {
  const { largestBytes, largestKey: key } = volume;
  if (largestBytes >= probedBytesMin && !(await acceptsRequest(ports, largestBytes))) {
    const subject = key === undefined ? '' : ` for ${keyText(typeof key === 'string' ? toBytes(key) : key)}`;
    return [
      failCheck(
        message`the request${subject} has ${byteSize(largestBytes)}, and would exceed the member's ${setting('max-request-bytes')} (1.5 MiB unless changed): write less at once, or raise that limit`,
      ),
    ];
  }
  if (operations < probedOperationsMin) {
    return [];
  }
  const refusal = await probeOperations(ports.client, operations, { signal: ports.signal });
  const text = message`a transaction of ${formatNumber(operations)} operations would exceed the member's ${setting('max-txn-ops')} (128 unless changed): send fewer at once`;
  return refusal === undefined ? [] : [failCheck(text)];
}

/** etcd's gRPC server accepts messages that are this much larger than `--max-request-bytes`. */
const grpcOverheadBytes = 512 * 1024;
/** The header that etcd adds to a request before it checks the size. */
const proposalHeaderBytes = 18;

/** etcd checks `--max-request-bytes` only for writes, but gRPC refuses a read that is larger by its overhead. */
export async function acceptsRequest({ client, signal }: Ports, bytes: number): Promise<boolean> {
  // The tag and the length of the key, and two flags, take 8 bytes.
  const key = Buffer.alloc(Math.ceil(bytes) + proposalHeaderBytes + grpcOverheadBytes - 8);
  const refusal = await findRefusal(
    client.kv.range({ key, serializable: true, countOnly: true }, { signal, unexplained: true }),
  );
  // Only the server's text begins with "grpc: ". This client's own limit may be too small for the probe alone.
  return !(refusal?.kind === 'too-large' && refusal.detail.startsWith('grpc: '));
}

const findRefusal = (probe: Promise<unknown>): Promise<EtcdError | undefined> =>
  probe.then(
    () => undefined,
    (error: unknown) =>
      error instanceof EtcdError && error.kind !== 'cancelled' ? error : Promise.reject(error),
  );
