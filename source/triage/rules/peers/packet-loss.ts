import { formatList } from '../../../base/text/format-list.js';
import { duration, formatCount, formatNumber, shortDuration } from '../../../base/text/quantities.js';
import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findVoters, memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import { findPacketLoss, hasFailedRead, type PacketLoss } from '../../evidence/load/read-stalls.js';
import { buildSubject, defineRule, type Verdict } from '../rule.js';

export const packetLossRule = defineRule({
  id: 'packet-loss',
  subject: 'latency',
  section: 'speed',
  codes: {
    'lossy-peer-network': {
      severities: ['remark', 'warning', 'critical'],
      when: 'The network between the members loses packets: some linearizable reads stall. Without retransmissions on this host, status requests and disks must be fast meanwhile. Every voter must respond, and the user must be allowed to read.',
      threshold:
        "Remark: 5 separate stalls in 10 s, one of them 200 ms or longer.<br>Warning: this host's TCP retransmissions, or the members' recent round trips or slow read indexes confirm it.<br>Critical: a read also failed after its retry.",
    },
  },
  judge: judgePacketLoss,
});

function judgePacketLoss(evidence: ClusterEvidence): readonly Verdict<'lossy-peer-network'>[] {
  const loss = findPacketLoss(evidence);
  if (loss === undefined) {
    return [];
  }
  const { stalls, isConfirmed, retransmissions } = loss;
  const voters = findVoters(evidence);
  const stalled = voters.filter(({ id }) => stalls.some((stall) => stall.id === id));
  const timesMs = stalls.map(({ latencyMs }) => latencyMs);
  const all = formatCount(evidence.readSeries?.reads.length ?? 0, 'linearizable read');
  return [
    {
      severity: 'ok',
      ...(isConfirmed && {
        severity: hasFailedRead(evidence) ? 'critical' : 'warning',
        link: 'peers',
        explainsSlowness: true,
      }),
      code: 'lossy-peer-network',
      ...buildSubject(voters.map(memberLabel)),
      title: `the network between the members ${retransmissions === undefined ? 'seems to lose' : 'loses'} packets`,
      why: 'reads and writes stall until TCP retransmits, and late heartbeats cause elections',
      evidence: [
        `${stalls.length} of ${all} took ${duration(Math.min(...timesMs))} to ${duration(Math.max(...timesMs))} on ${namesOf(stalled)}`,
        ...describeWitnesses(loss),
      ],
      next: [
        message`on each member's host, look for errors and dropped packets: ${hostCommand('ip', '-s', 'link')}`,
        'check the path between the peer ports for congestion, a faulty link, or a firewall with a rate limit',
      ],
    },
  ];
}

function describeWitnesses({
  retransmissions,
  roundTrip,
  slowReadIndexes = 0,
}: PacketLoss): readonly string[] {
  if (retransmissions !== undefined) {
    const { lost, segments, remotes } = retransmissions;
    return [
      `this host retransmitted ${formatNumber(lost)} of ${formatCount(segments, 'TCP segment')} on peer connections to ${formatList(remotes)}`,
    ];
  }
  return [
    'status requests and disk writes were much faster',
    ...(roundTrip
      ? [`a member measured round trips of ${shortDuration(roundTrip.p99Ms)} (p99) ${roundTrip.period}`]
      : []),
    ...(slowReadIndexes > 0
      ? [
          `the members counted ${formatCount(slowReadIndexes, 'slow read index', 'slow read indexes')} meanwhile`,
        ]
      : []),
  ];
}
