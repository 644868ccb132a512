import { fromBytes } from '../../base/bytes/byte-string.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { findStoredForm } from '../../kubernetes/codec/decryption-record.js';
import { isStoredObject } from '../../kubernetes/codec/registry-key.js';
import { defaultRoot } from '../../kubernetes/codec/resources.js';
import { type ProbeOptions, RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import type { ObservePorts } from '../../triage/probe.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { findWriteLimit } from './write-limit.js';
import { planWrite, refuseWrite, type WritePlanResult, type WriteRequest } from './write-plan.js';

/** Probes the cluster, reads the key with a quorum, and plans the write. */
export async function prepareWrite(
  ports: ObservePorts,
  request: WriteRequest,
  contextName: string,
): Promise<WritePlanResult> {
  const { client, signal } = ports;
  if (request.value !== undefined && findStoredForm(request.value) !== undefined) {
    throw new InvariantError('the plaintext of an encrypted value must not be written');
  }
  try {
    const limit = await findWriteLimit(client, request.key);
    if (limit !== undefined) {
      return refuseWrite(limit);
    }
    const [evidence, { kvs, header }] = await Promise.all([
      collectPlanEvidence(ports),
      client.kv.range({ key: request.key }, { signal }),
    ]);
    const isKept = await probeKey(ports, request, kvs[0]?.value);
    const revision = header?.revision ?? 0;
    const lease = kvs[0] === undefined ? await chooseNewKeyLease(ports, request) : request.lease;
    return planWrite({ ...request, lease }, { evidence, current: kvs[0], revision, isKept, contextName });
  } catch (error) {
    if (!(error instanceof EtcdError)) {
      throw error;
    }
    return refuseWrite(safeText(error.message));
  }
}

/** A key that was deleted during the change comes back with its lease, if that still lives. */
async function chooseNewKeyLease(
  { client, signal }: ObservePorts,
  { lease, formerLease = 0n }: WriteRequest,
): Promise<WriteRequest['lease']> {
  if (lease !== 'keep' || formerLease === 0n) {
    return lease;
  }
  const { ttl } = await client.lease.timeToLive({ id: formerLease }, { signal });
  return ttl > 0 ? formerLease : lease;
}

async function probeKey(
  { client, signal }: ObservePorts,
  request: WriteRequest,
  current: Uint8Array | undefined,
): Promise<boolean> {
  const key = fromBytes(request.key);
  const range: ProbeOptions['range'] = (each) => client.kv.range(each, { signal });
  return (
    (request.value !== undefined && key.startsWith(defaultRoot) && isStoredObject(key, request.value)) ||
    (await new RegistryProbe({ range, isDenialEvidence: true }).isKept(key, current)) ||
    new RegistryProbe({ range }).isAmongObjects(key)
  );
}
