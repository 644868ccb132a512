import {
  type Compare,
  type DeleteRangeRequest,
  type PutRequest,
  type RequestOp,
  Compare_CompareTarget as Target,
  type TxnRequest,
  type TxnResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { endOfKeys, fromBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber, hexLease } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { spanOf } from '../../etcd/client/granted-keys.js';
import type { RefusedPlan } from '../plans/plan.js';
import { cautionCheck, checkWrite } from '../plans/plan-checks.js';
import type { RequestDraft } from '../prepare/prepare-request.js';
import { countDeletion, manyKeys } from './delete-plan.js';
import { KeyGuard } from './key-guard.js';
import type { KeysPorts } from './read-keys.js';
import { describeSelection, type KeySelection, selectKey } from './selection.js';

export const hasWrites = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].some(({ requestRange }) => requestRange === undefined);

/** Describes both branches without any value, and guards the keys of both. @throws EtcdError */
export async function draftTxn(
  ports: KeysPorts,
  { compare, success, failure }: TxnRequest,
  bypasses: boolean,
  send: () => Promise<TxnResponse>,
): Promise<RequestDraft | RefusedPlan> {
  // etcd checks the permissions of the whole transaction before it changes anything.
  const guard = new KeyGuard(undefined);
  const texts = new Map<RequestOp, string>();
  let deletesKubernetes = false;
  const risks: string[] = [];
  for (const request of [...success, ...failure]) {
    const { requestPut: put, requestDeleteRange: deletion, requestRange: range } = request;
    if (put !== undefined) {
      guard.add(fromBytes(put.key), put.value);
      texts.set(request, describePut(put));
    } else if (deletion !== undefined) {
      const selection = toSelection(deletion);
      const counted = await countDeletion(ports, selection, bypasses);
      if (counted.kind === 'refused') {
        return counted;
      }
      deletesKubernetes ||= counted.kind === 'counted' && counted.isKubernetes;
      const count = counted.kind === 'counted' ? counted.count : 0;
      risks.push(...listRisks(selection, count));
      texts.set(request, `delete ${formatCount(count, 'key')} ${describeSelection(selection)}`);
    } else if (range !== undefined) {
      texts.set(request, `get keys ${describeSelection(toSelection(range))}`);
    }
  }
  const verdict = await guard.judge(ports, bypasses);
  if ('reason' in verdict) {
    return verdict;
  }
  const list = (branch: readonly RequestOp[]): string =>
    branch.map((each) => texts.get(each)).join('; ') || 'nothing';
  const onlyDeletes = [...success, ...failure].every(({ requestPut }) => requestPut === undefined);
  if (verdict.isKubernetes || deletesKubernetes) {
    risks.push('this bypasses the API server, which can stop controllers');
  }
  const cautions = Array.from(new Set(risks), cautionCheck);
  return {
    action: 'txn',
    title: `Transaction of ${formatCount(texts.size, 'request')}`,
    happens:
      compare.length === 0
        ? [`At one revision: ${list(success)}.`]
        : [
            `If ${compare.map(describeComparison).join(' and ')}:`,
            `then ${list(success)};`,
            `else ${list(failure)}.`,
          ],
    undo: 'Until the next compaction: etcdscope undelete, and etcdscope put --from-revision.',
    check: (evidence) => [...checkWrite(evidence, onlyDeletes), ...cautions],
    perform: async () => {
      const { succeeded, header } = await send();
      const ran = succeeded ? list(success) : `a comparison failed, so: ${list(failure)}`;
      return { outcome: 'done', message: `${ran} at rev ${formatNumber(header?.revision ?? 0)}` };
    },
  };
}

function listRisks({ from, to }: KeySelection, count: number): readonly string[] {
  return [
    ...(from === '' && to === endOfKeys ? ['this deletes every key of the cluster'] : []),
    ...(count >= manyKeys
      ? ['no snapshot is saved first; etcdscope del can save one, and deletes in batches']
      : []),
  ];
}

function describePut({ key, value, ignoreValue, lease }: PutRequest): string {
  const size = ignoreValue ? 'its value stays' : byteSize(value.length);
  return `put ${keyText(key)} (${size}${lease === 0n ? '' : `, lease ${hexLease(lease)}`})`;
}

function toSelection({ key, rangeEnd }: Pick<DeleteRangeRequest, 'key' | 'rangeEnd'>): KeySelection {
  return rangeEnd.length === 0 ? selectKey(fromBytes(key)) : { kind: 'range', ...spanOf({ key, rangeEnd }) };
}

function describeComparison({ key, target, result, value, lease, ...numbers }: Compare): string {
  const [name, operand] = {
    [Target.VERSION]: ['version', numbers.version],
    [Target.CREATE]: ['create', numbers.createRevision],
    [Target.MOD]: ['mod', numbers.modRevision],
    [Target.VALUE]: ['value', `the given ${byteSize(value?.length ?? 0)}`],
    [Target.LEASE]: ['lease', hexLease(lease ?? 0n)],
  }[target];
  return `${name}(${keyText(key)}) ${['=', '>', '<', '!='][result]} ${operand}`;
}
