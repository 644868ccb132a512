import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findFailure } from '../../../host/probe-result.js';
import { listRecoverySave } from '../../../messages/recovery-snapshot.js';
import { onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import {
  type DataGroup,
  findDataGroups,
  hasDifferentData,
  hashGroups,
  listMinorVersions,
  shareCompaction,
} from '../../evidence/cluster/data-groups.js';
import { nameSnapshot } from '../../evidence/cluster/default-arguments.js';
import type { ClusterEvidence, DataCheck, HashedMember } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { labelOf } from '../../evidence/cluster/responding-members.js';
import { chooseDataSide, listDataSides } from '../../evidence/data-directories/local-data.js';
import { nameLocals } from '../../evidence/host/shared-host.js';
import { buildStep, joinAdvice } from '../advice.js';
import { defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { describeLocalMembers, hasRivalData } from '../start/local-starts.js';
import { suggestRecover } from '../steps/advised-commands.js';

export const dataRule = defineRule({
  id: 'data',
  link: 'consensus',
  subject: 'storage',
  section: 'consensus',
  traits: ['independent', 'blames-no-file'],
  codes: {
    'data-differs': {
      severities: ['critical'],
      when: 'The members have different data. Either their revisions cannot result from the same Raft log, or `triage --data` finds different hashes. Without a quorum, triage also compares the databases of the members on this host.',
    },
  },
  judge: judgeData,
});

/**
 * Judges whether all members hold the same data. Returns nothing when their revisions show no conflict and no
 * comparison was made.
 */
export function judgeData(evidence: ClusterEvidence): readonly Verdict<'data-differs'>[] {
  const { revisionConflict, dataCheck } = evidence;
  if (revisionConflict.length > 0) {
    return [reportDifference(evidence, 'although they applied the same log')];
  }
  if (!hasQuorum(evidence) && hasRivalData(evidence)) {
    return [reportLocalDifference(evidence)];
  }
  return dataCheck === undefined ? [] : [judgeCheck(evidence, dataCheck)];
}

function reportLocalDifference(evidence: ClusterEvidence): Verdict<'data-differs'> {
  const kept = chooseDataSide(listDataSides(evidence))?.views;
  const keeper = kept && `, and ${nameLocals(kept)} ${kept.length === 1 ? 'has' : 'have'} the data to keep`;
  return {
    severity: 'critical',
    code: 'data-differs',
    title: `members hold different data${keeper ?? ''}`,
    why: 'the members that form the next quorum overwrite the data of the others. The majority is not automatically right',
    evidence: describeLocalMembers(evidence),
    ...suggestRecover('start no member, and choose which data to keep: the recover command shows the steps'),
  };
}

function judgeCheck(evidence: ClusterEvidence, check: DataCheck): Verdict<'data-differs'> {
  const failed = check.members.filter(({ hash }) => !hash.known);
  if (failed.length > 0) {
    const names = formatList(failed.map(({ id }) => labelOf(evidence, id)));
    const next = 'compare again when the member responds and this user has the permission';
    return reportUnknown(`data of ${names}`, findFailure(...failed.map(({ hash }) => hash)) ?? '', next);
  }
  const at = `at revision ${formatNumber(check.revision)}, compared ${formatAge(evidence.probedAtMs - check.comparedAtMs)} ago`;
  if (hashGroups(check.members).length < 2) {
    return reportOk(`the same data on ${formatCount(check.members.length, 'member')} ${at}`);
  }
  return hasDifferentData(evidence)
    ? reportDifference(evidence, at)
    : reportUnknown('data of the members', `their hashes differ, but ${describeIncomparable(check.members)}`);
}

function describeIncomparable(members: readonly HashedMember[]): string {
  if (!shareCompaction(members)) {
    return 'the members were compacted at different revisions: compare again';
  }
  const versions = formatList(listMinorVersions(members).map((version) => safeText(version)));
  return `etcd ${versions} hash differently: compare again when all members run the same version`;
}

function reportDifference(evidence: ClusterEvidence, how: string): Verdict<'data-differs'> {
  const groups = findDataGroups(evidence);
  const texts = groups.map(
    ({ mark, ids }) =>
      `${formatList(ids.map((id) => labelOf(evidence, id)))} ${ids.length === 1 ? 'has' : 'have'} ${mark}`,
  );
  return {
    severity: 'critical',
    code: 'data-differs',
    title: 'members hold different data',
    why: 'the same read returns different data on different members, and every write may add to the difference. The majority is not automatically right',
    evidence: [...texts, how],
    // Neither a revision nor a hash shows which data is right: members that started empty can overtake a
    // restored member.
    ...joinAdvice(
      buildStep(
        'stop the clients, such as API servers, and save each side before you restart or replace a member',
        ...groups.map((group) => saveGroupCommand(evidence, group)),
      ),
      buildStep(
        'choose which data to keep: the recover command shows what each side has, and the steps for each choice',
        onExamined('recover', ...(evidence.revisionConflict.length > 0 ? [] : ['--data'])),
      ),
    ),
  };
}

export function saveGroupCommand(
  evidence: ClusterEvidence,
  { ids: [id = 0n] }: Pick<DataGroup, 'ids'>,
): TypedCommand {
  const name = labelOf(evidence, id).replaceAll(/^-|[^\w.-]/gu, '_');
  return {
    ...onExamined(...listRecoverySave(`${name}-${nameSnapshot(evidence)}`)),
    endpoints: [evidence.members.find((member) => member.id === id)?.endpoint ?? ''],
  };
}
