import { fromBytes, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { captureResult } from '../../etcd/client/capture-result.js';
import type { ObservePorts } from '../../triage/probe.js';
import type { LoadOptions } from '../plans/load/load-options.js';
import { type ExistingKeys, planLoad } from '../plans/load/load-plan.js';
import { type PlanResult, refusePlan } from '../plans/plan.js';
import { collectHostEvidence } from './prepare-plan.js';

/** Probes the cluster, counts the keys below the prefix, and plans a load test. */
export async function prepareLoad(
  ports: ObservePorts,
  options: LoadOptions,
  contextName: string,
): Promise<PlanResult> {
  const evidence = await collectHostEvidence(ports);
  const existing = await captureResult(findExistingKeys(ports, options.prefix));
  return existing.known
    ? planLoad({ evidence, contextName, existing: existing.value }, options)
    : refusePlan(dropPeriod(safeText(existing.why.message)));
}

/** Reads one key at most. */
async function findExistingKeys({ client, signal }: ObservePorts, prefix: string): Promise<ExistingKeys> {
  const from = fromBytes(Buffer.from(prefix));
  const range = { key: rangeStart(from), rangeEnd: rangeEnd(prefixEnd(from)) };
  const options = { signal };
  const { kvs, count } = await client.kv.range({ ...range, limit: 1, keysOnly: true }, options);
  const lease = kvs[0]?.lease ?? 0n;
  const ttl = lease === 0n ? undefined : (await client.lease.timeToLive({ id: lease }, options)).ttl;
  return { count, leftSeconds: ttl === undefined ? undefined : Math.max(0, ttl) };
}
