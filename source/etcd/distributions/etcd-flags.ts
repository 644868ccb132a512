/** The flags of etcd 3.4 to 3.7, including hidden flags and flags that etcd accepts but ignores. */

import { parseLooseVersion, type Version } from '../../../node-core/shared/etcd-version.js';

export interface FlagProblem {
  readonly kind: 'removed' | 'not-yet' | 'unknown';
  /** The version that removed the flag, such as `3.7`, or that added it, such as `3.6` or `3.5.8`. */
  readonly since?: string;
  /** The flag that takes its place in this version, such as `--max-learners` or `--feature-gates=LeaseCheckpoint=true`. */
  readonly replacement?: string;
}

const oldestMinor = 4;
const newestMinor = 7;

const splitNames = (names: string) => names.trim().split(/\s+/u);

/** Flags that etcd 3.6 has with and without `experimental-`. */
const renamedSince34 = `compaction-batch-limit corrupt-check-time peer-skip-client-san-verification
  warning-apply-duration watch-progress-notify-interval`;
const renamedSince35 = `bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-sleep-interval
  distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
  distributed-tracing-service-name downgrade-check-time enable-distributed-tracing memory-mlock snapshot-catchup-entries`;
const renamedSince36 = 'warning-unary-request-duration';

const asExperiments = (names: string) => splitNames(names).map((name) => `experimental-${name}`);

/** Flags with the first and the last minor version that has them. */
const flagGroups: readonly (readonly [first: number, last: number, names: readonly string[]])[] = [
  [3, 3, splitNames('ca-file peer-ca-file')],
  [4, 4, splitNames('debug experimental-backend-bbolt-freelist-type log-output log-package-levels')],
  [4, 4, ['next-cluster-version-compatible']],
  [
    4,
    5,
    splitNames(`enable-v2 experimental-enable-v2v3 proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout
      proxy-refresh-interval proxy-write-timeout`),
  ],
  [4, 6, splitNames('discovery discovery-proxy')],
  [
    4,
    6,
    asExperiments(
      `${renamedSince34} enable-lease-checkpoint enable-lease-checkpoint-persist initial-corrupt-check`,
    ),
  ],
  [
    5,
    6,
    asExperiments(
      `${renamedSince35} compact-hash-check-enabled stop-grpc-service-on-defrag txn-mode-write-with-shared-buffer`,
    ),
  ],
  [6, 6, asExperiments(renamedSince36)],
  [
    4,
    Infinity,
    splitNames(`advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
      backend-batch-interval backend-batch-limit bcrypt-cost cert-file cipher-suites client-cert-allowed-hostname
      client-cert-auth client-crl-file config-file cors data-dir discovery-fallback discovery-srv discovery-srv-name
      election-timeout enable-grpc-gateway enable-pprof force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time
      grpc-keepalive-timeout h heartbeat-interval help host-whitelist initial-advertise-peer-urls initial-cluster
      initial-cluster-state initial-cluster-token initial-election-tick-advance key-file listen-client-http-urls
      listen-client-urls listen-metrics-urls listen-peer-urls log-level log-outputs logger max-concurrent-streams
      max-request-bytes max-snapshots max-txn-ops max-wals metrics name peer-auto-tls peer-cert-allowed-cn
      peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth peer-crl-file peer-key-file peer-trusted-ca-file
      pre-vote quota-backend-bytes snapshot-count strict-reconfig-check tls-max-version tls-min-version trusted-ca-file
      unsafe-no-fsync version wal-dir`),
  ],
  // etcd accepts these and ignores them.
  [
    4,
    Infinity,
    splitNames(`cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer
      max-retry-attempts peer-election-timeout peer-heartbeat-interval retry-interval snapshot test.coverprofile
      test.outputdir v vv`),
  ],
  [
    5,
    Infinity,
    splitNames(`backend-bbolt-freelist-type client-cert-file client-key-file enable-log-rotation log-rotation-config-json
      peer-client-cert-file peer-client-key-file raft-read-timeout raft-write-timeout self-signed-cert-validity
      socket-reuse-address socket-reuse-port v2-deprecation`),
  ],
  [
    6,
    Infinity,
    splitNames(`${renamedSince34} ${renamedSince35} ${renamedSince36} discovery-cacert discovery-cert
      discovery-dial-timeout discovery-endpoints discovery-insecure-skip-tls-verify discovery-insecure-transport
      discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password discovery-request-timeout
      discovery-token discovery-user feature-gates log-format max-learners`),
  ],
];

