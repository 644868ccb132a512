/**
 * Plans to free space: snapshot, compaction, defragmentation, disarming NOSPACE, a test write. Each step is
 * planned only if the state of the cluster needs it. So a plan that is made after an interrupted run has the
 * steps that are left.
 */

import { formatList } from '../../base/text/format-list.js';
import { byteSize, duration, formatCount, formatNumber, percent } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { ProbeResult } from '../../host/probe-result.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  findRespondingMembers,
  listStatuses,
  memberLabel,
  type RespondingMember,
} from '../../triage/evidence/cluster/responding-members.js';
import { hasAlarm, measureKnownUse, reclaimableBytes } from '../../triage/evidence/cluster/storage.js';
import { listPlanMembers } from './compact-plan.js';
import type { DatedTarget } from './compact-target.js';
import { confirmationFor } from './confirmation.js';
import { type DefragmentFacts, describeOrder, planDefragment } from './defragment-plan.js';
import { checkDisarm } from './disarm-plan.js';
import { checkDiskSpace } from './disk-checks.js';
import {
  type ClusterStep,
  type PlanCheck,
  type PlanResult,
  type RefusedPlan,
  refuseFile,
  refusePlan,
} from './plan.js';
import { cautionCheck, checkDefragment } from './plan-checks.js';
import { chooseCompaction, mostlyLivePart, nearlyFullPart } from './reclaim-target.js';
import {
  checkSnapshot,
  describeSnapshot,
  measureSnapshot,
  planSnapshot,
  type SnapshotChoice,
} from './snapshot-first.js';
import {
  correctCurrentBytes,
  describeShrinking,
  estimateSpace,
  hasFreePages,
  type KeptSize,
  keepsMostHistory,
} from './space-estimate.js';

export interface ReclaimFacts extends DefragmentFacts {
  /** The oldest revision that can still be read. */
  readonly oldestRevision: ProbeResult<number>;
  /** The keys that take most of the space, one sentence each. Empty when not known. */
  readonly usage: readonly Text[];
  /** The estimated size of the current values. */
  readonly liveBytes?: number | undefined;
  /** The size of what the compaction keeps. Undefined if it was not measured. */
  readonly kept?: KeptSize | undefined;
  readonly snapshot: SnapshotChoice;
}

/** @param target undefined to keep as much history as fits */
export function planReclaim(facts: ReclaimFacts, target: DatedTarget | undefined): PlanResult {
  const { evidence, contextName, limits, oldestRevision, snapshot } = facts;
  if (limits !== undefined) {
    return refusePlan(`only root may free space: ${limits.inWords}`);
  }
  if (evidence.clusterId === undefined || findRespondingMembers(evidence).length === 0) {
    return refusePlan(describeMissingMembers(evidence));
  }
  if (!oldestRevision.known) {
    return refusePlan(`the oldest readable revision is not known: ${safeText(oldestRevision.why.message)}`);
  }
  const compaction = planCompaction(facts, oldestRevision.value, target);
  if (compaction !== undefined && snapshot.kind === 'saved' && snapshot.revision < compaction.revision) {
    return refuseFile(
      `${safeText(snapshot.path)} exists already, and lacks history that is dropped: it ends at revision ${formatNumber(snapshot.revision)}`,
    );
  }
  const defragmentation = planDefragmentation(facts, compaction !== undefined);
  if (defragmentation.kind === 'refused') {
    return defragmentation;
  }
  const defragment = defragmentation.steps;
  const isFull = hasAlarm(evidence, 'NOSPACE');
  // After a revision bump, the newest revision in a complete snapshot can be far below the compaction's revision.
  const promised = snapshot.kind === 'none' ? undefined : { path: snapshot.path, revision: 0 };
  const compact = compaction?.steps.map((step) => ({ ...step, snapshot: promised })) ?? [];
  const changes: readonly ClusterStep[] = [...compact, ...defragment];
  const save = changes.length === 0 ? [] : planSnapshot(evidence, snapshot);
  const steps: readonly ClusterStep[] = [
    ...save,
    ...changes,
    ...(isFull
      ? ([
          { kind: 'disarm', alarm: 'NOSPACE', member: undefined },
          { kind: 'test-write', members: listPlanMembers(evidence) },
        ] as const)
      : []),
  ];
  const found = [...describeFiles(evidence), ...facts.usage];
  if (steps.length === 0) {
    return { kind: 'needless', reason: explainNeedless(evidence, oldestRevision.value) };
  }
  const currentBytes = findCurrentBytes(facts);
  const space = estimateResult(facts, defragment);
  return {
    kind: 'plan',
    plan: {
      action: 'reclaim',
      title: 'Free space',
      found: [...found, ...describeProgress(evidence, compaction === undefined, defragment, isFull)],
      background: found,
      space,
      remaining: {
        usage: facts.usage,
        currentBytes,
        revisions: countKeptRevisions(evidence, compaction, oldestRevision.value),
      },
      happens: [
        ...(space === undefined ? [] : [`Size of the database: ${describeShrinking(space)}.`]),
        ...describeSnapshot(snapshot, save),
        ...(compaction?.happens ?? []),
        ...describeDefragment(evidence, defragment),
        ...(isFull ? ['Disarms NOSPACE, then writes a test key and removes it again.'] : []),
      ],
      // The plans of the single actions show their commands. Together these would hide the rest.
      sameAs: [],
      checks: [
        ...(changes.length === 0 ? checkDisarm(evidence, 'NOSPACE') : checkDefragment(evidence)),
        ...checkDiskSpace(
          evidence,
          steps,
          snapshot.kind === 'save' ? { bytes: measureSnapshot(evidence), space: snapshot.space } : undefined,
        ),
        ...(changes.length === 0 ? [] : checkSnapshot(snapshot)),
        ...(isFull ? checkLiveValues(evidence, currentBytes) : []),
        ...checkKeptHistory(facts, currentBytes),
      ],
      undo:
        compaction === undefined
          ? 'Cannot be undone, but no data is lost.'
          : 'Cannot be undone: the dropped history is gone, unless a snapshot holds it.',
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps,
    },
  };
}

