/** Decides whether a command waits to see if refusals last. It has seen about a second, and a client may retry less often. */

import { measureLoad } from '../../../etcd/metrics/load.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findMeasuredMembers } from '../cluster/measured-members.js';
import { findOwnLog } from '../host/own-member.js';
import {
  type CallSample,
  countRefusals,
  countRequests,
  isHarmful,
  isSameKind,
  type Refusal,
  readMethods,
} from './count.js';

/** The searches of one triage for the oldest revision make fewer compacted reads. */
const ownCompactedMax = 100;
/** Lower totals since a member's start are no sign of a client that retries. */
const totalMin = { count: 5, perSecond: 0.05 };
/** If the totals predict this many refusals for an interval that has none, the refusals are over. */
const predictedMax = 3;

/** The calls in the last two intervals between readings. */
const listRecentCalls = (evidence: ClusterEvidence): readonly CallSample[] =>
  findMeasuredMembers(evidence).flatMap(({ name, metrics: { readings } }) => {
    const [earlier, later] = [readings.at(-3) ?? readings[0], readings.at(-1)];
    const load = earlier && later && measureLoad(earlier, later);
    return load === undefined
      ? []
      : { member: name, seconds: load.seconds, calls: load.calls, scale: load.seconds };
  });

const listTotalCalls = (evidence: ClusterEvidence): readonly CallSample[] =>
  findMeasuredMembers(evidence).flatMap(({ name, metrics: { readings, uptimeMs } }) =>
    uptimeMs === undefined
      ? []
      : { member: name, seconds: uptimeMs / 1000, calls: readings.at(-1)?.calls, scale: 1 },
  );

export const isStillRefusing = (evidence: ClusterEvidence): boolean =>
  countRefusals(listRecentCalls(evidence)).some(isHarmful);

export function mayBeRefusing(evidence: ClusterEvidence): boolean {
  const calls = listRecentCalls(evidence);
  const recent = countRefusals(calls);
  const logged = findOwnLog(evidence)?.refusals ?? [];
  const isFrequent = (total: Refusal): boolean =>
    isHarmful(total) && total.unexplained >= Math.max(totalMin.count, totalMin.perSecond * total.seconds);
  const isLoggedNow = ({ fault }: Refusal): boolean =>
    logged.some((each) => each.fault === fault && each.isRepeating);
  const mayContinue = (total: Refusal): boolean =>
    recent.some((each) => isSameKind(each, total)) || predictRefusals(total, calls) < predictedMax;
  return (
    recent.some((each) => isHarmful(each) && (each.fault !== 'revision' || each.refused > ownCompactedMax)) ||
    countRefusals(listTotalCalls(evidence)).some(
      (total) => (isFrequent(total) && mayContinue(total)) || (isLoggedNow(total) && total.unexplained > 0),
    )
  );
}

/** Predicts the refusals among `calls` from the rate of the totals, and from their share. */
function predictRefusals(
  { method, members, refused, requests, seconds }: Refusal,
  calls: readonly CallSample[],
): number {
  const own = calls.filter(({ member }) => members.includes(member));
  // Most reads of a quiet cluster are this program's.
  const byShare = readMethods.includes(method) ? 0 : (countRequests(own, method) * refused) / requests;
  return Math.max(byShare, ((own[0]?.seconds ?? 0) * refused) / seconds);
}
