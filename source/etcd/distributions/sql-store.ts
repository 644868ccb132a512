/** A kine that a distribution runs on this host in place of etcd, as the host's files describe it. */
export interface HostSqlStore {
  readonly distribution: 'k3s' | 'k0s';
  /** The unit that runs it, without `.service`. */
  readonly unit: string;
  /** The URL of its socket, as this process reaches it. */
  readonly endpoint: string;
  /** The absolute path of the SQLite file on the host, not below `ETCDSCOPE_ROOT`. Undefined for other databases. */
  readonly databaseFile: string | undefined;
}
