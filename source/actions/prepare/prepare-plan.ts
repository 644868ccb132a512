import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { requireRaft } from '../../etcd/client/capabilities.js';
import { captureResult } from '../../etcd/client/capture-result.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { buildProbeFailure, type ProbeResult } from '../../host/probe-result.js';
import { findMoment, type MomentPorts } from '../../keyspace/history/find-moment.js';
import type { RevisionClock } from '../../keyspace/history/revision-clock.js';
import { describeLargestKinds } from '../../keyspace/largest-kinds.js';
import { describeLeaseSpace, isMostlyUnused, type LeaseCount } from '../../keyspace/leases/pile.js';
import { readFillingLeases } from '../../keyspace/leases/survey.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeMissingMembers,
  findRespondingMembers,
  findVoters,
} from '../../triage/evidence/cluster/responding-members.js';
import { measureUsedBytes } from '../../triage/evidence/writes/lease-space.js';
import { MetricsReader, type ObservePorts, probeCluster } from '../../triage/probe.js';
import { type CompactFacts, planCompact } from '../plans/compact-plan.js';
import type { CompactTarget, DatedTarget } from '../plans/compact-target.js';
import { type ChosenMembers, planDefragment } from '../plans/defragment-plan.js';
import { type AlarmKind, planDisarm } from '../plans/disarm-plan.js';
import { addNeededMetrics } from '../plans/effects/derive-checks.js';
import type { MembershipFacts } from '../plans/membership-plan.js';
import { findRememberedMembers } from '../plans/new-member-log.js';
import { findStep, type PlanResult, type RefusedPlan, refusePlan } from '../plans/plan.js';
import { planReclaim } from '../plans/reclaim-plan.js';
import type { SnapshotChoice } from '../plans/snapshot-first.js';
import { correctCurrentBytes, type KeptSize, narrowRatio } from '../plans/space-estimate.js';
import { describeCompaction, measureKept } from './measure-kept.js';

/** The I/O for a plan that drops history. The clock and the reads find the revision of a time. */
export interface HistoryPorts extends ObservePorts, Pick<MomentPorts, 'registryRoots' | 'reads'> {
  /** Times of revisions that were seen while this program ran. */
  readonly clock?: RevisionClock;
  /** Adds the backups that this user and this host know. */
  readonly addBackups?: (evidence: ClusterEvidence) => Promise<ClusterEvidence>;
}

/** Probes the cluster, finds the oldest readable revision, and plans a compaction. */
export async function prepareCompact(
  ports: HistoryPorts,
  target: CompactTarget,
  contextName: string,
): Promise<PlanResult> {
  const probe = await collectHostEvidence(ports);
  const evidence = (await ports.addBackups?.(probe)) ?? probe;
  const oldestRevision = await findOldestRevision(ports, evidence);
  const dated = await dateTarget(ports, target);
  if ('reason' in dated) {
    return dated;
  }
  const facts = { evidence, oldestRevision, contextName, leases: await countLeases(ports, evidence) };
  return planWithKeptSize(ports, facts, (kept) => planCompact({ ...facts, kept }, dated));
}

/** Plans twice, because the first plan chooses the revision that is measured. */
async function planWithKeptSize(
  ports: HistoryPorts,
  { evidence, leases }: CompactFacts & { readonly leases?: LeaseCount | undefined },
  plan: (kept: KeptSize | undefined) => PlanResult,
): Promise<PlanResult> {
  const planned = plan(undefined);
  const step = planned.kind === 'plan' ? findStep(planned.plan, 'compact') : undefined;
  return step === undefined
    ? planned
    : plan(await measureKept(ports, describeCompaction(evidence, step.revision, leases)));
}

