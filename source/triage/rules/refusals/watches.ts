/** etcd refuses a watch in a message on its stream, so no counter shows a failure. */

import { formatNumber, perSecond } from '../../../base/text/quantities.js';
import { measureLoad } from '../../../etcd/metrics/load.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../../evidence/cluster/measured-members.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { Verdict } from '../rule.js';

const requestsMin = { count: 4, perSecond: 2 };
const loggedMin = 30;

/** A warning needs both signs: invalid tokens in the log, and watch requests that leave no watcher. One sign is a remark. */
export function judgeRefusedWatches(evidence: ClusterEvidence): readonly Verdict<'requests-refused'>[] {
  const logged = findValue(findLocal(evidence)?.log)?.refusals?.find(
    ({ fault, isRepeating, count }) => fault === 'token' && isRepeating && count >= loggedMin,
  );
  return findMeasuredMembers(evidence).flatMap((measured) => {
    const { name, member } = measured;
    const own = member === findMemberOnHost(evidence) ? logged : undefined;
    const signs = [
      own !== undefined || hasSteadyRequests(measured) ? describeVainRequests(measured) : undefined,
      own && `it logged ${formatNumber(own.count)} × "${own.reason}" in a minute`,
    ].filter((sign) => sign !== undefined);
    return signs.length === 0
      ? []
      : {
          severity: signs.length > 1 ? 'warning' : 'ok',
          code: 'requests-refused',
          subject: name,
          title: `${name} ${signs.length > 1 ? 'refuses' : 'may be refusing'} a client's watches`,
          why: 'a client whose watch is refused misses changes',
          evidence: signs,
          next: "read the client's log. If its token is invalid, make it log in again, or restart it. Otherwise check its permissions and its start revision",
        };
  });
}

/** Triage replays recent writes with short watches. Only a client keeps up such a rate since the member's start. */
function hasSteadyRequests({ metrics: { readings, uptimeMs = Infinity } }: MeasuredMember): boolean {
  const total = readings.at(-2)?.calls?.get('Watch')?.requests ?? 0;
  return total >= (requestsMin.perSecond * uptimeMs) / 1000;
}

function describeVainRequests({ metrics }: MeasuredMember): string | undefined {
  const [earlier, later] = metrics.readings.slice(-2);
  const load = earlier?.watchers === 0 && later?.watchers === 0 ? measureLoad(earlier, later) : undefined;
  const rate = load?.calls?.get('Watch')?.requests ?? 0;
  return rate >= requestsMin.perSecond && Math.round(rate * (load?.seconds ?? 0)) >= requestsMin.count
    ? `watch requests arrive at ${perSecond(rate)}, but it has no watcher`
    : undefined;
}
