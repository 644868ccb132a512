import { hexId } from '../../base/text/quantities.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findMembersCalled, memberLabel } from '../../triage/evidence/cluster/responding-members.js';
import { UsageError } from '../shared/command.js';

/** Finds a member by its name, hexadecimal id or peer URL. @throws UsageError that lists the members. */
export function findMember(evidence: ClusterEvidence, argument: string): MemberEvidence {
  const member = findMemberIfAny(evidence, argument);
  if (member === undefined) {
    const known = evidence.members.map(memberLabel).join(', ');
    throw new UsageError(`no member is called ${JSON.stringify(argument)}; the members are ${known}`);
  }
  return member;
}

/** @throws UsageError when several members have the name */
export function findMemberIfAny({ members }: ClusterEvidence, argument: string): MemberEvidence | undefined {
  const found = findMembersCalled(members, argument);
  if (found.length > 1) {
    const ids = found.map(({ id }) => hexId(id ?? 0n)).join(', ');
    throw new UsageError(
      `${found.length} members are called ${JSON.stringify(argument)}; use an id instead: ${ids}`,
    );
  }
  return found[0];
}
