import { toMinorVersion } from '../../../node-core/shared/etcd-version.js';
import { parseHexId } from '../../../node-core/shared/hex-id.js';
import type { Histogram } from './histogram.js';
import { createSeriesParser, parseValue, type Series } from './parse-series.js';

/**
 * One reading of a member's metrics, as they stood on the page: counters since the start of the process. A field
 * is undefined when the server does not have that metric.
 */
export interface MetricsReading extends Omit<SingleValues, 'keys'> {
  /** Wall time in milliseconds. */
  readonly atMs: number;
  /** The member that the page is about. Undefined when it does not say so. */
  readonly memberId: bigint | undefined;
  /** Such as `3.5`. Undefined until the members have agreed on a version. */
  readonly clusterVersion?: string | undefined;
  /** Wall time by the member's clock, in milliseconds. */
  readonly startedAtMs: number | undefined;
  /** How far the member's clock is ahead of this host's clock. Undefined unless the two provably differ. */
  readonly clockAheadMs?: number | undefined;
  readonly walFsync: Histogram | undefined;
  readonly backendCommit: Histogram | undefined;
  readonly peers: readonly PeerReading[];
  /** Bytes of the link heartbeats of all peers. They have no sender. */
  readonly linkHeartbeatBytes?: number | undefined;
  readonly keys?: number | undefined;
  /** The CPU time of the member since its start. */
  readonly cpuSeconds: number | undefined;
  /** In bytes, negative without a quota. */
  readonly quota: number | undefined;
  /** By gRPC method, such as `Range`. Methods that were never called are left out. */
  readonly calls: ReadonlyMap<string, CallCounts> | undefined;
  /** The failures of `calls` that were this program's, by gRPC code: the counts just before and just after the page. */
  readonly ownRefusals?: Readonly<Record<'before' | 'after', Readonly<Record<string, number>> | undefined>>;
  /** The sums over all peers. */
  readonly peerSentBytes: number | undefined;
  readonly peerReceivedBytes: number | undefined;
  /** Includes the leases that have expired. */
  readonly revokedLeases: number | undefined;
}

export interface CallCounts {
  /** Messages from clients, so each request on a stream counts. */
  readonly requests: number;
  /** Calls that ended with an error. */
  readonly failures: number;
  /** The failures by gRPC code, such as `Unauthenticated`. Missing without failures. */
  readonly codes?: ReadonlyMap<string, number>;
}

interface PeerReading {
  readonly id: bigint;
  readonly roundTrip: Histogram | undefined;
  readonly isConnected: boolean | undefined;
  /**
   * Bytes of Raft messages from this peer. They grow at the leader from each follower, and at followers from
   * the leader.
   */
  readonly receivedBytes: number | undefined;
}

/** Metrics with a single value. */
const values = {
  slowApplies: 'etcd_server_slow_apply_total',
  slowReadIndexes: 'etcd_server_slow_read_indexes_total',
  lateHeartbeats: 'etcd_server_heartbeat_send_failures_total',
  failedProposals: 'etcd_server_proposals_failed_total',
  leaderChanges: 'etcd_server_leader_changes_seen_total',
  defragmentations: 'etcd_disk_backend_defrag_duration_seconds_count',
  pendingProposals: 'etcd_server_proposals_pending',
  keys: 'etcd_debugging_mvcc_keys_total',
  slowWatchers: 'etcd_debugging_mvcc_slow_watcher_total',
  residentBytes: 'process_resident_memory_bytes',
  cpuSeconds: 'process_cpu_seconds_total',
  openFiles: 'process_open_fds',
  openFilesMax: 'process_max_fds',
  quota: 'etcd_server_quota_backend_bytes',
  dbSize: 'etcd_mvcc_db_total_size_in_bytes',
  dbSizeInUse: 'etcd_mvcc_db_total_size_in_use_in_bytes',
  clientSentBytes: 'etcd_network_client_grpc_sent_bytes_total',
  clientReceivedBytes: 'etcd_network_client_grpc_received_bytes_total',
  watchers: 'etcd_debugging_mvcc_watcher_total',
  watchStreams: 'etcd_debugging_mvcc_watch_stream_total',
  grantedLeases: 'etcd_debugging_lease_granted_total',
  revokedLeases: 'etcd_debugging_lease_revoked_total',
  compactRevision: 'etcd_debugging_mvcc_compact_revision',
} as const;

type SingleValues = Readonly<Record<keyof typeof values, number | undefined>>;

const serverId = 'etcd_server_id';
const clusterVersion = 'etcd_cluster_version';
const startTime = 'process_start_time_seconds';
const walFsync = 'etcd_disk_wal_fsync_duration_seconds_bucket';
const backendCommit = 'etcd_disk_backend_commit_duration_seconds_bucket';
const roundTrip = 'etcd_network_peer_round_trip_time_seconds_bucket';
const activePeers = 'etcd_network_active_peers';
const receivedBytes = 'etcd_network_peer_received_bytes_total';
const sentBytes = 'etcd_network_peer_sent_bytes_total';
const requests = 'grpc_server_msg_received_total';
const handled = 'grpc_server_handled_total';

const parseSeries = createSeriesParser(
  [
    ...Object.values(values),
    serverId,
    clusterVersion,
    startTime,
    walFsync,
    backendCommit,
    roundTrip,
    activePeers,
    receivedBytes,
    sentBytes,
    requests,
    handled,
  ],
  [handled],
);

