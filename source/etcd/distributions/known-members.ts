/** The members of a cluster as this host knows them, without asking any of them. */

export interface KnownMember {
  /** Undefined when the source has only addresses. */
  readonly id: bigint | undefined;
  /** Empty when it is not known. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/**
 * A source of members: the member list of a running member, this host's data directory, `--initial-cluster`,
 * `--etcd-servers`, or an earlier run of this program. Only `cluster` and `data` are sure to name all of them.
 */
export type MemberSource = 'cluster' | 'data' | 'configuration' | 'api-server' | 'memory';

export interface KnownMembers {
  /** A member without a known client URL gets a guessed URL. */
  readonly members: readonly KnownMember[];
  readonly sources: readonly MemberSource[];
  /** Client URLs of other members from all sources, including sources that the data directory overrules. */
  readonly clientUrls: readonly string[];
  /** Client URLs of this host's member. */
  readonly ownClientUrls: readonly string[];
  /** True if this machine has the member's data. */
  readonly hasOwnData?: boolean;
  /** Decides whether a cluster that responds at one of `clientUrls` is this host's cluster. */
  recognize(cluster: RespondingCluster): Recognition;
}

export interface RespondingCluster {
  readonly endpoint: string;
  readonly clusterId: bigint;
  readonly revision: number;
  readonly hasLeader: boolean;
  readonly peerUrls: readonly string[];
}

/**
 * `breakaway`: a few of the known members run a new cluster that lacks the data of the old cluster.
 * `superseded`: members without a leader still run the cluster that this host has left, as after a rescue.
 */
export type Recognition = 'own' | 'breakaway' | 'superseded' | 'unrelated';
