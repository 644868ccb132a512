import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { checkHostSteps } from '../../../../../../source/actions/plans/effects/check-plan.js';
import type { Effects } from '../../../../../../source/actions/plans/effects/effect.js';
import type { PlanHost } from '../../../../../../source/actions/plans/effects/host/context.js';
import type { PlanCheck, PlanStep } from '../../../../../../source/actions/plans/plan.js';
import type { HostEffect } from '../../../../../../source/etcd/distributions/steps/host-effect.js';
import { machineHostFiles } from '../../../../../../source/host/host-files.js';
import type { KubernetesEvidence } from '../../../../../../source/triage/evidence/kubernetes/evidence.js';
import { createHostTree } from '../../../../../support/hosts/host-tree.js';
import { probedAtMs } from '../../../../../support/triage/cluster-evidence.js';
import { planOf } from '../example-plans.js';

export interface HostScene extends Partial<PlanHost> {
  readonly nowMs?: number;
  readonly signal?: AbortSignal;
}

export const hostStepWith = (...effects: Effects<HostEffect>): PlanStep => ({
  kind: 'host-command',
  effects,
  text: 'Change the host',
  command: 'true',
  signature: undefined,
  perform: () => assert.fail('A check must not perform the step.'),
});

/** Returns the checks of a plan with one step for each effect. By default, the host has no files and no member. */
export async function checkOnHost(
  effects: HostEffect | readonly HostEffect[],
  { nowMs = probedAtMs, signal, ...scene }: HostScene = {},
): Promise<readonly PlanCheck[]> {
  const host = { files: machineHostFiles('/nonexistent'), environment: {}, etcd: undefined, ...scene };
  const plan = planOf(
    [effects].flat().map((effect) => hostStepWith(effect)),
    { host },
  );
  return (await checkHostSteps(plan, { nowMs: () => nowMs, signal })).checks;
}

/** The host has another name than this machine, so that no check looks at this machine's sockets. */
export async function createHost(t: TestContext, files: Readonly<Record<string, string>> = {}) {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({ '/etc/hostname': 'not-this-machine\n', ...files });
  const check = (effects: HostEffect | readonly HostEffect[], scene: HostScene = {}) =>
    checkOnHost(effects, { files: machineHostFiles(tree.root), ...scene });
  return { ...tree, check };
}

/** The checks of a host read only the certificates of Kubernetes. */
export const kubernetesWith = (...certificates: readonly object[]): KubernetesEvidence =>
  ({ probedAtMs, host: { certificates } }) as unknown as KubernetesEvidence;
