/** Compares the two lists of members. etcd up to 3.5 uses the list in the v2 store, and 3.6 the list in the database. */

import type { ClusterMember } from '../../../../node-core/formats/membership/member-json.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatCount, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { compareMembers } from '../../../host/member-data/member-data.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { UpgradeData, UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { findPresentMinor } from './versions.js';

const codes = {
  'upgrade-left-over-members': {
    severities: ['critical'],
    when: 'The database still has removed members.',
  },
  'upgrade-members-missing': {
    severities: ['critical'],
    when: 'The database lacks a member that Raft has.',
  },
  'upgrade-promotion-missing': {
    severities: ['warning', 'critical'],
    when: 'The database lists a voting member as a learner. It is critical if etcd 3.6 would find more than one learner, because it then exits.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const storedMembersRule = defineRule({
  id: 'stored-members',
  section: 'upgrade',
  codes,
  judge: judgeStoredMembers,
});

const repair = ['run every member on 3.5.26 or later, which repairs the database at start-up', 'check again'];

const describe = (members: readonly ClusterMember[]): string =>
  formatList(members.map(({ name, id }) => `${safeText(name) || 'a member'} (${hexId(id)})`));

function judgeStoredMembers(evidence: UpgradeEvidence): readonly Verdict<Code>[] {
  const { data, target } = evidence;
  if (target.minor < 6) {
    return [];
  }
  if (!data.known) {
    return [reportUnknown('the members in the database', safeText(data.why.message))];
  }
  const { leftOver, missing, unpromoted } = compareMembers(data.value);
  const isUpgraded = (findPresentMinor(evidence) ?? 0) >= 6;
  const remedy = isUpgraded
    ? { next: 'run triage, which shows the repair', commands: [onExamined('triage')] }
    : { next: repair };
  const common = { severity: 'critical', ...remedy } as const;
  const verdicts = [
    leftOver.length > 0 && {
      ...common,
      code: 'upgrade-left-over-members' as const,
      title: `${formatCount(leftOver.length, 'removed member is', 'removed members are')} left over in the database`,
      why:
        target.minor === 6
          ? 'etcd 3.6 lists these members again. It then refuses to add members, and never finishes the upgrade'
          : `etcd ${target.text} counts them as voters that are down, which can cost the quorum`,
      evidence: `the database has ${describe(leftOver)}, and Raft does not`,
    },
    missing.length > 0 && {
      ...common,
      code: 'upgrade-members-missing' as const,
      title: `the database lacks ${formatCount(missing.length, 'member')}`,
      why: `etcd ${target.text} knows only the members in the database, and crashes when any other member starts`,
      evidence: `Raft has ${describe(missing)}, and the database does not`,
    },
    unpromoted.length > 0 && {
      ...common,
      code: 'upgrade-promotion-missing' as const,
      ...judgePromotions(data.value, unpromoted),
    },
  ].filter((verdict) => verdict !== false);
  return verdicts.length > 0 ? verdicts : [reportOk('the database has the same members as Raft')];
}

/** etcd 3.6 corrects the promotions that the Raft snapshot has (etcd: SyncLearnerPromotionIfNeeded), and allows one learner. */
function judgePromotions(
  { database, snapshot }: UpgradeData,
  unpromoted: readonly ClusterMember[],
): Pick<Verdict, 'severity' | 'title' | 'why' | 'evidence'> {
  const learners = database.members.filter(
    ({ id, isLearner }) => isLearner && !snapshot.members.some((each) => each.id === id && !each.isLearner),
  );
  return {
    severity: learners.length > 1 ? 'critical' : 'warning',
    title: `the database lacks the promotion of ${formatCount(unpromoted.length, 'learner')}`,
    why:
      learners.length > 1
        ? 'etcd 3.6 exits with "too many learner members in cluster"'
        : 'etcd 3.6 may mistake a voter for a learner, on this member or on any member that receives its database',
    evidence: `${describe(unpromoted)}: learner in the database, but voter in Raft`,
  };
}
