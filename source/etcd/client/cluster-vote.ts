import type { Endpoint } from './api.js';

export interface RespondingCluster {
  readonly clusterId: bigint;
  /** The cluster's own member list; empty when it could not be read. */
  readonly members: readonly ListedMember[];
  /** The members that responded for this cluster, and where. */
  readonly responders: readonly { readonly endpoint: Endpoint; readonly memberId: bigint }[];
}

export interface ListedMember {
  readonly id: bigint;
  readonly peerURLs: readonly string[];
  readonly clientURLs: readonly string[];
  readonly isLearner: boolean;
}

/**
 * Decides which of several clusters is the real one, or returns undefined when the responses do not show it.
 *
 * A member that lost its data can start as a new cluster of one, and then it has a quorum of its own. So a cluster
 * is not judged by its own list alone: every voter that any of the clusters lists has one vote, and so has every
 * silent endpoint that none of them lists. The real cluster needs more than half of these votes, and its list must
 * name the members that respond for the other clusters. Without such a link the clusters have nothing to do with each
 * other, and only the operator knows which one is meant.
 */
export function electCluster(
  clusters: readonly RespondingCluster[],
  silentEndpoints: readonly Endpoint[],
): bigint | undefined {
  const unlisted = silentEndpoints.filter(
    (endpoint) => !clusters.some((each) => listsEndpoint(each, endpoint)),
  );
  const votes = countSeats(clusters) + unlisted.length;
  const [winner, ...rivals] = clusters.filter(({ responders, members }) => {
    const voters = responders.filter(({ memberId }) => !isLearner(members, memberId));
    return 2 * new Set(voters.map(({ memberId }) => memberId)).size > votes;
  });
  if (winner === undefined || rivals.length > 0) {
    return undefined;
  }
  const others = clusters.filter((each) => each !== winner);
  return others.every((other) => isBreakaway(other, winner)) ? winner.clusterId : undefined;
}

/** Returns true when the cluster's member list has this client URL. */
export function listsEndpoint({ members }: Pick<RespondingCluster, 'members'>, endpoint: Endpoint): boolean {
  return members.some(({ clientURLs }) =>
    clientURLs.some((url) => normalizeUrl(url) === normalizeUrl(endpoint)),
  );
}

/** Makes URLs comparable: `http://10.0.0.1:2379/` and `HTTP://10.0.0.1:2379` are the same. */
export function normalizeUrl(url: string): string {
  return url.toLowerCase().replace(/\/+$/, '');
}

const isLearner = (members: readonly ListedMember[], memberId: bigint): boolean =>
  members.some((member) => member.id === memberId && member.isLearner);

/** Counts the voters in all lists. A voter that several clusters list, by the same id or URL, counts once. */
function countSeats(clusters: readonly RespondingCluster[]): number {
  const seats: (readonly string[])[] = [];
  for (const { members, responders } of clusters) {
    const own = members.filter((member) => !member.isLearner).map(listIdentityMarks);
    const withoutList = responders.map(({ endpoint, memberId }) => [
      `id ${memberId}`,
      normalizeUrl(endpoint),
    ]);
    for (const marks of members.length > 0 ? own : withoutList) {
      if (!seats.some((seat) => seat.some((mark) => marks.includes(mark)))) {
        seats.push(marks);
      }
    }
  }
  return seats.length;
}

/** The id and URLs of a member. Its URLs identify it even after it was re-initialized. */
function listIdentityMarks({ id, peerURLs, clientURLs }: ListedMember): readonly string[] {
  return [`id ${id}`, ...[...peerURLs, ...clientURLs].map(normalizeUrl)];
}

/** Returns true when `real` lists all members that respond for the other cluster. */
function isBreakaway({ responders, members }: RespondingCluster, real: RespondingCluster): boolean {
  const listed = new Set(real.members.flatMap(listIdentityMarks));
  return responders.every(({ endpoint, memberId }) => {
    const itself = members.find(({ id }) => id === memberId);
    const marks = [
      `id ${memberId}`,
      normalizeUrl(endpoint),
      ...(itself === undefined ? [] : listIdentityMarks(itself)),
    ];
    return marks.some((mark) => listed.has(mark));
  });
}
