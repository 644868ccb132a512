import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { namesNothing } from '../edit/selection.js';
import { confirmationFor } from '../plans/confirmation.js';
import type { KeysEffect } from '../plans/effects/effect.js';
import type { WriteVolume } from '../plans/effects/write-volume.js';
import { type CopyStep, type PlanCheck, type PlanResult, refusePlan } from '../plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../plans/plan-checks.js';
import { markName } from './copy-mark.js';
import { describeKeptKeys } from './kept-keys.js';
import { describeWayBack, type LostSource } from './lost-source.js';
import type { TargetState } from './target-state.js';

export interface CopyFacts extends LostSource {
  /** One probe of the target. */
  readonly evidence: ClusterEvidence;
  /** The operator's names for both clusters. */
  readonly targetName: string;
  readonly sourceName: string;
  readonly sourceClusterId: bigint;
  readonly keys: number;
  /** Keys and values, estimated from a sample. */
  readonly bytes: number;
  /** The space that all keys of the source need. */
  readonly volume: WriteVolume;
  readonly revision: number;
  /** True when an API server keeps its objects there. */
  readonly isKubernetes: boolean;
  readonly target: TargetState;
  /** Why this user may not write to the target. */
  readonly writeLimit: string | undefined;
  readonly isOnce: boolean;
  readonly replaces: boolean;
  readonly dropsLeases: boolean;
  readonly operationsMax: number;
}

