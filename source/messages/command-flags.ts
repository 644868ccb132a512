import type { Sudo } from '../base/sudo/add-sudo.js';
import type { ReachedUrl } from '../host/network/local-routes.js';

/**
 * The flags with which a command reaches the cluster of this session. A program cannot know whether its variables are
 * exported, so the command must work in a shell with them, and in a shell without them.
 */
export interface CommandFlags {
  /** Flags for etcdscope. Empty when it finds the cluster by itself. */
  readonly etcdscope: readonly string[];
  /** The same flags without `--endpoints`, for a command that has endpoints of its own. */
  readonly withoutEndpoints: readonly string[];
  /** Further flags that name the cluster, if it comes from this host's files. */
  readonly implied?: readonly string[];
  /** Set if a command without flags would open another cluster of this host, so that every command must name this cluster. */
  readonly isAmongSeveral?: true;
  /** Set if this host's files have led to the cluster, although the host may be a clone. A change then needs `implied`. */
  readonly mayBeClone?: true;
  /** Set if the endpoints are `endpointPlaceholder`. The commands that take `--data-dir` get these values instead. */
  readonly withoutAddress?: { readonly dataDirectory: string | undefined; readonly flags: readonly string[] };
  /** The flags among `etcdscope` that stand for the current context, because `context use` can change that context. */
  readonly currentContext?: readonly string[];
  /** The flags that replace `--context` for another user, who does not have the saved context. */
  readonly contextValues?: readonly string[];
  /** The flags that say who the user is, without a password. Commands for other hosts get only these. */
  readonly login?: readonly string[];
  /** `--encryption-provider-config` or `--token-file`, for the commands that decrypt. */
  readonly keyring?: readonly string[];
  /** Replaces the URLs that local members advertise, in a command for one member. */
  readonly reachedUrls?: ReadonlyMap<string, ReachedUrl>;
  /** Flags for etcdctl by name. They are complete, because etcdctl finds no cluster by itself. */
  readonly etcdctl: Readonly<Record<string, string>>;
  /** The names of the ETCDCTL_* variables that are set. etcdctl refuses a flag that repeats one, even if it is empty. */
  readonly variables: readonly string[];
  /** Set if ETCDCTL_USER holds the login with its password, so that commands leave the user to that variable. */
  readonly isLoginInVariable?: boolean;
  /** Shell words such as `ETCDSCOPE_ROOT=/host`, for variables without a flag that led to the cluster. */
  readonly assignments?: readonly string[];
  /** The variables that belong to another cluster, and may hold its password. */
  readonly unset?: readonly string[];
  /** Set if that shell belongs to a user who called through sudo. */
  readonly sudo?: Sudo | undefined;
  /** Set if the caller is not root: the shell words that start this program as root, which `repair` needs. */
  readonly programAsRoot?: string;
  /** Set if the caller is neither root nor the user of this host's etcd. Only the commands that work on a host then get sudo. */
  readonly hostSudo?: Sudo | undefined;
}

/** A command with this endpoint fails, whereas a command without endpoints would go to the default address. */
export const endpointPlaceholder = 'URL';

export const noCommandFlags: CommandFlags = {
  etcdscope: [],
  withoutEndpoints: [],
  etcdctl: {},
  variables: [],
};

/** For a command that is typed later, such as an undo: by then, the same shell may lead to another cluster. */
export const pinCluster = ({ implied = [], ...flags }: CommandFlags): CommandFlags => ({
  ...flags,
  etcdscope: [...implied, ...flags.etcdscope],
  // Endpoints take the place of the files that these variables led to.
  ...(implied.some((word) => word.startsWith('--endpoints=')) && { assignments: [] }),
});
