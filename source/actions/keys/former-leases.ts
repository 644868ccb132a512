/** Decides which keys from a file or from the past may exist again. A key's lease says how long its owner lives. */

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { RangeBatch } from '../../etcd/ranges/range-batch.js';
import { parseLockKey } from '../../keyspace/leases/locks.js';
import { message, type Part, type Text } from '../../messages/message.js';
import { nameKey } from '../edit/selection.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { EndedLeases, type LeasePorts } from './ended-leases.js';
import type { KeyPut } from './key-change.js';

/** A key with the lease that it had. */
export type LeasedKey = Pick<KeyPut, 'key' | 'lease'>;

/** The leases that keys are written without. A key that would need an ended lease is otherwise left out. */
export type DroppedLeases = 'none' | 'ended' | 'all';

export interface LeaseChoice {
  readonly drops: DroppedLeases;
  /** The flag or command that writes the keys whose lease has ended. Undefined if the caller offers that itself. */
  readonly override?: Part;
  /** Finds the keys that have another lease in the cluster now. Only a caller that replaces existing keys needs it. */
  readonly findLeased?: (puts: readonly LeasedKey[]) => Promise<ReadonlySet<ByteString>>;
  /** True to leave out such a key also while its former lease is alive, as it is shortly after its client has restarted. */
  readonly keepsNewLeases?: boolean;
}

export interface ChosenKeys<Put> {
  readonly puts: readonly Put[];
  /** Names the keys that are left out, and the flag that writes them. */
  readonly leftOut: Text | undefined;
  /** Names only those that `drops: 'ended'` would write. */
  readonly ended: string | undefined;
  readonly checks: readonly PlanCheck[];
}

const isLock = ({ key, lease }: LeasedKey): boolean => parseLockKey(key) === lease;

const dropLease = <Put extends LeasedKey>(put: Put): Put => ({ ...put, lease: 0n });

/**
 * Leaves out keys whose lease has ended, because they would stay forever. It also leaves out released locks whose
 * client still runs, because that client would not release them again. Only `drops: 'all'` removes a live lease.
 * @throws EtcdError
 */
export async function chooseByLease<Put extends LeasedKey>(
  ports: LeasePorts,
  all: readonly Put[],
  { drops, override, findLeased, keepsNewLeases = false }: LeaseChoice,
): Promise<ChosenKeys<Put>> {
  if (drops === 'all') {
    return { puts: all.map(dropLease), leftOut: undefined, ended: undefined, checks: checkLocks(all) };
  }
  const { lapsed, released } = await sortByLease(ports, all);
  const candidates = keepsNewLeases ? all.filter(({ lease }) => lease !== 0n) : lapsed;
  const leased = await findLeased?.(candidates);
  const renewed = candidates.filter(({ key }) => leased?.has(key));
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
  const [doubted, unleased] = [new Set([...lapsed, ...released, ...renewed]), new Set(dropped)];
  return {
    puts: all
      .filter((put) => !doubted.has(put) || unleased.has(put))
      .map((put) => (unleased.has(put) ? dropLease(put) : put)),
    leftOut,
    ended,
    checks: [...(leftOut === undefined ? [] : [cautionCheck(leftOut)]), ...checkDropped(dropped)],
  };
}

async function sortByLease<Put extends LeasedKey>(ports: LeasePorts, all: readonly Put[]) {
  const ended = await new EndedLeases(ports).select(all.map(({ lease }) => lease));
  const { lapsed = [], alive = [] } = Object.groupBy(all, ({ lease }) =>
    ended.has(lease) ? 'lapsed' : 'alive',
  );
  return { lapsed, released: await findAbsent(ports, alive.filter(isLock)) };
}

async function findAbsent<Put extends LeasedKey>(
  { client, reads, signal, onProgress }: LeasePorts,
  locks: readonly Put[],
): Promise<readonly Put[]> {
  const batch = new RangeBatch(client.kv);
  const absent: Put[] = [];
  for (let at = 0; at < locks.length;) {
    await reads?.budget.waitForRequest(signal);
    const some = locks.slice(at, at + batch.most);
    const requests = some.map(({ key }) => ({ key: toBytes(key), countOnly: true }));
    const responses = await batch.readRanges(requests, { signal });
    absent.push(...some.filter((_, index) => responses[index]?.count === 0));
    at += some.length;
    onProgress?.(`checked ${formatNumber(at)} of ${formatCount(locks.length, 'lock')}`);
  }
  return absent;
}

function nameKeys(puts: readonly LeasedKey[]): string {
  return `${formatCount(puts.length, 'key')}, such as ${nameKey(puts[0]?.key ?? '')}`;
}

const describeLeftOut = (puts: readonly LeasedKey[], reason: string): string | undefined =>
  puts.length === 0 ? undefined : `left out, because ${reason}: ${nameKeys(puts)}`;

const checkDropped = (puts: readonly LeasedKey[]): readonly PlanCheck[] =>
  puts.length === 0
    ? []
    : [cautionCheck(`written without a lease, and so permanently: ${nameKeys(puts)}`), ...checkLocks(puts)];

function checkLocks(puts: readonly LeasedKey[]): readonly PlanCheck[] {
  const lock = puts.find(isLock);
  const harm = 'without its lease, it blocks all clients until it is deleted';
  return lock === undefined ? [] : [cautionCheck(`${nameKey(lock.key)} looks like a lock: ${harm}`)];
}
