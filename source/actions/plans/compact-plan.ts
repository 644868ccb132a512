import { formatAge, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { ProbeResult } from '../../host/probe-result.js';
import { saveCommand } from '../../triage/advise.js';
import { describeBackupAge, findNewestBackup } from '../../triage/evidence/backups/backups.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  findRespondingLeader,
  findRespondingMembers,
  listStatuses,
  memberLabel,
} from '../../triage/evidence/cluster/responding-members.js';
import { type DatedTarget, resolveTarget } from './compact-target.js';
import { confirmationFor } from './confirmation.js';
import { checkDiskSpace } from './disk-checks.js';
import { type MaintenancePlan, type PlanMember, type PlanResult, refusePlan } from './plan.js';
import { checkCompact } from './plan-checks.js';
import { describeDropped, describeShrinking, estimateSpace, type SizeRange } from './space-estimate.js';

export interface CompactFacts {
  readonly evidence: ClusterEvidence;
  /** The oldest revision that can still be read. */
  readonly oldestRevision: ProbeResult<number>;
  /** The operator's name for the cluster. */
  readonly contextName: string;
  /** The size of what the compaction keeps. Undefined if it was not measured. */
  readonly kept?: SizeRange | undefined;
}

export function planCompact(facts: CompactFacts, target: DatedTarget): PlanResult {
  const { evidence, oldestRevision, contextName } = facts;
  const members = listPlanMembers(evidence);
  const first = findRespondingLeader(evidence)?.member.endpoint ?? members[0]?.endpoint;
  if (evidence.clusterId === undefined || first === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  if (!oldestRevision.known) {
    return refusePlan(`the oldest readable revision is not known: ${safeText(oldestRevision.why.message)}`);
  }
  const newest = Math.max(...findRespondingMembers(evidence).map(({ status }) => status.revision));
  const oldest = oldestRevision.value;
  const resolved = resolveTarget(target, { oldest, newest });
  if (resolved.kind !== 'revision') {
    return resolved;
  }
  const { revision } = resolved;
  const steps = [{ kind: 'compact', revision, members }] as const;
  return {
    kind: 'plan',
    plan: {
      action: 'compact',
      title: `Compact at revision ${formatNumber(revision)}`,
      happens: [
        `History from revision ${formatNumber(oldest)} to ${formatNumber(revision - 1)} is dropped: ${formatCount(revision - oldest, 'revision')}.`,
        `Every key keeps its value; ${formatCount(newest - revision, 'newer revision stays', 'newer revisions stay')} readable.`,
        ...(target.kind === 'keep-since'
          ? [
              `That is the last revision that timestamps in the data show to be older than ${formatAge(target.ageMs)}.`,
            ]
          : []),
        `Watches and lists that read older revisions fail with "required revision has been compacted", and must start over.`,
        describeGain(facts),
      ],
      sameAs: [
        {
          program: 'etcdctl',
          words: ['compact', String(revision), '--physical'],
          settings: { endpoints: first },
        },
      ],
      checks: [...checkCompact(evidence), ...checkDiskSpace(evidence, steps)],
      undo: 'Cannot be undone: the dropped history is gone, unless a snapshot holds it.',
      backup: offerBackup(evidence),
      confirmation: confirmationFor(contextName, evidence),
      clusterId: evidence.clusterId,
      evidence,
      steps,
    },
  };
}

function describeGain({ evidence, kept }: CompactFacts): string {
  const files = listStatuses(evidence);
  return kept === undefined
    ? 'The size of this history is unknown. The database file shrinks only when it is defragmented.'
    : `This history takes ${describeDropped(files, kept)}. The database file shrinks only when it is defragmented: ${describeShrinking(estimateSpace(files, kept))}.`;
}

function offerBackup({ backups = [], probedAtMs }: ClusterEvidence): MaintenancePlan['backup'] {
  const directory = findNewestBackup(backups) ?? backups[0];
  if (directory === undefined) {
    return undefined;
  }
  const { newest } = directory;
  const last =
    newest === undefined
      ? 'No good one was found'
      : `The last backup is ${describeBackupAge(newest, probedAtMs)}`;
  return { text: `${last}. To save one first:`, command: saveCommand(directory) };
}

/** The members that respond, in the form that a plan needs. */
export function listPlanMembers(evidence: ClusterEvidence): readonly PlanMember[] {
  return findRespondingMembers(evidence).flatMap(({ member, status }) =>
    member.endpoint === undefined
      ? []
      : [{ id: status.memberId, name: memberLabel(member), endpoint: member.endpoint }],
  );
}
