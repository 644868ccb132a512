import { isIP } from 'node:net';
import { parseGoDuration } from '../shared/duration.js';
import { largestBcryptCost, smallestBcryptCost } from '../storage/auth/password-hash.js';
import { ConfigError } from './errors.js';
import { type FeatureGates, parseFeatureGates } from './feature-gates.js';
import { flags } from './flags.js';
import { hasPeers } from './has-peers.js';
import type { Settings } from './setting.js';
import {
  type CertificateFiles,
  parsePeerTlsSettings,
  parseTlsSettings,
  type TlsSettings,
} from './tls-settings.js';
import { type ListenUrl, requireAddresses } from './urls.js';
import { Values } from './values.js';

export interface NodeConfig {
  readonly name: string;
  readonly dataDirectory: string;
  /** Undefined if the WAL is in the data directory. */
  readonly walDirectory: string | undefined;
  readonly listenClientUrls: readonly ListenUrl[];
  /** If there are any, the client URLs serve gRPC only. */
  readonly listenClientHttpUrls: readonly ListenUrl[];
  readonly listenMetricsUrls: readonly ListenUrl[];
  readonly advertiseClientUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  readonly clusterToken: string;
  readonly founding: Founding;
  /** Permissions to use the data of an etcd. */
  readonly consent: ConsentConfig;
  readonly snapshotCount: number;
  readonly catchUpEntries: number;
  readonly commitIntervalMs: number;
  /** Defragment at the start if that frees this many bytes. 0 for never. */
  readonly bootstrapDefragBytes: number;
  /** 0 for etcd's default, negative for no limit. */
  readonly quotaBytes: number;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOperations: number;
  readonly watchProgressMs: number;
  readonly grpcGateway: boolean;
  /** Adds a histogram for each gRPC method to `/metrics`. */
  /** Requests that take longer are logged. */
  readonly slowRequestMs: number;
  readonly extensiveMetrics: boolean;
  readonly preVote: boolean;
  readonly autoCompaction: AutoCompaction | undefined;
  readonly gates: FeatureGates;
  readonly tls: TlsSettings | undefined;
  /** Undefined for a member that runs alone. */
  readonly peers: PeerConfig | undefined;
  readonly access: AccessConfig;
  readonly auth: AuthConfig;
  readonly log: LogConfig;
}

/** The flags that only count for a member with an open peer port. */
export interface PeerConfig {
  readonly listenUrls: readonly ListenUrl[];
  readonly tls: TlsSettings | undefined;
  /** Another certificate for connections to peers. */
  readonly clientCertificate: CertificateFiles | undefined;
  /** Refuses peers whose certificate does not have their source address as a SAN. */
  readonly checksAddress: boolean;
  /**
   * Addresses of this member, the first of which its connections to peers come from. Undefined lets the system
   * choose.
   */
  readonly localAddresses: readonly string[] | undefined;
  readonly isStrict: boolean;
  readonly maxLearners: number;
  /** Comparisons of the members' data. 0 means never. */
  readonly comparison: {
    readonly atStart: boolean;
    readonly everyMs: number;
    readonly compactionsEveryMs: number;
  };
}

/** The settings for a new cluster. A data directory that has run before does not need them. */
export interface Founding {
  readonly state: 'new' | 'existing';
  /** `--initial-cluster` as written. Empty for this member alone, and with `discovery`. */
  readonly cluster: string;
  /** `--discovery-srv` and `--discovery-srv-name`: the members are found by DNS. */
  readonly discovery: { readonly domain: string; readonly serviceName: string } | undefined;
}

export interface ConsentConfig {
  /** `--take-over` */
  readonly takesOver: boolean;
  /** `--force-new-cluster` */
  readonly forcesNewCluster: boolean;
}

export interface LogConfig {
  readonly level: NodeLogLevel;
  readonly format: 'json' | 'console';
  /** `default`, `stderr`, `stdout` or paths. At least one. */
  readonly outputs: readonly string[];
}

/** Which HTTP requests are allowed. An undefined set allows all. */
export interface AccessConfig {
  /** `--cors` */
  readonly origins: ReadonlySet<string> | undefined;
  /** `--host-whitelist` */
  readonly hosts: ReadonlySet<string> | undefined;
}

export interface AuthConfig {
  /** `--auth-token` as written. Its key files are not read yet. */
  readonly token: string;
  readonly simpleTokenTtlMs: number;
  readonly bcryptCost: number;
  /**
   * `--client-cert-auth`: a call without a token belongs to the user that the certificate's common name
   * names.
   */
  readonly trustCommonName: boolean;
}

export const nodeLogLevels = flags['log-level'].choices;
export type NodeLogLevel = (typeof nodeLogLevels)[number];

/** etcd's limits: a follower must miss several heartbeats before it starts an election. */
const heartbeatsPerElection = 5;
const longestElectionMs = 50_000;
const shortestProgressMs = 100;
const usualTokenTtlSeconds = 300;
/** etcd's defaults, which also replace a value of 0. */
const usualCatchUpEntries = 5_000;
const usualCommitIntervalMs = 100;

