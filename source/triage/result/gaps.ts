import type { Gap } from '../../host/probe-budget.js';
import { findRespondingMembers } from '../evidence/cluster/responding-members.js';
import { isFailingDisk } from '../evidence/start/cause.js';
import { isUpgradeUnderWay } from './consequences.js';
import type { Examined } from './diagnosis.js';
import { type LinkId, rankLink } from './links.js';
import { hasTrait } from './traits.js';

/**
 * Lists the gaps that could change the headline. A gap at a link after a critical problem does not count.
 * @param last if set, gaps up to this link count, whichever link is broken
 */
export function listGaps({ observations, headline }: Examined, last?: LinkId): readonly Gap[] {
  const { etcd, gaps } = observations;
  // A failing disk explains the failed reads, and another attempt would only delay that finding.
  const isDiskFailing = last === undefined && isFailingDisk(headline?.cause);
  const all = gaps.filter(({ isFailedRead }) => !(isFailedRead && isDiskFailing));
  const { membership } = etcd;
  if (!membership.known && membership.why.reason === 'timeout' && findRespondingMembers(etcd).length > 0) {
    all.push({ probe: 'reading the member list', hides: 'member' });
  }
  const broken = headline?.severity === 'critical' ? headline.link : undefined;
  return all.filter(({ hides }) => rankLink(hides) <= rankLink(last ?? broken));
}

/**
 * Lists the gaps that are worth a retry. Longer timeouts help only on the host of a member, and only while no cause is
 * known.
 */
export function listUnexplainedGaps(examined: Examined): readonly Gap[] {
  const { observations, headline } = examined;
  const isCritical = headline?.severity === 'critical';
  const hasCause = headline?.cause !== undefined || hasTrait(headline, 'proven-by-answer');
  const isExplained = (isCritical && hasCause) || isUpgradeUnderWay(headline);
  if (observations.etcd.host?.isSource !== true || isExplained) {
    return [];
  }
  const isApiServerExplained = isCritical && headline.link === 'api-server' && !hasTrait(headline, 'symptom');
  return listGaps(examined, isApiServerExplained ? 'consensus' : undefined);
}
