// The inspector's interface to other clusters: list them, connect, and switch the session.

import type { EtcdClient } from '../../../etcd/client/api.js';
import type { UserCredentials } from '../../../etcd/connect/options.js';
import type { OpenHistory } from '../../../keyspace/history/log/open-history.js';
import type { OpenKeyring } from '../../../kubernetes/encryption/keyring.js';
import type { OwnMembers } from '../../../local/cluster/own-members.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import type { ReadHost } from '../../../triage/probe.js';
import type { FollowedFile } from '../../effects/followed-file.js';
import type { ClusterChoices } from '../state.js';

/** A connection to a cluster that has responded. */
export interface OpenedCluster {
  readonly client: EtcdClient;
  /** The login of the connection, which a repair needs for its own connections. */
  readonly user?: UserCredentials | undefined;
  /** The id that it was opened with. */
  readonly choiceId?: string;
  /** Set if it has appeared at these endpoints, in place of the cluster of an earlier session. */
  readonly appearedAt?: readonly string[] | undefined;
  readonly contextName: string;
  readonly source: string;
  /** Flags that the suggested commands need to reach this cluster. */
  readonly commandFlags: CommandFlags;
  /** Sentences about choices that were made for the user. */
  readonly notes: readonly string[];
  /** Reads the etcd files of this host. */
  readonly readHost?: ReadHost | undefined;
  /** The `--etcd-prefix` of this host's API server, if it has one. */
  readonly registryRoot?: string | undefined;
  /** The value of `--backups`. It belongs to the cluster of the start. */
  readonly backups?: string | undefined;
  /** Opens the keys of values that Kubernetes has encrypted. */
  readonly openKeyring?: OpenKeyring | undefined;
  /** Opens the history in a member's WAL. */
  readonly openHistory?: OpenHistory | undefined;
  /** Set if this program has started the members. */
  readonly ownMembers?: OwnMembers | undefined;
  /** Set if this is a file, and no running cluster. */
  readonly file?: FollowedFile | undefined;
}

export interface Clusters {
  list(): Promise<ClusterChoices>;
  /**
   * Connects, and waits for a first response. Rejects with a sentence, or if `signal` is aborted. Nothing stays
   * open in either case.
   * @param login replaces the user of the cluster's settings
   * @param appearedAt chooses the cluster at these endpoints, whatever responds at the other endpoints of the settings
   */
  open(
    id: string,
    askPassword: (user: string) => Promise<string>,
    signal: AbortSignal,
    login?: UserCredentials,
    appearedAt?: readonly string[],
  ): Promise<OpenedCluster>;
}

/** Access to other clusters, provided by the program that runs the session. */
export interface Switching {
  readonly clusters: Clusters;
  /** Ends this session, and starts one on the opened cluster. */
  switchTo(opened: OpenedCluster): void;
}
