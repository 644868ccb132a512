import type { ClusterMember } from '../../formats/membership/member-json.js';
import { bootstrapClusterId, bootstrapMemberId } from './member-id.js';

/** A new cluster, before any of its members has started. */
export interface FoundingCluster {
  readonly id: bigint;
  /** Sorted by id. */
  readonly members: readonly ClusterMember[];
}

/**
 * Describes a new cluster. All members compute the same ids from the same URLs and token.
 * @param peerUrls peer URLs by the member's name
 */
export function foundingCluster(
  peerUrls: ReadonlyMap<string, readonly string[]>,
  clusterToken: string,
): FoundingCluster {
  const members = [...peerUrls].map(([name, urls]) => ({
    id: bootstrapMemberId(urls, clusterToken),
    name,
    peerUrls: [...urls].sort(),
    clientUrls: [],
    isLearner: false,
  }));
  members.sort((a, b) => (a.id < b.id ? -1 : 1));
  return { id: bootstrapClusterId(members.map(({ id }) => id)), members };
}
