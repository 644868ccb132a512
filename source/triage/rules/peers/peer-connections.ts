import { formatList } from '../../../base/text/format-list.js';
import { message } from '../../../messages/message.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../../evidence/cluster/responding-members.js';
import { belongsHere } from '../../evidence/host/shared-host.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../rule.js';
import { commandsOf } from '../steps/member-commands.js';

/** A member connects to the others within seconds of its start. */
const startingMs = 30_000;

export const peerConnectionsRule = defineRule({
  id: 'peer-connections',
  link: 'peers',
  subject: 'members',
  section: 'peers',
  traits: ['symptom', 'follows-restart', 'endangers-restart'],
  codes: {
    'peers-disconnected': {
      severities: ['warning'],
      when: 'The metrics show no connection between two voting members.',
      threshold: 'Both members have been running for 30 s.',
    },
  },
  judge: judgePeerConnections,
});

/**
 * Lists the voters that have a leader and are not just starting. Another rule reports members without a leader, with
 * the same advice.
 */
const listSettledVoters = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  findRespondingMembers(evidence)
    .filter(({ member, status }) => !member.isLearner && status.leader !== undefined && !isStarting(member))
    .map(({ member }) => member);

interface Connection {
  readonly from: bigint | undefined;
  readonly to: bigint;
  readonly isConnected: boolean | undefined;
}

/** Lists the connections between voters whose state the metrics show. */
export function listConnections(evidence: ClusterEvidence): readonly Connection[] {
  const voters = listSettledVoters(evidence);
  return voters.flatMap(({ id: from, metrics }) =>
    metrics.known
      ? metrics.value.peers
          .filter(({ id, isConnected }) => isConnected !== undefined && voters.some((each) => each.id === id))
          .map(({ id: to, isConnected }) => ({ from, to, isConnected }))
      : [],
  );
}

/**
 * Finds voters that respond to us, but have no connection to each other. While both reach the leader, nothing else
 * shows that.
 */
function judgePeerConnections(evidence: ClusterEvidence): readonly Verdict<'peers-disconnected'>[] {
  const voters = listSettledVoters(evidence);
  const paths = listConnections(evidence);
  if (paths.length === 0) {
    return [];
  }
  const cut = paths.filter(({ isConnected }) => isConnected === false);
  if (cut.length === 0) {
    return [reportOk('members connected to each other')];
  }
  const pairs = [
    ...new Set(
      cut.map(({ from, to }) =>
        formatList(voters.filter(({ id }) => id === from || id === to).map(memberLabel)),
      ),
    ),
  ];
  const members = voters.filter(({ id }) => cut.some(({ from, to }) => id === from || id === to));
  const names = members.map(memberLabel);
  const check = members.every((member) => belongsHere(evidence, member))
    ? message`check that they share a network, and read their logs: ${commandsOf(evidence, members).log}`
    : message`run ${onOtherHost('triage')} on their hosts, which shows where the path fails`;
  return [
    {
      severity: 'warning',
      code: 'peers-disconnected',
      ...buildSubject(names),
      title: `no connection between ${pairs.join(', and between ')}`,
      why: 'they still reach the leader. If the leader fails, they cannot elect a new leader together, and the cluster may stop',
      evidence: 'their metrics count no active peer connection (etcd_network_active_peers)',
      next: message`${check}. Otherwise check the peer port (usually 2380) in both directions: firewalls, routes, and the peer certificates`,
    },
  ];
}

const isStarting = ({ metrics }: MemberEvidence): boolean =>
  metrics.known && (metrics.value.uptimeMs ?? startingMs) < startingMs;
