/** Runs triage for a repair: on etcd as this host's files describe it, and on this host's Kubernetes. */

import { prepareRepair } from '../../../actions/repair/choose-remedy.js';
import { listRepairGaps } from '../../../actions/repair/gaps.js';
import type { Condition, RemedyContext, RepairContext } from '../../../actions/repair/remedy.js';
import type { WaitEvidence } from '../../../actions/repair/wait-obstacle.js';
import { findMember } from '../../../etcd/connect/discovery/discover.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { openHost } from '../../../host/host-files.js';
import { findUnit } from '../../../triage/evidence/kubernetes/host-state.js';
import { examineServices, examineStart } from '../../../triage/probe-host.js';
import { readApiServerLog, readKubernetesHost } from '../../../triage/probe-kubernetes.js';
import { examineCluster } from '../../diagnose/examine.js';
import { type ConnectionRequest, withClient } from '../../shared/connection.js';
import { checkCondition } from './conditions.js';

/** `explainGaps` says whether the result is complete. */
export function diagnose(
  request: ConnectionRequest,
  given: Pick<RemedyContext, 'choices' | 'directory'>,
  ignored: readonly string[],
): Promise<RepairContext> {
  const { io } = request;
  return withClient(request, async (client, target) => {
    const examined = await examineCluster({
      client,
      target,
      invocation: request,
      ignored,
      depth: 'brief',
      listGaps: (each) => listRepairGaps(each, given.choices),
    });
    return prepareRepair(examined, { ...given, host: openHost(io.env), environment: io.env });
  });
}

/** Runs only the part of triage that reads this host's logs and settings, to leave the CPU to the programs that start. */
export async function examineWait(
  condition: Condition,
  request: ConnectionRequest,
  signal: AbortSignal,
): Promise<WaitEvidence> {
  const [host, nowMs] = [openHost(request.io.env), request.io.now()];
  const etcd = await findMember(host);
  const isDown =
    etcd !== undefined && !(await checkCondition({ kind: 'member-responds' }, request).catch(() => false));
  const isOfApiServer = condition.kind === 'api-server-ready';
  const own = isOfApiServer ? await readKubernetesHost(host) : undefined;
  const unit = findUnit(own?.evidence, 'kube-apiserver')?.unit;
  return {
    start: isDown ? await examineStart(host, etcd, nowMs, { isThorough: false, signal }) : undefined,
    isUnit: supervisorOf(etcd).etcdUnit !== undefined,
    nowMs,
    services: isOfApiServer && unit === undefined ? (await examineServices({ host, nowMs })).causes : [],
    apiServer: isOfApiServer ? await readApiServerLog(host, { unit }, nowMs) : undefined,
  };
}
