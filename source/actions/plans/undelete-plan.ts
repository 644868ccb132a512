import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { confirmationFor } from './confirmation.js';
import { type KeysStep, type PlanCheck, type PlanResult, refusePlan } from './plan.js';
import { cautionCheck, failCheck } from './plan-checks.js';

interface DeletedKey {
  readonly key: ByteString;
  readonly value: Uint8Array;
  /** 0 for no lease. */
  readonly lease: bigint;
  /** The revision of its deletion, if that is known. */
  readonly deletedAt: number | undefined;
}

export interface UndeleteFacts {
  readonly evidence: ClusterEvidence;
  /** The operator's name for the cluster. */
  readonly contextName: string;
  /** The deleted keys, with the leases that they get. */
  readonly keys: readonly DeletedKey[];
  /** Cautions about keys that are left out for their leases, or that lose them. */
  readonly leaseChecks: readonly PlanCheck[];
  /** The revision that the values are from. Undefined if each value has its own revision. */
  readonly revision: number | undefined;
  /** The number of keys that an API server of Kubernetes keeps. */
  readonly objects: number;
  /** Objects that were already marked for deletion, by their keys. */
  readonly marked: readonly string[];
  /** The keys of encrypted values that the API server may not, or does not, read. */
  readonly encrypted: { readonly unchecked: readonly string[]; readonly unreadable: readonly string[] };
  /** The namespaces of these objects that Kubernetes is still deleting. */
  readonly terminating: readonly string[];
  /** The number of keys that exist again. They are left as they are. */
  readonly again: number;
  /** The number of values that come from a backup, and may be older than the deleted values. */
  readonly doubtful: number;
}

const previewLinesMax = 300;

/** @param step writes the keys of `facts` */
export function planUndelete(facts: UndeleteFacts, step: KeysStep): PlanResult {
  const { evidence, contextName, keys, leaseChecks } = facts;
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const [first] = keys;
  if (first === undefined) {
    return { kind: 'needless', reason: 'nothing is missing' };
  }
  return {
    kind: 'plan',
    plan: {
      action: 'undelete',
      title: `Restore ${keys.length === 1 ? keyText(toBytes(first.key)) : formatCount(keys.length, 'deleted key')}`,
      happens: describeEffects(facts),
      sameAs: [],
      checks: [...leaseChecks, ...checkObjects(facts), ...checkEncryption(facts)],
      undo: keys.length === 1 ? 'Delete the key again.' : 'Delete the keys again.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps: [step],
      preview: [{ lines: listKeys(keys) }],
    },
  };
}

function describeEffects(facts: UndeleteFacts): readonly string[] {
  const { keys, revision, again, doubtful } = facts;
  const bytes = keys.reduce((sum, { value }) => sum + value.length, 0);
  const [it, was] = keys.length === 1 ? ['The key is', 'it was'] : ['The keys are', 'they were'];
  const when =
    revision === undefined ? `as ${was} before the deletion` : `as ${was} at rev ${formatNumber(revision)}`;
  const leased = keys.filter(({ lease }) => lease !== 0n).length;
  return [
    `${it} created again ${when}, byte for byte: ${byteSize(bytes)}.`,
    ...(doubtful === 0
      ? []
      : [`Exception: a backup gives ${formatCount(doubtful, 'value')}, and may lack the last change.`]),
    'A key that another client writes by then stays as it is.',
    ...(leased === 0 ? [] : [`Leases are attached again: ${formatCount(leased, 'key')}.`]),
    ...(again === 0
      ? []
      : [
          `Left out, because ${again === 1 ? 'it exists' : 'they exist'} again: ${formatCount(again, 'key')}.`,
        ]),
  ];
}

/** Objects come back with their old uid, and bypass the API server. */
function checkObjects({ objects, marked, terminating }: UndeleteFacts): readonly PlanCheck[] {
  const [first] = marked;
  return [
    ...(objects === 0
      ? []
      : [
          cautionCheck(
            `this bypasses the API server for ${formatCount(objects, 'object')}: controllers see them as new, but with the old uid; what belongs to an owner that is gone is deleted again; kubectl apply is the safe way`,
          ),
        ]),
    ...terminating.map((name) =>
      failCheck(
        `namespace ${safeText(name)} is still being deleted, so Kubernetes would delete these objects again: wait until it is gone, and keep them meanwhile with --save FILE`,
      ),
    ),
    ...(first === undefined
      ? []
      : [
          failCheck(
            `${formatCount(marked.length, 'object')} would come back in the Terminating state, such as ${first}: choose an earlier moment`,
          ),
        ]),
  ];
}

function checkEncryption({ encrypted: { unchecked, unreadable } }: UndeleteFacts): readonly PlanCheck[] {
  const name = (keys: readonly string[]) =>
    `${formatCount(keys.length, 'encrypted value')}, such as ${keys[0]}`;
  const harm = 'a single value that it cannot decrypt makes every list request for that kind fail';
  return [
    ...(unchecked.length === 0
      ? []
      : [cautionCheck(`the API server must still have the keys of ${name(unchecked)}: ${harm}`)]),
    ...(unreadable.length === 0
      ? []
      : [
          failCheck(
            `the EncryptionConfiguration of this host does not decrypt ${name(unreadable)}: add the old key to it first, because each list of that kind would fail`,
          ),
        ]),
  ];
}

function listKeys(keys: readonly DeletedKey[]): readonly string[] {
  const lines = keys.slice(0, previewLinesMax).map(({ key, value, deletedAt }) => {
    const when = deletedAt === undefined ? '' : `, deleted at rev ${formatNumber(deletedAt)}`;
    return `+ ${keyText(toBytes(key))}  ${byteSize(value.length)}${when}`;
  });
  const more = keys.length - lines.length;
  return more > 0 ? [...lines, `… ${formatCount(more, 'more key')}`] : lines;
}
