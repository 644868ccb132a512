import { connectPort } from '../../../../host/network/connect-port.js';
import { adviseOnMove } from '../../../../triage/advise.js';
import { judgeMove } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { doubtCheck, failCheck, passCheck } from '../../plan-checks.js';
import type { HostContext, HostEffectOf } from './context.js';

const timeoutMs = 2_000;

export async function checkAddressChange(
  { from, to, port }: HostEffectOf<'changes-address'>,
  { files, etcd }: HostContext,
): Promise<readonly PlanCheck[]> {
  const verdict = await judgeMove(files, etcd, from, to);
  if ('reason' in verdict) {
    return [failCheck(`${verdict.reason}: ${adviseOnMove(verdict)}`)];
  }
  // A clone of a running host would take over its member, or become a second cluster.
  if (port !== undefined && (await connectPort({ host: from, port }, timeoutMs)) === 'open') {
    return [
      failCheck(
        `another host serves port ${port} at the old address ${from}. If this host is a clone, do not start etcd on it. If hosts have swapped addresses, give each host its old address again`,
      ),
    ];
  }
  return [
    verdict.doubt === undefined
      ? passCheck(`nothing shows that ${to} is a floating address, or that ${from} will come back`)
      : doubtCheck('uncertain-move', verdict.doubt),
  ];
}
