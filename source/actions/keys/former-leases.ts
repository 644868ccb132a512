/** Decides which keys from a file or from the past may exist again. A key's lease says how long its owner lives. */

import { toBytes } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { parseLockKey } from '../../keyspace/leases/locks.js';
import { message, type Part, type Text } from '../../messages/message.js';
import { nameKey } from '../edit/selection.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { KeyPut } from './key-change.js';
import type { KeysPorts } from './read-keys.js';

interface Ports {
  readonly client: Pick<EtcdClient, 'kv' | 'lease'>;
  /** Paces the requests. Without it, they are sent one at a time. */
  readonly reads?: Pick<KeysPorts['reads'], 'budget'>;
  readonly signal?: AbortSignal | undefined;
}

export interface ChosenKeys<Put> {
  readonly puts: readonly Put[];
  /** Names the keys that are left out, and the flag that writes them. Safe text. */
  readonly leftOut: Text | undefined;
  readonly checks: readonly PlanCheck[];
}

const isLock = ({ key, lease }: KeyPut): boolean => parseLockKey(key) === lease;

/**
 * Leaves out keys whose lease has ended, because they would stay forever. It also leaves out released locks whose
 * client still runs, because that client would not release them again.
 * @param override the flag or command that writes such keys anyway. Undefined if the caller offers that itself
 * @param dropsLeases true to write all keys, without leases
 * @throws EtcdError
 */
export async function chooseByLease<Put extends KeyPut>(
  ports: Ports,
  all: readonly Put[],
  { override, dropsLeases }: { readonly override?: Part; readonly dropsLeases: boolean },
): Promise<ChosenKeys<Put>> {
  if (dropsLeases) {
    const checks = all
      .filter(isLock)
      .slice(0, 1)
      .map(({ key }) =>
        cautionCheck(
          `${nameKey(key)} looks like a lock: without its lease, it blocks all clients until it is deleted`,
        ),
      );
    return { puts: all.map((put) => ({ ...put, lease: 0n })), leftOut: undefined, checks };
  }
  const living = new Map([[0n, true]]);
  const [puts, ended, released]: [Put[], Put[], Put[]] = [[], [], []];
  for (const put of all) {
    living.set(put.lease, living.get(put.lease) ?? (await isLeaseAlive(ports, put.lease)));
    if (living.get(put.lease) === false) {
      ended.push(put);
    } else {
      (isLock(put) && !(await exists(ports, put)) ? released : puts).push(put);
    }
  }
  const reasons = [
    ...describe(ended, 'this cluster lacks the lease'),
    ...describe(released, 'the lock was released'),
  ];
  if (reasons.length === 0) {
    return { puts, leftOut: undefined, checks: [] };
  }
  const reason = reasons.join('; ');
  const leftOut =
    override === undefined ? reason : message`${reason}; ${override} writes such keys permanently`;
  return { puts, leftOut, checks: [cautionCheck(leftOut)] };
}

export async function isLeaseAlive({ client, reads, signal }: Ports, id: bigint): Promise<boolean> {
  await reads?.budget.waitForRequest(signal);
  return (await client.lease.timeToLive({ id }, { signal })).ttl > 0;
}

async function exists({ client, signal }: Ports, { key }: KeyPut): Promise<boolean> {
  return (await client.kv.range({ key: toBytes(key), countOnly: true }, { signal })).count > 0;
}

const describe = (puts: readonly KeyPut[], reason: string): readonly string[] =>
  puts
    .slice(0, 1)
    .map(
      ({ key }) => `left out, because ${reason}: ${formatCount(puts.length, 'key')}, such as ${nameKey(key)}`,
    );
