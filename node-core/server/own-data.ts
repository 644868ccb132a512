import type { Cluster } from '../storage/membership/cluster.js';
import { describeReplacement } from '../storage/membership/replacement.js';
import { DataDirectoryError, MemberRemovedError } from './errors.js';
import type { OpenedLog } from './proposals/raft-log.js';
import type { StartOptions } from './start-options.js';

/**
 * Checks that this process may take part in the cluster with the identity that its data has.
 * @throws MemberRemovedError, DataDirectoryError
 */
export function requireOwnData(options: StartOptions, log: OpenedLog, cluster: Cluster): void {
  const { memberId } = log.identity;
  if (cluster.isRemoved(memberId)) {
    throw new MemberRemovedError(memberId, options.dataDirectory);
  }
  if (options.peers !== undefined && options.forcesNewCluster !== true) {
    refuseCopy(options, memberId, cluster);
  }
}

/** Two processes with one id would both vote, so that two leaders could each have a majority. */
function refuseCopy({ founder, dataDirectory }: StartOptions, memberId: bigint, cluster: Cluster): void {
  const owner = cluster.member(memberId);
  const meant = cluster
    .members()
    .find(({ peerUrls }) => peerUrls.some((url) => founder.peerUrls.includes(url)));
  if (owner !== undefined && meant !== undefined && meant.id !== owner.id && owner.name !== founder.name) {
    throw new DataDirectoryError(
      `${dataDirectory} has the data of ${owner.name || 'the member'} at ${owner.peerUrls.join()}, not of ${founder.name}: use the directory of ${founder.name}. ` +
        `If that is lost: ${describeReplacement(meant.id)}`,
    );
  }
}
