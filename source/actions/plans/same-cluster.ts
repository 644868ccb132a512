/** Detects a clone or a restored cluster that replaces the planned cluster while a plan waits or runs. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { captureResult } from '../../etcd/client/capture-result.js';
import { type Discontinuity, describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { readLiveIdentity } from '../../etcd/client/live-identity.js';
import { type ClusterIdentity, compareClusters } from '../../etcd/identity/compare-clusters.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  findRespondingLeader,
  findRespondingMembers,
} from '../../triage/evidence/cluster/responding-members.js';
import type { MaintenancePlan, PlanStep } from './plan.js';

interface Ports {
  readonly client: Pick<EtcdClient, 'kv' | 'cluster' | 'watch'>;
  readonly signal?: AbortSignal | undefined;
}

const describeReplacement = (reason: string): string =>
  `the cluster that responds now is not the cluster of the plan (${reason}): check the connection, and plan again`;

const describeDoubt = (reason: string): string =>
  `the plan was made before a reconnection, and ${reason}. Check that this is the right cluster`;

/** The reason why a plan must not run. With `unproven`, the cluster may be the planned cluster after all. */
export interface ClusterChange {
  readonly kind: 'obsolete' | 'unproven';
  readonly text: string;
}

/** As the reason of a run's `stop` signal, it makes the run fail with this message. */
export class PlanDroppedError extends ExpectedError {
  override readonly name = 'PlanDroppedError';
  readonly kind: ClusterChange['kind'];

  constructor(found: Discontinuity) {
    const reason = describeDiscontinuity(found);
    super(found.kind === 'broken' ? describeReplacement(reason) : describeDoubt(reason));
    this.kind = found.kind === 'broken' ? 'obsolete' : 'unproven';
  }
}

export const findDropReason = ({ reason }: AbortSignal): ClusterChange | undefined =>
  reason instanceof PlanDroppedError ? { kind: reason.kind, text: reason.message } : undefined;

/** Adds a sample of the cluster's history to a plan that is about to wait for its confirmation. */
export async function addIdentity(plan: MaintenancePlan, ports: Ports): Promise<MaintenancePlan> {
  const identity = plan.evidence && (await readIdentity(plan.evidence, ports));
  const [newest] = identity?.history?.puts.toSorted((a, b) => b.modRevision - a.modRevision) ?? [];
  if (newest !== undefined) {
    // The sample may come from another connection. The client's own connection needs a write to prove a harmless outage.
    const request = { key: toBytes(newest.key), serializable: true };
    await captureResult(ports.client.kv.range(request, { signal: ports.signal }));
  }
  return { ...plan, identity };
}

/**
 * Returns the reason why the cluster that responds is not the planned cluster, although it has its id. Before the first
 * step, a doubt is enough, because a new plan costs little.
 */
export async function findReplacedCluster(
  { identity, evidence: planned, steps }: MaintenancePlan,
  step: PlanStep,
  evidence: ClusterEvidence,
  ports: Ports,
): Promise<ClusterChange | undefined> {
  if (identity === undefined || planned === undefined) {
    return undefined;
  }
  // Another cluster can respond only on a new connection.
  const connections = compareConnections(planned, evidence);
  if (connections === 'same') {
    return undefined;
  }
  const now = await readIdentity(evidence, ports, identity);
  const { relation, reason, mayBeTwin } = compareClusters(identity, now ?? {}, []);
  const wentBack =
    now?.revision !== undefined && identity.revision !== undefined && now.revision < identity.revision;
  if (relation === 'diverged' || relation === 'unrelated' || wentBack) {
    return { kind: 'obsolete', text: describeReplacement(reason) };
  }
  // Nothing proves another cluster. A plan that has begun continues, because a half-done change can do more harm.
  if (step !== steps[0]) {
    return undefined;
  }
  // A doubt needs a certain reconnection, and sampled writes that could have been found again.
  const hasSample = identity.history !== undefined && identity.history.puts.length > 0;
  if (connections === 'unknown' || !hasSample) {
    return undefined;
  }
  return relation === 'unknown' || mayBeTwin === true
    ? { kind: 'unproven', text: describeDoubt('none of the writes that it has read was found again') }
    : undefined;
}

/** Says whether the connections to the members that respond now are the connections of the earlier probe. */
function compareConnections(
  before: ClusterEvidence,
  now: ClusterEvidence,
): 'same' | 'reconnected' | 'unknown' {
  const listStarts = (evidence: ClusterEvidence) =>
    findRespondingMembers(evidence).map(({ status }) => status.connectedSinceMs);
  const [earlier, present] = [listStarts(before), listStarts(now)];
  if (present.some((sinceMs) => sinceMs !== undefined && !earlier.includes(sinceMs))) {
    return 'reconnected';
  }
  return present.includes(undefined) ? 'unknown' : 'same';
}

/** Asks the leader if it responds, because a follower may lag. */
async function readIdentity(
  evidence: ClusterEvidence,
  { client, signal }: Ports,
  against?: ClusterIdentity,
): Promise<ClusterIdentity | undefined> {
  const endpoint = (findRespondingLeader(evidence) ?? findRespondingMembers(evidence)[0])?.member.endpoint;
  const read =
    endpoint === undefined
      ? undefined
      : await captureResult(readLiveIdentity(client, { signal, endpoint, against }));
  return read?.known === true ? read.value : undefined;
}
