import type { RunRepair } from '../../actions/repair/screen.js';
import type { Fetching } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { UserCredentials } from '../../etcd/connect/options.js';
import type { OpenHistory } from '../../keyspace/history/log/open-history.js';
import type { OpenKeyring } from '../../kubernetes/encryption/keyring.js';
import type { OwnMembers } from '../../local/cluster/own-members.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { ReadHost } from '../../triage/probe.js';
import type { Switching } from '../contexts/effects/clusters.js';

/** The connection to a cluster, and what this host has of that cluster. */
export interface ClusterAccess {
  /** Flags that suggested commands need to reach this cluster; none when left out. */
  readonly commandFlags?: CommandFlags | undefined;
  readonly client: EtcdClient;
  /** The login of the connection, which a repair needs for its own connections. */
  readonly user?: UserCredentials | undefined;
  /** Reads the etcd files of this host. */
  readonly readHost?: ReadHost | undefined;
  /** The `--etcd-prefix` of this host's API server, such as `/k8s/`, if it has one. */
  readonly registryRoot?: string | undefined;
  /** The value of `--backups`. It belongs to the cluster of the start. */
  readonly backups?: string | undefined;
  /** Opens the keys of values that Kubernetes has encrypted. */
  readonly openKeyring?: OpenKeyring | undefined;
  /** Opens the history in a member's WAL. */
  readonly openHistory?: OpenHistory | undefined;
  /** Control over the members; undefined unless this program has started them. */
  readonly ownMembers?: OwnMembers | undefined;
}

/** The outside world for effects: client, terminal, environment, clock. */
export interface Services extends ClusterAccess, Fetching {
  readonly runRepair?: RunRepair | undefined;
  /** Aborted when the session ends. After that, no effect may dispatch events. */
  readonly signal: AbortSignal;
  /** Access to other clusters; undefined if there are none. */
  readonly switching?: Switching | undefined;
  /** The runner accepts a plan that changes the cluster only if this is true. */
  readonly isWritable?: boolean;
  /** Sets `isWritable` until `revokeChanges`, unless changes are forbidden. */
  allowChanges?(): void;
  revokeChanges?(): void;
  /** True if a file is shown instead of a running cluster. */
  readonly isFile?: boolean;
  /**
   * Returns the time of the newest data, if a file is shown and the time is known. The time is known after
   * the first response.
   */
  dataTimeMs?(): number | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /**
   * Gives the terminal to another program while `use` runs. Rejects if the terminal is not available.
   * Undefined without a terminal.
   */
  readonly lendTerminal?: <T>(use: () => Promise<T>) => Promise<T>;
  /** Wall time in milliseconds. */
  nowMs(): number;
  /** Calls back once after `delayMs`, unless the returned function is called or the session ends. */
  after(delayMs: number, callback: () => void): () => void;
}