const findCurrentBytes = ({ kept, liveBytes }: ReclaimFacts): number | undefined =>
  liveBytes === undefined ? undefined : correctCurrentBytes(kept, liveBytes);

const estimateResult = ({ evidence, kept }: ReclaimFacts, defragment: readonly ClusterStep[]) =>
  defragment.length === 0 ? undefined : estimateSpace(listStatuses(evidence), kept);

function explainNeedless(evidence: ClusterEvidence, oldest: number): string {
  const silent = evidence.members.filter(({ status }) => !status.known).map(memberLabel);
  const scope = silent.length === 0 ? '' : `${formatList(silent)} could not be checked; elsewhere `;
  return `${scope}there is nothing to free: no NOSPACE alarm, ${describeHistory(evidence, oldest)}, and little free space in the files (${describeFiles(evidence).join('; ')})`;
}

interface Compaction {
  /** History before it is dropped. */
  readonly revision: number;
  readonly steps: readonly ClusterStep[];
  readonly happens: readonly string[];
}

function planCompaction(
  facts: ReclaimFacts,
  oldest: number,
  target: DatedTarget | undefined,
): Compaction | undefined {
  const { evidence } = facts;
  const newest = findNewestRevision(evidence);
  const revision = chooseCompaction(facts, { oldest, newest }, target);
  if (revision === undefined) {
    return undefined;
  }
  const dropped = revision - oldest;
  const kept = newest - revision;
  return {
    revision,
    steps: [{ kind: 'compact', revision, members: listPlanMembers(evidence) }],
    happens: [
      `Drops ${formatCount(dropped, 'revision')} before ${formatNumber(revision)}, and keeps ${formatNumber(kept)}. Every key keeps its value.`,
    ],
  };
}

const findNewestRevision = (evidence: ClusterEvidence): number =>
  Math.max(...findRespondingMembers(evidence).map(({ status }) => status.revision));

const countKeptRevisions = (
  evidence: ClusterEvidence,
  compaction: Compaction | undefined,
  oldest: number,
): number => findNewestRevision(evidence) - (compaction?.revision ?? oldest);

type DefragmentSteps = { readonly kind: 'steps'; readonly steps: readonly ClusterStep[] } | RefusedPlan;

/** A compaction leaves free pages in all files. Without a compaction, only some files may have them. */
function planDefragmentation(facts: ReclaimFacts, isCompacted: boolean): DefragmentSteps {
  const voting = findRespondingMembers(facts.evidence).filter(({ member }) => !member.isLearner);
  const largestBytes = Math.max(...voting.map(({ status }) => status.dbSize));
  const chosen = voting.filter((responding) => isCompacted || isFragmented(responding, largestBytes));
  if (chosen.length === 0) {
    return { kind: 'steps', steps: [] };
  }
  const planned = planDefragment(facts, new Set(chosen.map(({ status }) => status.memberId)));
  return planned.kind === 'plan' ? { kind: 'steps', steps: planned.plan.steps } : refusePlan(planned.reason);
}

