/** Flags of older etcd versions: renamed, replaced by a feature gate, or removed. */

/** Flags that had the prefix `experimental-` before etcd 3.6. Setting both names is refused. */
const renamedExperiments: ReadonlySet<string> = new Set([
  'compact-hash-check-time',
  'corrupt-check-time',
  'compaction-batch-limit',
  'watch-progress-notify-interval',
  'warning-apply-duration',
  'warning-unary-request-duration',
  'bootstrap-defrag-threshold-megabytes',
  'memory-mlock',
  'snapshot-catchup-entries',
  'compaction-sleep-interval',
  'downgrade-check-time',
  'max-learners',
  'peer-skip-client-san-verification',
  'enable-distributed-tracing',
  'distributed-tracing-address',
  'distributed-tracing-service-name',
  'distributed-tracing-instance-id',
  'distributed-tracing-sampling-rate',
]);

const prefix = 'experimental-';

/** Returns the present name of an experimental flag, or undefined if it has none. */
export function findPlainName(name: string): string | undefined {
  const plain = name.startsWith(prefix) ? name.slice(prefix.length) : '';
  return renamedExperiments.has(plain) ? plain : undefined;
}

/** Flags that became feature gates in etcd 3.6. */
const gateOfFlag: Readonly<Record<string, string>> = {
  'experimental-initial-corrupt-check': 'InitialCorruptCheck',
  'experimental-compact-hash-check-enabled': 'CompactHashCheck',
  'experimental-enable-lease-checkpoint': 'LeaseCheckpoint',
  'experimental-enable-lease-checkpoint-persist': 'LeaseCheckpointPersist',
  'experimental-stop-grpc-service-on-defrag': 'StopGRPCServiceOnDefrag',
  'experimental-txn-mode-write-with-shared-buffer': 'TxnModeWriteWithSharedBuffer',
};

export function findGateOfOldFlag(name: string): string | undefined {
  return Object.hasOwn(gateOfFlag, name) ? gateOfFlag[name] : undefined;
}

const v2 = 'the v2 API is gone';
const proxy = 'the v2 proxy is gone';
const whyRemoved: Readonly<Record<string, string>> = {
  'enable-v2': v2,
  'enable-v2v3': v2,
  'experimental-enable-v2v3': v2,
  proxy,
  'proxy-failure-wait': proxy,
  'proxy-refresh-interval': proxy,
  'proxy-dial-timeout': proxy,
  'proxy-write-timeout': proxy,
  'proxy-read-timeout': proxy,
  debug: 'write --log-level=debug',
  'log-output': 'write --log-outputs',
  'log-package-levels': 'write --log-level',
  'peer-ca-file': 'write --peer-trusted-ca-file',
  'ca-file': 'write --trusted-ca-file',
  addr: 'write --listen-client-urls and --advertise-client-urls',
  'peer-addr': 'write --listen-peer-urls and --initial-advertise-peer-urls',
};

/** Returns the reason why etcd removed a flag, or undefined if etcd never had it. */
export function findRemovalReason(name: string): string | undefined {
  return Object.hasOwn(whyRemoved, name) ? whyRemoved[name] : undefined;
}
