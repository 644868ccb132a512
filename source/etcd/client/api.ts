import type * as authpb from '../../../proto/generated/authpb.js';
import type * as etcd from '../../../proto/generated/etcdserverpb.js';
import type * as mvccpb from '../../../proto/generated/mvccpb.js';
import type { ConnectOptions } from '../connect/options.js';
import type { ForeignCluster } from '../identity/foreign-cluster.js';
import type { Capabilities } from './capabilities.js';
import type { Discontinuity } from './continuity/discontinuity.js';
import type { SeenWrite } from './continuity/seen-history.js';
import type { EtcdError, Limits } from './errors.js';

/** A client URL, such as `https://10.0.0.1:2379`. */
export type Endpoint = string;

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds; the client's command timeout when left out. */
  readonly timeoutMs?: number;
  /** Sends the call only to this member. Without it, the call goes to a healthy member and fails over. */
  readonly endpoint?: Endpoint;
  /** Allows the call even while the endpoints belong to two clusters. Triage needs that to report them. */
  readonly anyCluster?: boolean;
  /** Does not ask what the user may do instead when the call is refused. Set this for calls that repeat often. */
  readonly unexplained?: boolean;
  /**
   * Set for a range that only tests whether its revision can be read. The WAL reader then does not try to
   * close its gaps.
   */
  readonly isProbe?: boolean;
  /** Lets a range or a transaction fail at a compacted revision, also if the client can read the WAL. */
  readonly skipsWal?: boolean;
  /** Lets a serializable range come from the cache of a gRPC proxy. Otherwise it is linearizable there. */
  readonly allowsCache?: boolean;
  /** Runs before a change is sent, if the client's last discontinuity is `unknown`. Its EtcdError fails the call. */
  readonly checkUnknownHistory?: (found: Discontinuity) => Promise<void>;
}

export interface ConfirmOptions {
  /** True to wait for a quorum as every other call does, and to fail without one. */
  readonly isRequired: boolean;
  readonly signal: AbortSignal;
}

export type Confirmation =
  | {
      readonly kind: 'confirmed';
      /** Undefined on a store without Raft, and if the user may not read the key. */
      readonly revision: number | undefined;
      /** True if the member that was in use has confirmed the read, and no other member. */
      readonly isSameMember?: boolean;
    }
  | { readonly kind: 'unconfirmed'; readonly endpoint: Endpoint; readonly error: EtcdError };

export type ConnectionState = { readonly foreign?: ForeignCluster } & (
  | { readonly kind: 'connecting' }
  | { readonly kind: 'ready'; readonly endpoint: Endpoint }
  /** No endpoint responds; the client keeps retrying. `sinceMs` is wall time. */
  | { readonly kind: 'down'; readonly error: EtcdError; readonly sinceMs: number }
);

declare const admitted: unique symbol;

/** A watch of the past loads etcd, so a plain number cannot start one. `admitWatch` and `planReplay` return this type. */
export type StartRevision = number & { readonly [admitted]: true };

export interface WatchOptions {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** 0 or absent: start with the next change. */
  readonly startRevision?: StartRevision;
  /** etcd makes one read for each previous value. `unless-costly` goes without them while `areReadsCostly` is true. */
  readonly prevKv?: boolean | 'unless-costly';
  readonly filters?: readonly etcd.WatchCreateRequest_FilterType[];
  /** True for a watch that reads the past, and is cancelled at the present. It gets `progress` as soon as it is there. */
  readonly isReplay?: boolean;
  /** Awaited before each page of the changes from the write-ahead log, and briefly between the parts of a backlog. */
  readonly pace?: () => Promise<void>;
  /** Gets local work that delays the next message: reading the write-ahead log, or decrypting. */
  readonly onDelay?: (work: Promise<unknown>) => void;
  /** Asks for `writtenAfterMs` of the changes that come from the write-ahead log. */
  readonly withTimes?: boolean;
  /**
   * Gets events, progress and compaction as the server sent them, before their messages. The client then requests
   * progress only through `requestProgress`.
   */
  readonly onResponse?: (response: etcd.WatchResponse) => void;
  readonly signal?: AbortSignal | undefined;
}

