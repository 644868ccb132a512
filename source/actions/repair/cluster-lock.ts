/**
 * A lock in etcd lets only one master at a time restart a working member or API server. Without it, each of two repairs
 * would see a quorum with a spare member, and together they would break the quorum.
 */

import type { EtcdClient } from '../../etcd/client/api.js';
import { campaign } from '../../etcd/concurrency/queue.js';
import { openSession } from '../../etcd/concurrency/session.js';
import { listStepEffects } from '../../etcd/distributions/steps/remedy-step.js';
import { hasQuorum } from '../../triage/evidence/cluster/quorum.js';
import { findVoters } from '../../triage/evidence/cluster/responding-members.js';
import { findRestartCost } from '../../triage/evidence/cluster/restart-cost.js';
import { hasChoice } from './choices.js';
import type { RemedyContext, RemedyStep } from './remedy.js';

export const clusterLockName = 'etcdscope-repair';

/** The lease outlasts a restart of this host's member. If the repair is killed, the lease expires and frees the lock. */
const ttlSeconds = 90;

/** A flag such as `--from` needs no lock, because it abandons the cluster that would hold the lock. */
export function needsClusterLock(
  steps: readonly RemedyStep[],
  { etcd, kubernetes, choices }: Pick<RemedyContext, 'etcd' | 'kubernetes' | 'choices'>,
): boolean {
  const kinds = steps.flatMap(listStepEffects).map(({ kind }) => kind);
  const stopsService =
    (kinds.includes('restarts-member') && findRestartCost(etcd).kind !== 'none') ||
    (kinds.includes('restarts-api-server') && kubernetes?.hostApiServer?.readiness.kind === 'ready');
  return stopsService && hasQuorum(etcd) && findVoters(etcd).length > 1 && !hasChoice(choices);
}

/**
 * Waits for the lock.
 * @returns the function that releases it, and never rejects
 * @throws EtcdError, SessionExpiredError, and the reason of `stop`
 */
export async function takeClusterLock(
  client: EtcdClient,
  stop: AbortSignal,
  onWait: () => void,
): Promise<() => Promise<void>> {
  const session = await openSession(client, ttlSeconds, stop);
  try {
    await campaign(session, Buffer.from(clusterLockName), new Uint8Array(), stop, onWait);
    return () => session.close();
  } catch (error) {
    await session.close();
    throw error;
  }
}
