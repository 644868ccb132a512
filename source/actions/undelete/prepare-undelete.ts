import { toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { covers } from '../../etcd/client/grants.js';
import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { type PlanResult, refusePlan } from '../plans/plan.js';
import { planUndelete, type UndeleteFacts } from '../plans/undelete-plan.js';
import { collectPlanEvidence, type PlanningPorts } from '../prepare/prepare-plan.js';
import type { StoredKey } from './past-keys.js';
import { isMarkedForDeletion } from './terminating.js';

/** More leases are taken for gone, because each costs a request. */
const leasesMax = 100;

/** Probes the cluster, and plans to write the keys back. Rejects with an EtcdError. */
export async function prepareUndelete(
  ports: PlanningPorts,
  lost: readonly StoredKey[],
  found: Pick<UndeleteFacts, 'revision' | 'again' | 'terminating'>,
  contextName: string,
): Promise<PlanResult> {
  const { client } = ports;
  const [limits, evidence, livingLeases] = await Promise.all([
    client.auth.limits(),
    collectPlanEvidence(ports),
    findLivingLeases(client, lost, ports.signal),
  ]);
  const keys = lost.map(({ key, value, lease }) => ({ key: toBytes(key), value, lease }));
  const forbidden = keys.find(
    ({ key }) => limits !== undefined && !limits.grants.some((grant) => covers(grant, key, needs)),
  );
  if (forbidden !== undefined && limits !== undefined) {
    return refusePlan(`${keyText(forbidden.key)} may not be changed by this user: ${limits.inWords}`);
  }
  return planUndelete({
    evidence,
    contextName,
    keys,
    livingLeases,
    ...found,
    objects: lost.filter(({ key, value }) => isRegistryKey(key, value)).length,
    marked: lost.filter(isMarked).map(({ key }) => keyText(toBytes(key))),
  });
}

const needs = { read: true, write: true } as const;

async function findLivingLeases(
  { lease }: EtcdClient,
  lost: readonly StoredKey[],
  signal: AbortSignal | undefined,
): Promise<ReadonlySet<bigint>> {
  const ids = [...new Set(lost.map((each) => each.lease))].filter((id) => id !== 0n).slice(0, leasesMax);
  const options = { signal };
  const responses = await Promise.all(ids.map((id) => lease.timeToLive({ id }, options)));
  return new Set(ids.filter((_, index) => (responses[index]?.ttl ?? 0) > 0));
}

/** An object that was marked for deletion is deleted again as soon as it is back. */
function isMarked({ key, value }: StoredKey): boolean {
  return isRegistryKey(key, value) && isMarkedForDeletion(value);
}