/** The messages of a watch, in order. After an interruption the client resumes at the next revision by itself. */
export type WatchMessage =
  /**
   * The server has created the watch. All changes after `revision` will follow. After an interruption without a `reset`,
   * the history is proven to continue, but a `hole` may still follow.
   */
  | { readonly kind: 'created'; readonly revision: number; readonly endpoint: Endpoint }
  /** All changes of one or more whole revisions. `revision` is the last of them; `receivedMs` is wall time. */
  | {
      readonly kind: 'events';
      readonly revision: number;
      readonly events: readonly mvccpb.Event[];
      readonly receivedMs: number;
      /** The last time that the WAL shows before these changes. */
      readonly writtenAfterMs?: number | undefined;
    }
  /** All changes up to `revision` were delivered. */
  | { readonly kind: 'progress'; readonly revision: number }
  /** The stream broke, or delivers nothing although its keys change. The client retries and resumes at `nextRevision`. */
  | { readonly kind: 'interrupted'; readonly error: EtcdError; readonly nextRevision: number }
  /**
   * Changes from `fromRevision` to `toRevision` are gone: they were compacted before they could be read. `reason` is a
   * sentence that says why the write-ahead log does not have them, if it was asked.
   */
  | {
      readonly kind: 'hole';
      readonly fromRevision: number;
      readonly toRevision: number;
      readonly reason?: string;
    }
  /**
   * Earlier reads and events may be wrong: read the keys again. `created` follows. After a break, the watch continues
   * at the present, so revisions can repeat; otherwise it continues where it was. A replay gets `refused` for a break.
   */
  | { readonly kind: 'reset'; readonly discontinuity: Discontinuity }
  /**
   * The server refuses this watch. When rights or a login are missing, the client asks again now and then,
   * and `created` follows once it succeeds. After any other reason, such as an impossible range, no message
   * follows.
   */
  | { readonly kind: 'refused'; readonly error: EtcdError };

export interface WatchSubscription {
  /** Ends the watch; no message comes afterwards. */
  cancel(): void;
  /** Asks for the progress of all watches on the stream. Does nothing while there is none. */
  requestProgress?(): void;
}

export interface KvApi {
  range(request: Partial<etcd.RangeRequest>, options?: CallOptions): Promise<etcd.RangeResponse>;
  /**
   * Reads a range in chunks, as fast as the caller takes them. Do not set a `limit`, because the server would
   * count the keys after it, too; stop reading instead. Only the last chunk has the revision. Rejects as
   * `unimplemented` before etcd 3.7, without a request once the member was asked on this connection.
   */
  rangeStream(request: Partial<etcd.RangeRequest>, options?: CallOptions): AsyncIterable<etcd.RangeResponse>;
  put(request: Partial<etcd.PutRequest>, options?: CallOptions): Promise<etcd.PutResponse>;
  deleteRange(
    request: Partial<etcd.DeleteRangeRequest>,
    options?: CallOptions,
  ): Promise<etcd.DeleteRangeResponse>;
  txn(request: Partial<etcd.TxnRequest>, options?: CallOptions): Promise<etcd.TxnResponse>;
  compact(request: Partial<etcd.CompactionRequest>, options?: CallOptions): Promise<etcd.CompactionResponse>;
}

export interface LeaseApi {
  grant(request: Partial<etcd.LeaseGrantRequest>, options?: CallOptions): Promise<etcd.LeaseGrantResponse>;
  revoke(id: bigint, options?: CallOptions): Promise<etcd.LeaseRevokeResponse>;
  keepAliveOnce(id: bigint, options?: CallOptions): Promise<etcd.LeaseKeepAliveResponse>;
  timeToLive(
    request: Partial<etcd.LeaseTimeToLiveRequest>,
    options?: CallOptions,
  ): Promise<etcd.LeaseTimeToLiveResponse>;
  list(options?: CallOptions): Promise<etcd.LeaseLeasesResponse>;
}

export interface ClusterApi {
  memberList(
    request?: Partial<etcd.MemberListRequest>,
    options?: CallOptions,
  ): Promise<etcd.MemberListResponse>;
  memberAdd(request: Partial<etcd.MemberAddRequest>, options?: CallOptions): Promise<etcd.MemberAddResponse>;
  memberRemove(id: bigint, options?: CallOptions): Promise<etcd.MemberRemoveResponse>;
  memberUpdate(
    request: Partial<etcd.MemberUpdateRequest>,
    options?: CallOptions,
  ): Promise<etcd.MemberUpdateResponse>;
  memberPromote(id: bigint, options?: CallOptions): Promise<etcd.MemberPromoteResponse>;
}

