import { formatCount } from '../../../base/text/quantities.js';
import { message } from '../../../messages/message.js';
import { hostCommand, onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { quoteLog } from '../../evidence/facts.js';
import { findOwnLog, findServingOnHost } from '../../evidence/host/own-member.js';
import { defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';

export const membershipRule = defineRule({
  id: 'membership',
  link: 'membership',
  provesLink: true,
  subject: 'members',
  section: 'peers',
  codes: {
    'other-cluster-calls': {
      severities: ['warning'],
      when: "This host's member keeps logging `cluster ID mismatch`.",
    },
  },
  judge: judgeMembership,
});

/** Judges whether members of another cluster take this host's member for their peer. */
function judgeMembership(evidence: ClusterEvidence): readonly Verdict<'other-cluster-calls'>[] {
  const { split, otherClusters, membership, members } = evidence;
  const member = findServingOnHost(evidence);
  // Other rules report a second cluster that responds.
  if (member === undefined || !membership.known || split?.rivals.length !== 0 || otherClusters.length > 0) {
    return [];
  }
  const mismatch = findOwnLog(evidence)?.clusterMismatch;
  if (mismatch === undefined && split.unfinished !== undefined) {
    return [reportUnknown('whether a second cluster runs', split.unfinished)];
  }
  if (mismatch === undefined) {
    return [reportOk(`${formatCount(members.length, 'member')}, no second cluster found`)];
  }
  const name = memberLabel(member);
  return [
    {
      severity: 'warning',
      code: 'other-cluster-calls',
      subject: name,
      title: `a member of another cluster keeps calling ${name}`,
      why: 'a former member may still run on old data, and serve its own clients',
      evidence: quoteLog(`the log of ${name}`, mismatch.line),
      next: [
        message`find the caller among the connections to the peer port: ${hostCommand('ss', '-tan')}`,
        message`run ${onOtherHost('triage')} on that host before you stop it or delete its data`,
      ],
    },
  ];
}
