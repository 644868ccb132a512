/** The typed maps of the declared probes. Each key is a field of the evidence, or of a local installation. */

import type { ProbeResult } from '../../host/probe-result.js';
import type { LeaseCount } from '../../keyspace/leases/pile.js';
import type { RunRecord } from './logs/runs.js';

export interface ClusterResults {
  /** Undefined until the leases were counted, and when the cluster serves no reads. */
  readonly leases: LeaseCount;
}

export interface LocalResults {
  /** The supervisor's record of the member, whether it runs or not. */
  readonly runs: RunRecord;
}

export type ClusterFields = {
  readonly [Key in keyof ClusterResults]?: ProbeResult<ClusterResults[Key]> | undefined;
};

export type LocalFields = {
  readonly [Key in keyof LocalResults]?:
    | (ProbeResult<LocalResults[Key]> & { readonly readAtMs: number })
    | undefined;
};
