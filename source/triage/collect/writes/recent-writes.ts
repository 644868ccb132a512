import { type Event, Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { secondMs } from '../../../base/text/quantities.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { findValue, type ProbeResult } from '../../../host/probe-result.js';
import { planReplay } from '../../../keyspace/history/replay/plan-replay.js';
import { sizeOf, tallyChanges, toPrefixRanges } from '../../../keyspace/history/replay-revisions.js';
import { directoriesAbove } from '../../../keyspace/tree/child.js';
import { defaultSeparator } from '../../../keyspace/tree/separator.js';
import { isMasterLeaseKey, registryKey } from '../../../kubernetes/codec/registry-key.js';
import type { ClusterEvidence, MemberStatus } from '../../evidence/cluster/evidence.js';
import {
  findKeyCount,
  findRespondingMembers,
  listStatuses,
  type RespondingMember,
} from '../../evidence/cluster/responding-members.js';
import { measureQuotaUse } from '../../evidence/cluster/storage.js';
import {
  type BusyKey,
  type DatabaseSize,
  hasLargeValues,
  isStillWritten,
  isWrittenNow,
  ownCountKey,
  type RecentWrites,
} from '../../evidence/writes/evidence.js';
import { fastFillMs, mayFillFast, measureRecentGrowth } from '../../evidence/writes/forecast.js';
import type { LatencyPorts } from '../load/probe-latency.js';
import { createTimeoutSignal, requestStatus } from '../requests.js';
import { examineBusyKey, type KeyPuts, nameObject, nameWrittenKey } from './busy-key.js';

export interface WritePorts extends LatencyPorts {
  /** Receives the reason why the triage takes longer than usual. */
  report?(text: string): void;
}

type Result = ProbeResult<RecentWrites> | undefined;

const busyKeysMax = 3;
/** A key with a lower version is never busy, because a new object is written about a dozen times while it starts. */
const versionMin = 20;
const rateWindowMs = 3 * secondMs;

class RecentTally {
  readonly puts = new Map<ByteString, KeyPuts>();
  writes = 0;
  bytes = 0;

  add(key: ByteString, kv: KeyValue, type: Event['type']): void {
    this.writes += 1;
    this.bytes += sizeOf(kv);
    if (type === Event_EventType.DELETE) {
      this.puts.delete(key);
      return;
    }
    const { all = [], bytes = 0 } = this.puts.get(key) ?? {};
    this.puts.set(key, { key, all: [...all, kv], last: kv, bytes: bytes + sizeOf(kv) });
  }
}

/**
 * Replays the newest revisions. Undefined when the cluster serves no reads, or is no etcd.
 * @param measuring the evidence with the metrics, which have the number of keys
 */
export async function readRecentWrites(
  ports: WritePorts,
  evidence: ClusterEvidence,
  measuring = Promise.resolve(evidence),
): Promise<Result> {
  const [status] = listStatuses(evidence).toSorted((one, other) => other.revision - one.revision);
  const canRead = evidence.quorumRead.known && evidence.sqlStore === undefined && !ports.client.isPrivate;
  return status && canRead ? captureResult(replayWrites(ports, status, measuring)) : undefined;
}

async function replayWrites(
  ports: WritePorts,
  status: MemberStatus,
  measuring: Promise<ClusterEvidence>,
): Promise<RecentWrites> {
  const { client } = ports;
  const { revision: newest, dbSize, dbSizeInUse = dbSize, respondedAtMs } = status;
  const known = { usedBytes: dbSizeInUse, keys: findKeyCount(await measuring), firstCountedKey: ownCountKey };
  const plan = await planReplay(
    'hot-keys',
    { newest },
    { client, signal: createTimeoutSignal(ports) },
    known,
  );
  const { tally, after } = await tallyChanges(
    plan,
    toPrefixRanges(''),
    { client, signal: createTimeoutSignal(ports) },
    () => new RecentTally(),
  );
  const puts = [...tally.puts.values()];
  const examining = createTimeoutSignal(ports);
  return {
    revisions: newest - after,
    whySkipped: after === newest ? plan.reason : undefined,
    writes: tally.writes,
    bytes: tally.bytes,
    busyKeys: await Promise.all(chooseBusyKeys(puts).map((each) => examineBusyKey(each, client, examining))),
    heaviest: findHeaviest(puts, tally.bytes),
    readAtMs: respondedAtMs,
  };
}

const isHeartbeat = ({ key, last }: KeyPuts): boolean =>
  isMasterLeaseKey(key) || key === 'compact_rev_key' || registryKey(key, last.value)?.resource === 'leases';

/** Chooses the keys with the most writes, and the key with the most bytes. */
function chooseBusyKeys(puts: readonly KeyPuts[]): readonly KeyPuts[] {
  const rewritten = puts.filter(
    (each) => each.all.length > 1 && each.last.version >= versionMin && !isHeartbeat(each),
  );
  const listMost = (count: number, weigh: (each: KeyPuts) => number) =>
    rewritten.toSorted((one, other) => weigh(other) - weigh(one)).slice(0, count);
  return [
    ...new Set([...listMost(busyKeysMax, ({ all }) => all.length), ...listMost(1, ({ bytes }) => bytes)]),
  ];
}

/** A key may have thousands of levels. */
const directoryBytesMax = 200;

function findHeaviest(puts: readonly KeyPuts[], allBytes: number): RecentWrites['heaviest'] {
  const single = puts.find(({ bytes }) => bytes > allBytes / 2);
  if (single !== undefined) {
    return { name: nameObject(single), bytes: single.bytes };
  }
  const directories = new Map<ByteString, number>();
  for (const { key, bytes } of puts) {
    for (const path of directoriesAbove(key.slice(0, directoryBytesMax), defaultSeparator)) {
      directories.set(path, (directories.get(path) ?? 0) + bytes);
    }
  }
  const [longest] = [...directories]
    .filter(([path, bytes]) => path !== defaultSeparator && bytes > allBytes / 2)
    .toSorted(([one], [other]) => other.length - one.length);
  return longest && { name: nameWrittenKey(longest[0]), bytes: longest[1] };
}

/** The load must be this much higher than at the last replay. */
const rise = { factor: 1.25, revisionsPerSecond: 2, bytesPerSecond: 200_000, measuredMinMs: 5 * secondMs };

/** True if the load has risen since the last replay, or that replay has found writes that may have stopped since. */
export function hasNewWrites({ history }: ClusterEvidence, last: ClusterEvidence | undefined): boolean {
  const [now, before] = [measureRecentGrowth(history), last && measureRecentGrowth(last.history)];
  const hasRisen = (of: 'revisionsPerSecond' | 'bytesPerSecond'): boolean =>
    now.ms >= rise.measuredMinMs && now[of] >= (before?.[of] ?? 0) * rise.factor + rise[of];
  const recent = findValue(last?.recentWrites);
  const hasChangingKey = recent?.busyKeys.some(
    (busy) =>
      isWrittenNow(busy) ||
      (busy.flip !== undefined && (busy.watched === undefined || isStillWritten(busy, recent))),
  );
  return (
    hasRisen('revisionsPerSecond') ||
    hasRisen('bytesPerSecond') ||
    (last?.databaseSizes?.length ?? 0) > 0 ||
    hasChangingKey === true
  );
}

/**
 * Measures how fast the busy keys and the database grow. It waits only if a warning depends on the result.
 * @param evidence later than the evidence that `readRecentWrites` got, and with the metrics
 */
export async function measureWriteRates(
  ports: WritePorts,
  evidence: ClusterEvidence,
  read: Result,
): Promise<Pick<ClusterEvidence, 'recentWrites' | 'databaseSizes'>> {
  // The writes that fill a database fast can also make the replay time out.
  const recent = findValue(read);
  const filling = findRespondingMembers(evidence).find((responding) => {
    const quota = measureQuotaUse(responding);
    return quota?.assumed === false && mayFillFast(evidence.history, responding, quota.bytes, recent);
  });
  const databaseSizes = filling === undefined ? [] : await sampleSize(ports, filling);
  return { databaseSizes, recentWrites: await measureBusyKeys(ports, evidence, read) };
}

async function measureBusyKeys(ports: WritePorts, evidence: ClusterEvidence, read: Result): Promise<Result> {
  if (read?.known !== true || ports.signal.aborted) {
    return read;
  }
  const recent = read.value;
  const { samples } = evidence.history;
  const isWritten = samples[0]?.revision !== samples.at(-1)?.revision;
  const needsRate = (busy: BusyKey): boolean =>
    busy.stamped === undefined &&
    (busy.flip !== undefined || (isWritten && hasLargeValues(busy) && busy.bytes > recent.bytes / 2));
  const leftMs = recent.readAtMs + rateWindowMs - ports.nowMs();
  if (leftMs > 0 && recent.busyKeys.some(needsRate)) {
    ports.report?.(`a key was rewritten many times: measuring its rate for ${rateWindowMs / secondMs} s`);
    await ports.pause(leftMs);
  }
  const busyKeys = await Promise.all(
    recent.busyKeys.map((busy) => countNewWrites(ports, busy, recent.readAtMs)),
  );
  return { known: true, value: { ...recent, busyKeys } };
}

async function sampleSize(ports: WritePorts, { member }: RespondingMember): Promise<readonly DatabaseSize[]> {
  ports.report?.(`the database grows fast: watching its size for ${fastFillMs / secondMs} s`);
  const sizes: DatabaseSize[] = [];
  while (member.endpoint !== undefined && !ports.signal.aborted) {
    const status = await requestStatus(ports, member.endpoint);
    if (!status.known) {
      break;
    }
    const { memberId, respondedAtMs, dbSize, dbSizeInUse = dbSize } = status.value;
    sizes.push({ memberId, atMs: respondedAtMs, fileBytes: dbSize, usedBytes: dbSizeInUse });
    if (sizes.length > fastFillMs / secondMs) {
      break;
    }
    await ports.pause(secondMs);
  }
  return sizes;
}

async function countNewWrites(ports: WritePorts, busy: BusyKey, sinceMs: number): Promise<BusyKey> {
  const request = { key: toBytes(busy.key ?? ''), keysOnly: true, serializable: true };
  const response = await captureResult(
    ports.client.kv.range(request, { signal: createTimeoutSignal(ports) }),
  );
  const now = findValue(response)?.kvs[0];
  return now?.createRevision === busy.createRevision
    ? { ...busy, watched: { writes: now.version - busy.version, ms: ports.nowMs() - sinceMs } }
    : busy;
}
