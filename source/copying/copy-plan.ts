/** The plan and the checks of `copy`. */

import { type ByteString, toBytes } from '../bytes/byte-string.js';
import { confirmationFor } from '../maintenance/confirmation.js';
import { type CopyStep, type PlanCheck, type PlanResult, refusePlan } from '../maintenance/plan.js';
import { cautionCheck, checkWrite, failCheck, passCheck } from '../maintenance/plan-checks.js';
import { checkQuotaRoom } from '../maintenance/quota-room.js';
import { byteSize, formatCount, formatNumber, hexId } from '../presentation/quantities.js';
import { keyText, safeText } from '../presentation/safe-text.js';
import { describeMissingMembers, findAnsweringMembers } from '../triage/answering-members.js';
import type { ClusterEvidence } from '../triage/evidence.js';
import { markName } from './copy-mark.js';

/** The keys that the target has below its prefix. */
export type TargetState =
  | { readonly kind: 'empty' }
  /** An earlier copy from the same source was cut off. `foreign` is a key that somebody else has written since. */
  | { readonly kind: 'begun'; readonly revision: number; readonly foreign: ByteString | undefined }
  /** A copy of other keys was cut off. */
  | { readonly kind: 'other-copy' }
  | {
      readonly kind: 'filled';
      readonly equal: number;
      readonly otherValue: number;
      readonly onlyOnTarget: number;
      /** One of those that differ. */
      readonly example: ByteString | undefined;
    };

export interface CopyFacts {
  /** One look at the target. */
  readonly evidence: ClusterEvidence;
  /** The operator's names for both clusters. */
  readonly targetName: string;
  readonly sourceName: string;
  readonly sourceClusterId: bigint;
  readonly sourcePrefix: ByteString;
  readonly targetPrefix: ByteString;
  readonly keys: number;
  /** Keys and values, estimated from a sample. */
  readonly bytes: number;
  readonly revision: number;
  /** True when an API server keeps its objects there. */
  readonly isKubernetes: boolean;
  readonly target: TargetState;
  readonly targetKeys: number;
  /** Why this user may not write there. Safe text. */
  readonly writeLimit: string | undefined;
  readonly isOnce: boolean;
  readonly replaces: boolean;
  readonly operationsMax: number;
}

/** Plans to copy keys to another cluster. */
export function planCopy(facts: CopyFacts, copy: CopyStep['copy']): PlanResult {
  const { evidence, targetName, sourceName, sourceClusterId, keys } = facts;
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  if (keys === 0 && facts.target.kind === 'empty' && facts.isOnce) {
    return { kind: 'needless', reason: `there are no keys below ${nameOf(facts.sourcePrefix)}` };
  }
  const confirmation = confirmationFor(targetName, evidence);
  return {
    kind: 'plan',
    plan: {
      action: 'copy',
      title: describeTitle(facts, confirmation),
      found: [describeSource(facts), describeTarget(facts, confirmation)],
      happens: describeEffects(facts),
      sameAs: [],
      checks: [
        ...checkWrite(evidence, false),
        passCheck('source and target are two clusters'),
        ...(facts.writeLimit === undefined ? [] : [failCheck(facts.writeLimit)]),
        checkTarget(facts),
        ...findAnsweringMembers(evidence).map((answer) =>
          checkQuotaRoom(answer, estimateGrowth(facts), roomLimits),
        ),
        ...(facts.isKubernetes ? kubernetesCautions : []),
      ],
      undo: `Delete the keys below ${nameOf(facts.targetPrefix)} on ${confirmation}. The source is only read.`,
      confirmation,
      clusterId: evidence.clusterId,
      steps: [
        {
          kind: 'copy-keys',
          copy,
          details: {
            source: safeText(sourceName),
            source_cluster: hexId(sourceClusterId),
            prefix: keyText(toBytes(facts.sourcePrefix)),
            to_prefix: keyText(toBytes(facts.targetPrefix)),
          },
        },
      ],
    },
  };
}

function describeTitle({ sourceName, sourcePrefix, targetPrefix }: CopyFacts, target: string): string {
  const below = targetPrefix === sourcePrefix ? '' : `, as ${nameOf(targetPrefix)}`;
  return `Copy ${nameOf(sourcePrefix)} from ${safeText(sourceName)} to ${target}${below}`;
}

