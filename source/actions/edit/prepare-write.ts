import { InvariantError } from '../../base/errors/invariant-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { findStoredForm } from '../../kubernetes/codec/decryption-record.js';
import { collectPlanEvidence, type PlanningPorts } from '../prepare/prepare-plan.js';
import { findWriteLimit } from './write-limit.js';
import { planWrite, refuseWrite, type WritePlanResult, type WriteRequest } from './write-plan.js';

/** Probes the cluster, reads the key with a quorum, and plans the write. */
export async function prepareWrite(
  ports: PlanningPorts,
  request: WriteRequest,
  contextName: string,
): Promise<WritePlanResult> {
  const { client, signal } = ports;
  if (request.value !== undefined && findStoredForm(request.value) !== undefined) {
    throw new InvariantError('the plaintext of an encrypted value must not be written');
  }
  try {
    const [limit, evidence, { kvs }] = await Promise.all([
      findWriteLimit(client, request.key),
      collectPlanEvidence(ports),
      client.kv.range({ key: request.key }, { signal }),
    ]);
    if (limit !== undefined) {
      return refuseWrite(limit);
    }
    return planWrite(request, { evidence, current: kvs[0], contextName });
  } catch (error) {
    if (!(error instanceof EtcdError)) {
      throw error;
    }
    return refuseWrite(safeText(error.message));
  }
}
