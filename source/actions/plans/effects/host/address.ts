import { adviseOnMove } from '../../../../triage/advise.js';
import { judgeMove } from '../../../../triage/probe-host.js';
import type { PlanCheck } from '../../plan.js';
import { doubtCheck, failCheck, passCheck } from '../../plan-checks.js';
import type { HostContext, HostEffectOf } from './context.js';

export async function checkAddressChange(
  { from, to, port }: HostEffectOf<'changes-address'>,
  { files, etcd }: HostContext,
): Promise<readonly PlanCheck[]> {
  const verdict = await judgeMove(files, etcd, from, to, port === undefined ? undefined : { port });
  if ('reason' in verdict) {
    return [failCheck(`${verdict.reason}: ${adviseOnMove(verdict)}`)];
  }
  return [
    verdict.doubt === undefined
      ? passCheck(`nothing shows that ${to} is a floating address, or that ${from} will come back`)
      : doubtCheck('uncertain-move', verdict.doubt),
  ];
}