const nameOf = (prefix: ByteString): string => (prefix === '' ? 'all keys' : keyText(toBytes(prefix)));

function describeSource({ sourceName, sourcePrefix, keys, bytes, revision }: CopyFacts): string {
  return `${safeText(sourceName)} has ${formatCount(keys, 'key')}${sourcePrefix === '' ? '' : ` below ${nameOf(sourcePrefix)}`}, about ${byteSize(bytes)}, at revision ${formatNumber(revision)}.`;
}

function describeTarget({ target, targetKeys, targetPrefix }: CopyFacts, name: string): string {
  const where = targetPrefix === '' ? name : `${name} below ${nameOf(targetPrefix)}`;
  switch (target.kind) {
    case 'empty':
      return `There are no keys on ${where}.`;
    case 'begun':
      return `On ${where} are ${formatCount(targetKeys, 'key')} of this copy, as of revision ${formatNumber(target.revision)} of the source. It goes on from there.`;
    case 'other-copy':
      return `On ${where} are ${formatCount(targetKeys, 'key')}, and the mark of another copy.`;
    case 'filled':
      return `On ${where} are ${formatCount(targetKeys, 'key')}: ${formatNumber(target.equal)} equal, ${formatNumber(target.otherValue)} with another value, ${formatNumber(target.onlyOnTarget)} that the source does not have.`;
  }
}

function describeEffects(facts: CopyFacts): readonly string[] {
  const { isOnce, replaces, target, targetPrefix, operationsMax } = facts;
  return [
    `Missing keys are written as of one revision, up to ${operationsMax - 1} in a transaction.`,
    ...(replaces
      ? [
          'REPLACES keys of the target that have another value on the source,',
          'and DELETES those that the source does not have.',
        ]
      : []),
    ...(!replaces && target.kind === 'filled' ? ['Keys that are equal stay as they are.'] : []),
    ...(isOnce ? [] : ['Later changes of the source follow, until you press control-C.']),
    'At the end both sides are compared, key by key.',
    'Not copied: history, revisions, users, roles and leases.',
    'A key with a lease stays on the target until it is deleted.',
    `${keyText(toBytes(targetPrefix + markName))} on the target holds how far the copy is, until both are equal.`,
  ];
}

function checkTarget({ target, replaces }: CopyFacts): PlanCheck {
  switch (target.kind) {
    case 'empty':
      return passCheck('the target has no keys there');
    case 'begun':
      if (target.foreign === undefined) {
        return passCheck('nobody else has written there since the copy began');
      }
      return refuseOr(
        replaces,
        `somebody else has written ${keyText(toBytes(target.foreign))} on the target since`,
      );
    case 'other-copy':
      return refuseOr(replaces, 'another copy into this prefix is not finished');
    case 'filled':
      return target.example === undefined
        ? passCheck('the keys of the target are equal to those of the source')
        : refuseOr(
            replaces,
            `${formatCount(target.otherValue + target.onlyOnTarget, 'key')} of the target would be lost, such as ${keyText(toBytes(target.example))}`,
          );
  }
}

const refuseOr = (isAllowed: boolean, text: string): PlanCheck =>
  isAllowed
    ? cautionCheck(text)
    : failCheck(`${text}: choose another --to-prefix, or allow it with --replace`);

/** Pages are on average two thirds full, and each key has its revisions next to it. */
const storedShare = 1.5;
const storedPerKey = 100;

function estimateGrowth({ keys, bytes, target, targetKeys }: CopyFacts): number {
  const replaced = target.kind === 'filled' ? target.otherValue : 0;
  const missing = Math.min(keys, Math.max(0, keys - targetKeys) + replaced);
  return keys === 0 ? 0 : (missing / keys) * (bytes + keys * storedPerKey) * storedShare;
}

const roomLimits = {
  much: 0.8,
  max: 0.95,
  action: 'copy',
  advice: 'raise --quota-backend-bytes there first',
};

const kubernetesCautions: readonly PlanCheck[] = [
  cautionCheck(
    'these are objects of Kubernetes: no API server may run on the target before the copy has ended',
  ),
  cautionCheck(
    'revisions begin anew there, so API servers, controllers and kubelets must all be restarted after the switch; snapshot restore --bump-revision avoids that',
  ),
];