/** Calls about one member name it in `options.endpoint`. */
export interface MaintenanceApi {
  alarm(request: Partial<etcd.AlarmRequest>, options?: CallOptions): Promise<etcd.AlarmResponse>;
  status(options?: CallOptions): Promise<etcd.StatusResponse>;
  defragment(options?: CallOptions): Promise<etcd.DefragmentResponse>;
  hash(options?: CallOptions): Promise<etcd.HashResponse>;
  hashKv(revision: number, options?: CallOptions): Promise<etcd.HashKVResponse>;
  moveLeader(targetId: bigint, options?: CallOptions): Promise<etcd.MoveLeaderResponse>;
  downgrade(request: Partial<etcd.DowngradeRequest>, options?: CallOptions): Promise<etcd.DowngradeResponse>;
  /** The chunks of a backend file, its SHA-256 last; ends with an error when the stream breaks. */
  snapshot(options?: CallOptions): AsyncIterable<etcd.SnapshotResponse>;
}

/** The user that a client acts as while authentication is on. */
export interface Login {
  readonly name: string;
  /** etcd accepts the common name of a certificate only with `--client-cert-auth`. */
  readonly by: 'password' | 'certificate';
}

export interface AuthApi {
  /** Sends no request. Undefined for a client that has neither a user nor a certificate with a name. */
  findLogin(): Promise<Login | undefined>;
  /**
   * Reads what the roles of this client's user allow. undefined when nothing limits the user, or the server
   * does not say. Each request is an entry in the Raft log, so call this before a change, not to browse.
   */
  limits(): Promise<Limits | undefined>;
  /** True if etcd says that authentication is off. Unlike `status`, this works with 3.4, and logs no entry then. */
  isOff(options?: CallOptions): Promise<boolean>;
  status(options?: CallOptions): Promise<etcd.AuthStatusResponse>;
  enable(options?: CallOptions): Promise<etcd.AuthEnableResponse>;
  disable(options?: CallOptions): Promise<etcd.AuthDisableResponse>;
  userAdd(
    request: Partial<etcd.AuthUserAddRequest>,
    options?: CallOptions,
  ): Promise<etcd.AuthUserAddResponse>;
  userGet(name: string, options?: CallOptions): Promise<etcd.AuthUserGetResponse>;
  userList(options?: CallOptions): Promise<etcd.AuthUserListResponse>;
  userDelete(name: string, options?: CallOptions): Promise<etcd.AuthUserDeleteResponse>;
  userChangePassword(
    request: Partial<etcd.AuthUserChangePasswordRequest>,
    options?: CallOptions,
  ): Promise<etcd.AuthUserChangePasswordResponse>;
  userGrantRole(user: string, role: string, options?: CallOptions): Promise<etcd.AuthUserGrantRoleResponse>;
  userRevokeRole(user: string, role: string, options?: CallOptions): Promise<etcd.AuthUserRevokeRoleResponse>;
  roleAdd(name: string, options?: CallOptions): Promise<etcd.AuthRoleAddResponse>;
  roleGet(name: string, options?: CallOptions): Promise<etcd.AuthRoleGetResponse>;
  roleList(options?: CallOptions): Promise<etcd.AuthRoleListResponse>;
  roleDelete(name: string, options?: CallOptions): Promise<etcd.AuthRoleDeleteResponse>;
  roleGrantPermission(
    role: string,
    permission: authpb.Permission,
    options?: CallOptions,
  ): Promise<etcd.AuthRoleGrantPermissionResponse>;
  roleRevokePermission(
    request: Partial<etcd.AuthRoleRevokePermissionRequest>,
    options?: CallOptions,
  ): Promise<etcd.AuthRoleRevokePermissionResponse>;
}

/** The certificate that a member shows in a TLS handshake. Dates are wall time in milliseconds. */
export interface ServedCertificate {
  readonly subject: string;
  readonly issuer: string;
  /** The authority key identifier in hex, which tells two CAs with the same name apart. Old certificates lack it. */
  readonly issuerKey?: string | undefined;
  readonly validFromMs: number;
  readonly validToMs: number;
}