const sameSizePart = 0.9;

/**
 * True when a member needs a defragmentation without a compaction before it. In a full cluster its free pages
 * do not say so, because a member counts the pages that a compaction freed only at its next write. There a
 * large file has not been defragmented yet. `largestBytes` is the largest file of all members.
 */
function isFragmented(responding: RespondingMember, largestBytes: number): boolean {
  const { status } = responding;
  if (status.alarms.some(({ alarm }) => alarm === 'NOSPACE')) {
    const use = measureKnownUse(responding);
    return use === undefined ? status.dbSize >= largestBytes * sameSizePart : use.ratio >= nearlyFullPart;
  }
  return hasFreePages(status);
}

/** Only a caution, because the size is an estimate. */
function checkLiveValues(evidence: ClusterEvidence, liveBytes: number | undefined): readonly PlanCheck[] {
  const quotas = findRespondingMembers(evidence).flatMap((each) => measureKnownUse(each)?.bytes ?? []);
  if (liveBytes === undefined || quotas.length === 0) {
    return [];
  }
  const share = liveBytes / Math.min(...quotas);
  const text = message`current values alone take about ${percent(share)} of the quota, so this may not end the alarm: first delete what is not needed. ${onExamined('del', 'PREFIX', '--prefix')} works during the alarm; it takes --bypass-kubernetes for objects that kubectl cannot delete`;
  return share < mostlyLivePart ? [] : [cautionCheck(text)];
}

function checkKeptHistory(
  { evidence, kept }: ReclaimFacts,
  liveBytes: number | undefined,
): readonly PlanCheck[] {
  const text = message`the history that is kept takes most of the file, as after a mass deletion. To drop all history, and every undo with it: ${onExamined('reclaim', '--keep', '0', '--snapshot', 'FILE')}`;
  return keepsMostHistory(listStatuses(evidence), kept, liveBytes) ? [cautionCheck(text)] : [];
}

function describeDefragment(evidence: ClusterEvidence, steps: readonly ClusterStep[]): readonly string[] {
  const pauses = steps.flatMap((step) => (step.kind === 'defragment' ? [step.pauseMs] : []));
  if (pauses.length === 0) {
    return [];
  }
  const largest = Math.max(
    ...findRespondingMembers(evidence).map(({ status }) => status.dbSizeInUse ?? status.dbSize),
  );
  return [
    `Defragments ${describeOrder(steps)}.`,
    `${pauses.length === 1 ? 'It' : 'Each'} serves no requests for up to about ${duration(Math.max(...pauses))}, and needs up to ${byteSize(largest)} of free disk space.`,
  ];
}

/** Returns one text for each member, such as `m1: 2.1 GB, 99 % of its quota, 400 MB free inside`. */
function describeFiles(evidence: ClusterEvidence): readonly string[] {
  return findRespondingMembers(evidence).map((responding) => {
    const use = measureKnownUse(responding);
    const free = reclaimableBytes(responding);
    const parts = [
      byteSize(responding.status.dbSize),
      ...(use === undefined ? [] : [`${percent(use.ratio)} of its quota`]),
      ...(free === undefined ? [] : [`${byteSize(free)} free inside`]),
    ];
    return `${memberLabel(responding.member)}: ${parts.join(', ')}`;
  });
}

function describeHistory(evidence: ClusterEvidence, oldest: number): string {
  return `history from revision ${formatNumber(oldest)} to ${formatNumber(findNewestRevision(evidence))}`;
}

/** Says what is in order already, so that an operator who starts again sees where the last run ended. */
function describeProgress(
  evidence: ClusterEvidence,
  isCompacted: boolean,
  defragment: readonly ClusterStep[],
  isFull: boolean,
): readonly string[] {
  const left = new Set(defragment.flatMap((step) => (step.kind === 'defragment' ? [step.member.id] : [])));
  const defragmented = findRespondingMembers(evidence)
    .filter(({ member, status }) => !member.isLearner && !left.has(status.memberId))
    .map(({ member }) => memberLabel(member));
  const done = [
    ...(isCompacted ? ['old history is dropped'] : []),
    ...(defragmented.length === 0
      ? []
      : [`${formatList(defragmented)} ${defragmented.length === 1 ? 'is' : 'are'} defragmented`]),
  ];
  // A missing alarm alone is no sign of an earlier run.
  return done.length === 0 ? [] : [`Already done: ${done.join(', ')}${isFull ? '' : ', no NOSPACE alarm'}.`];
}
