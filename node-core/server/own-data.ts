import type { Cluster } from '../membership/cluster.js';
import { MemberRemovedError } from './errors.js';
import type { OpenedLog } from './proposals/raft-log.js';
import type { StartOptions } from './start-options.js';

/**
 * Checks that this process may take part in the cluster with the identity that its data has.
 * @throws MemberRemovedError
 */
export function requireOwnData(options: StartOptions, log: OpenedLog, cluster: Cluster): void {
  const { memberId } = log.identity;
  if (cluster.isRemoved(memberId)) {
    throw new MemberRemovedError(memberId, options.dataDirectory);
  }
}
