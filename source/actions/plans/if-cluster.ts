/** The flag that ties a printed undo command to its cluster. */

import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';

export const formatIfCluster = (clusterId: bigint): string => `--if-cluster=${hexId(clusterId)}`;

/** Returns undefined if the flag is not given, or names this cluster. */
export function describeOtherCluster(flag: string | undefined, clusterId: bigint): string | undefined {
  const cluster = hexId(clusterId);
  return flag === undefined || flag.toLowerCase().padStart(cluster.length, '0') === cluster
    ? undefined
    : `this command is for cluster ${safeText(flag)}, and cluster ${cluster} responds`;
}
