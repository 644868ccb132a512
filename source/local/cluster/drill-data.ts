import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { AlarmRequest_AlarmAction as AlarmAction } from '../../../proto/generated/etcdserverpb.js';
import type { CallOptions, Endpoint, EtcdClient } from '../../etcd/client/api.js';
import { isNoSpace } from '../../etcd/client/read-failure.js';

/** The data of drills: one key, which is written again and again. etcd keeps every version until a compaction. */

const key = Buffer.from('/etcdscope-drill/again-and-again');

const atOnce = 16;

async function writeVersions({ kv }: EtcdClient, valueBytes: number, options: CallOptions): Promise<void> {
  const value = Buffer.alloc(valueBytes, 'etcd keeps every version of a key. ');
  const writes = Array.from({ length: atOnce }, () => kv.put({ key, value }, options));
  const failure = (await Promise.allSettled(writes)).find((write) => write.status === 'rejected');
  if (failure !== undefined) {
    throw failure.reason;
  }
}

const smallVersions = 400;

/** Writes small values, so that a member that does not get them falls behind. */
export async function writeSmallValues(
  client: EtcdClient,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<void> {
  for (let written = 0; written < smallVersions; written += atOnce) {
    await writeVersions(client, 100, { endpoint, signal });
  }
}

export interface FillPlan {
  /** The quota that the members need, so that the database is full soon. */
  readonly quotaBytes: number;
  readonly valueBytes: number;
}

const fillBytes = 16_777_216;
const versionsMin = 256;
const versionsMax = 10_000;

/**
 * "Free space" keeps the newest tenth of all revisions. So the drill writes many versions if there were many before:
 * most of its own must be old enough to be dropped.
 */
export async function planFill({ maintenance }: EtcdClient, endpoints: readonly string[]): Promise<FillPlan> {
  const statuses = await Promise.all(endpoints.map((endpoint) => maintenance.status({ endpoint })));
  const revision = Math.max(...statuses.map(({ header }) => header?.revision ?? 0));
  const versions = Math.min(versionsMax, Math.max(versionsMin, revision / 2));
  return {
    quotaBytes: Math.max(...statuses.map(({ dbSize }) => dbSize)) + fillBytes,
    valueBytes: Math.ceil(fillBytes / versions),
  };
}

/** Writes until the quota is reached. */
export async function fillDatabase(
  client: EtcdClient,
  { valueBytes }: FillPlan,
  signal: AbortSignal,
): Promise<void> {
  try {
    for (let written = 0; written < 4 * fillBytes; written += atOnce * valueBytes) {
      await writeVersions(client, valueBytes, { signal });
    }
  } catch (error) {
    if (isNoSpace(error)) {
      return;
    }
    throw error;
  }
  throw new ExpectedError('The members took more than their quota allows, so the database is not full.');
}

/** Removes what drills wrote, also from the history, and clears the alarm of a full database. */
export async function freeSpace(
  { kv, maintenance }: EtcdClient,
  endpoints: readonly string[],
): Promise<void> {
  const { header } = await kv.deleteRange({ key });
  // Somebody may have compacted later revisions already. Then nothing is left to do.
  await kv.compact({ revision: header?.revision ?? 0, physical: true }).catch(() => undefined);
  for (const endpoint of endpoints) {
    await maintenance.defragment({ endpoint });
  }
  const { alarms } = await maintenance.alarm({ action: AlarmAction.GET });
  for (const { memberID, alarm } of alarms) {
    await maintenance.alarm({ action: AlarmAction.DEACTIVATE, memberID, alarm });
  }
}
