import {
  Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  type TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { formatNumber, hexLease } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { WriteStep } from './plan.js';

/**
 * The result of writing a key. `conflict` means that nothing was written, because the key is not as the plan
 * expects. `found` is the key as it is now, or undefined when it does not exist.
 */
export type WriteOutcome =
  | { readonly kind: 'written'; readonly revision: number }
  | { readonly kind: 'conflict'; readonly found: KeyValue | undefined; readonly revision: number };

/**
 * Writes or deletes a key by compare and swap: the transaction changes it only if it still has the revision
 * that the plan expects. Otherwise it returns the key as it is now.
 * @throws EtcdError
 */
export async function performWrite(
  step: WriteStep,
  client: Pick<EtcdClient, 'kv' | 'lease'>,
): Promise<{ readonly message: string; readonly write: WriteOutcome }> {
  const name = keyText(step.key);
  const deletedAt = await step.findDeletion?.();
  if (deletedAt !== undefined) {
    const message = `${name} was created, and deleted again at rev ${formatNumber(deletedAt)}, so nothing was written`;
    return { message, write: { kind: 'conflict', found: undefined, revision: deletedAt } };
  }
  // After a failure the new lease has no key, and expires by itself.
  const granted =
    step.ttlSeconds === undefined ? undefined : await client.lease.grant({ ttl: step.ttlSeconds });
  const { succeeded, responses, header } = await client.kv.txn(
    buildTransaction({ ...step, lease: granted?.id ?? step.lease }),
  );
  const revision = header?.revision ?? 0;
  if (!succeeded) {
    const found = responses[0]?.responseRange?.kvs[0];
    return { message: conflictText(name, found), write: { kind: 'conflict', found, revision } };
  }
  const done = step.value === undefined ? 'is deleted' : 'is written';
  const leased = granted === undefined ? '' : `, with lease ${hexLease(granted.id)} of ${granted.ttl} s`;
  return {
    message: `${name} ${done} at rev ${formatNumber(revision)}${leased}`,
    write: { kind: 'written', revision },
  };
}

function conflictText(name: string, found: KeyValue | undefined): string {
  const now = found === undefined ? 'no longer exists' : `changed at rev ${formatNumber(found.modRevision)}`;
  return `${name} ${now}, so nothing was written`;
}

export function buildTransaction(step: Omit<WriteStep, 'effect'>): Partial<TxnRequest> {
  const { key } = step;
  const compare = Compare.create({
    key,
    result: CompareResult.EQUAL,
    target: CompareTarget.MOD,
    modRevision: step.before?.modRevision ?? 0,
  });
  const read = RequestOp.create({ requestRange: RangeRequest.create({ key }) });
  return { compare: [compare], success: [buildWriteRequest(step)], failure: [read] };
}

function buildWriteRequest({ key, value, lease }: Omit<WriteStep, 'effect'>): RequestOp {
  if (value === undefined) {
    return RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) });
  }
  const leased = lease === 'keep' ? { ignoreLease: true } : { lease };
  return RequestOp.create({ requestPut: PutRequest.create({ key, value, ...leased }) });
}
