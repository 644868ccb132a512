import { plainUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { listUnreachedEndpoints } from '../../evidence/host/missed-listener.js';
import { findLocal, isHostOfCluster, listLocalViews } from '../../evidence/host/own-member.js';
import type { ReadHost } from './host-report.js';

/** The member that responds at a client URL of this etcd. Only the ids in the etcd's data prove that it is the same. */
export function findMemberAtClientUrl(evidence: ClusterEvidence, etcd: HostEtcd): MemberEvidence | undefined {
  const toAddress = (url: string): string => plainUrl(url).replace(/^localhost:/u, '127.0.0.1:');
  return evidence.members.find(
    ({ endpoint = '', status }) =>
      status.known && etcd.clientUrls.map(toAddress).includes(toAddress(endpoint)),
  );
}

/** Only a member list proves that this host has no member. The host may also explain why an endpoint is not reached. */
function mayBeRelated(view: ClusterEvidence): boolean {
  const etcd = findLocal(view)?.etcd;
  return (
    !view.membership.known ||
    listUnreachedEndpoints(view).length > 0 ||
    isHostOfCluster(view) ||
    (etcd !== undefined && findMemberAtClientUrl(view, etcd) !== undefined)
  );
}

/** For a command that is about the cluster alone: the disks, the data and the clock of an unrelated host are not read. */
export const skipUnrelatedHost =
  (read: ReadHost): ReadHost =>
  async (host) => {
    const report = await read(host);
    return {
      ...report,
      examineHost: async (evidence, configured) =>
        listLocalViews({ ...evidence, ...configured }).some(mayBeRelated)
          ? report.examineHost(evidence, configured)
          : { ...configured, installations: [] },
    };
  };