const lifetimes = new Map(
  flagGroups.flatMap(([first, last, names]) => names.map((name) => [name, { first, last }])),
);

export const etcdFlagNames: readonly string[] = [...lifetimes.keys()];

/** Flags that a patch release added: the first patch that has the flag, by minor version. */
const firstPatches = new Map<string, Readonly<Record<number, number>>>([
  ['auth-token-ttl', { 4: 10 }],
  ['unsafe-no-fsync', { 4: 10 }],
  ['experimental-watch-progress-notify-interval', { 4: 11 }],
  ['experimental-warning-apply-duration', { 4: 16 }],
  ['experimental-enable-lease-checkpoint-persist', { 4: 20, 5: 2 }],
  ['max-concurrent-streams', { 4: 20, 5: 5 }],
  ['listen-client-http-urls', { 4: 25, 5: 8 }],
  ['tls-max-version', { 4: 25, 5: 8 }],
  ['tls-min-version', { 4: 25, 5: 8 }],
  ['next-cluster-version-compatible', { 4: 31 }],
  ['experimental-compact-hash-check-enabled', { 5: 5 }],
  ['experimental-compact-hash-check-time', { 5: 5 }],
  ['experimental-distributed-tracing-sampling-rate', { 5: 11 }],
  ['experimental-snapshot-catchup-entries', { 5: 14 }],
  ['experimental-stop-grpc-service-on-defrag', { 5: 14 }],
  ['experimental-compaction-sleep-interval', { 5: 16 }],
]);

/** Successors whose name is not the old name without `experimental-`. */
const successors = new Map([
  ['ca-file', 'trusted-ca-file'],
  ['peer-ca-file', 'peer-trusted-ca-file'],
  ['debug', 'log-level=debug'],
  ['log-output', 'log-outputs'],
  ['log-package-levels', 'log-level'],
  ['experimental-initial-corrupt-check', 'feature-gates=InitialCorruptCheck=true'],
  ['experimental-compact-hash-check-enabled', 'feature-gates=CompactHashCheck=true'],
  ['experimental-enable-lease-checkpoint', 'feature-gates=LeaseCheckpoint=true'],
  ['experimental-enable-lease-checkpoint-persist', 'feature-gates=LeaseCheckpointPersist=true'],
  ['experimental-stop-grpc-service-on-defrag', 'feature-gates=StopGRPCServiceOnDefrag=true'],
  ['experimental-txn-mode-write-with-shared-buffer', 'feature-gates=TxnModeWriteWithSharedBuffer=true'],
]);

/**
 * Returns why this version of etcd refuses a flag on its command line. etcd ignores such a name as an `ETCD_*`
 * variable, and as a key of its configuration file.
 * @param name without dashes
 * @param version such as `3.5.21` or `v3.5.21-0`; `3.5` means its newest patch release
 * @returns undefined if etcd accepts the flag, and if the version is too old or too new to tell
 */
export function findFlagProblem(name: string, version: string): FlagProblem | undefined {
  const release = parseLooseVersion(version, Infinity);
  if (release?.major !== 3 || release.minor < oldestMinor) {
    return undefined;
  }
  const problem = judgeFlag(name, release);
  if (problem === undefined || (problem.kind === 'unknown' && release.minor > newestMinor)) {
    return undefined;
  }
  const replacement = findReplacement(name, release);
  return replacement === undefined ? problem : { ...problem, replacement };
}

function judgeFlag(name: string, { minor, patch }: Version): FlagProblem | undefined {
  const lifetime = lifetimes.get(name);
  if (lifetime === undefined) {
    return { kind: 'unknown' };
  }
  if (minor > lifetime.last) {
    return { kind: 'removed', since: `3.${lifetime.last + 1}` };
  }
  const neededMinor = Math.max(minor, lifetime.first);
  const neededPatch = firstPatches.get(name)?.[neededMinor] ?? 0;
  if (minor === neededMinor && patch >= neededPatch) {
    return undefined;
  }
  return {
    kind: 'not-yet',
    since: neededPatch === 0 ? `3.${neededMinor}` : `3.${neededMinor}.${neededPatch}`,
  };
}

function findReplacement(name: string, release: Version): string | undefined {
  const candidates = [successors.get(name), name.replace(/^experimental-/u, ''), `experimental-${name}`];
  const found = candidates.find(
    (flag) => flag !== undefined && !judgeFlag(flag.replace(/=.*/u, ''), release),
  );
  return found === undefined ? undefined : `--${found}`;
}
