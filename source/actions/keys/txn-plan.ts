import {
  type Compare,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  Compare_CompareTarget as Target,
  type TxnRequest,
  type TxnResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { endOfKeys, fromBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber, hexLease } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { spanOf } from '../../etcd/client/granted-keys.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { describeSelection, selectKey } from '../edit/selection.js';
import { measureWrite, noWrites, type WriteVolume } from '../plans/effects/write-volume.js';
import type { RefusedPlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { KeySelection } from '../plans/undoable.js';
import type { RequestDraft } from '../prepare/prepare-request.js';
import { countDeletion, manyKeys } from './delete-plan.js';
import { KeyGuard } from './key-guard.js';
import type { KeysPorts } from './read-keys.js';
import { areAllTrue, compareWithPresent, listTxnEffects, requireReadPermissions } from './txn-checks.js';

export const hasWrites = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].some(({ requestRange }) => requestRange === undefined);

/** Lists the prefixes and ranges that either branch deletes. */
export const listDeletedRanges = ({ success, failure }: TxnRequest): readonly KeySelection[] =>
  [...success, ...failure]
    .flatMap(({ requestDeleteRange }) => requestDeleteRange ?? [])
    .map(toSelection)
    .filter(({ kind }) => kind !== 'key');

const noKeys = { count: 0, volume: noWrites, isKubernetes: false };

/** Describes both branches without any value, and guards the keys of both. @throws EtcdError */
export async function draftTxn(
  ports: KeysPorts,
  txn: TxnRequest,
  { bypasses, isPrompted }: { readonly bypasses: boolean; readonly isPrompted: boolean },
  send: () => Promise<TxnResponse>,
): Promise<RequestDraft | RefusedPlan> {
  const { compare, success, failure } = txn;
  await requireReadPermissions(ports, txn);
  const unchanged = isPrompted ? await compareWithPresent(ports, txn) : [];
  const volumes = new Map<RequestOp, WriteVolume>();
  // Each member checks the permissions of all writes before it changes anything.
  const guard = new KeyGuard(undefined);
  const texts = new Map<RequestOp, string>();
  let deletesKubernetes = false;
  const risks: Text[] = [];
  for (const request of [...success, ...failure]) {
    const { requestPut: put, requestDeleteRange: deletion, requestRange: range } = request;
    if (put !== undefined) {
      guard.add(fromBytes(put.key), put.value);
      volumes.set(request, measureWrite(put.key, put.value.length));
      texts.set(request, describePut(put));
    } else if (deletion !== undefined) {
      const selection = toSelection(deletion);
      const counted = await countDeletion(ports, selection, bypasses);
      if (counted.kind === 'refused') {
        return counted;
      }
      const { count, volume, isKubernetes } = counted.kind === 'counted' ? counted : noKeys;
      deletesKubernetes ||= isKubernetes;
      volumes.set(request, volume);
      risks.push(...listRisks(selection, count));
      texts.set(request, `delete ${formatCount(count, 'key')} ${describeSelection(selection)}`);
    } else if (range !== undefined) {
      texts.set(request, describeRange(range));
    }
  }
  const verdict = await guard.judge(ports, bypasses);
  if ('reason' in verdict) {
    return verdict;
  }
  const list = (branch: readonly RequestOp[]): string =>
    branch.map((each) => texts.get(each)).join('; ') || 'nothing';
  if (verdict.isKubernetes || deletesKubernetes) {
    risks.push('this bypasses the API server, which can stop controllers');
  }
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
    undo: message`Until the next compaction, ${onExamined('undelete')} restores deleted keys, and ${onExamined('put', 'KEY', '--from-revision', 'REVISION')} restores a value.`,
    checks: Array.from(new Set(risks), cautionCheck),
    effects: listTxnEffects(txn, volumes),
    perform: async () => {
      if (!(await areAllTrue(ports, unchanged))) {
        const message =
          'another client wrote keys of the transaction after the plan; nothing was done, so plan again';
        return { outcome: 'failed', message };
      }
      const { succeeded, header } = await send();
      const ran = succeeded ? list(success) : `a comparison failed, so: ${list(failure)}`;
      return { outcome: 'done', message: `${ran} at rev ${formatNumber(header?.revision ?? 0)}` };
    },
  };
}

const describeRange = (range: RangeRequest): string =>
  `get keys ${describeSelection(toSelection(range))}${range.revision === 0 ? '' : ` as of rev ${formatNumber(range.revision)}`}`;

function listRisks({ from, to }: KeySelection, count: number): readonly Text[] {
  return [
    ...(from === '' && to === endOfKeys ? ['this deletes every key of the cluster'] : []),
    ...(count >= manyKeys
      ? [
          message`no snapshot is saved first; ${onExamined('del', 'PREFIX', '--prefix')} can save a snapshot, and deletes in batches`,
        ]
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
