import type { ClusterHistory } from '../../triage/evidence/cluster/evidence.js';

export type Health = 'unknown' | 'ok' | 'warning' | 'critical';

/** The cluster in one line, for the top of the screen. Fields are undefined while they are not known. */
export interface ClusterSummary {
  readonly health: Health;
  /** `etcd` or `kine`. */
  readonly storeName?: string;
  /** The full title of the worst finding, if `health` is not ok. */
  readonly reason?: string | undefined;
  /** The main statement of that title, if the title continues after it. */
  readonly shortReason?: string | undefined;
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

const ratesMax = 60;

/** Revisions per second between the probes, oldest first. */
export function revisionRates({ samples }: ClusterHistory): readonly number[] {
  const rates = samples.slice(1).map((sample, index) => {
    const before = samples[index];
    const elapsedMs = before === undefined ? 0 : sample.atMs - before.atMs;
    return before === undefined || elapsedMs <= 0
      ? 0
      : Math.max(0, ((sample.revision - before.revision) * 1000) / elapsedMs);
  });
  return rates.slice(-ratesMax);
}
