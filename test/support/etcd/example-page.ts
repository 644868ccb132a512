/** Writes pages as etcd 3.6 serves them at `/metrics`, shortened to what matters, for tests and examples. */

export interface ExamplePage {
  /** The member's id in hexadecimal. */
  readonly serverId: string;
  /** Wall time in seconds. */
  readonly startedAtSeconds: number;
  /** How many writes of the log took how many seconds. */
  readonly walFsync: Durations;
  readonly backendCommit: Durations;
  /** Round trips to the other members, by their ids in hexadecimal. */
  readonly roundTrips: Readonly<Record<string, Durations>>;
  /** The ids of those to which it has no connection. */
  readonly cutOff?: readonly string[];
  /** Metrics with one value, by name. They replace those of a healthy member. */
  readonly values: Readonly<Record<string, number>>;
}

/** Pairs of seconds and the number of events that took as long. */
export type Durations = readonly (readonly [seconds: number, count: number])[];

const healthyValues: Readonly<Record<string, number>> = {
  etcd_debugging_mvcc_slow_watcher_total: 0,
  etcd_disk_backend_defrag_duration_seconds_count: 2,
  etcd_mvcc_db_total_size_in_bytes: 4.12e8,
  etcd_mvcc_db_total_size_in_use_in_bytes: 3.9e8,
  etcd_server_heartbeat_send_failures_total: 1,
  etcd_server_leader_changes_seen_total: 3,
  etcd_server_proposals_failed_total: 4,
  etcd_server_proposals_pending: 0,
  etcd_server_quota_backend_bytes: 2 ** 31,
  etcd_server_slow_apply_total: 12,
  etcd_server_slow_read_indexes_total: 0,
  process_max_fds: 65536,
  process_open_fds: 148,
  process_resident_memory_bytes: 6.21e8,
};

export function writeExamplePage(page: ExamplePage): string {
  return [
    "# HELP etcd_server_id Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
    '# TYPE etcd_server_id gauge',
    `etcd_server_id{server_id="${page.serverId}"} 1`,
    `process_start_time_seconds ${page.startedAtSeconds.toExponential()}`,
    ...Object.entries({ ...healthyValues, ...page.values }).map(([name, value]) => `${name} ${value}`),
    ...histogram('etcd_disk_wal_fsync_duration_seconds', '', 0.001, page.walFsync),
    ...histogram('etcd_disk_backend_commit_duration_seconds', '', 0.001, page.backendCommit),
    ...Object.keys(page.roundTrips).map(
      (id) =>
        `etcd_network_active_peers{Local="${page.serverId}",Remote="${id}"} ${page.cutOff?.includes(id) ? 0 : 1}`,
    ),
    ...Object.entries(page.roundTrips).flatMap(([id, trips]) =>
      histogram('etcd_network_peer_round_trip_time_seconds', `To="${id}",`, 0.0001, trips),
    ),
    '',
  ].join('\n');
}

/** Writes a histogram with etcd's buckets: the first bound, and each next one twice as high. */
function histogram(name: string, label: string, first: number, durations: Durations): readonly string[] {
  const bounds = Array.from({ length: first === 0.001 ? 14 : 16 }, (_, index) => first * 2 ** index);
  const countUpTo = (bound: number) =>
    durations.reduce((sum, [seconds, count]) => sum + (seconds <= bound ? count : 0), 0);
  const all = countUpTo(Number.POSITIVE_INFINITY);
  return [
    `# TYPE ${name} histogram`,
    ...bounds.map((bound) => `${name}_bucket{${label}le="${bound}"} ${countUpTo(bound)}`),
    `${name}_bucket{${label}le="+Inf"} ${all}`,
    `${name}_count${label === '' ? '' : `{${label.slice(0, -1)}}`} ${all}`,
  ];
}
