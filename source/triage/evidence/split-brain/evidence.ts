/** Other clusters that present or former members of this cluster run. */
export interface SplitEvidence {
  /** Undefined when no other cluster was found, and when the rivals were compared with this host's data directory. */
  readonly own?: ClusterSide;
  readonly rivals: readonly Rival[];
  /** The running cluster whose backup this host has restored. It is no rival if the operator wanted a clone. */
  readonly backupOrigin?: ClusterSide | undefined;
  /** Names a probe that did not finish, so that there may be more clusters than `rivals`. */
  readonly unfinished?: string;
}

export interface ClusterSide {
  readonly clusterId: bigint;
  /** The members that responded for this side. */
  readonly running: readonly SideMember[];
  /** The other members in its member list. */
  readonly absent: readonly AbsentMember[];
  readonly hasQuorum: boolean;
  /** A client URL of a running member. */
  readonly endpoint: string | undefined;
  /** Undefined when only its peer port responded. */
  readonly revision: number | undefined;
}

export interface AbsentMember {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** True if it responded for no side, false if it runs on another side. */
  readonly isSilent: boolean;
}

export interface SideMember {
  readonly name: string;
  /** The URL at which other hosts reach it. */
  readonly peerUrl: string;
  /** Its id, if its cluster lists it under a loopback URL instead, as after a restore without a peer URL. */
  readonly misaddressedId?: bigint | undefined;
}

/** A cluster other than the probed cluster, which is the `own` side. */
export interface Rival extends ClusterSide {
  /**
   * Names the side that is just a member which lost its data and started empty. Undefined if both sides have data to
   * lose.
   */
  readonly wiped: 'own' | 'rival' | undefined;
  /** `reason` says why the keys were not compared. */
  readonly fork: Fork | { readonly reason: string };
}

export interface Fork {
  /** The last revision that both sides are known to have in common. Undefined when none was found. */
  readonly revision: number | undefined;
  readonly own: SideWrites;
  readonly rival: SideWrites;
  /** False when only the first keys were compared. */
  readonly isComplete: boolean;
}

/** The keys that one side has changed since the fork. Keys that were created and deleted since are not seen. */
export interface SideWrites {
  readonly written: KeySummary;
  readonly deleted: KeySummary;
}

export interface KeySummary {
  readonly count: number;
  /** A few keys, from different directories if possible. */
  readonly examples: readonly string[];
}
