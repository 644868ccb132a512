import { TxnRequest } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { suggestHex } from '../../base/text/escape-hint.js';
import { byteSize, duration, formatNumber, hexLease } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { message, type Text } from '../../messages/message.js';
import { createKeysCommand, onExamined, type TypedCommand } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  findRespondingLeader,
  findRespondingMembers,
} from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import { confirmationFor } from '../plans/confirmation.js';
import type { KeysEffect } from '../plans/effects/effect.js';
import { measureWrite } from '../plans/effects/write-volume.js';
import { formatIfCluster } from '../plans/if-cluster.js';
import type { PlanCheck, PlanResult, PreviewPart, WriteStep } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { buildTransaction } from '../plans/write-step.js';
import { previewChange } from './preview.js';
import { type Change, findRefusal, isKubernetes } from './refusal.js';
import { describeSelection, listBypassFlag, selectKey } from './selection.js';

/** A wanted change of one key. */
export interface WriteRequest {
  readonly change: Change;
  readonly key: Uint8Array;
  /** The new value. Undefined to delete the key. */
  readonly value: Uint8Array | undefined;
  /**
   * The revision of the key that the change is based on, or 0 when the key did not exist. Undefined to change
   * whatever is there now.
   */
  readonly expected: number | undefined;
  /** `keep` keeps the key's lease, if it has one. A number sets another lease, and 0 removes it. */
  readonly lease: 'keep' | bigint;
  /** Grants a new lease with this TTL, which the key gets in place of `lease`. */
  readonly ttlSeconds?: number | undefined;
  /** The lease that the key had when the operator began the change. It may have lost that lease since. */
  readonly formerLease?: bigint | undefined;
  /** The earlier state of the key that `value` comes from. */
  readonly restored?: KeyValue;
  /** A revision of the key's state that is restored. The audit log keeps it, so that `undo` recognizes this write. */
  readonly restoredRevision?: number;
  /** True to change keys that Kubernetes manages. */
  readonly bypasses: boolean;
  /** More facts that the operator should know, one sentence each. */
  readonly remarks?: readonly string[];
  /** True if nobody is to see the values, so that the plan need not compare them. */
  readonly hidesValues?: boolean;
}

export interface WriteFacts {
  readonly evidence: ClusterEvidence;
  /** The key as it is now. Undefined when it does not exist. */
  readonly current: KeyValue | undefined;
  /** The cluster's revision at that read. */
  readonly revision: number;
  /** True when an API server keeps the key, or would read it. */
  readonly isKept?: boolean;
  readonly contextName: string;
}

/**
 * A plan or a refusal. `conflict` means that the key is not as the change expects: `found` is the key as it
 * is now.
 */
export type WritePlanResult =
  | Extract<PlanResult, { kind: 'plan' }>
  | {
      readonly kind: 'refused';
      readonly reason: Text;
      readonly mayBypass: boolean;
      readonly isNeedless?: true;
    }
  | { readonly kind: 'conflict'; readonly found: KeyValue | undefined };

/** Refuses a write that no flag can force. */
export function refuseWrite(reason: Text): WritePlanResult {
  return { kind: 'refused', reason, mayBypass: false };
}

const hiddenValues: PreviewPart = { lines: [], revealed: [], isValue: true };

export function planWrite(request: WriteRequest, facts: WriteFacts): WritePlanResult {
  const { evidence, current, isKept, contextName } = facts;
  const { key, value, expected } = request;
  const refusal = findRefusal(request.change, { key, value: current?.value, isKept }, request.bypasses);
  if (refusal !== undefined) {
    return { ...refusal, kind: 'refused' };
  }
  if (evidence.clusterId === undefined) {
    return refuseWrite(describeMissingMembers(evidence));
  }
  if (expected !== undefined && expected !== (current?.modRevision ?? 0)) {
    return { kind: 'conflict', found: current };
  }
  if (value === undefined && current === undefined) {
    return refuseWrite(`the key does not exist${suggestHex(request.key)}`);
  }
  if (isSame(request, current)) {
    return {
      kind: 'refused',
      reason: 'the value is the same; there is nothing to write',
      mayBypass: false,
      isNeedless: true,
    };
  }
  const step = buildWriteStep(request, facts);
  const { words } = createKeysCommand(
    value === undefined ? 'del' : 'put',
    [fromBytes(key)],
    ...listBypassFlag(request.bypasses),
  );
  const part = request.hidesValues ? hiddenValues : previewChange(fromBytes(key), current?.value, value);
  // The command of a put contains the value.
  const isTypable = value === undefined || part.revealed === undefined;
  return {
    kind: 'plan',
    plan: {
      action: value === undefined ? 'delete' : 'put',
      title: `${titleWord(request, current)} ${keyText(key)}`,
      happens: describeEffects(request, current),
      sameAs: isTypable
        ? equivalentCommands(step, findRespondingLeader(evidence) ?? findRespondingMembers(evidence)[0])
        : [],
      checks: [
        ...checkKey(request, facts),
        ...checkFormerLease(request, current),
        ...checkLaterWrites(request, current),
      ],
      undo: undoText(facts),
      undoCommands: [
        onExamined('undo', String(facts.revision), ...words, formatIfCluster(evidence.clusterId)),
      ],
      undoable:
        value === undefined
          ? { revision: facts.revision, change: 'delete', selection: selectKey(fromBytes(key)) }
          : { revision: facts.revision, change: 'put', key: fromBytes(key) },
      confirmation: confirmationFor(contextName, evidence),
      isBypass: request.bypasses,
      clusterId: evidence.clusterId,
      evidence,
      steps: [step],
      preview: [part],
    },
  };
}

