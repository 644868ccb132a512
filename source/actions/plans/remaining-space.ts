import { formatCount, percent } from '../../base/text/quantities.js';
import { joinTexts, type Text } from '../../messages/message.js';
import { onExamined, type TypedCommand } from '../../messages/typed-command.js';
import { describeSmallerQuota } from '../../triage/advise.js';
import { nameSnapshot } from '../../triage/evidence/cluster/default-arguments.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { findSmallerQuota, hasAlarm, measureKnownUse } from '../../triage/evidence/cluster/storage.js';
import type { MaintenancePlan } from './plan.js';
import { mostlyLivePart, nearlyFullPart, testWriteRevisions } from './reclaim-target.js';
import type { SizeChange } from './steps.js';

/** `text` has no final punctuation, because it introduces the command. */
export interface SpaceAdvice {
  readonly text: Text;
  readonly commands: readonly [TypedCommand];
}

/** Says what fills a file that is still nearly full after `reclaim`, and what to do next. Undefined if all files have room. */
export function describeRemainingSpace(
  { evidence, remaining }: MaintenancePlan,
  sizes: readonly SizeChange[],
): SpaceAdvice | undefined {
  if (evidence === undefined || remaining === undefined) {
    return undefined;
  }
  const [fullest] = sizes
    .flatMap((change) => measureShare(evidence, change) ?? [])
    .toSorted((a, b) => b.share - a.share);
  if (fullest === undefined || fullest.share < nearlyFullPart) {
    return undefined;
  }
  const { usage, revisions, currentBytes } = remaining;
  const isMostlyLive = currentBytes !== undefined && currentBytes >= fullest.bytes * mostlyLivePart;
  const isHistory = revisions > testWriteRevisions && !isMostlyLive;
  const state = `${fullest.member} still uses ${percent(fullest.share)} of its ${fullest.limit}.`;
  const advise = (next: string, command: TypedCommand): SpaceAdvice => ({
    text: joinTexts([state, ...usage, next], ' '),
    commands: [command],
  });
  const smaller = findSmallerQuota(evidence);
  if (smaller !== undefined) {
    return advise(
      `${describeSmallerQuota(smaller)}, so delete nothing. To see how to raise it`,
      onExamined('triage'),
    );
  }
  return isHistory
    ? advise(
        `To drop the ${formatCount(revisions, 'kept revision')}, and every undo with them`,
        onExamined('reclaim', '--keep', '0', '--snapshot', nameSnapshot(evidence)),
      )
    : advise('Raise the quota, or delete keys and free the space again. To find the keys', onExamined('du'));
}

/** Returns undefined if nothing shows the member's limit. */
function measureShare(evidence: ClusterEvidence, { member, before, after }: SizeChange) {
  const responding = findRespondingMembers(evidence).find((each) => memberLabel(each.member) === member);
  const quota = responding && measureKnownUse(responding)?.bytes;
  const bytes = after.dbSize;
  if (quota !== undefined) {
    return { member, bytes, share: bytes / quota, limit: 'quota' };
  }
  // Before etcd 3.6, the status has no quota. A file that has raised the alarm was about as large.
  return hasAlarm(evidence, 'NOSPACE')
    ? { member, bytes, share: bytes / before.dbSize, limit: 'former size' }
    : undefined;
}
