import type { UserCredentials } from '../../etcd/connect/options.js';
import type { ForeignCluster } from '../../etcd/identity/foreign-cluster.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent, SessionFacts } from '../state/session.js';
import type { Step } from '../state/step.js';

/** The id of the cluster that the program started with. */
export const startedId = 'started';
/** Begins the id of a cluster that the operator names by its endpoints. */
export const urlIdPrefix = 'url:';

/** A cluster that the user can switch to. */
export interface ClusterChoice {
  /** Identifies the cluster for `Clusters.open`. */
  readonly id: string;
  /** The name in the status line and in confirmations. */
  readonly name: string;
  /** The source of the connection settings: `saved`, `kubeadm`, `as started`. */
  readonly source: string;
  /** The endpoint, or the way in which it was found. */
  readonly detail: string;
  /** True for a login to the cluster that is shown. */
  readonly isCurrent?: boolean;
  /** Set for a cluster that has appeared at these endpoints of the settings that `id` names. */
  readonly appearedAt?: readonly string[] | undefined;
}

export interface ClusterChoices {
  readonly choices: readonly ClusterChoice[];
  /** Sentences about contexts and files that could not be used. */
  readonly problems: readonly string[];
}

export type ContextsDialog =
  | { readonly kind: 'listing'; readonly wanted: string }
  | ({ readonly kind: 'choosing'; readonly cursor: number } & ClusterChoices)
  | { readonly kind: 'connecting'; readonly choice: ClusterChoice; readonly user?: string }
  | { readonly kind: 'user'; readonly choice: ClusterChoice; readonly typed: string }
  /** The operator types `name` to allow changes. */
  | {
      readonly kind: 'permission';
      readonly name: string;
      readonly typed: string;
      readonly isMistyped: boolean;
      readonly request: Extract<Intent, { type: 'write-wanted' }>;
    }
  | {
      readonly kind: 'password';
      readonly choice: ClusterChoice;
      readonly user: string;
      /** `awaited`: a connection attempt waits for the password. `refused`: the last login was wrong. */
      readonly cause: 'awaited' | 'new-user' | 'refused';
      /** Shown as bullets. */
      readonly typed: string;
    }
  | { readonly kind: 'failed'; readonly choice: ClusterChoice; readonly reason: string };

export interface ContextsState {
  readonly dialog: ContextsDialog | undefined;
  readonly facts: SessionFacts | undefined;
  /** The name that confirmations ask for. */
  readonly confirmation: string;
  /** Another name that they accept. */
  readonly alias?: string | undefined;
  /** The last response to the probes' read. */
  readonly access: 'unknown' | 'granted' | 'refused';
  /** Another cluster that responds at the session's endpoints. */
  readonly foreign?: ForeignCluster | undefined;
  /** Set while that cluster has taken the place of the session's cluster. */
  readonly replacedBy?: ForeignCluster | undefined;
  /** The id of the foreign cluster that was there before the last repair, and so is not its result. */
  readonly foreignIdBeforeRepair?: bigint | undefined;
  /** The seconds for which a foreign cluster still counts as the result of the last repair. */
  readonly followsRepairSeconds?: number;
  /** Names of the known clusters, for completion. */
  readonly names: readonly string[];
}

export type ContextsEvent =
  | SessionEvent
  | Extract<Intent, { type: 'write-wanted' | 'cluster-judged' | 'repair-proposed' | 'repair-closed' }>
  /** Connects to the other cluster that responds at the session's endpoints. */
  | { readonly type: 'foreign-cluster-wanted' }
  | { readonly type: 'login-wanted' }
  /** The connection attempt has no valid login. */
  | { readonly type: 'login-refused' }
  | { readonly type: 'other-user-wanted' }
  /** Connects to the cluster with this name or URL. With an empty name, shows the list. */
  | { readonly type: 'clusters-wanted'; readonly name: string }
  /** Reads the names for completion. */
  | { readonly type: 'names-wanted' }
  | { readonly type: 'names-listed'; readonly names: readonly string[] }
  | { readonly type: 'clusters-listed'; readonly listed: ClusterChoices }
  | { readonly type: 'cursor-moved'; readonly by: number }
  | { readonly type: 'cluster-chosen' }
  | { readonly type: 'password-wanted'; readonly user: string }
  | { readonly type: 'text-typed'; readonly text: string }
  | { readonly type: 'text-entered' }
  | { readonly type: 'connecting-failed'; readonly reason: string }
  | { readonly type: 'dialog-left' };

export type ContextsEffect =
  | { readonly type: 'list-clusters' }
  | { readonly type: 'list-names' }
  /** Connects to a cluster. Success ends the session, and with it this state. */
  | { readonly type: 'connect'; readonly choice: ClusterChoice; readonly login?: UserCredentials | 'current' }
  | { readonly type: 'allow-changes' | 'revoke-changes' }
  | { readonly type: 'give-password'; readonly password: string }
  | { readonly type: 'stop-connecting' };

export const initialContexts: ContextsState = {
  dialog: undefined,
  facts: undefined,
  confirmation: '',
  access: 'unknown',
  names: [],
};

export type ContextsStep = Step<ContextsState, ContextsEffect>;
