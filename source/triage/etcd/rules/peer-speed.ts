import { shortDuration } from '../../../base/text/quantities.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../../finding.js';
import type { ClusterEvidence } from '../evidence.js';
import { areSlow, type CurrentFigures, chooseFigures, findMeasuredMembers } from '../measured-members.js';
import { formatList, labelOf } from '../responding-members.js';

/**
 * The limit of etcd's own alert rules is 150 ms. This is the next bucket boundary of the histogram: values inside a
 * bucket are interpolated.
 */
const roundTripWarningMs = 204.8;
/** Members measure a round trip only twice a minute. */
const slowMin = 3;

interface Path {
  readonly names: readonly string[];
  readonly figures: CurrentFigures;
  readonly isSlow: boolean;
}

export const peerSpeedRule = defineRule('peer-speed', 'latency', ['slow-peer-network'], judgePeerSpeed);

/** Judges the round trips between members, as they measure them themselves. */
function judgePeerSpeed(evidence: ClusterEvidence): readonly Verdict<'slow-peer-network'>[] {
  const ids = new Set(evidence.members.map(({ id }) => id));
  // Members that were removed stay in the metrics until a restart.
  const paths = findMeasuredMembers(evidence).flatMap(({ name, metrics }) =>
    metrics.peers
      .filter(({ id }) => ids.has(id))
      .flatMap(({ id, roundTrip }): readonly Path[] => {
        const figures = chooseFigures(metrics, roundTrip);
        return figures === undefined
          ? []
          : [
              {
                names: [name, labelOf(evidence, id)].toSorted(),
                figures,
                isSlow: areSlow(metrics, figures, roundTripWarningMs, slowMin),
              },
            ];
      }),
  );
  if (paths.length === 0) {
    return [];
  }
  const slow = paths.filter(({ isSlow }) => isSlow);
  if (slow.length === 0) {
    const longest = Math.max(...paths.map(({ figures }) => figures.p99Ms));
    return [reportOk(`peer RTT p99 ${shortDuration(longest)}`)];
  }
  // Both ends of a path measure it.
  const pairs = Map.groupBy(slow, ({ names }) => formatList(names));
  const times = [...pairs].map(
    ([pair, both]) => `${pair} ${shortDuration(Math.max(...both.map(({ figures }) => figures.p99Ms)))}`,
  );
  return [
    {
      severity: 'warning',
      code: 'slow-peer-network',
      ...buildSubject([...new Set(slow.flatMap(({ names }) => names))].toSorted()),
      title: `the network between ${[...pairs.keys()].join(', and between ')} is slow`,
      why: 'every write waits for a round trip to a majority, and late heartbeats cause elections',
      evidence: `round-trip time, p99: ${times.join(', ')}`,
      next: 'check the network between their hosts for congestion and packet loss. If the distance between the hosts explains the delay, raise --heartbeat-interval to the round-trip time and --election-timeout to ten times that, on all members',
    },
  ];
}