/** Reads a metrics page. Returns undefined if the page is not from etcd. */
export function readMetricsPage(page: string, atMs: number): MetricsReading | undefined {
  const all = parseSeries(page);
  if (all === undefined || !all.some(({ name }) => name.startsWith('etcd_'))) {
    return undefined;
  }
  const byName = Map.groupBy(all, ({ name }) => name);
  const single = (name: string): number | undefined => finite(byName.get(name)?.[0]?.value);
  const singles = Object.entries(values).map(([field, name]) => [field, single(name)]);
  const startedAt = single(startTime);
  return {
    atMs,
    memberId: parseHexId(byName.get(serverId)?.[0]?.labels.get('server_id')),
    clusterVersion: toMinorVersion(
      byName
        .get(clusterVersion)
        ?.findLast(({ value }) => value === 1)
        ?.labels.get('cluster_version') ?? '',
    ),
    startedAtMs: startedAt === undefined ? undefined : startedAt * 1000,
    walFsync: readHistogram(byName.get(walFsync)),
    backendCommit: readHistogram(byName.get(backendCommit)),
    peers: readPeers(byName),
    linkHeartbeatBytes: finite(
      byName.get(receivedBytes)?.find(({ labels }) => labels.get('From') === '0')?.value,
    ),
    calls: readCalls(byName),
    peerSentBytes: sumValues(byName.get(sentBytes)),
    peerReceivedBytes: sumValues(byName.get(receivedBytes)),
    ...(Object.fromEntries(singles) as SingleValues),
  };
}

const sumValues = (all: readonly Series[] | undefined): number | undefined =>
  finite(all?.reduce((sum, { value }) => sum + value, 0));

/** The gRPC codes with which a member refuses a request, by their numbers. */
export const refusalCodes: ReadonlyMap<number, string> = new Map([
  [3, 'InvalidArgument'],
  [7, 'PermissionDenied'],
  [9, 'FailedPrecondition'],
  [11, 'OutOfRange'],
  [16, 'Unauthenticated'],
]);

/** A stream ends with an error whenever its client leaves, so only unary calls and refused reads count. */
const isFailure = ({ labels }: Series): boolean =>
  labels.get('grpc_method') === 'RangeStream'
    ? refusalCodes.values().some((code) => code === labels.get('grpc_code'))
    : labels.get('grpc_code') !== 'OK' && labels.get('grpc_type') === 'unary';

/** A substring keeps its whole page in memory, and readings are kept for minutes. */
const detach = (text: string): string => Buffer.from(text).toString();

/** gRPC has 16 codes for errors. */
const codesMax = 16;

function readCalls(byName: ReadonlyMap<string, readonly Series[]>): MetricsReading['calls'] {
  const groupBy = (label: string, all: readonly Series[] = []) =>
    Map.groupBy(
      all.filter(({ value }) => value > 0),
      ({ labels }) => detach(labels.get(label) ?? ''),
    );
  const failed = groupBy('grpc_method', byName.get(handled)?.filter(isFailure));
  const calls = [...groupBy('grpc_method', byName.get(requests))].map(
    ([method, all]): [string, CallCounts] => {
      const codes = [...groupBy('grpc_code', failed.get(method))]
        .slice(0, codesMax)
        .map(([code, series]) => [code, sumValues(series) ?? 0] as const);
      const counts = { requests: sumValues(all) ?? 0, failures: sumValues(failed.get(method)) ?? 0 };
      return [method, codes.length === 0 ? counts : { ...counts, codes: new Map(codes) }];
    },
  );
  return byName.has(requests) ? new Map(calls) : undefined;
}

const finite = (value: number | undefined): number | undefined =>
  value !== undefined && Number.isFinite(value) ? value : undefined;

/** More members than any cluster has, including members that were removed since the start. */
const peersMax = 100;

function readPeers(byName: ReadonlyMap<string, readonly Series[]>): readonly PeerReading[] {
  const groupById = (name: string, label: string) =>
    Map.groupBy(byName.get(name) ?? [], ({ labels }) => parseHexId(labels.get(label)));
  const trips = groupById(roundTrip, 'To');
  const active = groupById(activePeers, 'Remote');
  const received = groupById(receivedBytes, 'From');
  const ids = new Set([...trips.keys(), ...active.keys()]);
  return [...ids].slice(0, peersMax).flatMap((id) => {
    const connections = active.get(id)?.[0]?.value;
    return id === undefined
      ? []
      : [
          {
            id,
            roundTrip: readHistogram(trips.get(id)),
            isConnected: connections === undefined ? undefined : connections > 0,
            receivedBytes: finite(received.get(id)?.[0]?.value),
          },
        ];
  });
}

const bucketsMax = 100;

/** Undefined when a bucket is missing or wrong, because every figure would be wrong then. */
function readHistogram(buckets: readonly Series[] | undefined): Histogram | undefined {
  if (buckets === undefined || buckets.length > bucketsMax) {
    return undefined;
  }
  const bounds = buckets.map(({ labels }) => parseValue(labels.get('le') ?? '') ?? Number.NaN);
  const counts = buckets.map(({ value }) => value);
  const isAscending = bounds.every((bound, index) => index === 0 || bound > (bounds[index - 1] ?? 0));
  const isCounted = counts.every(
    (count, index) => Number.isSafeInteger(count) && count >= (counts[index - 1] ?? 0),
  );
  return isAscending && isCounted && bounds.at(-1) === Number.POSITIVE_INFINITY
    ? { bounds, counts }
    : undefined;
}
