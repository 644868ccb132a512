import { stripUrls } from '../../../base/credentials/urls.js';
import type { Settings } from '../../../host/settings.js';
import { hiddenSetting } from '../../distributions/installation.js';

/**
 * Flags of etcd 3.4 to 3.7 whose values are no secrets, without `experimental-`. All others are masked, also
 * variables such as `ETCD_ROOT_PASSWORD`, which images read before they start etcd.
 */
const harmless: ReadonlySet<string> = new Set(
  `advertise-client-urls auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
  bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname client-cert-auth
  client-cert-file client-crl-file client-key-file compact-hash-check-enabled compact-hash-check-time
  compaction-batch-limit compaction-sleep-interval config-file corrupt-check-time cors data-dir debug
  downgrade-check-time election-timeout enable-distributed-tracing enable-grpc-gateway enable-lease-checkpoint
  enable-lease-checkpoint-persist enable-log-rotation enable-pprof enable-v2 enable-v2v3 feature-gates
  force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval
  host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state initial-corrupt-check
  initial-election-tick-advance key-file listen-client-http-urls listen-client-urls listen-metrics-urls
  listen-peer-urls log-format log-level log-outputs log-package-levels log-rotation-config-json logger
  max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops max-wals memory-mlock metrics
  name peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth
  peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file peer-skip-client-san-verification
  peer-trusted-ca-file pre-vote quota-backend-bytes raft-read-timeout raft-write-timeout
  self-signed-cert-validity snapshot-catchup-entries snapshot-count socket-reuse-address socket-reuse-port
  stop-grpc-service-on-defrag strict-reconfig-check tls-max-version tls-min-version trusted-ca-file
  txn-mode-write-with-shared-buffer unsafe-no-fsync v2-deprecation wal-dir warning-apply-duration
  warning-unary-request-duration watch-progress-notify-interval`.split(/\s+/u),
);

/** Returns the settings by the names of flags, sorted, with every value masked that may be a secret. */
export function maskSettings(settings: Settings): ReadonlyMap<string, string> {
  return new Map(
    [...settings]
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, value]) => [name, showValue(name, value)]),
  );
}

function showValue(name: string, value: string): string {
  if (name === 'auth-token') {
    // `jwt,priv-key=…`: only the kind of token.
    return /^(?:simple|jwt)\b/u.exec(value)?.[0] ?? hiddenSetting;
  }
  return harmless.has(name.replace(/^experimental-/u, '')) ? stripUrls(value) : hiddenSetting;
}