/** @throws ConfigError */
export function buildNodeConfig(settings: Settings): NodeConfig {
  const values = new Values(settings);
  const name = values.text('name');
  values.choice('logger');
  const listenClientUrls = listenUrls(values, 'listen-client-urls');
  if (listenClientUrls.length === 0) {
    throw new ConfigError('--listen-client-urls must name at least one URL');
  }
  const listensElsewhere = values.isGiven('listen-client-urls') && !values.isGiven('advertise-client-urls');
  // etcd only requires this on the command line. In a configuration file, the default stays, whatever the
  // member listens on.
  if (listensElsewhere && settings.origin === 'command-line') {
    throw new ConfigError('--advertise-client-urls is required when --listen-client-urls is set');
  }
  const listenPeerUrls = listenUrls(values, 'listen-peer-urls');
  const listenClientHttpUrls = listenUrls(values, 'listen-client-http-urls');
  const listenMetricsUrls = listenUrls(values, 'listen-metrics-urls');
  const gates = parseFeatureGates(settings);
  return {
    name,
    dataDirectory: values.text('data-dir') || `${name}.etcd`,
    walDirectory: values.text('wal-dir') || undefined,
    listenClientUrls,
    listenClientHttpUrls,
    listenMetricsUrls,
    advertiseClientUrls: values.urls('advertise-client-urls').map(({ url }) => url),
    advertisePeerUrls: values.urls('initial-advertise-peer-urls').map(({ url }) => url),
    clusterToken: values.text('initial-cluster-token'),
    founding: foundingConfig(values),
    consent: {
      takesOver: values.boolean('take-over'),
      forcesNewCluster: values.boolean('force-new-cluster'),
    },
    snapshotCount: values.integer('snapshot-count', 1),
    catchUpEntries: values.integer('snapshot-catchup-entries', 0) || usualCatchUpEntries,
    commitIntervalMs: values.durationMs('backend-batch-interval') || usualCommitIntervalMs,
    bootstrapDefragBytes: values.integer('bootstrap-defrag-threshold-megabytes', 0) * (1 << 20),
    quotaBytes: values.integer('quota-backend-bytes', Number.NEGATIVE_INFINITY),
    ...timing(values),
    maxRequestBytes: values.integer('max-request-bytes', 1),
    maxTxnOperations: values.integer('max-txn-ops', 1),
    watchProgressMs: Math.max(values.durationMs('watch-progress-notify-interval'), shortestProgressMs),
    grpcGateway: values.boolean('enable-grpc-gateway'),
    slowRequestMs: values.durationMs('warning-unary-request-duration'),
    extensiveMetrics: values.choice('metrics') === 'extensive',
    preVote: values.boolean('pre-vote'),
    autoCompaction: parseAutoCompaction(values),
    gates,
    tls: parseTlsSettings(values, [...listenClientUrls, ...listenClientHttpUrls, ...listenMetricsUrls]),
    peers: hasPeers(settings.given) ? peerConfig(values, gates, listenPeerUrls) : undefined,
    access: accessConfig(values),
    auth: authConfig(values),
    log: logConfig(values),
  };
}

function foundingConfig(values: Values): Founding {
  const [domain, serviceName] = [values.text('discovery-srv'), values.text('discovery-srv-name')];
  const cluster = values.text('initial-cluster');
  if (domain !== '' && cluster !== '') {
    throw new ConfigError(
      'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster" or "discovery-srv"',
    );
  }
  if (serviceName !== '' && domain === '') {
    throw new ConfigError('--discovery-srv-name needs --discovery-srv');
  }
  return {
    state: values.choice('initial-cluster-state'),
    cluster,
    discovery: domain === '' ? undefined : { domain, serviceName },
  };
}

function peerConfig(values: Values, gates: FeatureGates, urls: readonly ListenUrl[]): PeerConfig {
  const certFile = values.text('peer-client-cert-file');
  const keyFile = values.text('peer-client-key-file');
  if ((certFile === '') !== (keyFile === '')) {
    throw new ConfigError('--peer-client-cert-file and --peer-client-key-file must be given together');
  }
  if (urls.length === 0) {
    throw new ConfigError('--listen-peer-urls must name at least one URL');
  }
  return {
    listenUrls: urls,
    tls: parsePeerTlsSettings(values, urls),
    clientCertificate: certFile === '' ? undefined : { kind: 'files', certFile, keyFile },
    checksAddress: !values.boolean('peer-skip-client-san-verification'),
    localAddresses: gates.SetMemberLocalAddr ? listLocalAddresses(values) : undefined,
    isStrict: values.boolean('strict-reconfig-check'),
    maxLearners: values.integer('max-learners', 1),
    comparison: comparisonConfig(values, gates),
  };
}