export interface BulkCallOptions {
  /** Gets the response in pieces, with gRPC's length prefixes. A piece is valid only during the callback. */
  readonly onData?: (piece: Buffer) => void;
  /** Keeps the request stream open, as a watch does. */
  readonly staysOpen?: boolean;
}

/** Sends calls with very little CPU time, and does not decode their responses. */
export interface BulkConnection {
  /**
   * Sends a call of one message, which is copied. It must be smaller than 32 KiB, half of the initial flow-control
   * window, because it is sent only as a whole. `end` is called once: with false when the server refuses the call
   * or the connection breaks. The regular client finds out why.
   */
  call(path: string, message: Uint8Array, end: (isOk: boolean) => void, options?: BulkCallOptions): void;
  /** Ends all calls. */
  close(): void;
}

/** A client of one etcd cluster. Every promise rejects with an EtcdError. `close` ends all calls and watches. */
export interface EtcdClient {
  readonly endpoints: readonly Endpoint[];
  /** True for a server that has no other clients, such as the server of a file. */
  readonly isPrivate?: boolean;
  /** Has no result unless the endpoints belong to this host's member. */
  readonly readKnownMembers?: ConnectOptions['readKnownMembers'];
  readonly localRoutes?: ConnectOptions['localRoutes'];
  /** The timeout of calls that set none. */
  readonly commandTimeoutMs: number;
  readonly connection: ConnectionState;
  onConnection(listener: (state: ConnectionState) => void): () => void;
  /**
   * Calls `listener` if the history is not proven to continue after a reconnection, just before the watches get `reset`.
   * While there is a listener, changes wait for that check, and fail if it finds a break.
   */
  onDiscontinuity(listener: (found: Discontinuity) => void): () => void;
  /**
   * Resolves when those listeners know whether the present connection continues the history.
   * @throws EtcdError if that cannot be decided now
   */
  checkHistory(signal: AbortSignal): Promise<void>;
  /** The last writes that this client has seen, also after `close`. A later client can recognize the history by them. */
  listSeenWrites(): readonly SeenWrite[];
  /** Sends a request only the first time on each connection. */
  readCapabilities(options?: CallOptions): Promise<Capabilities>;
  readonly kv: KvApi;
  readonly lease: LeaseApi;
  readonly cluster: ClusterApi;
  readonly maintenance: MaintenanceApi;
  readonly auth: AuthApi;
  /** Starts a watch. Messages come one after the other, the first after this call has returned. */
  watch(options: WatchOptions, listener: (message: WatchMessage) => void): WatchSubscription;
  /** undefined on a connection without TLS. */
  servedCertificate(endpoint: Endpoint, signal?: AbortSignal): Promise<ServedCertificate | undefined>;
  /**
   * Opens a connection of its own to one member, for very many small calls. Rejects with the error of the socket,
   * or with an EtcdError when the login fails.
   */
  openBulkConnection(endpoint: Endpoint, signal: AbortSignal): Promise<BulkConnection>;
  /**
   * Reads the text of `/metrics` at the URL of a member, or at one of its `--listen-metrics-urls`. No other call
   * is needed before, and none waits for it.
   */
  metricsPage(url: string, options?: MetricsCallOptions): Promise<string>;
  /** Counts this key linearizably, so that later serializable reads have all writes that came before. */
  confirmRead(key: Uint8Array, options: ConfirmOptions): Promise<Confirmation>;
  /** Wall time since when the connection to this endpoint has lasted. undefined without one. */
  connectedSinceMs(endpoint: Endpoint): number | undefined;
  /** True while etcd 3.4 is slow even to read one key, as it is after a mass deletion. */
  areReadsCostly(): boolean;
  close(): void;
}

export interface MetricsCallOptions extends Pick<CallOptions, 'signal' | 'timeoutMs'> {
  /** Gets the header `Date` of the response: the member's clock, rounded down to a second, or NaN. */
  readonly onDate?: ((dateMs: number) => void) | undefined;
  /** Gets this client's own refusals before the request and after the response. The page counts a number in between. */
  readonly onOwnRefusals?: ((before: OwnRefusals, after: OwnRefusals) => void) | undefined;
}

/** The requests of one client that were refused, by the member's id and by gRPC code, such as `OutOfRange`. */
export type OwnRefusals = ReadonlyMap<bigint, Readonly<Record<string, number>>>;
