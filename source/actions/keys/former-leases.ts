/** Decides which keys from a file or from the past may exist again. A key's lease says how long its owner lives. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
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

/** The leases that keys are written without. A key that would need an ended lease is otherwise left out. */
export type DroppedLeases = 'none' | 'ended' | 'all';

export interface LeaseChoice {
  readonly drops: DroppedLeases;
  /** The flag or command that writes the keys whose lease has ended. Undefined if the caller offers that itself. */
  readonly override?: Part;
  /** Finds the keys that have a lease in the cluster now. Only a caller that replaces existing keys needs it. */
  readonly findLeased?: (puts: readonly KeyPut[]) => Promise<ReadonlySet<ByteString>>;
}

export interface ChosenKeys<Put> {
  readonly puts: readonly Put[];
  /** Names the keys that are left out, and the flag that writes them. */
  readonly leftOut: Text | undefined;
  /** Names only those that `drops: 'ended'` would write. */
  readonly ended: string | undefined;
  readonly checks: readonly PlanCheck[];
}

const isLock = ({ key, lease }: KeyPut): boolean => parseLockKey(key) === lease;

const dropLease = <Put extends KeyPut>(put: Put): Put => ({ ...put, lease: 0n });

/**
 * Leaves out keys whose lease has ended, because they would stay forever. It also leaves out released locks whose
 * client still runs, because that client would not release them again. Only `drops: 'all'` removes a live lease.
 * @throws EtcdError
 */
export async function chooseByLease<Put extends KeyPut>(
  ports: Ports,
  all: readonly Put[],
  { drops, override, findLeased }: LeaseChoice,
): Promise<ChosenKeys<Put>> {
  if (drops === 'all') {
    return { puts: all.map(dropLease), leftOut: undefined, ended: undefined, checks: checkLocks(all) };
  }
  const { living, lapsed, released } = await sortByLease(ports, all);
  const leased = await findLeased?.(lapsed);
  const renewed = lapsed.filter(({ key }) => leased?.has(key));
  const unowned = lapsed.filter(({ key }) => !leased?.has(key));
  const dropped = drops === 'ended' ? unowned : [];
  const ended = describeLeftOut(drops === 'ended' ? [] : unowned, 'this cluster lacks the lease');
  const reason = [
    describeLeftOut(released, 'the lock was released'),
    describeLeftOut(renewed, 'the key has another lease now'),
    ended,
  ]
    .filter((text) => text !== undefined)
    .join('; ');
  const leftOut =
    ended === undefined || override === undefined
      ? reason || undefined
      : message`${reason}; ${override} writes keys with an ended lease permanently`;
  const [written, unleased] = [new Set([...living, ...dropped]), new Set(dropped)];
  return {
    puts: all.filter((put) => written.has(put)).map((put) => (unleased.has(put) ? dropLease(put) : put)),
    leftOut,
    ended,
    checks: [...(leftOut === undefined ? [] : [cautionCheck(leftOut)]), ...checkDropped(dropped)],
  };
}

async function sortByLease<Put extends KeyPut>(ports: Ports, all: readonly Put[]) {
  const isAlive = new Map([[0n, true]]);
  const [living, lapsed, released]: [Put[], Put[], Put[]] = [[], [], []];
  for (const put of all) {
    isAlive.set(put.lease, isAlive.get(put.lease) ?? (await isLeaseAlive(ports, put.lease)));
    if (isAlive.get(put.lease) === false) {
      lapsed.push(put);
    } else {
      (isLock(put) && !(await exists(ports, put)) ? released : living).push(put);
    }
  }
  return { living, lapsed, released };
}

export async function isLeaseAlive({ client, reads, signal }: Ports, id: bigint): Promise<boolean> {
  await reads?.budget.waitForRequest(signal);
  return (await client.lease.timeToLive({ id }, { signal })).ttl > 0;
}

/** Asks once for each lease, so that a plan and its run agree. */
export class EndedLeases {
  readonly #ports: Ports;
  readonly #hasEnded = new Map([[0n, false]]);

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  async has(id: bigint): Promise<boolean> {
    const hasEnded = this.#hasEnded.get(id) ?? !(await isLeaseAlive(this.#ports, id));
    this.#hasEnded.set(id, hasEnded);
    return hasEnded;
  }

  async select(ids: readonly bigint[]): Promise<ReadonlySet<bigint>> {
    const ended = new Set<bigint>();
    for (const id of new Set(ids)) {
      if (await this.has(id)) {
        ended.add(id);
      }
    }
    return ended;
  }
}

async function exists({ client, signal }: Ports, { key }: KeyPut): Promise<boolean> {
  return (await client.kv.range({ key: toBytes(key), countOnly: true }, { signal })).count > 0;
}

function nameKeys(puts: readonly KeyPut[]): string {
  return `${formatCount(puts.length, 'key')}, such as ${nameKey(puts[0]?.key ?? '')}`;
}

const describeLeftOut = (puts: readonly KeyPut[], reason: string): string | undefined =>
  puts.length === 0 ? undefined : `left out, because ${reason}: ${nameKeys(puts)}`;

const checkDropped = (puts: readonly KeyPut[]): readonly PlanCheck[] =>
  puts.length === 0
    ? []
    : [cautionCheck(`written without a lease, and so permanently: ${nameKeys(puts)}`), ...checkLocks(puts)];

function checkLocks(puts: readonly KeyPut[]): readonly PlanCheck[] {
  const lock = puts.find(isLock);
  const harm = 'without its lease, it blocks all clients until it is deleted';
  return lock === undefined ? [] : [cautionCheck(`${nameKey(lock.key)} looks like a lock: ${harm}`)];
}