/** As in etcd, the local addresses come from the advertised peer URLs. Loopback addresses do not reach other hosts. */
function listLocalAddresses(values: Values): readonly string[] {
  const hosts = values.urls('initial-advertise-peer-urls').map(({ host }) => host);
  return hosts.filter((host) => isIP(host) !== 0 && !/^(?:127\.|0\.0\.0\.0$|::1?$)/u.test(host));
}

function comparisonConfig(values: Values, gates: FeatureGates): PeerConfig['comparison'] {
  const compactionsEveryMs = values.durationMs('compact-hash-check-time');
  if (compactionsEveryMs <= 0) {
    throw new ConfigError('--compact-hash-check-time must be longer than 0s');
  }
  return {
    atStart: gates.InitialCorruptCheck,
    everyMs: values.durationMs('corrupt-check-time'),
    compactionsEveryMs: gates.CompactHashCheck ? compactionsEveryMs : 0,
  };
}

function listenUrls(
  values: Values,
  name: 'listen-client-urls' | 'listen-client-http-urls' | 'listen-peer-urls' | 'listen-metrics-urls',
): readonly ListenUrl[] {
  const urls = values.urls(name);
  requireAddresses(`--${name}`, urls);
  return urls;
}

function timing(values: Values): { heartbeatMs: number; electionMs: number } {
  const heartbeatMs = values.integer('heartbeat-interval', 1);
  const electionMs = values.integer('election-timeout', 1);
  if (electionMs < heartbeatMs * heartbeatsPerElection) {
    throw new ConfigError(
      `--election-timeout[${electionMs}ms] should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`,
    );
  }
  if (electionMs > longestElectionMs) {
    throw new ConfigError(
      `--election-timeout[${electionMs}ms] is too long, and should be set less than ${longestElectionMs}ms`,
    );
  }
  return { heartbeatMs, electionMs };
}

/** A lifetime of 0 for simple tokens means etcd's default. */
function authConfig(values: Values): AuthConfig {
  const ttlSeconds = values.integer('auth-token-ttl', 0) || usualTokenTtlSeconds;
  const bcryptCost = values.integer('bcrypt-cost', smallestBcryptCost);
  if (bcryptCost > largestBcryptCost) {
    throw new ConfigError(`--bcrypt-cost must be at most ${largestBcryptCost}, not ${bcryptCost}`);
  }
  return {
    token: values.text('auth-token'),
    simpleTokenTtlMs: ttlSeconds * 1_000,
    bcryptCost,
    trustCommonName: values.boolean('client-cert-auth'),
  };
}

/**
 * `*` in `--cors` allows all origins only if it is the whole list. In `--host-whitelist` it may be one of
 * several entries.
 */
function accessConfig(values: Values): AccessConfig {
  const origins = values.text('cors') === '*' ? [] : values.urls('cors').map(({ url }) => url);
  const hosts = values.list('host-whitelist');
  return {
    origins: origins.length === 0 ? undefined : new Set(origins),
    hosts: hosts.length === 0 || hosts.includes('*') ? undefined : new Set(hosts),
  };
}

function logConfig(values: Values): LogConfig {
  const outputs = values.list('log-outputs');
  if (outputs.length === 0) {
    throw new ConfigError('--log-outputs must name at least one output');
  }
  if (outputs.length > 1 && outputs.includes('default')) {
    throw new ConfigError(
      '--log-outputs: "default" must be the only output: write "stderr" to combine it with others',
    );
  }
  return {
    level: values.choice('log-level'),
    format: values.choice('log-format'),
    outputs,
  };
}

/** The history that automatic compaction keeps. */
export type AutoCompaction =
  | { readonly mode: 'periodic'; readonly periodMs: number }
  | { readonly mode: 'revision'; readonly revisions: number };

const hourMs = 3_600_000;

/**
 * Reads the mode and the retention as etcd does. A plain number means hours or revisions. In revision mode,
 * etcd reads a duration as a number of nanoseconds. That is never intended, so it is refused here.
 * @returns undefined if automatic compaction is off
 * @throws ConfigError
 */
function parseAutoCompaction(values: Values): AutoCompaction | undefined {
  const mode = values.choice('auto-compaction-mode');
  const { source, text } = values.setting('auto-compaction-retention');
  const plain = /^\+?\d+$/.test(text) ? Number(text) : undefined;
  if (mode === 'revision') {
    if (plain === undefined || !Number.isSafeInteger(plain)) {
      throw new ConfigError(`${source} must be a number of revisions such as 1000, not "${text}"`);
    }
    return plain === 0 ? undefined : { mode, revisions: plain };
  }
  const periodMs = plain === undefined ? parseGoDuration(text) : plain * hourMs;
  if (periodMs === undefined || periodMs < 0 || !Number.isFinite(periodMs)) {
    throw new ConfigError(
      `${source} must be a duration such as 5m or 1h, or a number of hours, not "${text}"`,
    );
  }
  return periodMs === 0 ? undefined : { mode, periodMs };
}
