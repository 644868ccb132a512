import assert from 'node:assert/strict';
import { checkPlan } from '../../../../../source/actions/plans/effects/check-plan.js';
import { type CheckPorts, deriveChecks } from '../../../../../source/actions/plans/effects/derive-checks.js';
import {
  createKeys,
  type Effects,
  type KeysEffect,
} from '../../../../../source/actions/plans/effects/effect.js';
import { noWrites, type WriteVolume } from '../../../../../source/actions/plans/effects/write-volume.js';
import type {
  MaintenancePlan,
  PlanCheck,
  PlanDraft,
  PlanMember,
  PlanStep,
} from '../../../../../source/actions/plans/plan.js';
import { listEffects } from '../../../../../source/actions/plans/step-kinds.js';
import { EtcdError, type EtcdErrorKind } from '../../../../../source/etcd/client/errors.js';
import type { ProbeFailureReason } from '../../../../../source/host/probe-result.js';
import type { HostReport } from '../../../../../source/triage/collect/host/host-report.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  MemberEvidence,
  MemberStatus,
} from '../../../../../source/triage/evidence/cluster/evidence.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberId,
  membersOf,
  observed,
  probedAtMs,
  silentMember,
  withStatus,
} from '../../../../support/triage/cluster-evidence.js';
import { fakePorts } from '../fake-ports.js';

type Client = CheckPorts['client'];

/** The differences from a healthy cluster of three members, of which none runs on this host. */
export interface Scene extends Omit<Partial<CheckPorts>, 'client'> {
  readonly evidence?: ClusterEvidence;
  readonly action?: MaintenancePlan['action'];
  readonly kv?: Partial<Client['kv']>;
  readonly lease?: Partial<Client['lease']>;
  readonly metricsPage?: Client['metricsPage'];
}

export const healthy = clusterOf(membersOf(3));

export function portsOf({
  evidence = healthy,
  action: _,
  kv,
  lease,
  metricsPage,
  ...ports
}: Scene = {}): CheckPorts {
  const { client, nowMs } = fakePorts({ probes: [evidence] });
  return {
    client: {
      ...client,
      kv: { ...client.kv, ...kv },
      lease: { ...client.lease, ...lease },
      metricsPage: metricsPage ?? client.metricsPage,
    },
    nowMs,
    proc: '/nonexistent',
    ...ports,
  };
}

export const planOf = (steps: readonly PlanStep[], change: Partial<PlanDraft> = {}): MaintenancePlan => ({
  action: 'txn',
  title: 'Change the cluster',
  happens: [],
  sameAs: [],
  checks: [],
  undo: '',
  confirmation: 'prod-a',
  clusterId,
  evidence: healthy,
  steps,
  planAgain: async () => ({ kind: 'plan', plan: planOf(steps, change) }),
  ...change,
});

/** Returns the checks that the operator sees before the confirmation. */
export async function checkAsPlan(
  steps: PlanStep | readonly PlanStep[],
  scene: Scene = {},
): Promise<readonly PlanCheck[]> {
  const { evidence = healthy, action = 'txn' } = scene;
  return (await checkPlan(planOf([steps].flat(), { evidence, action }), portsOf(scene))).checks;
}

/** Returns the checks that a run makes right before the step. */
export function checkAsStep(step: PlanStep, scene: Scene = {}): Promise<readonly PlanCheck[]> {
  const { evidence = healthy, action = 'txn' } = scene;
  return deriveChecks({ ...portsOf(scene), evidence, moment: 'step' }, listEffects(step, { action }));
}

export const stepWith = (...effects: Effects): PlanStep => ({
  kind: 'request',
  action: 'txn',
  effects: effects as Effects<never>,
  perform: () => assert.fail('A check must not perform the step.'),
});

export const writeOf = (volume: Partial<WriteVolume> = {}, change: Partial<KeysEffect> = {}): KeysEffect => ({
  ...createKeys({ ...noWrites, ...volume }),
  ...change,
});

export const planMember = (ordinal: number): PlanMember => ({
  id: memberId(ordinal),
  name: `m${ordinal}`,
  endpoint: `https://10.0.0.24${ordinal}:2379`,
});

export const learnerOf = (ordinal: number, status: Partial<MemberStatus> = {}): MemberEvidence => ({
  ...withStatus(ordinal, { ...status, isLearner: true }),
  isLearner: true,
});

/** A member that does not respond here. m1 reports whether it has a peer connection. */
export const connectedMember = (
  ordinal: number,
  reason: ProbeFailureReason,
  isConnected = true,
): MemberEvidence => ({
  ...silentMember(ordinal, reason),
  contact: { isConnected, witness: 'm1', atMs: probedAtMs },
});

/** A member whose database has no free pages, under a quota of 1 GB. */
export const sizedMember = (
  ordinal: number,
  dbSize: number,
  change: Partial<MemberStatus> = {},
): MemberEvidence =>
  withStatus(ordinal, { dbSize, dbSizeInUse: dbSize, quota: { kind: 'reported', bytes: 1e9 }, ...change });

export const diskOf = (freeBytes: number, change: Partial<DiskEvidence> = {}): DiskEvidence => ({
  directory: '/var/lib/etcd',
  holds: 'both',
  device: 1,
  freeBytes,
  reservedBytes: 0,
  inodes: undefined,
  ...change,
});

/** The cluster as the host of m1 sees it. */
export const withDisks = (
  members: readonly MemberEvidence[],
  ...disks: readonly DiskEvidence[]
): ClusterEvidence => clusterOf(members, { host: { ...hostOf(), disks: observed(disks) } });

/** The checks use no other probe of the host. */
export const reportOf = (probes: Partial<HostReport>): HostReport =>
  ({ installations: [], ...probes }) as HostReport;

export const refuseWith =
  (kind: EtcdErrorKind, detail = '') =>
  (): Promise<never> =>
    Promise.reject(new EtcdError(kind, `etcd responded with ${kind}`, detail));
