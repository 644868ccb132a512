import type * as etcd from '../../../proto/generated/etcdserverpb.js';
import { byteSize, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { saveSnapshot } from '../../etcd/snapshots/save-snapshot.js';
import type { Text } from '../../messages/message.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { AccessResponse } from './access-step.js';
import { writeTestKey } from './cluster-steps.js';
import { defragmentTimeoutMs } from './defragment-plan.js';
import type { CheckBatch } from './effects/effect.js';
import type { LoadFigures } from './load/load-figures.js';
import type { KeysOutcome, KeysRun, PlanMember, StepOf } from './plan.js';
import type { StepReport } from './step-report.js';
import { performWrite, type WriteOutcome } from './write-step.js';

/** The sizes of a member's file before and after a step. */
export interface SizeChange {
  readonly member: string;
  readonly before: FileSizes;
  readonly after: FileSizes;
}

/** Sizes in bytes. `inUse` is undefined when the server does not report it. */
export interface FileSizes {
  readonly dbSize: number;
  readonly inUse: number | undefined;
}

export interface StepOutcome {
  readonly outcome: 'done' | 'failed';
  /** True for a failed write that etcd may have applied. */
  readonly mayBeApplied?: boolean;
  readonly message: string;
  readonly sizes: readonly SizeChange[];
  /** The time that the server took. 0 when it was not asked to do anything. */
  readonly durationMs: number;
  /** The result of writing a key. Missing for other steps. */
  readonly write?: WriteOutcome;
  /** The result of changing many keys. Missing for other steps. */
  readonly keys?: KeysOutcome['keys'];
  /** The figures of a load test. Missing for other steps. */
  readonly load?: LoadFigures;
  /** The response to a change of a lease, user or role. Missing for other steps. */
  readonly response?: AccessResponse;
}

interface StepPorts {
  readonly client: Pick<EtcdClient, 'kv' | 'maintenance' | 'cluster' | 'lease' | 'openBulkConnection'>;
  /** Probes the cluster again. */
  collect(): Promise<ClusterEvidence>;
  /** Wall time in milliseconds. */
  nowMs(): number;
  pause(ms: number): Promise<void>;
}

/** The runner measures the duration, unless the step does. */
export type PerformedStep = Pick<StepOutcome, 'outcome'> &
  Partial<Omit<StepOutcome, 'message'>> & { readonly message: Text };

export interface StepRun {
  readonly ports: StepPorts;
  /** Ends a step in the middle if that leaves nothing half done. */
  readonly stop: AbortSignal;
  readonly onProgress: (progress: StepReport) => void;
  readonly checkBatch: CheckBatch;
  readonly recordBatch: KeysRun['recordBatch'];
}

export async function save(
  { path, member }: StepOf<'save-snapshot'>,
  { ports: { client }, stop: signal, onProgress }: StepRun,
): Promise<PerformedStep> {
  const chunks = client.maintenance.snapshot({ endpoint: member.endpoint, signal });
  const bytes = await saveSnapshot(
    chunks,
    path,
    ({ receivedBytes, remainingBytes }) =>
      onProgress({ doneBytes: receivedBytes, ofBytes: receivedBytes + remainingBytes }),
    // A file that has appeared since the plan may be the only way back of another run.
    'new',
  );
  const message = `snapshot saved as ${safeText(path)}: ${byteSize(bytes)}, SHA-256 verified`;
  return { outcome: 'done', message };
}

/** A server needs minutes for a large history, and continues when the client stops waiting. */
const compactTimeoutMs = 10 * 60_000;

/** A member counts freed pages only when it commits its next batch. etcd commits ten times a second. */
const commitPauseMs = 300;

export async function compact(
  { revision, members }: StepOf<'compact'>,
  ports: StepPorts,
): Promise<StepOutcome> {
  const { client } = ports;
  const before = await Promise.all(members.map((member) => readSizes(client, member)));
  const startedMs = ports.nowMs();
  await client.kv.compact({ revision, physical: true }, { timeoutMs: compactTimeoutMs });
  const durationMs = ports.nowMs() - startedMs;
  await ports.pause(commitPauseMs);
  const after = await Promise.all(members.map((member) => readSizes(client, member)));
  return {
    outcome: 'done',
    message: `history before revision ${formatNumber(revision)} is dropped`,
    sizes: members.flatMap((member, index) => sizeChange(member, before[index], after[index])),
    durationMs,
  };
}

export async function defragment(
  { member, pauseMs }: StepOf<'defragment'>,
  ports: StepPorts,
): Promise<StepOutcome> {
  const { client } = ports;
  const before = await readStatus(client, member);
  if (before.header?.memberId !== member.id) {
    return refuseWrongMember(member, before);
  }
  const startedMs = ports.nowMs();
  await client.maintenance.defragment({
    endpoint: member.endpoint,
    timeoutMs: defragmentTimeoutMs(pauseMs),
  });
  const durationMs = ports.nowMs() - startedMs;
  const sizes = sizeChange(member, sizesIn(before), await readSizes(client, member));
  return { outcome: 'done', message: defragmentedText(member, sizes[0]), sizes, durationMs };
}

function defragmentedText(member: PlanMember, change: SizeChange | undefined): string {
  if (change === undefined) {
    return `${member.name} is defragmented, but its new size is not known`;
  }
  const freed = Math.max(0, change.before.dbSize - change.after.dbSize);
  return `${member.name} freed ${byteSize(freed)}`;
}

/** The first write after a defragmentation copies the last leaf, so large values can grow a file by megabytes. */
export async function testWrite({ members }: StepOf<'test-write'>, ports: StepPorts): Promise<StepOutcome> {
  const { client } = ports;
  const before = await Promise.all(members.map((member) => readSizes(client, member)));
  const startedMs = ports.nowMs();
  const written = await writeTestKey(client);
  const durationMs = ports.nowMs() - startedMs;
  await ports.pause(commitPauseMs);
  const after = await Promise.all(members.map((member) => readSizes(client, member)));
  const sizes = members.flatMap((member, index) => sizeChange(member, before[index], after[index]));
  return { ...written, sizes, durationMs };
}

export async function moveLeader(
  { from, to }: StepOf<'move-leader'>,
  ports: StepPorts,
): Promise<StepOutcome> {
  const { client } = ports;
  const status = await readStatus(client, from);
  if (status.header?.memberId !== from.id) {
    return refuseWrongMember(from, status);
  }
  if (status.leader !== from.id) {
    return { outcome: 'done', message: `${from.name} is not the leader any more`, sizes: [], durationMs: 0 };
  }
  const startedMs = ports.nowMs();
  await client.maintenance.moveLeader(to.id, { endpoint: from.endpoint });
  const durationMs = ports.nowMs() - startedMs;
  const message = `leadership moved from ${from.name} to ${to.name}`;
  return { outcome: 'done', message, sizes: [], durationMs };
}

export async function writeKey(step: StepOf<'write'>, { client }: StepPorts): Promise<PerformedStep> {
  const { message, write } = await performWrite(step, client);
  return { outcome: write.kind === 'written' ? 'done' : 'failed', message, write };
}

function refuseWrongMember(member: PlanMember, status: etcd.StatusResponse): StepOutcome {
  const other = hexId(status.header?.memberId ?? 0n);
  return {
    outcome: 'failed',
    message: `the endpoint of ${member.name} now reaches member ${other}; nothing was done to it`,
    sizes: [],
    durationMs: 0,
  };
}

function readStatus(
  client: Pick<EtcdClient, 'maintenance'>,
  member: PlanMember,
): Promise<etcd.StatusResponse> {
  return client.maintenance.status({ endpoint: member.endpoint });
}

/** Returns undefined when the member does not respond, because an unknown size must not fail the step. */
async function readSizes(
  client: Pick<EtcdClient, 'maintenance'>,
  member: PlanMember,
): Promise<FileSizes | undefined> {
  try {
    return sizesIn(await readStatus(client, member));
  } catch (error) {
    if (error instanceof EtcdError) {
      return undefined;
    }
    throw error;
  }
}

function sizesIn({ dbSize, dbSizeInUse }: etcd.StatusResponse): FileSizes {
  return { dbSize, inUse: dbSizeInUse === 0 ? undefined : dbSizeInUse };
}

function sizeChange(
  member: PlanMember,
  before: FileSizes | undefined,
  after: FileSizes | undefined,
): readonly SizeChange[] {
  return before === undefined || after === undefined ? [] : [{ member: member.name, before, after }];
}