/** If no clock dates the time, the earliest candidate keeps all history that may be younger. */
async function dateTarget(
  ports: HistoryPorts,
  target: CompactTarget,
): Promise<DatedTarget | Exclude<PlanResult, { kind: 'plan' }>> {
  if (target.kind !== 'keep-time') {
    return target;
  }
  const { ageMs } = target;
  const nowMs = ports.nowMs();
  const found = await captureResult(
    findMoment({ kind: 'time', atMs: nowMs - ageMs }, { clock: [], ...ports, nowMs }),
  );
  if (!found.known) {
    return refusePlan(safeText(found.why.message));
  }
  if (found.value.kind === 'moment') {
    return { kind: 'keep-since', ageMs, revision: found.value.moment.revision };
  }
  if (found.value.kind === 'candidates') {
    return { kind: 'keep-since', ageMs, revision: found.value.candidates.earliest.revision };
  }
  const reason = dropPeriod(safeText(found.value.reason));
  return found.value.isCompacted
    ? { kind: 'needless', reason: `there is nothing to drop: ${reason}` }
    : refusePlan(`${reason}; keep a number of revisions instead of a time, such as 10000`);
}

export interface ReclaimOptions {
  /** Undefined to keep as much history as fits. */
  readonly target: CompactTarget | undefined;
  /** The file for the snapshot. Undefined to save none. */
  readonly snapshotPath: string | undefined;
}

/** Probes the cluster, checks the snapshot's file, and plans the steps that are left to free space. */
export async function prepareReclaim(
  ports: HistoryPorts,
  { target, snapshotPath }: ReclaimOptions,
  contextName: string,
): Promise<PlanResult> {
  const [limits, evidence] = await Promise.all([ports.client.auth.limits(), collectHostEvidence(ports)]);
  const [oldestRevision, dated, largest] = await Promise.all([
    findOldestRevision(ports, evidence),
    target && dateTarget(ports, target),
    describeLargestKinds(ports),
  ]);
  if (dated?.kind === 'refused') {
    return dated;
  }
  const snapshot = await chooseSnapshot(ports, snapshotPath);
  if (snapshot.kind === 'refused') {
    return snapshot;
  }
  const leases = await countLeases(ports, evidence, largest.liveBytes);
  const facts = {
    evidence,
    contextName,
    limits,
    oldestRevision,
    ...largest,
    leases,
    snapshot,
  };
  // Nothing older than that time is left, so all history is kept.
  const wanted = dated?.kind === 'needless' ? ({ kind: 'revision', revision: 0 } as const) : dated;
  return planWithKeptSize(ports, facts, (kept) => {
    const usage = [
      ...(correctUsage(kept, largest.liveBytes) ?? largest.usage),
      ...describeLeases(leases, evidence),
    ];
    return planReclaim({ ...facts, usage, kept }, wanted);
  });
}

/** Describes the current values if a full read contradicts their sample. */
function correctUsage(kept: KeptSize | undefined, sampledBytes = 0): readonly Text[] | undefined {
  const bytes = correctCurrentBytes(kept, sampledBytes);
  return kept?.isComplete && Math.max(bytes, sampledBytes) > Math.min(bytes, sampledBytes) * narrowRatio
    ? [`Current keys and values: ${byteSize(bytes)}. The rest is history, leases and overhead.`]
    : undefined;
}

/** Undefined unless leases may fill the database. */
async function countLeases(
  { client, signal }: HistoryPorts,
  evidence: ClusterEvidence,
  keyBytes = 0,
): Promise<LeaseCount | undefined> {
  const leases = await readFillingLeases(client, { usedBytes: measureUsedBytes(evidence), keyBytes }, signal);
  return leases instanceof Error ? undefined : leases;
}

function describeLeases(leases: LeaseCount | undefined, evidence: ClusterEvidence): readonly Text[] {
  if (leases === undefined) {
    return [];
  }
  const advice = isMostlyUnused(leases)
    ? message`: ${onExamined('lease', 'revoke', '--without-keys')} does`
    : '';
  return [message`${describeLeaseSpace(leases, measureUsedBytes(evidence))}${advice}.`];
}

