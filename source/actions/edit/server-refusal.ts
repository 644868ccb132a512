/** Finds out, with reads only, whether etcd would refuse a write. */

import { TxnRequest } from '../../../proto/generated/etcdserverpb.js';
import { byteSize, hexLease } from '../../base/text/quantities.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { WriteStep } from '../plans/plan.js';
import { buildTransaction } from '../plans/write-step.js';
import type { PlanningPorts } from '../prepare/prepare-plan.js';

type Ports = Pick<PlanningPorts, 'client' | 'signal'>;

/** Returns the reason if the lease of a write does not exist. */
export async function findMissingLease(
  { client, signal }: Ports,
  { lease }: WriteStep,
): Promise<string | undefined> {
  if (lease === 'keep' || lease === 0n) {
    return undefined;
  }
  const { ttl } = await client.lease.timeToLive({ id: lease }, { signal });
  return ttl < 0 ? `lease ${hexLease(lease)} does not exist, or has expired: grant a new one` : undefined;
}

/** etcd's gRPC server accepts messages that are this much larger than `--max-request-bytes`. */
const grpcOverheadBytes = 512 * 1024;
/** The header that etcd adds to a request before it checks the size. */
const proposalHeaderBytes = 18;

/**
 * Returns the reason if a write is larger than the member's `--max-request-bytes`. No RPC reports that limit, and etcd
 * checks it only for writes. But gRPC refuses a read that is larger by its overhead.
 */
export async function findExcessSize(
  { client, signal }: Ports,
  step: WriteStep,
): Promise<string | undefined> {
  const requestBytes =
    TxnRequest.encode(TxnRequest.create(buildTransaction(step))).length + proposalHeaderBytes;
  // The tag and the length of the key, and two flags, take 8 bytes.
  const key = Buffer.alloc(requestBytes + grpcOverheadBytes - 8);
  try {
    await client.kv.range({ key, serializable: true, countOnly: true }, { signal });
  } catch (error) {
    if (!(error instanceof EtcdError) || error.kind === 'cancelled') {
      throw error;
    }
    if (error.kind === 'too-large') {
      return `the value has ${byteSize(step.value?.length ?? 0)}, and the request would exceed the member's --max-request-bytes (1.5 MiB unless changed): store less in one key`;
    }
  }
  return undefined;
}
