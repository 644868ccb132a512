/** The effects of a transaction that the operator has written, and the reads that guard it. */

import {
  Compare,
  type RequestOp,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import type { ClusterEffect, Effects } from '../plans/effects/effect.js';
import { sumVolumes, type WriteVolume } from '../plans/effects/write-volume.js';
import type { KeysPorts } from './read-keys.js';

export function listTxnEffects(
  txn: TxnRequest,
  volumes: ReadonlyMap<RequestOp, WriteVolume>,
): Effects<ClusterEffect> {
  const { compare, success, failure } = txn;
  const branches = [success, failure];
  const bytes = TxnRequest.encode(txn).length;
  const stored = branches.map(
    (branch) => sumVolumes(branch.flatMap((each) => volumes.get(each) ?? [])).storedBytes,
  );
  const readsRevision = branches.some(
    (branch) =>
      branch.some((each) => volumes.has(each)) && branch.some(({ requestRange }) => requestRange?.revision),
  );
  return [
    {
      kind: branches.flat().some(({ requestPut }) => requestPut) ? 'writes-keys' : 'deletes-keys',
      volume: { storedBytes: Math.max(...stored), requestBytes: bytes, largestBytes: bytes },
      operations: Math.max(compare.length, success.length, failure.length),
      // A comparison may test for the lease, and then the branch that needs it does not run.
      leases: compare.length > 0 ? [] : success.map(({ requestPut }) => requestPut?.lease ?? 0n),
      wayBack: 'none',
    },
    ...(readsRevision ? [{ kind: 'reads-revision-and-writes' } as const] : []),
  ];
}

/**
 * Before 3.7, only the member that was asked checks the permissions of a transaction's reads. If it denies one, the
 * other members still write. @throws EtcdError for such a read
 */
export async function requireReadPermissions(
  { client, signal }: KeysPorts,
  { success, failure }: TxnRequest,
): Promise<void> {
  for (const { key, rangeEnd } of [...success, ...failure].flatMap(
    ({ requestRange }) => requestRange ?? [],
  )) {
    await client.kv.range({ key, rangeEnd, countOnly: true, serializable: true }, { signal });
  }
}

/** Returns comparisons that hold until somebody writes a key that the transaction would change. */
export async function compareWithPresent(
  { client, signal }: KeysPorts,
  { success, failure }: TxnRequest,
): Promise<readonly Compare[]> {
  const comparisons: Compare[] = [];
  for (const { requestPut: put, requestDeleteRange: deletion } of [...success, ...failure]) {
    const key = (put ?? deletion)?.key;
    // A user who may only write a key cannot see another client's change of it.
    const read =
      key &&
      (await client.kv
        .range({ key, countOnly: true }, { signal })
        .catch((error: unknown) => (isDenied(error) ? undefined : Promise.reject(error))));
    if (key !== undefined && read !== undefined) {
      const unwritten = {
        target: Target.MOD,
        result: Result.LESS,
        modRevision: (read.header?.revision ?? 0) + 1,
      };
      comparisons.push(
        Compare.create({ key, ...(deletion && { rangeEnd: deletion.rangeEnd }), ...unwritten }),
      );
    }
  }
  return comparisons;
}

export async function areAllTrue({ client }: KeysPorts, comparisons: readonly Compare[]): Promise<boolean> {
  const responses = await Promise.all(comparisons.map((each) => client.kv.txn({ compare: [each] })));
  return responses.every(({ succeeded }) => succeeded);
}