export async function chooseSnapshot(
  { client, nowMs, signal = new AbortController().signal }: ObservePorts,
  path: string | undefined,
): Promise<SnapshotChoice | RefusedPlan> {
  if (path === undefined) {
    return { kind: 'none' };
  }
  // Reading a database takes code that the inspector does not need at its start.
  const { findSnapshot } = await import('../plans/find-snapshot.js');
  return findSnapshot(path, client, nowMs(), signal);
}

export async function prepareDefragment(
  ports: ObservePorts,
  contextName: string,
  members: ChosenMembers = 'all',
): Promise<PlanResult> {
  const [limits, evidence] = await Promise.all([ports.client.auth.limits(), collectHostEvidence(ports)]);
  return planDefragment({ evidence, contextName, limits }, members);
}

export async function prepareDisarm(
  ports: ObservePorts,
  alarm: AlarmKind,
  contextName: string,
): Promise<PlanResult> {
  const effect = { kind: 'clears-alarm', alarm, isReclaimed: false } as const;
  const evidence = await addNeededMetrics(
    await collectHostEvidence(ports),
    [effect],
    new MetricsReader(ports),
  );
  return planDisarm({ evidence, contextName }, alarm);
}

interface MembershipPorts extends ObservePorts {
  readonly readAuditLog: () => Promise<string>;
  pause(ms: number): Promise<unknown>;
}

/**
 * Probes the cluster, and reads this host's files and the end of the audit log, for a plan that changes the members.
 */
export async function collectMembershipFacts(
  ports: MembershipPorts,
  contextName: string,
): Promise<MembershipFacts> {
  const [probe, log] = await Promise.all([collectHostEvidence(ports), ports.readAuditLog()]);
  const evidence = await addMetrics(ports, probe);
  const remembered = findRememberedMembers(log, evidence.clusterId ?? 0n);
  return { evidence, contextName, remembered };
}

/** The time in which a member sends a heartbeat, or responds to one. k3s and RKE2 send two a second. */
const heartbeatMs = 1_200;

/**
 * Adds metrics if a voting member is silent. They show whether the others hear from it, and then it is not
 * lost. Before etcd 3.6, they also have the quota that a new member needs.
 */
async function addMetrics(ports: MembershipPorts, evidence: ClusterEvidence): Promise<ClusterEvidence> {
  const metrics = new MetricsReader(ports);
  if (findVoters(evidence).every(({ status }) => status.known)) {
    const lacksQuota = findRespondingMembers(evidence).some(
      ({ status }) => status.quota.kind === 'not-reported',
    );
    return lacksQuota ? metrics.addMetrics(evidence) : evidence;
  }
  const { members } = await metrics.addMetrics(evidence);
  if (!members.some((member) => member.metrics.known)) {
    return evidence;
  }
  await ports.pause(heartbeatMs);
  return metrics.addMetrics(evidence, { isNow: true });
}

/** Probes the cluster again, because a plan must rest on its present state and not on the last refresh. */
export async function collectHostEvidence(ports: ObservePorts): Promise<ClusterEvidence> {
  await requireRaft(ports.client, 'this change', ports.signal);
  return probeCluster(ports);
}

/** Like `collectHostEvidence`, for a plan that needs nothing from this host's files. */
export const collectPlanEvidence = (ports: ObservePorts): Promise<ClusterEvidence> =>
  collectHostEvidence({ client: ports.client, signal: ports.signal, nowMs: () => ports.nowMs() });

/** Searches up to a revision that every member has, because any of them may respond. */
export async function findOldestRevision(
  { client, signal }: ObservePorts,
  evidence: ClusterEvidence,
): Promise<ProbeResult<number>> {
  const revisions = findRespondingMembers(evidence).map(({ status }) => status.revision);
  if (revisions.length === 0) {
    return buildProbeFailure('not-asked', describeMissingMembers(evidence));
  }
  return captureResult(findOldestReadableRevision(client, Math.min(...revisions), signal));
}
