/** Keeps a step from acting on a container that is not the member's, or whose data is in other hands. */

import { safeText } from '../../../../base/text/safe-text.js';
import { keyOf } from '../../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { findViewByKey } from '../../../../triage/evidence/host/own-member.js';
import { explainOtherUser, listOthersOnData } from '../../data-users.js';
import type { PlanCheck } from '../../plan.js';
import { failCheck } from '../../plan-checks.js';
import type { HostContext, HostEffectOf } from './context.js';

/** A journal may be older than the container that has this name now. */
export function checkControl(
  { runtime, name }: HostEffectOf<'controls-container'>,
  { etcd }: HostContext,
): readonly PlanCheck[] {
  const { isRepairable, unit, stop } = supervisorOf(etcd);
  const container = safeText(`the container ${name}`);
  if (unit !== undefined) {
    return [failCheck(`${safeText(unit)}.service runs the member, so only systemd may stop or start it`)];
  }
  if (!isRepairable) {
    return [failCheck(`a stop would delete ${container}, or another program supervises it`)];
  }
  const isOwn = stop().some(({ command: { words } }) => words[0] === runtime && words.at(-1) === name);
  return isOwn ? [] : [failCheck(`${container} does not run this member`)];
}

export async function checkDataUsers({ files, etcd, cluster }: HostContext): Promise<readonly PlanCheck[]> {
  if (etcd?.container === undefined) {
    return [];
  }
  const others = await listOthersOnData(files, etcd);
  const user = explainOtherUser(etcd, others);
  if (user !== undefined) {
    return [failCheck(`${user}: stop it first`)];
  }
  // A running container is the owner of its data. Of two stopped containers, only the operator knows the owner.
  const twin = others.find((each) => cluster && findViewByKey(cluster, keyOf(each)));
  if (etcd.container.state !== 'stopped' || twin === undefined) {
    return [];
  }
  const text = `${keyOf(twin)} has the same data directory as ${keyOf(etcd)}, and both are stopped: start the right container yourself`;
  return [failCheck(safeText(text))];
}