function isSame({ value, lease, ttlSeconds }: WriteRequest, current: KeyValue | undefined): boolean {
  if (value === undefined || current === undefined || ttlSeconds !== undefined) {
    return false;
  }
  return (lease === 'keep' || lease === current.lease) && Buffer.compare(value, current.value) === 0;
}

function buildWriteStep(
  { key, value, lease, ttlSeconds, restoredRevision }: WriteRequest,
  { current, revision }: WriteFacts,
): WriteStep {
  const before = current && { modRevision: current.modRevision, value: current.value, lease: current.lease };
  // etcd can keep a lease only for a key that exists.
  const kept = lease === 'keep' && current === undefined ? 0n : lease;
  const step = {
    kind: 'write',
    key,
    value,
    before,
    lease: kept,
    ...(ttlSeconds !== undefined && { ttlSeconds }),
  } as const;
  const requestBytes = TxnRequest.encode(TxnRequest.create(buildTransaction(step))).length;
  const effect: KeysEffect = {
    kind: value === undefined ? 'deletes-keys' : 'writes-keys',
    volume: measureWrite(key, value?.length, requestBytes),
    leases: kept === 'keep' ? [] : [kept],
    wayBack: current === undefined ? 'none' : { revision, isOnlyCopy: true },
  };
  const details = {
    change: value === undefined ? 'delete' : 'put',
    selection: describeSelection(selectKey(fromBytes(key))),
    planned_revision: revision,
    ...(restoredRevision !== undefined && { restored_revision: restoredRevision }),
  };
  return { ...step, effect, details };
}

function titleWord({ change, value }: WriteRequest, current: KeyValue | undefined): string {
  if (change === 'restore') {
    return value === undefined ? 'Undo by deleting' : 'Restore';
  }
  if (value === undefined) {
    return 'Delete';
  }
  return current === undefined ? 'Create' : 'Write';
}

function describeEffects(
  { value, lease, ttlSeconds, restored, remarks = [] }: WriteRequest,
  current: KeyValue | undefined,
): readonly string[] {
  return [
    ...(current === undefined
      ? [`The key is created with ${byteSize(value?.length ?? 0)}, if it still does not exist.`]
      : [
          value === undefined
            ? `The key is deleted: ${byteSize(current.value.length)}, rev ${formatNumber(current.modRevision)}.`
            : `The value, ${byteSize(current.value.length)}, is replaced by a value of ${byteSize(value.length)}.`,
          `That is done only if the key is still at rev ${formatNumber(current.modRevision)}${restored === undefined ? ', so no other change is lost' : ''}.`,
        ]),
    ...(value === undefined ? [] : leaseText({ lease, ttlSeconds }, current)),
    ...remarks,
  ];
}

function leaseText(
  { lease, ttlSeconds }: Pick<WriteRequest, 'lease' | 'ttlSeconds'>,
  current: KeyValue | undefined,
): readonly string[] {
  if (ttlSeconds !== undefined) {
    return [
      `It gets a new lease, and is deleted after ${duration(ttlSeconds * 1_000)} unless that is kept alive.`,
    ];
  }
  const had = current?.lease ?? 0n;
  if (lease === 'keep') {
    return had === 0n ? [] : [`It keeps lease ${hexLease(had)}.`];
  }
  if (lease !== 0n) {
    return [`It gets lease ${hexLease(lease)} and is deleted when the lease expires.`];
  }
  return had === 0n ? [] : [`It loses lease ${hexLease(had)} and stays until it is deleted.`];
}