/** Plans to copy keys to another cluster. */
export function planCopy(facts: CopyFacts, perform: CopyStep['perform']): PlanResult {
  const { evidence, targetName, sourceName, sourceClusterId, keys } = facts;
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  if (keys === 0 && isEmpty(facts.target) && facts.isOnce) {
    return { kind: 'needless', reason: `there are no keys${formatBelow(facts.sourcePrefix)}` };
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
        passCheck('source and target are two clusters'),
        ...(facts.writeLimit === undefined ? [] : [failCheck(facts.writeLimit)]),
        ...checkTarget(facts),
        ...(facts.isKubernetes ? kubernetesCautions : []),
      ],
      undo: `${describeUndo(facts, confirmation)} The source is only read.`,
      // A busy source that has begun again soon passes the revision of the mark, and then looks like a twin.
      ...((facts.target.earlier?.isOfSource || facts.target.earlier?.isSourceBroken) &&
        findAccident(facts) !== undefined && { next: describeWayBack(facts, evidence.clusterId) }),
      confirmation,
      clusterId: evidence.clusterId,
      evidence,
      steps: [
        {
          kind: 'copy-keys',
          perform,
          effect: describeWrites(facts),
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

export function describeTitle(
  { sourceName, sourcePrefix, targetPrefix }: Pick<CopyFacts, 'sourceName' | 'sourcePrefix' | 'targetPrefix'>,
  target: string,
): string {
  const below = targetPrefix === sourcePrefix ? '' : `, as ${nameOf(targetPrefix)}`;
  return `Copy ${nameOf(sourcePrefix)} from ${safeText(sourceName)} to ${target}${below}`;
}

const nameOf = (prefix: ByteString): string => (prefix === '' ? 'all keys' : keyText(toBytes(prefix)));
const formatBelow = (prefix: ByteString): string => (prefix === '' ? '' : ` below ${nameOf(prefix)}`);

function describeSource({ sourceName, sourcePrefix, keys, bytes, revision }: CopyFacts): string {
  return `${safeText(sourceName)} has ${formatCount(keys, 'key')}${formatBelow(sourcePrefix)}, about ${byteSize(bytes)}, at revision ${formatNumber(revision)}.`;
}

const countKeys = ({ equal, otherValue, onlyOnTarget }: TargetState): number =>
  equal + otherValue + onlyOnTarget;

const isEmpty = (target: TargetState): boolean => countKeys(target) === 0 && target.earlier === undefined;

function describeTarget({ target, targetPrefix }: CopyFacts, name: string): string {
  const { equal, otherValue, onlyOnTarget, earlier } = target;
  const where = `${name}${formatBelow(targetPrefix)}`;
  if (isEmpty(target)) {
    return `There are no keys on ${where}.`;
  }
  const counts = `${formatCount(countKeys(target), 'key')} on ${where}: ${formatNumber(equal)} equal, ${formatNumber(otherValue)} with another value or lease, ${formatNumber(onlyOnTarget)} that the source does not have.`;
  if (earlier === undefined) {
    return counts;
  }
  return earlier.isOfSource
    ? `${counts} An earlier copy ended at revision ${formatNumber(earlier.revision)} of the source.`
    : `${counts} The progress key of another copy is there.`;
}

function describeUndo({ target, targetPrefix }: CopyFacts, name: string): string {
  return isEmpty(target)
    ? `Delete the keys${formatBelow(targetPrefix)} on ${name}.`
    : `Replaced and deleted keys stay in the history of ${name} until it is compacted; save a snapshot of it first.`;
}

export const describeLeases = ({ dropsLeases }: Pick<CopyFacts, 'dropsLeases'>): string =>
  dropsLeases
    ? 'A key with a lease becomes permanent on the target.'
    : 'A key with a lease gets a new lease on the target, which is renewed only while this command runs.';

function describeEffects(facts: CopyFacts): readonly string[] {
  const { isOnce, target, targetPrefix, operationsMax } = facts;
  const { equal, otherValue, onlyOnTarget } = target;
  const kept = target.earlier?.kept ?? 0;
  return [
    `Missing keys are written as of one revision, up to ${operationsMax - 1} in a transaction.`,
    ...(otherValue > 0
      ? [
          `REPLACES ${formatCount(otherValue, 'key')} of the target with the value and the lease of the source.`,
        ]
      : []),
    ...(onlyOnTarget > kept
      ? [`DELETES ${formatCount(onlyOnTarget - kept, 'key')} of the target that the source does not have.`]
      : []),
    ...(kept > 0 ? [describeKeptKeys(kept, targetPrefix)] : []),
    ...(equal > 0 ? ['Keys that are equal stay as they are.'] : []),
    ...(isOnce ? [] : ['Later changes and deletions of the source follow, until you press control-C.']),
    'At the end both sides are compared, key by key.',
    describeLeases(facts),
    'Not copied: history, revisions, users and roles.',
    `${keyText(toBytes(targetPrefix + markName))} on the target holds the progress of the copy, until both are equal.`,
  ];
}

function checkTarget(facts: CopyFacts): readonly PlanCheck[] {
  const { target, replaces } = facts;
  const { earlier, example, lost } = target;
  const accident = findAccident(facts);
  if (accident !== undefined) {
    return [failCheck(accident)];
  }
  const obstacles: string[] = [];
  if (earlier?.isOfSource === false) {
    obstacles.push('another copy into this prefix is not finished');
  } else if (earlier?.foreign !== undefined) {
    obstacles.push(`somebody else has written ${keyText(toBytes(earlier.foreign))} on the target since`);
  }
  const kept = earlier?.kept ?? 0;
  if (replaces && kept > 0) {
    obstacles.push(
      `the history of the source does not explain ${formatCount(lost, 'key')} of the target (it was compacted or restored)`,
    );
  } else if (example !== undefined) {
    const doubt =
      earlier?.isOfSource === true
        ? ', and the history of the source does not show why (it was compacted or restored)'
        : '';
    obstacles.push(
      `${formatCount(lost, 'key')} of the target would be lost, such as ${keyText(toBytes(example))}${doubt}`,
    );
  }
  return obstacles.length > 0
    ? obstacles.map((text) => refuseOr(facts, text))
    : [passCheck(describeSafety(target))];
}

function describeSafety(target: TargetState): string {
  if (target.earlier !== undefined) {
    return 'nobody else has written there, and the source has made every change since the earlier copy';
  }
  return isEmpty(target)
    ? 'the target has no keys there'
    : 'the keys of the target are equal to the keys of the source';
}

/**
 * Finds signs that the source has lost data, so that the target may have the only copy. `--replace` does not override
 * them, because an interrupted command is run again with the flags that it had.
 */
function findAccident({ target, keys, revision, sourcePrefix, targetPrefix }: CopyFacts): string | undefined {
  const { earlier, lost } = target;
  const advice = `the target may have the only copy, so save a snapshot of it. To overwrite it anyway, delete its key ${keyText(toBytes(targetPrefix + markName))} and add --replace`;
  if (earlier?.isOfSource === true && revision < earlier.revision) {
    return `the source went back from revision ${formatNumber(earlier.revision)} to ${formatNumber(revision)}, so it has lost data or was restored, or is another cluster with the same id: ${advice}`;
  }
  if (keys === 0 && lost > 0) {
    return `the source has no keys${formatBelow(sourcePrefix)}, and the copy would only delete ${formatCount(lost, 'key')} of the target: check the source and the prefix`;
  }
  if (earlier?.wasComplete === true && lost > countKeys(target) / 2) {
    return `the source lacks ${formatNumber(lost)} of the ${formatCount(countKeys(target), 'value')} that an earlier copy left, and its history does not show why: ${advice}`;
  }
  return earlier?.isSourceBroken === true && lost > 0
    ? `${formatCount(lost, 'key')} of the target would be lost, because the source has lost data or was restored since the earlier copy, or is another cluster with the same id: ${advice}`
    : undefined;
}

function refuseOr({ replaces, sourcePrefix, targetPrefix }: CopyFacts, text: string): PlanCheck {
  const flags = [sourcePrefix, targetPrefix].some(namesNothing) ? '--replace --all-keys' : '--replace';
  return replaces
    ? cautionCheck(text)
    : failCheck(`${text}: choose another --to-prefix, or allow it with ${flags}`);
}

function describeWrites({ keys, volume, target, targetRevision, operationsMax }: CopyFacts): KeysEffect {
  const missing = Math.max(0, keys - target.equal);
  const share = missing / Math.max(1, keys);
  return {
    kind: 'writes-keys',
    volume: { ...volume, storedBytes: volume.storedBytes * share, requestBytes: volume.requestBytes * share },
    operations: Math.min(operationsMax, missing + target.onlyOnTarget + 1),
    leases: [],
    wayBack: target.lost === 0 ? 'none' : { revision: targetRevision, isOnlyCopy: false },
  };
}

export const kubernetesCautions: readonly PlanCheck[] = [
  cautionCheck(
    'these are objects of Kubernetes: no API server may run on the target before the copy has ended',
  ),
  cautionCheck(
    'revisions start over there, so API servers, controllers and kubelets must all be restarted after the switch; snapshot restore --bump-revision avoids that',
  ),
];
