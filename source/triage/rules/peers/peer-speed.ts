import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatCount, shortDuration } from '../../../base/text/quantities.js';
import { message, setting, type Text } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  findRespondingLeader,
  findVoters,
  memberLabel,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { listPeerPaths, type PeerPath } from '../../evidence/load/round-trips.js';
import { findSlowReads, roundTripGuidanceMs, type SlowLink } from '../../evidence/load/slow-reads.js';
import { listSteps } from '../../result/finding.js';
import { describeUnmeasuredHosts } from '../load/culprits.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../rule.js';
import { adviseNearerLeader } from '../steps/advised-commands.js';

type Path = Pick<SlowLink, 'names' | 'timeMs'> & Partial<Pick<PeerPath, 'source' | 'periodMs' | 'whyOver'>>;

export const peerSpeedRule = defineRule({
  id: 'peer-speed',
  subject: 'latency',
  section: 'speed',
  traits: ['follows-shortage'],
  codes: {
    'slow-peer-network': {
      severities: ['remark', 'warning'],
      when: 'The network between two members is slow. If the leader is the distant member, the advice is to move the leadership.',
      threshold: 'Remark: the median round trip exceeds 50 ms.<br>Warning: the p99 exceeds 205 ms.',
    },
  },
  judge: judgePeerSpeed,
});

/** Judges the round trips between members: as they measure them, and as their linearizable reads show them. */
function judgePeerSpeed(evidence: ClusterEvidence): readonly Verdict<'slow-peer-network'>[] {
  const reads = findSlowReads(evidence);
  const paths = listPeerPaths(evidence);
  const slow = paths.filter(({ isSlow }) => isSlow);
  const [present, distant] = [
    slow.filter(({ isPresent }) => isPresent),
    paths.filter(({ isDistant }) => isDistant),
  ];
  const measured = 'round-trip time, p99';
  if (present.length + distant.length > 0) {
    const [tense, shown] = present.length > 0 ? (['is', present] as const) : (['seems', distant] as const);
    return [reportPaths(evidence, tense, shown, measured, adviseLeaderMove(evidence, reads))];
  }
  if (reads.length > 0) {
    const heading = `least wait for the peers in ${formatCount(Math.min(...reads.map(({ count }) => count)), 'linearizable read')}`;
    return [reportPaths(evidence, 'seems', reads, heading, adviseLeaderMove(evidence, reads))];
  }
  if (slow.length > 0) {
    return [reportPaths(evidence, 'was at times', slow, measured)];
  }
  return paths.length === 0
    ? []
    : [reportOk(`peer RTT p99 ${shortDuration(Math.max(...paths.map(({ timeMs }) => timeMs)))}`)];
}

function reportPaths(
  evidence: ClusterEvidence,
  tense: 'is' | 'seems' | 'was at times',
  paths: readonly Path[],
  heading: string,
  leaderMove?: Text,
): Verdict<'slow-peer-network'> {
  // Both ends of a path measure it.
  const pairs = Map.groupBy(paths, ({ names }) => formatList(names.toSorted()));
  const times = [...pairs].map(
    ([pair, both]) => `${pair} ${shortDuration(Math.max(...both.map(({ timeMs }) => timeMs)))}`,
  );
  const names = [...new Set(paths.flatMap((path) => path.names))].toSorted();
  const members = evidence.members.filter((member) => names.includes(memberLabel(member)));
  const between = [...pairs.keys()].join(', and between ');
  const figures = [
    `${heading}: ${times.join(', ')}`,
    ...new Set(paths.flatMap(({ source }) => source ?? [])),
  ];
  if (tense === 'was at times' && paths.every(({ whyOver }) => whyOver !== undefined)) {
    const longestMs = Math.max(...paths.map(({ periodMs = 0 }) => periodMs));
    return {
      severity: 'ok',
      code: 'slow-peer-network',
      ...buildSubject(names),
      title: `round trips between ${between} were slow at times in the last ${formatAge(longestMs)}`,
      why: 'a member that hangs or is down also leaves slow round trips in the metrics',
      evidence: [...figures, ...new Set(paths.flatMap(({ whyOver }) => whyOver ?? []))],
      next: '',
    };
  }
  return {
    severity: tense === 'is' ? 'warning' : 'ok',
    code: 'slow-peer-network',
    ...buildSubject(names),
    ...(tense !== 'was at times' && { explainsSlowness: true }),
    title: `the network between ${between} ${tense} slow`,
    why: 'every write waits for a round trip to a majority, and late heartbeats cause elections',
    evidence: [...figures, ...describeUnmeasuredHosts(evidence, members)],
    next: listSteps(
      leaderMove,
      message`check the network between their hosts for congestion and packet loss. If the distance between the hosts explains the delay, raise ${setting('heartbeat-interval')} to the round-trip time and ${setting('election-timeout')} to ten times that, on all members`,
    ),
  };
}

/** Longer timeouts only prevent elections. If the leader is the distant member, another leader also makes writes fast. */
function adviseLeaderMove(evidence: ClusterEvidence, reads: readonly SlowLink[]): Text | undefined {
  const [voters, paths] = [findVoters(evidence), listPeerPaths(evidence)];
  const serving = voters.filter(({ status }) => status.known).map(memberLabel);
  const times = serving.flatMap((name) => {
    // The two ends may disagree, because a member records zero until its first probe has succeeded.
    const toOthers = serving.flatMap((other) => {
      const both = paths.filter(({ names }) => names.includes(name) && names.includes(other));
      return other === name || both.length === 0 ? [] : Math.max(...both.map(({ medianMs }) => medianMs));
    });
    const roundTripMs = [0, ...toOthers.toSorted((a, b) => a - b)][quorumSize(voters.length) - 1];
    return roundTripMs === undefined ? [] : { name, roundTripMs };
  });
  const leader = findRespondingLeader(evidence)?.member;
  const leaderMs = times.find(({ name }) => leader && name === memberLabel(leader))?.roundTripMs ?? 0;
  const [nearest] = times.toSorted((a, b) => a.roundTripMs - b.roundTripMs);
  return leaderMs > roundTripGuidanceMs
    ? adviseNearerLeader(leaderMs, nearest)
    : adviseByReads(reads, serving, quorumSize(voters.length));
}

/** The members' round trips need minutes. Reads show at once that the leader is distant, but not how near the others are. */
function adviseByReads(
  reads: readonly SlowLink[],
  voters: readonly string[],
  quorum: number,
): Text | undefined {
  const delayed = reads.map(({ names: [, follower] }) => follower);
  const [first, ...others] = voters.filter((name) => delayed.includes(name));
  return first !== undefined && others.length + 1 >= quorum
    ? message`if ${formatList([first, ...others])} are near each other, let one of them lead: ${onExamined('move-leader', first)}`
    : undefined;
}
