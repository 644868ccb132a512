import { toMinorVersion } from '../../../../node-core/shared/etcd-version.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatCount, formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findFailure } from '../../../host/probe-result.js';
import { onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import { nameSnapshot } from '../../evidence/cluster/default-arguments.js';
import type { ClusterEvidence, DataCheck, HashedMember } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers, labelOf } from '../../evidence/cluster/responding-members.js';
import type { Verdict } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { defineRule, reportOk, reportUnknown } from '../rule.js';

/** Members with the same data. `mark` is the revision or the hash that they share, as a text. */
export interface DataGroup {
  readonly mark: string;
  readonly ids: readonly bigint[];
}

export const dataRule = defineRule('data', 'storage', ['data-differs'], judgeData, {
  all: ['independent', 'blames-no-file'],
});

/**
 * Judges whether all members hold the same data. Returns nothing when their revisions show no conflict and no
 * comparison was made.
 */
export function judgeData(evidence: ClusterEvidence): readonly Verdict<'data-differs'>[] {
  const { revisionConflict, dataCheck } = evidence;
  if (revisionConflict.length > 0) {
    return [reportDifference(evidence, revisionGroups(evidence), 'although they applied the same log')];
  }
  return dataCheck === undefined ? [] : [judgeCheck(evidence, dataCheck)];
}

/** Returns the groups of members whose data is proven to differ, the largest first. Empty without such a proof. */
export function findDataGroups(evidence: ClusterEvidence): readonly DataGroup[] {
  if (judgeData(evidence)[0]?.severity !== 'critical') {
    return [];
  }
  return evidence.revisionConflict.length > 0
    ? revisionGroups(evidence)
    : hashGroups(evidence.dataCheck?.members ?? []);
}

const hashGroups = (members: readonly HashedMember[]): readonly DataGroup[] =>
  groupsOf(members.map((member) => ({ id: member.id, mark: hashText(member) })));

function revisionGroups(evidence: ClusterEvidence): readonly DataGroup[] {
  const marks = findRespondingMembers(evidence).map(({ status }) => ({
    id: status.memberId,
    mark: `revision ${formatNumber(status.revision)}`,
  }));
  return groupsOf(marks);
}

function groupsOf(marked: readonly { readonly id: bigint; readonly mark: string }[]): readonly DataGroup[] {
  return [...Map.groupBy(marked, ({ mark }) => mark)]
    .map(([mark, alike]) => ({ mark, ids: alike.map(({ id }) => id) }))
    .toSorted((one, other) => other.ids.length - one.ids.length);
}

function judgeCheck(evidence: ClusterEvidence, check: DataCheck): Verdict<'data-differs'> {
  const failed = check.members.filter(({ hash }) => !hash.known);
  if (failed.length > 0) {
    const names = formatList(failed.map(({ id }) => labelOf(evidence, id)));
    const next = 'compare again when the member responds and this user has the permission';
    return reportUnknown(`data of ${names}`, findFailure(...failed.map(({ hash }) => hash)) ?? '', next);
  }
  const at = `at revision ${formatNumber(check.revision)}, compared ${formatAge(evidence.probedAtMs - check.comparedAtMs)} ago`;
  const groups = hashGroups(check.members);
  if (groups.length < 2) {
    return reportOk(`the same data on ${formatCount(check.members.length, 'member')} ${at}`);
  }
  const obstacle = describeIncomparable(check.members);
  return obstacle === undefined
    ? reportDifference(evidence, groups, at)
    : reportUnknown('data of the members', `their hashes differ, but ${obstacle}`);
}

const hashText = ({ hash }: HashedMember): string =>
  hash.known ? `hash ${hexId(BigInt(hash.value.hash))}` : 'no hash';

/**
 * Returns the reason why different hashes do not prove different data, or undefined when they do. The members
 * must have the same last compaction, which takes revisions out of the hash, and the same minor version,
 * because etcd changed what it hashes.
 */
function describeIncomparable(members: readonly HashedMember[]): string | undefined {
  const compactions = new Set(members.map(({ hash }) => (hash.known ? hash.value.compactRevision : 0)));
  if (compactions.size > 1) {
    return 'the members were compacted at different revisions: compare again';
  }
  const versions = new Set(members.map(({ version }) => toMinorVersion(version) ?? version));
  return versions.size > 1
    ? `etcd ${formatList([...versions].map((version) => safeText(version)))} hash differently: compare again when all members run the same version`
    : undefined;
}

function reportDifference(
  evidence: ClusterEvidence,
  groups: readonly DataGroup[],
  how: string,
): Verdict<'data-differs'> {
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
    ...onExamined('snapshot', 'save', `${name}-${nameSnapshot(evidence)}`),
    endpoints: [evidence.members.find((member) => member.id === id)?.endpoint ?? ''],
  };
}
