/** Judges members that etcd 3.6 lists although Raft does not have them. etcd's maintainers call them zombie members. */

import { formatList } from '../../../base/text/format-list.js';
import { formatCount, hexId } from '../../../base/text/quantities.js';
import { listStartCommands } from '../../../etcd/distributions/printed-steps.js';
import { findValue } from '../../../host/probe-result.js';
import { markRestart, message, setting } from '../../../messages/message.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import { isReadyForRemoval, listLeftOverMembers } from '../../evidence/membership/left-over-members.js';
import type { Advice } from '../../result/finding.js';
import { defineRule, type Verdict } from '../rule.js';
import { removalCommand } from '../steps/advised-commands.js';

export const leftOverMembersRule = defineRule({
  id: 'left-over-members',
  link: 'membership',
  subject: 'members',
  section: 'peers',
  traits: ['blames-no-file'],
  codes: {
    'zombie-members': {
      severities: ['warning'],
      when: 'The database lists members that Raft does not have, for example after a restore by etcd 3.4.',
    },
  },
  judge: judgeLeftOverMembers,
});

function judgeLeftOverMembers(evidence: ClusterEvidence): readonly Verdict<'zombie-members'>[] {
  const leftOver = listLeftOverMembers(evidence);
  if (leftOver.length === 0) {
    return [];
  }
  const listed = leftOver.map((member) => `${memberLabel(member)} (${hexId(member.id ?? 0n)})`);
  return [
    {
      severity: 'warning',
      code: 'zombie-members',
      title: `${formatCount(leftOver.length, 'member is', 'members are')} left over from before a restore`,
      why: 'they have no vote, but etcd adds no member while it lists them, and 3.7 would count them for the quorum',
      evidence: `the database has ${formatList(listed)}, and Raft does not`,
      ...describeRemoval(evidence, leftOver),
    },
  ];
}

function describeRemoval(evidence: ClusterEvidence, leftOver: readonly MemberEvidence[]): Advice {
  if (isReadyForRemoval(evidence)) {
    const hasOthers = evidence.members.length - leftOver.length > 1;
    return {
      next: hasOthers
        ? [
            'run triage on the host of each other member: etcd 3.6 crashes at the removal unless triage also recommends the removal there',
            'remove the left-over members',
          ]
        : 'remove them by id. No data is lost',
      commands: leftOver.map(({ id = 0n }) => removalCommand(id)),
    };
  }
  const own = findMemberOnHost(evidence);
  const name = own === undefined ? "this host's member" : memberLabel(own);
  const danger = 'do not remove them yet: etcd 3.6 would crash';
  const local = findLocal(evidence);
  return findValue(local?.leftOver)?.inV2Store === 'after-restart'
    ? {
        next: message`${danger}. Restart ${name}${markRestart([name])}, then triage shows how to remove them`,
        commands: local?.etcd === undefined ? [] : listStartCommands(local.etcd, 'running'),
      }
    : {
        next: message`${danger} unless it was started from a Raft snapshot that 3.6 wrote. Restart ${name}${markRestart([name])} with ${setting('snapshot-count', '1')}, and again without it. Then triage shows how to remove them`,
      };
}
