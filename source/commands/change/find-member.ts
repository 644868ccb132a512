import { hexId } from '../../base/text/quantities.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/etcd/evidence.js';
import { memberLabel } from '../../triage/etcd/responding-members.js';
import { UsageError } from '../shared/command.js';

/** Finds a member by its name, hexadecimal id or peer URL. @throws UsageError that lists the members. */
export function findMember(evidence: ClusterEvidence, word: string): MemberEvidence {
  const member = findMemberIfAny(evidence, word);
  if (member === undefined) {
    const known = evidence.members.map(memberLabel).join(', ');
    throw new UsageError(`no member is called ${JSON.stringify(word)}; the members are ${known}`);
  }
  return member;
}

/** @throws UsageError when several members have the name */
export function findMemberIfAny({ members }: ClusterEvidence, word: string): MemberEvidence | undefined {
  const found = members.filter(
    ({ id, name, peerUrls }) =>
      name === word || peerUrls.includes(word) || (id !== undefined && hexId(id) === word.toLowerCase()),
  );
  if (found.length > 1) {
    const ids = found.map(({ id }) => hexId(id ?? 0n)).join(', ');
    throw new UsageError(
      `${found.length} members are called ${JSON.stringify(word)}; use an id instead: ${ids}`,
    );
  }
  return found[0];
}
