import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { scaleTimeout } from '../../host/probe-budget.js';
import { replayRecent, sizeOf } from '../../keyspace/history/replay-recent.js';
import type { MeasuringPorts } from '../../keyspace/largest-kinds.js';
import type { LeaseCount } from '../../keyspace/leases/pile.js';
import { sumOfRows } from '../../keyspace/search/describe-usage.js';
import { sampleUsage, surveyUsage, type UsagePorts } from '../../keyspace/search/usage.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { measureUsedBytes } from '../../triage/etcd/lease-space.js';
import { listStatuses } from '../../triage/etcd/responding-members.js';
import { estimateKeptSize, type KeptRecords } from '../plans/kept-size.js';
import type { SizeRange } from '../plans/space-estimate.js';

interface KeptPorts extends MeasuringPorts {
  readonly client: EtcdClient;
}

type Compaction = Omit<KeptRecords, 'keys' | 'changes'>;

export const describeCompaction = (
  evidence: ClusterEvidence,
  oldest: number,
  revision: number,
  leases: LeaseCount | undefined,
): Compaction => ({
  oldest,
  revision,
  newest: Math.max(...listStatuses(evidence).map((status) => status.revision)),
  usedBytes: measureUsedBytes(evidence),
  leases: leases?.count ?? 0,
});

/** A plan must not wait for long, and its reads must not load a cluster that is in trouble. */
const timeMaxMs = 5_000;
const replayLimits = { bytesMax: 4 * 1000 ** 2, changesMax: 5_000 };

/** Estimates the size of what a compaction keeps. Undefined if that cannot be read in a few seconds. */
export async function measureKept(
  { client, reads, signal }: KeptPorts,
  compaction: Compaction,
): Promise<SizeRange | undefined> {
  if (reads === undefined) {
    return undefined;
  }
  const limited = AbortSignal.any([
    AbortSignal.timeout(scaleTimeout(timeMaxMs)),
    ...(signal ? [signal] : []),
  ]);
  const [keys, changes] = await Promise.all([
    sampleKeys({ ...reads, signal: limited }, compaction.revision).catch(() => undefined),
    replayChanges(client, compaction, limited).catch(() => undefined),
  ]);
  return (
    keys &&
    estimateKeptSize({ ...compaction, keys, changes: changes ?? { count: 0, bytes: 0, revisions: 0 } })
  );
}

async function sampleKeys(ports: UsagePorts, revision: number): Promise<KeptRecords['keys'] | undefined> {
  const request = {
    by: 'prefix',
    prefix: '',
    separator: defaultSeparator,
    depth: 2,
    revision,
    isPast: true,
  } as const;
  const survey = await surveyUsage(request, ports);
  const { keys, bytes, errorBytes } = sumOfRows(await sampleUsage(survey, true, ports));
  return bytes === undefined ? undefined : { count: keys, bytes, errorBytes };
}

async function replayChanges(
  client: EtcdClient,
  { revision, newest }: Compaction,
  signal: AbortSignal,
): Promise<KeptRecords['changes'] | undefined> {
  if (revision >= newest) {
    return undefined;
  }
  const createTally = () => ({
    bytes: 0,
    add(_key: string, kv: KeyValue): void {
      this.bytes += sizeOf(kv);
    },
  });
  const request = { after: revision, newest, ranges: { prefixes: [''], keys: [] }, ...replayLimits };
  const { tally, changes, after } = await replayRecent(request, { client, signal }, createTally);
  return { count: changes, bytes: tally.bytes, revisions: newest - after };
}
