import { type Configuration, voterIds } from './configuration.js';
import type { NodeId } from './types.js';

export type VoteResult = 'won' | 'pending' | 'lost';

type Voters = ReadonlySet<NodeId>;

/** Returns the highest index that a majority of voters (of both halves, when joint) has acknowledged. */
export function quorumIndex({ voters, outgoing }: Configuration, matchOf: (id: NodeId) => number): number {
  return Math.min(majorityIndex(voters, matchOf), majorityIndex(outgoing, matchOf));
}

/**
 * Returns the state of a vote.
 * @param votes responses so far, without the members that have not responded
 */
export function voteResult(
  { voters, outgoing }: Configuration,
  votes: ReadonlyMap<NodeId, boolean>,
): VoteResult {
  const results = [majorityVote(voters, votes), majorityVote(outgoing, votes)];
  if (results.includes('lost')) {
    return 'lost';
  }
  return results.includes('pending') ? 'pending' : 'won';
}

/** Returns whether `isActive` holds for a majority (of both halves, when joint). */
export function isQuorumActive(configuration: Configuration, isActive: (id: NodeId) => boolean): boolean {
  const votes = new Map(voterIds(configuration).map((id) => [id, isActive(id)]));
  return voteResult(configuration, votes) === 'won';
}

/**
 * Returns the highest index that a majority holds; infinity for an empty half, so that it does not limit the
 * other.
 */
function majorityIndex(voters: Voters, matchOf: (id: NodeId) => number): number {
  const ascending = [...voters].map(matchOf).sort((a, b) => a - b);
  return ascending[Math.ceil(ascending.length / 2) - 1] ?? Number.POSITIVE_INFINITY;
}

/** The number of voters that must agree. */
export const quorumSize = (voters: number): number => Math.floor(voters / 2) + 1;

function majorityVote(voters: Voters, votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const quorum = quorumSize(voters.size);
  const cast = [...voters].map((id) => votes.get(id));
  const granted = cast.filter((vote) => vote === true).length;
  const open = cast.filter((vote) => vote === undefined).length;
  if (voters.size === 0 || granted >= quorum) {
    return 'won';
  }
  return granted + open >= quorum ? 'pending' : 'lost';
}
