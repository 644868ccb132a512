/** What the values of a cluster's changes say about the last hour. A timeline reads only few values. */

import type { ByteString } from '../../../../base/bytes/byte-string.js';
import type { PodRun } from '../../../../host/containers/pod-runs.js';
import type { RegistryPlace } from '../../timeline/registry-places.js';
import type { RevisionRange, TimeBounds } from '../../timeline/timeline.js';

/** A write to an object of Kubernetes. */
export interface ObjectWrite {
  readonly key: ByteString;
  readonly place: RegistryPlace;
  readonly revision: number;
  readonly time: TimeBounds;
}

/** A write with its place in the history. */
export interface NotedWrite extends ObjectWrite {
  /** The number of earlier revisions whose changes are unknown. */
  readonly unknownRevisions: number;
  /** The write is known to be no older than this. A watch can deliver its changes late, and has no such time. */
  readonly floorMs?: number | undefined;
}

/** A change of a spec or of data, or an eviction, that no controller has made. It holds no value but a count. */
export interface Edit extends ObjectWrite {
  /** Such as `scaled 2 → 0` or `changed (data.level)`. */
  readonly action: string;
  /** True if `action` has the counts or the fields. */
  readonly hasDetails?: true;
  /** Undefined unless the API server has recorded it. */
  readonly writer: string | undefined;
  /** Set for a cordon and an eviction, which are the steps of a drain. */
  readonly drain?: { readonly step: 'cordon' | 'eviction'; readonly node: string };
}

/** A time during which one holder renewed a Lease without a pause. Times are on the holder's clock. */
export interface Tenure extends RevisionRange {
  readonly key: ByteString;
  readonly program: 'kube-apiserver' | 'kube-scheduler' | 'kube-controller-manager';
  readonly holder: string;
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** The numbers of unknown revisions before the first and before the last renewal. */
  readonly unknownRevisions: { readonly first: number; readonly last: number };
}

/** A node as it was first seen with this readiness and this boot. */
export interface NodeState {
  readonly node: string;
  readonly time: TimeBounds;
  readonly bootId: string;
  readonly createdMs: number | undefined;
  /** The last transition of its condition `Ready`. */
  readonly sinceMs: number | undefined;
  /** Why the node is not ready. Undefined while it is ready. */
  readonly trouble: string | undefined;
}

/** The runs of a static pod, from its mirror pod. Times are on that node's clock. */
export interface MirroredRun {
  readonly program: string;
  readonly node: string;
  /** The start of the present run. */
  readonly startMs?: number | undefined;
  /** The last run that has ended. */
  readonly lastRun?: PodRun | undefined;
}

/** The entries about one key are in their order. */
export interface Activity {
  readonly edits: readonly Edit[];
  readonly tenures: readonly Tenure[];
  readonly nodeStates: readonly NodeState[];
  readonly mirroredRuns: readonly MirroredRun[];
}

export const noActivity: Activity = { edits: [], tenures: [], nodeStates: [], mirroredRuns: [] };
