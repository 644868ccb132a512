import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import { findFailure } from '../../../host/probe-result.js';
import { message } from '../../../messages/message.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isInconclusive } from '../../evidence/cluster/member-state.js';
import { findCutOffVoters, findVoters, memberLabel } from '../../evidence/cluster/responding-members.js';
import { describeRepeatedError, findMemberOnHost } from '../../evidence/host/own-member.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../rule.js';
import { commandsOf } from '../steps/member-commands.js';

export const memberReadsRule = defineRule({
  id: 'member-reads',
  link: 'consensus',
  subject: 'Raft',
  section: 'consensus',
  traits: ['follows-restart', 'follows-stall'],
  codes: {
    'member-cannot-read': {
      severities: ['critical'],
      when: 'A voting member responds, but it does not serve linearizable reads.',
      threshold: 'Two reads have failed.',
    },
  },
  judge: judgeMemberReads,
});

/** A member can name the leader and still fail every read, for example if its peers cannot connect to it. */
function judgeMemberReads(evidence: ClusterEvidence): readonly Verdict<'member-cannot-read'>[] {
  const { memberReads } = evidence;
  const voters = findVoters(evidence);
  const reads = (memberReads ?? []).flatMap(({ id, result }) => {
    const member = voters.find((each) => each.id === id && each.status.known);
    return member === undefined ? [] : [{ member, result }];
  });
  const failed = reads.filter(({ result }) => !result.known && !isInconclusive(result.why));
  const served = reads.filter(({ result }) => result.known).length;
  if (failed.length === 0) {
    const count = served === voters.length ? '' : `${served} of `;
    const verb = served === 1 ? 'serves' : 'serve';
    return served === 0 ? [] : [reportOk(`${count}${formatCount(voters.length, 'member')} ${verb} reads`)];
  }
  // The rule about the leader reports members that see no leader.
  const cutOff = findCutOffVoters(evidence);
  return failed
    .filter(({ member }) => !cutOff.includes(member))
    .map(({ member, result }) => reportFailedRead(evidence, member, findFailure(result) ?? ''));
}

function reportFailedRead(
  evidence: ClusterEvidence,
  member: MemberEvidence,
  failure: string,
): Verdict<'member-cannot-read'> {
  const name = memberLabel(member);
  const disconnected = evidence.members
    .filter(
      ({ metrics }) =>
        metrics.known &&
        metrics.value.peers.some(({ id, isConnected }) => id === member.id && isConnected === false),
    )
    .map(memberLabel);
  const parts = [
    failure.replace(/\.$/u, ''),
    ...(disconnected.length === 0 ? [] : [`it has no working connection with ${formatList(disconnected)}`]),
    ...(member === findMemberOnHost(evidence) ? describeRepeatedError(evidence) : []),
  ];
  return {
    severity: 'critical',
    code: 'member-cannot-read',
    ...buildSubject([name]),
    title: `${name} responds, but serves no linearizable reads`,
    why: 'clients that use this member fail, such as the API server on its host',
    evidence: parts,
    next: [
      `check that the other members can connect to the peer port of ${name}`,
      'check its disk',
      message`read its log: ${commandsOf(evidence, [member]).log}`,
    ],
  };
}
