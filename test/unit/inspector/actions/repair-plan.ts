import type { HostPlan, PlanCheck } from '../../../../source/actions/plans/plan.js';

export function createPlan(checks: readonly PlanCheck[], perform: (text: string) => Promise<void>): HostPlan {
  return {
    action: 'repair',
    title: 'Put the manifest back',
    happens: ['Two steps.'],
    edits: [{ path: '/etc/etcd.yaml', lines: [], hunks: ['-    - --nmae=m1', '+    - --name=m1'] }],
    sameAs: [],
    checks,
    undo: 'None.',
    confirmation: 'm1',
    clusterId: 0n,
    evidence: undefined,
    planAgain: async () => ({ kind: 'plan', plan: createPlan(checks, perform) }),
    steps: ['Stop etcd', 'Start etcd'].map((text) => ({
      kind: 'host-command',
      effects: [{ kind: 'changes-host' }],
      text,
      command: text,
      signature: text,
      perform: () => perform(text).then(() => ({ outcome: 'done', message: 'done' })),
    })),
  };
}