function checkKey({ key, value }: WriteRequest, { current, isKept }: WriteFacts): readonly PlanCheck[] {
  const isKube = [current?.value, value].some((each) => isKubernetes({ key, value: each, isKept }));
  const text =
    'this bypasses the API server: nothing validates or converts the value, and a wrong value can stop controllers';
  return isKube ? [cautionCheck(text)] : [];
}

/** A registration that comes back without its lease outlives its owner. */
function checkFormerLease(
  { value, lease, formerLease = 0n }: WriteRequest,
  current: KeyValue | undefined,
): readonly PlanCheck[] {
  const next = lease === 'keep' ? (current?.lease ?? 0n) : lease;
  if (value === undefined || formerLease === 0n || next === formerLease) {
    return [];
  }
  const had = `the key had lease ${hexLease(formerLease)} when you began`;
  if (next !== 0n) {
    return [
      cautionCheck(`${had}, and is written with lease ${hexLease(next)}, which may have another owner`),
    ];
  }
  const cause = current === undefined ? 'that lease has ended' : 'another client wrote it without a lease';
  return [cautionCheck(`${had}, but ${cause}: your value never expires`)];
}

/** An undo expects one change since the restored value. A further change may be another client's. */
function checkLaterWrites({ restored }: WriteRequest, current: KeyValue | undefined): readonly PlanCheck[] {
  if (restored === undefined || current === undefined) {
    return [];
  }
  const isRecreated = current.createRevision > restored.modRevision;
  const writes = current.version - restored.version;
  // A value from the WAL has version 0 if its version is unknown.
  const written =
    restored.version === 0 ? 'perhaps written more than once' : `written ${formatNumber(writes)} times`;
  const change = isRecreated ? 'deleted and created again' : written;
  const text = message`the key was ${change} since that revision, so this may overwrite another client's change; see ${createKeysCommand('history', [fromBytes(current.key)])}`;
  return isRecreated || writes > 1 ? [cautionCheck(text)] : [];
}

/** Puts a text in double quotes, as `etcdctl txn` reads it. */
const quoteText = (text: string): string => `"${text.replaceAll('"', '\\"')}"`;

const typedBytesMax = 120;

/**
 * Returns the bytes as a short line that can be typed. Undefined when a terminal would not show them as they
 * are.
 */
function toTypedText(bytes: Uint8Array): string | undefined {
  if (bytes.length === 0 || bytes.length > typedBytesMax) {
    return undefined;
  }
  const text = safeText(bytes);
  const isSame = Buffer.compare(Buffer.from(text), bytes) === 0;
  return isSame && !text.includes('\\') ? text : undefined;
}

/**
 * Returns the same change as a command for etcdctl. There is none for a value that is long or not
 * text, or whose lease does not exist yet.
 */
function equivalentCommands(
  { key, value, before, lease, ttlSeconds }: WriteStep,
  member: { readonly member: { readonly endpoint: string | undefined } } | undefined,
): readonly TypedCommand[] {
  const endpoint = member?.member.endpoint;
  const name = toTypedText(key);
  const written = value === undefined ? undefined : toTypedText(value);
  const isTyped = value === undefined || written !== undefined;
  if (endpoint === undefined || name === undefined || !isTyped || ttlSeconds !== undefined) {
    return [];
  }
  const leased = lease === 'keep' ? '--ignore-lease ' : lease === 0n ? '' : `--lease=${hexLease(lease)} `;
  const operation =
    written === undefined
      ? `del ${quoteText(name)}`
      : `put ${leased}${quoteText(name)} ${quoteText(written)}`;
  const compare = `mod(${quoteText(name)}) = "${before?.modRevision ?? 0}"`;
  return [
    {
      program: 'etcdctl',
      words: ['txn'],
      settings: { endpoints: endpoint },
      input: [compare, '', operation, '', ''],
    },
  ];
}

/** Says how to undo the change. A full cluster accepts a deletion, but not the put that undoes it. */
function undoText({ current, revision, evidence }: WriteFacts): string {
  const when =
    current !== undefined && hasAlarm(evidence, 'NOSPACE')
      ? 'Cannot be undone while the NOSPACE alarm is active, and afterwards only'
      : 'Can be undone';
  return `${when} until rev ${formatNumber(revision)} is compacted.`;
}
