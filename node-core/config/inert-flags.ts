import type { FlagKind } from './flags.js';

/**
 * A flag of etcd that has no effect here. Setting it to another value than the default is either `noted` in
 * the log, or `refused` if a start without its effect would be unsafe or not what the operator wants.
 */
export interface InertFlag {
  readonly kind: FlagKind;
  /** etcd's default. A flag with this value is ignored silently. */
  readonly initial: string;
  readonly whenSet: 'noted' | 'refused';
  /** The end of the message `--flag has no effect: …`, or `--flag is not supported: …`. */
  readonly because: string;
}

const noPeerSetting = 'connections between members have no such setting';
const noBatches = 'the backend is LMDB, which has no such setting';
const noTransport = 'the HTTP/2 server has no such setting';
const noTracing = 'etcdscope node sends no traces';
const noDiscovery = 'it needs another etcd that knows the members. Use --initial-cluster or --discovery-srv';
const retiredDiscovery =
  'discovery.etcd.io has no maintainers any more, and etcd 3.7 removed the flag. Use --initial-cluster or --discovery-srv';
const noRotation = 'etcdscope node does not rotate its log files. Use logrotate with copytruncate';
const noApplyLog =
  'the log has no durations of single entries. See --warning-unary-request-duration, and the histograms in /metrics';

type Row = readonly [name: string, kind: FlagKind, initial: string];

function listInertFlags(
  whenSet: InertFlag['whenSet'],
  because: string,
  list: readonly Row[],
): [string, InertFlag][] {
  return list.map(([name, kind, initial]) => [name, { kind, initial, whenSet, because }]);
}

/** All flags of etcd 3.6 that are not in `flags`. */
const inertFlags: ReadonlyMap<string, InertFlag> = new Map([
  ...listInertFlags('noted', noPeerSetting, [
    ['client-cert-file', 'text', ''],
    ['client-key-file', 'text', ''],
    ['raft-read-timeout', 'duration', '5s'],
    ['raft-write-timeout', 'duration', '5s'],
    ['initial-election-tick-advance', 'boolean', 'true'],
    ['downgrade-check-time', 'duration', '5s'],
  ]),
  ...listInertFlags('noted', noBatches, [
    ['backend-bbolt-freelist-type', 'text', 'map'],
    ['backend-batch-limit', 'integer', '0'],
    ['compaction-batch-limit', 'integer', '1000'],
    ['compaction-sleep-interval', 'duration', '10ms'],
    ['memory-mlock', 'boolean', 'false'],
  ]),
  ...listInertFlags('noted', 'there is no v2 store, and there are no snapshots of it', [
    ['max-snapshots', 'integer', '5'],
    ['v2-deprecation', 'text', 'write-only'],
  ]),
  ...listInertFlags('noted', 'log segments are removed as soon as the backend no longer needs them', [
    ['max-wals', 'integer', '5'],
  ]),
  ...listInertFlags('noted', noTransport, [
    ['max-concurrent-streams', 'integer', '4294967295'],
    ['grpc-keepalive-min-time', 'duration', '5s'],
    ['grpc-keepalive-interval', 'duration', '2h'],
    ['grpc-keepalive-timeout', 'duration', '20s'],
    ['socket-reuse-port', 'boolean', 'false'],
    ['socket-reuse-address', 'boolean', 'false'],
  ]),
  ...listInertFlags('noted', 'Node.js has no pprof. Start Node.js with --cpu-prof or --inspect instead', [
    ['enable-pprof', 'boolean', 'false'],
  ]),
  ...listInertFlags('noted', 'etcdscope node always fsyncs a write before it responds', [
    ['unsafe-no-fsync', 'boolean', 'false'],
  ]),
  ...listInertFlags('noted', noApplyLog, [['warning-apply-duration', 'duration', '100ms']]),
  ...listInertFlags('noted', noTracing, [
    ['distributed-tracing-address', 'text', 'localhost:4317'],
    ['distributed-tracing-instance-id', 'text', ''],
    ['distributed-tracing-sampling-rate', 'integer', '0'],
    ['distributed-tracing-service-name', 'text', 'etcd'],
  ]),
  ...listInertFlags('refused', noTracing, [['enable-distributed-tracing', 'boolean', 'false']]),
  ...listInertFlags('refused', noRotation, [
    ['enable-log-rotation', 'boolean', 'false'],
    [
      'log-rotation-config-json',
      'text',
      '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
    ],
  ]),
  ...listInertFlags('refused', noDiscovery, [
    ['discovery-endpoints', 'list', ''],
    ['discovery-token', 'text', ''],
  ]),
  ...listInertFlags('refused', retiredDiscovery, [['discovery', 'text', '']]),
  ...listInertFlags('noted', 'it configures a discovery service, and none is set', [
    ['discovery-cacert', 'text', ''],
    ['discovery-cert', 'text', ''],
    ['discovery-dial-timeout', 'duration', '2s'],
    ['discovery-fallback', 'text', 'exit'],
    ['discovery-insecure-skip-tls-verify', 'boolean', 'false'],
    ['discovery-insecure-transport', 'boolean', 'true'],
    ['discovery-keepalive-time', 'duration', '2s'],
    ['discovery-keepalive-timeout', 'duration', '6s'],
    ['discovery-key', 'text', ''],
    ['discovery-password', 'text', ''],
    ['discovery-proxy', 'text', ''],
    ['discovery-request-timeout', 'duration', '5s'],
    ['discovery-user', 'text', ''],
  ]),
]);

export function findInertFlag(name: string): InertFlag | undefined {
  return inertFlags.get(name);
}
