/**
 * Types of flag values. A `boolean` flag needs no value. `milliseconds` are plain numbers, as in etcd. A
 * `list` has commas on the command line, and may be a YAML sequence in a file.
 */
export type FlagKind = 'text' | 'boolean' | 'integer' | 'milliseconds' | 'duration' | 'urls' | 'list';

export type FlagGroup = 'Member' | 'Clustering' | 'Peers' | 'Security' | 'Auth' | 'Logging' | 'Other';

export interface Flag {
  readonly kind: FlagKind;
  /** The default, as written on the command line. Empty if there is none. */
  readonly initial: string;
  readonly group: FlagGroup;
  readonly help: string;
  /** All allowed values. Contains an empty text if the value may be empty. */
  readonly choices?: readonly string[];
}

/**
 * etcd's flags that have an effect here, with etcd's defaults. Each can also be set by a variable,
 * `ETCD_NAME_OF_FLAG`.
 */
export const flags = {
  name: {
    kind: 'text',
    initial: 'default',
    group: 'Member',
    help: 'Human-readable name for this member.',
  },
  'data-dir': {
    kind: 'text',
    initial: '',
    group: 'Member',
    help: 'Path to the data directory. Default: NAME.etcd.',
  },
  'wal-dir': {
    kind: 'text',
    initial: '',
    group: 'Member',
    help: 'Path to a separate directory for the write-ahead log. Default: in the data directory.',
  },
  'snapshot-count': {
    kind: 'integer',
    initial: '10000',
    group: 'Member',
    help: 'Number of committed entries after which the log is compacted.',
  },
  'heartbeat-interval': {
    kind: 'milliseconds',
    initial: '100',
    group: 'Member',
    help: 'Time (in milliseconds) of a heartbeat interval.',
  },
  'election-timeout': {
    kind: 'milliseconds',
    initial: '1000',
    group: 'Member',
    help: 'Time (in milliseconds) for an election to time out. The shortest lease depends on it.',
  },
  'listen-peer-urls': {
    kind: 'urls',
    initial: 'http://localhost:2380',
    group: 'Member',
    help: 'URLs to listen on for peer traffic. A single member opens them only with --experimental-cluster.',
  },
  'listen-client-urls': {
    kind: 'urls',
    initial: 'http://localhost:2379',
    group: 'Member',
    help: 'URLs to listen on for client traffic.',
  },
  'listen-client-http-urls': {
    kind: 'urls',
    initial: '',
    group: 'Member',
    help: 'URLs to listen on for HTTP only. If set, --listen-client-urls serve gRPC only.',
  },
  'quota-backend-bytes': {
    kind: 'integer',
    initial: '0',
    group: 'Member',
    help: 'Backend quota: the database size at which writes are refused (0: 2 GB, negative: no limit).',
  },
  'backend-batch-interval': {
    kind: 'duration',
    initial: '100ms',
    group: 'Member',
    help: 'Maximum interval between backend commits. Until then, writes are safe in the write-ahead log.',
  },
  'max-txn-ops': {
    kind: 'integer',
    initial: '128',
    group: 'Member',
    help: 'Maximum number of operations in a transaction.',
  },
  'max-request-bytes': {
    kind: 'integer',
    initial: '1572864',
    group: 'Member',
    help: 'Maximum request size in bytes.',
  },
  'snapshot-catchup-entries': {
    kind: 'integer',
    initial: '5000',
    group: 'Member',
    help: 'Number of log entries before a snapshot that stay in memory.',
  },
  'watch-progress-notify-interval': {
    kind: 'duration',
    initial: '10m',
    group: 'Member',
    help: 'Interval of progress notifications for idle watches that request them.',
  },
  'feature-gates': {
    kind: 'text',
    initial: '',
    group: 'Member',
    help: 'name=true|false pairs. StopGRPCServiceOnDefrag and TxnModeWriteWithSharedBuffer have no effect.',
  },
  'bootstrap-defrag-threshold-megabytes': {
    kind: 'integer',
    initial: '0',
    group: 'Member',
    help: 'Defragment at the start if that frees at least this many megabytes (0: never).',
  },
  'initial-advertise-peer-urls': {
    kind: 'urls',
    initial: 'http://localhost:2380',
    group: 'Clustering',
    help: 'Peer URLs of this member. The ids of the member and the cluster are computed from them.',
  },
  'initial-cluster': {
    kind: 'text',
    initial: '',
    group: 'Clustering',
    help: 'name=peer-url of each initial member.',
  },
  'initial-cluster-state': {
    kind: 'text',
    initial: 'new',
    group: 'Clustering',
    help: "'new', or 'existing' to join a running cluster.",
    choices: ['new', 'existing'],
  },
  'initial-cluster-token': {
    kind: 'text',
    initial: 'etcd-cluster',
    group: 'Clustering',
    help: 'Token that gives clusters with the same URLs different ids.',
  },
  'discovery-srv': {
    kind: 'text',
    initial: '',
    group: 'Clustering',
    help: 'DNS domain whose SRV records name the initial members, in place of --initial-cluster.',
  },
  'discovery-srv-name': {
    kind: 'text',
    initial: '',
    group: 'Clustering',
    help: 'Suffix of the service in those records: _etcd-server-SUFFIX._tcp.',
  },
  'take-over': {
    kind: 'boolean',
    initial: 'false',
    group: 'Clustering',
    help: 'Take over the data directory of an etcd that is stopped permanently. Needed once, and not for a restored snapshot.',
  },
  'force-new-cluster': {
    kind: 'boolean',
    initial: 'false',
    group: 'Clustering',
    help: 'Remove all other members from the cluster. Stop them permanently first. Needed once.',
  },
  'advertise-client-urls': {
    kind: 'urls',
    initial: 'http://localhost:2379',
    group: 'Clustering',
    help: 'Client URLs of this member that the member list shows.',
  },
  'pre-vote': {
    kind: 'boolean',
    initial: 'true',
    group: 'Clustering',
    help: 'Run the pre-vote phase of Raft, so that a rejoining member does not disrupt the leader.',
  },
  'auto-compaction-mode': {
    kind: 'text',
    initial: 'periodic',
    group: 'Clustering',
    help: "Unit of the retention: 'periodic' for time, 'revision' for a number of revisions.",
    choices: ['periodic', 'revision'],
  },
  'auto-compaction-retention': {
    kind: 'text',
    initial: '0',
    group: 'Clustering',
    help: 'History to keep: 5m or 1h (hours without a unit), or a number of revisions (0: everything).',
  },
  'experimental-cluster': {
    kind: 'boolean',
    initial: 'false',
    group: 'Peers',
    help: 'Open the peer port although --initial-cluster names no other member, so that others can join.',
  },
  'strict-reconfig-check': {
    kind: 'boolean',
    initial: 'true',
    group: 'Peers',
    help: 'Reject membership changes that would cause a loss of quorum.',
  },
  'max-learners': {
    kind: 'integer',
    initial: '1',
    group: 'Peers',
    help: 'Maximum number of learners. It must be the same on all members.',
  },
  'corrupt-check-time': {
    kind: 'duration',
    initial: '0s',
    group: 'Peers',
    help: 'Interval of corruption checks, which compare the hashes of all members (0s: never). A mismatch stops all writes.',
  },
  'compact-hash-check-time': {
    kind: 'duration',
    initial: '1m',
    group: 'Peers',
    help: 'Interval of compaction hash checks, with the feature gate CompactHashCheck.',
  },
  'peer-cert-file': {
    kind: 'text',
    initial: '',
    group: 'Peers',
    help: 'Path to the certificate for peers, for both directions.',
  },
  'peer-key-file': {
    kind: 'text',
    initial: '',
    group: 'Peers',
    help: 'Path to the private key of the certificate for peers.',
  },
  'peer-client-cert-file': {
    kind: 'text',
    initial: '',
    group: 'Peers',
    help: 'Path to another certificate for connections to peers.',
  },
  'peer-client-key-file': {
    kind: 'text',
    initial: '',
    group: 'Peers',
    help: 'Path to the private key of --peer-client-cert-file.',
  },
  'peer-trusted-ca-file': {
    kind: 'text',
    initial: '',
    group: 'Peers',
    help: 'Path to the CA of the peers. If set, peers must present a certificate.',
  },
  'peer-client-cert-auth': {
    kind: 'boolean',
    initial: 'false',
    group: 'Peers',
    help: 'Require peers to present a certificate.',
  },
  'peer-crl-file': {
    kind: 'text',
    initial: '',
    group: 'Peers',
    help: 'Path to a list of revoked peer certificates (CRL).',
  },
  'peer-cert-allowed-cn': {
    kind: 'list',
    initial: '',
    group: 'Peers',
    help: 'Accept only peers whose certificate has one of these common names.',
  },
  'peer-cert-allowed-hostname': {
    kind: 'list',
    initial: '',
    group: 'Peers',
    help: 'Accept only peers whose certificate names one of these hosts.',
  },
  'peer-skip-client-san-verification': {
    kind: 'boolean',
    initial: 'false',
    group: 'Peers',
    help: 'Accept peers whose certificate does not have their source address as a SAN.',
  },
  'peer-auto-tls': {
    kind: 'boolean',
    initial: 'false',
    group: 'Peers',
    help: 'Create a self-signed certificate for peers. Traffic is encrypted, but peers are not authenticated.',
  },
  cors: {
    kind: 'list',
    initial: '*',
    group: 'Security',
    help: 'Origins that CORS allows, as URLs with a port (empty or *: any).',
  },
  'host-whitelist': {
    kind: 'list',
    initial: '*',
    group: 'Security',
    help: 'Host names that clients may use for HTTP without TLS (empty or *: any).',
  },
  'cert-file': {
    kind: 'text',
    initial: '',
    group: 'Security',
    help: 'Path to the server certificate for clients.',
  },
  'key-file': {
    kind: 'text',
    initial: '',
    group: 'Security',
    help: 'Path to the private key of the server certificate.',
  },
  'trusted-ca-file': {
    kind: 'text',
    initial: '',
    group: 'Security',
    help: 'Path to the CA of client certificates. If set, clients must present a certificate.',
  },
  'client-cert-auth': {
    kind: 'boolean',
    initial: 'false',
    group: 'Security',
    help: 'Require clients to present a certificate.',
  },
  'client-crl-file': {
    kind: 'text',
    initial: '',
    group: 'Security',
    help: 'Path to a list of revoked client certificates (CRL).',
  },
  'client-cert-allowed-hostname': {
    kind: 'list',
    initial: '',
    group: 'Security',
    help: 'Accept only clients whose certificate names one of these hosts.',
  },
  'auto-tls': {
    kind: 'boolean',
    initial: 'false',
    group: 'Security',
    help: 'Create a self-signed server certificate in the data directory.',
  },
  'self-signed-cert-validity': {
    kind: 'integer',
    initial: '1',
    group: 'Security',
    help: 'Number of years for which the certificate of --auto-tls is valid.',
  },
  'cipher-suites': {
    kind: 'list',
    initial: '',
    group: 'Security',
    help: "Cipher suites for TLS 1.2, with Go's names (empty: the defaults of Node.js).",
  },
  'tls-min-version': {
    kind: 'text',
    initial: 'TLS1.2',
    group: 'Security',
    help: 'Minimum TLS version: TLS1.2 or TLS1.3.',
    choices: ['TLS1.2', 'TLS1.3', ''],
  },
  'tls-max-version': {
    kind: 'text',
    initial: '',
    group: 'Security',
    help: 'Maximum TLS version: TLS1.2 or TLS1.3 (empty: the highest available).',
    choices: ['TLS1.2', 'TLS1.3', ''],
  },
  'auth-token': {
    kind: 'text',
    initial: 'simple',
    group: 'Auth',
    help: "Type of login tokens: 'simple', or 'jwt' with ,sign-method=,priv-key=,pub-key=,ttl=.",
  },
  'auth-token-ttl': {
    kind: 'integer',
    initial: '300',
    group: 'Auth',
    help: 'Time (in seconds) after which an unused simple token expires.',
  },
  'bcrypt-cost': {
    kind: 'integer',
    initial: '10',
    group: 'Auth',
    help: 'bcrypt cost of hashing a password, from 4 to 31. Each step doubles the time.',
  },
  'log-level': {
    kind: 'text',
    initial: 'info',
    group: 'Logging',
    help: 'Minimum log level: debug, info, warn, error, panic or fatal.',
    choices: ['debug', 'info', 'warn', 'error', 'panic', 'fatal'],
  },
  'log-format': {
    kind: 'text',
    initial: 'json',
    group: 'Logging',
    help: "Format of log lines: 'json', or 'console' for text with tabs between the fields.",
    choices: ['json', 'console'],
  },
  'log-outputs': {
    kind: 'list',
    initial: 'default',
    group: 'Logging',
    help: 'Destinations of log lines, separated by commas: default, stderr, stdout, or paths of files.',
  },
  logger: {
    kind: 'text',
    initial: 'zap',
    group: 'Logging',
    help: "Only 'zap' is supported.",
    choices: ['zap'],
  },
  'warning-unary-request-duration': {
    kind: 'duration',
    initial: '300ms',
    group: 'Logging',
    help: 'Duration after which a request is logged as slow, at most one a second.',
  },
  'listen-metrics-urls': {
    kind: 'urls',
    initial: '',
    group: 'Other',
    help: 'Additional URLs that serve /metrics, /health, /livez and /readyz.',
  },
  metrics: {
    kind: 'text',
    initial: 'basic',
    group: 'Other',
    help: "'extensive' adds the durations of gRPC calls to /metrics.",
    choices: ['basic', 'extensive'],
  },
  'enable-grpc-gateway': {
    kind: 'boolean',
    initial: 'true',
    group: 'Other',
    help: 'Serve the JSON gateway (POST /v3/...) on the client URLs.',
  },
  'config-file': {
    kind: 'text',
    initial: '',
    group: 'Other',
    help: 'Path to a YAML file. If set, all other flags and variables are ignored.',
  },
  version: {
    kind: 'boolean',
    initial: 'false',
    group: 'Other',
    help: 'Print the version and exit.',
  },
  help: {
    kind: 'boolean',
    initial: 'false',
    group: 'Other',
    help: 'Print this page and exit.',
  },
} as const satisfies Readonly<Record<string, Flag>>;

export type FlagName = keyof typeof flags;

/** Flags that have `choices`. */
export type ChoiceFlagName = {
  [Name in FlagName]: (typeof flags)[Name] extends { readonly choices: readonly string[] } ? Name : never;
}[FlagName];

export function isFlagName(name: string): name is FlagName {
  return Object.hasOwn(flags, name);
}
