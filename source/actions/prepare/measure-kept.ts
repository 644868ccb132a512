import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { KeyScan } from '../../etcd/ranges/key-scan.js';
import { scaleTimeout } from '../../host/probe-budget.js';
import { planReplay } from '../../keyspace/history/replay/plan-replay.js';
import { sizeOf, tallyChanges, toPrefixRanges } from '../../keyspace/history/replay-revisions.js';
import type { MeasuringPorts } from '../../keyspace/largest-kinds.js';
import type { LeaseCount } from '../../keyspace/leases/pile.js';
import { sumOfRows } from '../../keyspace/search/describe-usage.js';
import { sampleUsage, surveyUsage, type UsagePorts } from '../../keyspace/search/usage.js';
import { unaskedKeysMax } from '../../keyspace/tree/budget.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { measureUsedBytes } from '../../triage/evidence/writes/lease-space.js';
import { estimateKeptSize, type KeptRecord, type KeptRecords } from '../plans/kept-size.js';
import { findPageBytes } from '../plans/page-size.js';
import type { KeptSize } from '../plans/space-estimate.js';

interface KeptPorts extends MeasuringPorts {
  readonly client: EtcdClient;
}

type RecordsRead = Pick<KeptRecords, 'records' | 'isComplete'>;
type KeysRead = RecordsRead & Pick<KeptRecords, 'unreadBytes'>;

interface Compaction extends Omit<KeptRecords, keyof KeysRead> {
  readonly revision: number;
  readonly newest: number;
}

export const describeCompaction = (
  evidence: ClusterEvidence,
  revision: number,
  leases: LeaseCount | undefined,
): Compaction => ({
  revision,
  newest: Math.max(...listStatuses(evidence).map((status) => status.revision)),
  usedBytes: measureUsedBytes(evidence),
  pageBytes: findPageBytes(evidence),
  leases: leases?.count ?? 0,
});

/** A plan must not wait for long, and its reads must not load a cluster that is in trouble. */
const timeMaxMs = 5_000;
const scanBytesMax = 64 * 1000 ** 2;

/** Estimates the size of what a compaction keeps. Undefined if that cannot be read in a few seconds. */
export async function measureKept(
  { client, reads, signal }: KeptPorts,
  compaction: Compaction,
): Promise<KeptSize | undefined> {
  if (reads === undefined) {
    return undefined;
  }
  const limited = AbortSignal.any([
    AbortSignal.timeout(scaleTimeout(timeMaxMs)),
    ...(signal ? [signal] : []),
  ]);
  const [keys, changes] = await Promise.all([
    readKeys({ ...reads, signal: limited }, compaction.revision).catch(() => undefined),
    replayChanges(client, compaction, limited).catch(() => ({ records: [], isComplete: false })),
  ]);
  return (
    keys &&
    estimateKeptSize({
      ...compaction,
      records: [...keys.records, ...changes.records],
      isComplete: keys.isComplete && changes.isComplete,
      unreadBytes: keys.unreadBytes,
    })
  );
}

/** Reads the size of every key, unless a sample shows that this is expensive. */
async function readKeys(ports: UsagePorts, revision: number): Promise<KeysRead> {
  const { keys, bytes = 0, errorBytes } = await sampleKeys(ports, revision);
  const leastBytes = bytes - errorBytes;
  const isCheap = keys <= unaskedKeysMax && leastBytes <= scanBytesMax;
  const scan = new KeyScan({ prefix: '', revision, isPast: true, withValues: true, isOnDemand: true }, ports);
  const records: KeptRecord[] = [];
  while (isCheap && !scan.done && scan.cost.bytes <= scanBytesMax) {
    const page = await scan.next(ports.signal).catch(() => undefined);
    if (page === undefined) {
      break;
    }
    for (const { key, value, modRevision } of page) {
      records.push({ key, revision: modRevision, bytes: key.length + (value?.length ?? 0) });
    }
  }
  const unreadBytes = scan.done ? 0 : Math.max(0, leastBytes - scan.cost.bytes);
  return { records, isComplete: scan.done, unreadBytes };
}

async function sampleKeys(ports: UsagePorts, revision: number) {
  const request = {
    by: 'prefix',
    prefix: '',
    separator: defaultSeparator,
    depth: 2,
    revision,
    isPast: true,
  } as const;
  const survey = await surveyUsage(request, ports);
  return sumOfRows(await sampleUsage(survey, true, ports));
}

async function replayChanges(
  client: EtcdClient,
  { revision, newest, usedBytes }: Compaction,
  signal: AbortSignal,
): Promise<RecordsRead> {
  const createTally = () => {
    const records: KeptRecord[] = [];
    const add = (key: string, kv: KeyValue): void => {
      const [isDeletion, isLater] = [kv.version === 0, kv.modRevision > revision];
      if (isLater || isDeletion) {
        records.push({
          key,
          revision: kv.modRevision,
          bytes: sizeOf(kv),
          isDeletion,
          mayBeDropped: !isLater,
        });
      }
    };
    return { records, add };
  };
  const ports = { client, signal };
  const plan = await planReplay('kept-size', { after: revision - 1, newest }, ports, { usedBytes });
  const { tally, after } = await tallyChanges(plan, toPrefixRanges(''), ports, createTally);
  return { records: tally.records, isComplete: after < revision };
}
