/** Keeps the guide for one cluster away from this host's member of another cluster. */

import { parseInitialCluster, sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { findValue } from '../../host/probe-result.js';
import { comment, isForOtherHost, type ScriptLine } from '../../messages/script.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findHostEtcd, findLocal } from '../../triage/evidence/host/own-member.js';
import type { RecoveryGuide } from './outline.js';

/** True if this host has a member that is not in the examined cluster, and whose files do not show that it was. */
export function hasForeignMember(evidence: ClusterEvidence): boolean {
  const { clusterId, members } = evidence;
  const local = findLocal(evidence);
  if (local?.etcd === undefined || findHostEtcd(evidence) !== undefined) {
    return false;
  }
  const peers = [...parseInitialCluster(local.etcd).values()].flat().filter((url) => !isLoopbackUrl(url));
  const hasItsData = clusterId !== undefined && findValue(local.stored)?.clusterId === clusterId;
  return !hasItsData && !members.some(({ peerUrls }) => sharesUrl(peerUrls, peers));
}

const note =
  'The commands for other hosts are comments, because here they would act on the member of this host. Type them only on those hosts.';

export function protectForeignMember(guide: RecoveryGuide): RecoveryGuide {
  const protect = (line: ScriptLine) => (isForOtherHost(line) ? comment(line) : line);
  const ways = guide.ways.map(({ title, steps }) => ({
    title,
    steps: steps.map(({ text, lines }) => ({ text, lines: lines.map(protect) })),
  }));
  return ways.length === 0 ? guide : { ...guide, first: [...guide.first, note], ways };
}
