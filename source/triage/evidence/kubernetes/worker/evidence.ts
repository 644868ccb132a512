import type { Gap } from '../../../../host/probe-budget.js';
import type { ProbeResult } from '../../../../host/probe-result.js';
import type { DiskShortage, KubernetesEvidence } from '../evidence.js';

export interface WorkerEvidence {
  /** It has no objects. */
  readonly kubernetes: KubernetesEvidence;
  readonly network: ProbeResult<NetworkConfiguration | undefined>;
  readonly shortages: ProbeResult<readonly DiskShortage[] | undefined>;
  readonly gaps: readonly Gap[];
}

export interface NetworkConfiguration {
  readonly directory: string;
  readonly isEmpty: boolean;
}
