import { toMinorVersion } from '../../../../node-core/shared/etcd-version.js';
import { formatNumber, hexId } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, HashedMember } from './evidence.js';
import { findRespondingMembers } from './responding-members.js';

/** Members with the same data. `mark` is the revision or the hash that they share, as a text. */
export interface DataGroup {
  readonly mark: string;
  readonly ids: readonly bigint[];
}

/**
 * Different hashes prove different data only if the members have the same last compaction, which takes revisions out of
 * the hash, and the same minor version, because etcd changed what it hashes.
 */
export function hasDifferentData({ revisionConflict, dataCheck }: ClusterEvidence): boolean {
  const members = dataCheck?.members ?? [];
  const isComparable =
    members.every(({ hash }) => hash.known) &&
    shareCompaction(members) &&
    listMinorVersions(members).length === 1;
  return revisionConflict.length > 0 || (isComparable && hashGroups(members).length > 1);
}

/** Returns the groups of members whose data is proven to differ, the largest first. Empty without such a proof. */
export function findDataGroups(evidence: ClusterEvidence): readonly DataGroup[] {
  if (!hasDifferentData(evidence)) {
    return [];
  }
  return evidence.revisionConflict.length > 0
    ? revisionGroups(evidence)
    : hashGroups(evidence.dataCheck?.members ?? []);
}

export const hashGroups = (members: readonly HashedMember[]): readonly DataGroup[] =>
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

const hashText = ({ hash }: HashedMember): string =>
  hash.known ? `hash ${hexId(BigInt(hash.value.hash))}` : 'no hash';

export const shareCompaction = (members: readonly HashedMember[]): boolean =>
  new Set(members.map(({ hash }) => findValue(hash)?.compactRevision)).size <= 1;

export const listMinorVersions = (members: readonly HashedMember[]): readonly string[] => [
  ...new Set(members.map(({ version }) => toMinorVersion(version) ?? version)),
];
