export type Health = 'unknown' | 'ok' | 'warning' | 'critical';

/** The cluster in one line, for the top of the screen. Fields are undefined while they are not known. */
export interface ClusterSummary {
  readonly health: Health;
  /** `etcd` or `kine`. */
  readonly storeName?: string;
  /** The full title of the worst finding, if `health` is not ok. */
  readonly reason?: string | undefined;
  /** Number of other findings that are as severe. */
  readonly otherReasons?: number;
  readonly membersResponding: number | undefined;
  readonly membersAll: number | undefined;
  readonly leaderName: string | undefined;
  readonly term: number | undefined;
  readonly revision: number | undefined;
  /** Revisions per second, oldest first. At most the last 60 samples. */
  readonly revisionRates: readonly number[];
  readonly clusterId: bigint | undefined;
}

export const unknownCluster: ClusterSummary = {
  health: 'unknown',
  membersResponding: undefined,
  membersAll: undefined,
  leaderName: undefined,
  term: undefined,
  revision: undefined,
  revisionRates: [],
  clusterId: undefined,
};
