/** Decides whether a cause that triage finds during a wait keeps the wait from ending. */

import { findValue } from '../../host/probe-result.js';
import type { CauseId } from '../../triage/causes/catalogue.js';
import { kubeletMessages } from '../../triage/causes/host.js';
import { formatFacts } from '../../triage/evidence/facts.js';
import { findLocal } from '../../triage/evidence/host/own-member.js';
import type { ApiServerLog } from '../../triage/evidence/kubernetes/evidence.js';
import type { StartCause } from '../../triage/evidence/start/cause.js';
import type { ExaminedStart } from '../../triage/probe.js';
import type { RemedyContext } from './remedy.js';

export interface WaitObstacle {
  /** Equal for two findings of the same cause. */
  readonly id: string;
  /** A clause that follows "because". */
  readonly text: string;
}

export interface WaitEvidence {
  /** Undefined while this host's member responds. */
  readonly start: ExaminedStart | undefined;
  /** True if systemd starts etcd. */
  readonly isUnit: boolean;
  /** Wall time of the examination in milliseconds. */
  readonly nowMs: number;
  readonly services: readonly StartCause[];
  /** Undefined unless the step waits for the API server. */
  readonly apiServer: ApiServerLog | undefined;
}

/**
 * Joins the stopped services that etcd's triage and Kubernetes' triage have found. A master with an external etcd has
 * only the latter.
 */
export const listServiceCauses = ({
  etcd,
  kubernetes,
}: Pick<RemedyContext, 'etcd' | 'kubernetes'>): readonly StartCause[] => [
  ...(kubernetes?.downServices ?? []),
  ...(findValue(findLocal(etcd)?.checks?.services)?.causes ?? []),
];

/**
 * These causes keep etcd from being started at all. In contrast, a back-off, a failed probe or a missing quorum may be
 * transient.
 */
const supervisorCauses: readonly CauseId[] = [
  ...(Object.keys(kubeletMessages) as CauseId[]),
  ...(['kubelet-down', 'invalid-manifest', 'image-missing', 'pod-not-created'] as const),
];

/** A joining member fails with these causes until the other members are ready for it. */
const joiningCauses: readonly CauseId[] = ['peers-unreachable', 'member-list', 'start-pending'];

/** The longest `RestartSec` of the usual units. Debian's unit does not restart an etcd that exits with an error. */
const restartMaxMs = 15_000;

/**
 * These causes are permanent. An API server also exits for other causes while etcd is not ready, or the old API server
 * still runs.
 */
const apiServerCauses: readonly string[] = ['flag', 'encryption-configuration', 'file'];

/**
 * @param sinceMs wall time at which the step's command ended. Earlier failures belong to earlier runs
 * @param planned the diagnosis of the plan. The logs show its causes for a while after they are repaired
 */
export function findWaitObstacle(
  { start, isUnit, nowMs, services, apiServer }: WaitEvidence,
  sinceMs: number,
  planned: Pick<RemedyContext, 'etcd' | 'kubernetes'> | undefined,
): WaitObstacle | undefined {
  const { causes = [], lastRun } = start ?? {};
  const describe = (prefix: string, { id, title, evidence }: StartCause): WaitObstacle => ({
    id,
    text: `${prefix}${title} (${formatFacts(evidence)})`,
  });
  // The kubelet may have removed the logs of the earlier runs.
  const isRepeated = (lastRun?.failures.count ?? 0) > 1 || (lastRun?.restarts ?? 0) > 0;
  const keepsFailing = isRepeated && (lastRun?.fatal?.atMs ?? 0) > sinceMs;
  const crash = causes.find(({ id, concerns }) => concerns !== 'self-repair' && !joiningCauses.includes(id));
  if (keepsFailing && crash !== undefined) {
    return describe('etcd does not start: ', crash);
  }
  const exit = isUnit && lastRun?.isRetried !== true ? lastRun?.fatal : undefined;
  if (exit?.atMs !== undefined && exit.atMs > sinceMs && nowMs - exit.atMs > restartMaxMs) {
    return { id: 'not-restarted', text: `etcd has exited, and systemd has not restarted it (${exit.text})` };
  }
  const known =
    planned === undefined
      ? []
      : [...(findLocal(planned.etcd)?.start?.causes ?? []), ...listServiceCauses(planned)];
  const repaired = known.map(({ id }) => id);
  const supervisorFault = [...services, ...causes].find(
    ({ id }) => supervisorCauses.includes(id) && !repaired.includes(id),
  );
  if (supervisorFault !== undefined) {
    return describe('', supervisorFault);
  }
  const { cause = '', atMs = 0, line } = apiServer?.fatal ?? {};
  return atMs > sinceMs && apiServerCauses.includes(cause)
    ? { id: `api-server-${cause}`, text: `the API server exits: ${line}` }
    : undefined;
}
