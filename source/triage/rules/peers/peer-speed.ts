import { formatList } from '../../../base/text/format-list.js';
import { formatCount, shortDuration } from '../../../base/text/quantities.js';
import { message, setting, type Text } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import {
  areSlow,
  chooseFigures,
  describesPresent,
  estimateMs,
  findMeasuredMembers,
  formatPeriod,
} from '../../evidence/cluster/measured-members.js';
import {
  findRespondingLeader,
  findVoters,
  labelOf,
  memberLabel,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { findSlowReads, roundTripGuidanceMs, type SlowLink } from '../../evidence/load/slow-reads.js';
import { listSteps } from '../../result/finding.js';
import { describeUnmeasuredHosts } from '../load/culprits.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../rule.js';
import { adviseNearerLeader } from '../steps/advised-commands.js';

/**
 * The limit of etcd's own alert rules is 150 ms. This is the next bucket boundary of the histogram: values inside a
 * bucket are interpolated.
 */
const roundTripWarningMs = 204.8;
/** Members measure a round trip only twice a minute. */
const slowMin = 3;

type Path = Pick<SlowLink, 'names' | 'timeMs'> & { readonly source?: string };

export const peerSpeedRule = defineRule('peer-speed', 'latency', ['slow-peer-network'], judgePeerSpeed, {
  all: ['follows-shortage'],
});

/** Judges the round trips between members: as they measure them, and as their linearizable reads show them. */
function judgePeerSpeed(evidence: ClusterEvidence): readonly Verdict<'slow-peer-network'>[] {
  const reads = findSlowReads(evidence);
  const paths = listPaths(evidence, reads);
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

function listPaths(evidence: ClusterEvidence, reads: readonly SlowLink[]) {
  const ids = new Set(evidence.members.map(({ id }) => id));
  return findMeasuredMembers(evidence).flatMap(({ name, metrics }) =>
    metrics.peers.flatMap(({ id, roundTrip }) => {
      const figures = chooseFigures(metrics, roundTrip);
      // Members that were removed stay in the metrics until a restart.
      if (figures === undefined || !ids.has(id)) {
        return [];
      }
      const medianMs = estimateMs(figures.histogram, 0.5);
      const names = [name, labelOf(evidence, id)];
      const ownReads = reads.filter((read) => read.names.every((each) => names.includes(each)));
      const recentMs = Math.max(roundTrip?.recent?.p99Ms ?? 0, ...ownReads.map(({ timeMs }) => timeMs));
      return {
        names,
        source: `measured by ${name} ${formatPeriod(metrics, figures.period)}`,
        isPresent: describesPresent(metrics, figures) || recentMs > roundTripWarningMs,
        timeMs: figures.p99Ms,
        medianMs,
        isSlow: areSlow(metrics, figures, roundTripWarningMs, slowMin),
        isDistant: figures.count >= slowMin && medianMs > roundTripGuidanceMs,
      };
    }),
  );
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
  return {
    severity: tense === 'is' ? 'warning' : 'ok',
    code: 'slow-peer-network',
    ...buildSubject(names),
    ...(tense !== 'was at times' && { explainsSlowness: true }),
    title: `the network between ${[...pairs.keys()].join(', and between ')} ${tense} slow`,
    why: 'every write waits for a round trip to a majority, and late heartbeats cause elections',
    evidence: [
      `${heading}: ${times.join(', ')}`,
      ...new Set(paths.flatMap(({ source }) => source ?? [])),
      ...describeUnmeasuredHosts(evidence, members),
    ],
    next: listSteps(
      leaderMove,
      message`check the network between their hosts for congestion and packet loss. If the distance between the hosts explains the delay, raise ${setting('heartbeat-interval')} to the round-trip time and ${setting('election-timeout')} to ten times that, on all members`,
    ),
  };
}

/** Longer timeouts only prevent elections. If the leader is the distant member, another leader also makes writes fast. */
function adviseLeaderMove(evidence: ClusterEvidence, reads: readonly SlowLink[]): Text | undefined {
  const [voters, paths] = [findVoters(evidence), listPaths(evidence, [])];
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
