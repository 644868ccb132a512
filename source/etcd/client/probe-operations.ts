import { RangeRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { CallOptions, EtcdClient } from './api.js';
import { EtcdError } from './errors.js';

/**
 * Returns the error that every transaction with so many operations in one part would get, or undefined if none is known.
 * etcd counts the operations first. It then refuses their empty keys, so the probe never runs. Each real operation is
 * larger than the probe's, so a probe that is too large proves a refusal too.
 * @throws EtcdError if the call is cancelled
 */
export async function probeOperations(
  client: Pick<EtcdClient, 'kv'>,
  count: number,
  options: CallOptions,
): Promise<EtcdError | undefined> {
  const read = RequestOp.create({ requestRange: RangeRequest.create({ serializable: true }) });
  try {
    await client.kv.txn({ failure: Array.from({ length: count }, () => read) }, options);
    return undefined;
  } catch (error) {
    if (!(error instanceof EtcdError) || error.kind === 'cancelled') {
      throw error;
    }
    return error.kind === 'too-large' || error.detail.includes('too many operations') ? error : undefined;
  }
}
