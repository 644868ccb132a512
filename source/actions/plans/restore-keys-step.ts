import {
  Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  PutRequest,
  RangeRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isInvalidRequest, isTooLarge } from '../../etcd/client/read-failure.js';
import type { KeyToRestore, RestoreKeysStep } from './plan.js';

/** Somebody else may create a key between two attempts, but hardly so often. */
const attemptsMax = 5;

interface Restored {
  readonly outcome: 'done' | 'failed';
  readonly message: string;
}

/**
 * Creates deleted keys again, in one transaction if the server's limits allow it. Keys that exist meanwhile are left out,
 * and so are keys whose lease has ended since the plan.
 * @throws EtcdError
 */
export async function restoreKeys(
  step: RestoreKeysStep,
  client: Pick<EtcdClient, 'kv' | 'lease'>,
): Promise<Restored> {
  const { keys } = step;
  try {
    return await createMissing(keys, client);
  } catch (error) {
    if (error instanceof EtcdError && error.kind === 'not-found') {
      return restoreLiving(step, client, error);
    }
    if (keys.length === 1 || !(isTooLarge(error) || isInvalidRequest(error))) {
      throw error;
    }
  }
  const middle = keys.length >> 1;
  const first = await restoreKeys({ ...step, keys: keys.slice(0, middle) }, client);
  if (first.outcome === 'failed') {
    return first;
  }
  const second = await restoreKeys({ ...step, keys: keys.slice(middle) }, client);
  return { ...second, message: `${first.message}; ${second.message}` };
}

/** A short lease, such as the 15 s of an API server, can end while the operator reads the plan. */
async function restoreLiving(
  step: RestoreKeysStep,
  client: Pick<EtcdClient, 'kv' | 'lease'>,
  refusal: EtcdError,
): Promise<Restored> {
  const leases = [...new Set(step.keys.map(({ lease }) => lease))];
  const areAlive = await Promise.all(
    leases.map(async (id) => id === 0n || (await client.lease.timeToLive({ id })).ttl > 0),
  );
  const { living = [], ended } = Object.groupBy(step.keys, ({ lease }) =>
    areAlive[leases.indexOf(lease)] ? 'living' : 'ended',
  );
  if (ended === undefined) {
    throw refusal;
  }
  const leftOut = `left out, because the lease has ended: ${nameKeys(ended)}`;
  if (living.length === 0) {
    return { outcome: 'done', message: `nothing was written; ${leftOut}` };
  }
  const rest = await restoreKeys({ ...step, keys: living }, client);
  return { ...rest, message: `${rest.message}; ${leftOut}` };
}

async function createMissing(
  keys: readonly KeyToRestore[],
  { kv }: Pick<EtcdClient, 'kv'>,
): Promise<Restored> {
  let missing = keys;
  for (let attempt = 0; attempt < attemptsMax && missing.length > 0; attempt += 1) {
    const { succeeded, responses, header } = await kv.txn({
      compare: missing.map(({ key }) =>
        Compare.create({
          key,
          result: CompareResult.EQUAL,
          target: CompareTarget.VERSION,
          version: 0,
        }),
      ),
      success: missing.map(({ key, value, lease }) =>
        RequestOp.create({ requestPut: PutRequest.create({ key, value, lease }) }),
      ),
      failure: missing.map(({ key }) =>
        RequestOp.create({ requestRange: RangeRequest.create({ key, countOnly: true }) }),
      ),
    });
    if (succeeded) {
      const existing = keys.length - missing.length;
      const left =
        existing === 0
          ? ''
          : `; ${formatCount(existing, 'key')} existed again, and stayed as ${existing === 1 ? 'it is' : 'they are'}`;
      const revision = formatNumber(header?.revision ?? 0);
      return { outcome: 'done', message: `${nameKeys(missing)} restored at rev ${revision}${left}` };
    }
    missing = missing.filter((_, index) => responses[index]?.responseRange?.count === 0);
  }
  return missing.length === 0
    ? { outcome: 'done', message: `nothing was written: ${nameKeys(keys)} existed again` }
    : { outcome: 'failed', message: 'other writers create the same keys; nothing was written' };
}

function nameKeys(keys: readonly KeyToRestore[]): string {
  const [first] = keys;
  return first !== undefined && keys.length === 1 ? keyText(first.key) : formatCount(keys.length, 'key');
}
