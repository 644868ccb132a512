import { fromBytes } from '../../base/bytes/byte-string.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { findStoredForm } from '../../kubernetes/codec/decryption-record.js';
import { isStoredObject } from '../../kubernetes/codec/registry-key.js';
import { defaultRoot } from '../../kubernetes/codec/resources.js';
import { type ProbeOptions, RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import type { MaintenancePlan } from '../plans/plan.js';
import { collectPlanEvidence, type PlanningPorts } from '../prepare/prepare-plan.js';
import { findExcessSize, findMissingLease } from './server-refusal.js';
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
    const limit = await findWriteLimit(client, request.key);
    if (limit !== undefined) {
      return refuseWrite(limit);
    }
    const [evidence, { kvs }] = await Promise.all([
      collectPlanEvidence(ports),
      client.kv.range({ key: request.key }, { signal }),
    ]);
    const isKept = await probeKey(ports, request, kvs[0]?.value);
    const planned = planWrite(request, { evidence, current: kvs[0], isKept, contextName });
    const reason = planned.kind === 'plan' ? await askServer(ports, planned.plan, request) : undefined;
    return reason === undefined ? planned : refuseWrite(reason);
  } catch (error) {
    if (!(error instanceof EtcdError)) {
      throw error;
    }
    return refuseWrite(safeText(error.message));
  }
}

/** The probe of the size sends 0.5 MB more than the value. A real write of a small value is its own probe. */
const probedBytesMin = 1_000_000;

async function askServer(
  ports: PlanningPorts,
  { steps: [step] }: MaintenancePlan,
  { isDryRun }: WriteRequest,
): Promise<string | undefined> {
  if (step?.kind !== 'write' || step.value === undefined) {
    return undefined;
  }
  const isProbed = isDryRun === true || step.value.length >= probedBytesMin;
  return (await findMissingLease(ports, step)) ?? (isProbed ? findExcessSize(ports, step) : undefined);
}

async function probeKey(
  { client, signal }: PlanningPorts,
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
