import { setMaxListeners } from 'node:events';
import { type ChannelOptions, Client as GrpcClient, logVerbosity, setLogVerbosity } from '@grpc/grpc-js';
import {
  AlarmRequest_AlarmAction,
  ClusterService,
  KVService,
  LeaseService,
  MaintenanceService,
  type SnapshotResponse,
  type StatusResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { debugLog } from '../../base/debug/debug-log.js';
import type { ConnectOptions } from '../connect/options.js';
import type {
  CallOptions,
  ClusterApi,
  Endpoint,
  EtcdClient,
  LeaseApi,
  MaintenanceApi,
  MetricsCallOptions,
} from './api.js';
import { type Attempt, attemptExchange, attemptUnaryCall } from './attempt.js';
import { authApi } from './auth.js';
import { openBulkConnection } from './bulk-connection.js';
import { logCalls } from './call-log.js';
import { localReadPolicy, localWritePolicy, quorumReadPolicy, writePolicy } from './call-policy.js';
import { Caller, type CallerParts } from './caller.js';
import { etcdCapabilities } from './capabilities.js';
import { CapabilityProbe } from './capability-probe.js';
import { channelCredentials } from './channel-credentials.js';
import { checkOptions } from './check-options.js';
import { openChunks, streamChunks } from './chunk-stream.js';
import type { ClusterChoice } from './cluster-choice.js';
import { confirmRead } from './confirm-read.js';
import { connectError } from './connect-failure.js';
import { Continuity } from './continuity/continuity.js';
import { channelTarget, type EndpointAddress, parseEndpoint, socketAddress } from './endpoint-address.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError } from './errors.js';
import { Identities } from './identities.js';
import { kvApi } from './kv.js';
import { Link } from './link.js';
import { LoginGate } from './login-gate.js';
import { MemberProbes, type MemberProbesParts } from './member-probes.js';
import { readMetricsPage } from './metrics-page.js';
import { sendDowngrade } from './older-members.js';
import { Pool } from './pool.js';
import { type ProbeOptions, probe } from './probe.js';
import { ReadQueue } from './read-queue.js';
import { createSecureConnection, type SecureConnection } from './secure-connection.js';
import { RecentHandshakes, readServedCertificate } from './served-certificate.js';
import { WatchHub } from './watch-hub.js';

/**
 * Largest response. A larger response fails with `too-large`, so that it cannot fill the memory of the
 * operator's machine. The default of grpc-js is 4 MB.
 */
const responseBytesMax = 256 * 1024 * 1024;

/**
 * The HTTP/2 flow-control window. With Node's default of 64 kB, a large response stalls repeatedly and takes twice as
 * long.
 */
const flowWindowBytes = 4_000_000;

/**
 * Shortest time between pings. An etcd server closes a connection that pings more often than every 5 s (etcd:
 * --grpc-keepalive-min-time). Go's client has the same minimum.
 */
const keepaliveTimeMsMin = 10_000;

/** The longest possible timeout, because an idle connection should stay open. */
const idleTimeoutMs = 2 ** 31 - 1;

/**
 * Creates a client of one cluster. It connects at once, and reconnects until it is closed.
 * @throws EtcdError `invalid-argument` for a missing or malformed endpoint, `tls` for unusable certificates.
 */
export function createEtcdClient(options: ConnectOptions, environment: ClientEnvironment): EtcdClient {
  // The certificates are checked below, when their context is created.
  checkOptions({ ...options, tls: undefined });
  setLogVerbosity(logVerbosity.NONE);
  debugLog?.event('client', {
    endpoints: options.endpoints.join(),
    'other-members': options.otherMembers?.join(),
    tls: describeTls(options),
    login: options.user === undefined ? 'none' : 'password',
    'dial-timeout-ms': options.dialTimeoutMs,
    'command-timeout-ms': options.commandTimeoutMs,
  });
  const dialer = new Dialer(options, environment);
  const closing = new AbortController();
  const closed = closing.signal;
  // Every call listens to this signal, and Node prints a warning about more than ten listeners.
  setMaxListeners(0, closed);
  const { endpoints, otherMembers, user, dialTimeoutMs, commandTimeoutMs } = options;
  const probeParts: MemberProbesParts = {
    tokens: () => (user === undefined ? undefined : caller.tokens),
    environment,
    timeoutMs: dialTimeoutMs,
    closed,
  };
  const probes = new MemberProbes(probeParts);
  const capabilities = new CapabilityProbe(probeParts);
  const isPrivate = options.socketPath !== undefined;
  const probeCapabilities: CallerParts['probeCapabilities'] = (at) =>
    isPrivate || options.isVerbatim === true ? Promise.resolve(etcdCapabilities) : capabilities.read(at);
  const identities = new Identities((at) => probes.identify(at));
  const gate: LoginGate = new LoginGate({
    options,
    environment,
    isConnected: (endpoint) => pool.connectedSinceMs(endpoint) !== undefined,
    listMembers: async (endpoint, signal) => probes.listMembers(await pool.pick({ endpoint, signal })),
    readMetricsPage: (url, timeoutMs) => dialer.metricsPage(url, timeoutMs, { signal: closed }),
  });
  const pool = new Pool({
    endpoints,
    otherMembers,
    commandFlags: options.commandFlags,
    readKnownMembers: otherMembers && options.readKnownMembers,
    environment,
    identities,
    dialTimeoutMs,
    openLink: (endpoint, onChange) => dialer.createLink(endpoint, gate, onChange),
    listMembers: (at) => probes.listMembers(at),
  });
  const continuity: Continuity = new Continuity({
    pool,
    environment,
    closed,
    isOff: isPrivate || options.isVerbatim === true,
    range: (request, callOptions) => kv.range(request, callOptions),
    listQuietRanges: () => watches.listQuietRanges(),
    resetWatches: (found) => {
      watches.reset(found);
      replays.reset(found);
    },
  });
  const caller = new Caller({
    pool,
    gate,
    continuity,
    identities,
    probeCapabilities,
    user,
    certificate: options.tls?.certificate,
    commandTimeoutMs,
    environment,
    closed,
  });
  const reads = new ReadQueue(environment);
  const kv = kvApi(caller, reads, identities);
  const hubParts = {
    pool,
    caller,
    kv,
    reads,
    probeCapabilities,
    identities,
    isPrivate,
    environment,
    haveUser: user !== undefined,
    closed,
  };
  const watches = new WatchHub(hubParts);
  // Replays have a stream of their own: etcd sends no progress while any watch waits for a future revision.
  const replays = new WatchHub({ ...hubParts, isReplay: true });
  return {
    endpoints,
    isPrivate,
    readKnownMembers: options.readKnownMembers,
    localRoutes: options.localRoutes,
    commandTimeoutMs,
    get connection() {
      return pool.connection;
    },
    onConnection: (listener) => pool.onConnection(listener),
    onDiscontinuity: (listener) => continuity.listen(listener),
    checkHistory: (signal) => continuity.checkForListeners(signal),
    listSeenWrites: () => continuity.listSeenWrites(),
    readCapabilities: (callOptions = {}) =>
      caller.call(
        { ...localReadPolicy('member list'), needsNoRaft: true, mayWorkWithoutLogin: true },
        { anyCluster: true, ...callOptions },
        (attempt) => caller.readCapabilities(attempt),
      ),
    kv,
    lease: leaseApi(caller),
    cluster: clusterApi(caller, pool.cluster, reads),
    maintenance: maintenanceApi(caller, reads, (snapshotOptions) => streamSnapshot(caller, snapshotOptions)),
    auth: authApi(caller, ({ endpoint, signal }) =>
      dialer.metricsPage(endpoint, commandTimeoutMs, { signal }),
    ),
    watch: (watchOptions, listener) =>
      (watchOptions.isReplay === true ? replays : watches).watch(watchOptions, listener),
    servedCertificate: (endpoint, signal) => dialer.servedCertificate(endpoint, signal),
    openBulkConnection: async (endpoint, signal) => {
      const token = await caller.tokens.getToken(await pool.pick({ endpoint, signal }));
      return dialer.openBulkConnection(endpoint, token, signal);
    },
    metricsPage: async (url, { timeoutMs = commandTimeoutMs, onOwnRefusals, ...options } = {}) => {
      const before = caller.refusals;
      const page = await dialer.metricsPage(url, timeoutMs, options);
      onOwnRefusals?.(before, caller.refusals);
      return page;
    },
    confirmRead: (key, confirmOptions) =>
      confirmRead({ caller, pool, kv, environment, commandTimeoutMs }, key, confirmOptions),
    connectedSinceMs: (endpoint) => pool.connectedSinceMs(endpoint),
    areReadsCostly: () => reads.areReadsCostly,
    close: () => {
      closing.abort();
      watches.close();
      replays.close();
      pool.close();
    },
  };
}

function describeTls({ tls }: ConnectOptions): string | undefined {
  const used = { ca: tls?.ca, 'client-certificate': tls?.certificate, 'skip-verify': tls?.skipVerify };
  return (
    tls &&
    Object.entries(used)
      .flatMap(([name, value]) => (value ? name : []))
      .join()
  );
}

/** Connects to endpoints, always with the same certificates and timeouts. */
class Dialer {
  readonly #options: ConnectOptions;
  readonly #environment: ClientEnvironment;
  readonly #secure: SecureConnection;
  readonly #handshakes = new RecentHandshakes(() => this.#environment.nowMs());

  constructor(options: ConnectOptions, environment: ClientEnvironment) {
    this.#options = options;
    this.#environment = environment;
    this.#secure = createSecureConnection(options.tls, options.rereadTls);
  }

  /** @throws EtcdError `invalid-argument` */
  createLink(endpoint: Endpoint, gate: LoginGate, onChange: () => void): Link {
    let address = this.#addressOf(endpoint);
    const locate = async (): Promise<undefined> => {
      address = await this.#addRoute(address);
    };
    const createCredentials = () =>
      channelCredentials(address, this.#secure, (shown) => this.#handshakes.add(endpoint, shown));
    return new Link({
      address,
      gate,
      locate: this.#options.localRoutes && (() => locate().catch((error: EtcdError) => error)),
      dialTimeoutMs: this.#options.dialTimeoutMs,
      environment: this.#environment,
      open: () =>
        new GrpcClient(channelTarget(address), createCredentials(), {
          ...this.#channelOptions(),
          ...(address.socketPath !== undefined &&
            address.port > 0 && { 'grpc.default_authority': `${address.host}:${address.port}` }),
          ...(debugLog && { callInvocationTransformer: logCalls(debugLog, endpoint) }),
        }),
      diagnose: () => this.#diagnose(address),
      onChange: () => {
        gate.noteConnections();
        onChange();
      },
    });
  }

  async openBulkConnection(endpoint: Endpoint, token: string | undefined, signal: AbortSignal) {
    const address = await this.#addRoute(parseEndpoint(endpoint));
    return openBulkConnection({ address, secure: this.#secure, token }, signal);
  }

  async servedCertificate(endpoint: Endpoint, signal: AbortSignal | undefined) {
    const address = await this.#addRoute(this.#addressOf(endpoint));
    if (!address.secure) {
      return undefined;
    }
    const certificate =
      this.#handshakes.takeCertificate(endpoint) ??
      (await readServedCertificate(this.#probeOptions(address), signal));
    if (certificate !== undefined) {
      return certificate;
    }
    if (signal?.aborted === true) {
      throw new EtcdError('cancelled', 'The certificate check was cancelled.', 'aborted', endpoint);
    }
    throw (await this.#diagnose(address)) ?? connectError(address, { reason: 'closed' });
  }

  async metricsPage(url: string, timeoutMs: number, { signal, onDate }: MetricsCallOptions): Promise<string> {
    const address = await this.#addRoute(parseEndpoint(url));
    return readMetricsPage({ address, secure: this.#secure, timeoutMs, onDate }, signal);
  }

  /** @throws EtcdError `unreachable` for a local member that does not run, because another server may have its address */
  async #addRoute(address: EndpointAddress): Promise<EndpointAddress> {
    const via = address.socketPath === undefined ? await this.#options.localRoutes?.find(address) : undefined;
    if (via !== undefined && 'code' in via) {
      throw connectError(address, { reason: via.code === 'ECONNREFUSED' ? 'member-down' : 'no-route' });
    }
    return { ...address, via };
  }

  #addressOf(endpoint: Endpoint): EndpointAddress {
    const { socketPath } = this.#options;
    return socketPath === undefined ? parseEndpoint(endpoint) : socketAddress(endpoint, socketPath);
  }

  async #diagnose(address: EndpointAddress): Promise<EtcdError | undefined> {
    const failure = await probe(this.#probeOptions(address));
    // The next attempt uses renewed certificates. If they cannot be read, it uses the old certificates.
    const error = failure && connectError(address, failure);
    if (error?.kind === 'tls' && address.secure) {
      await this.#secure.renew().catch(() => undefined);
    }
    return error;
  }

  #probeOptions(address: EndpointAddress): ProbeOptions {
    return {
      address,
      secure: this.#secure,
      haveClientCertificate: this.#options.tls?.certificate !== undefined,
      boundMs: this.#options.dialTimeoutMs / 2,
      environment: this.#environment,
    };
  }

  #channelOptions(): ChannelOptions {
    return {
      'grpc.max_receive_message_length': this.#options.responseBytesMax ?? responseBytesMax,
      'grpc.max_send_message_length': this.#options.requestBytesMax ?? -1,
      'grpc-node.flow_control_window': flowWindowBytes,
      'grpc.keepalive_time_ms': Math.max(this.#options.keepaliveTimeMs, keepaliveTimeMsMin),
      'grpc.keepalive_timeout_ms': this.#options.keepaliveTimeoutMs,
      'grpc.client_idle_timeout_ms': idleTimeoutMs,
      'grpc.enable_http_proxy': 0,
      'grpc.enable_channelz': 0,
      'grpc.service_config_disable_resolution': 1,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.primary_user_agent': 'etcdscope',
    };
  }
}

/** @param choice - learns the members of the cluster in use */
function clusterApi(caller: Caller, choice: ClusterChoice, reads: ReadQueue): ClusterApi {
  return {
    memberList: async (request = {}, options = {}) => {
      const policy =
        request.linearizable === true ? quorumReadPolicy('member list') : localReadPolicy('member list');
      const response = await caller.call(
        { ...policy, needsNoRaft: true, mayWorkWithoutLogin: true },
        options,
        (attempt) => {
          const send = () => attemptUnaryCall(ClusterService.memberList, request, attempt);
          return options.endpoint === undefined ? reads.timeRoundTrip(send) : send();
        },
      );
      if (response.header !== undefined) {
        choice.learn(response.header.clusterId, response.members);
      }
      return response;
    },
    memberAdd: (request, options) =>
      caller.callUnary(ClusterService.memberAdd, request, writePolicy('member add'), options),
    memberRemove: (id, options) =>
      caller.callUnary(ClusterService.memberRemove, { id }, writePolicy('member remove'), options),
    memberUpdate: (request, options) =>
      caller.callUnary(ClusterService.memberUpdate, request, writePolicy('member update'), options),
    memberPromote: (id, options) =>
      caller.callUnary(ClusterService.memberPromote, { id }, writePolicy('member promote'), options),
  };
}

function leaseApi(caller: Caller): LeaseApi {
  return {
    grant: (request, options) =>
      caller.callUnary(LeaseService.leaseGrant, request, writePolicy('lease grant'), options),
    revoke: (id, options) =>
      caller.callUnary(LeaseService.leaseRevoke, { id }, writePolicy('lease revoke'), options),
    keepAliveOnce: (id, options = {}) =>
      caller.call(quorumReadPolicy('lease keep-alive'), options, (attempt) =>
        attemptExchange(LeaseService.leaseKeepAlive, { id }, attempt),
      ),
    timeToLive: (request, options) =>
      caller.callUnary(
        LeaseService.leaseTimeToLive,
        request,
        quorumReadPolicy('lease time-to-live'),
        options,
      ),
    list: (options) => caller.callUnary(LeaseService.leaseLeases, {}, localReadPolicy('lease list'), options),
  };
}

function streamSnapshot(
  caller: Caller,
  options: CallOptions = {},
): AsyncGenerator<SnapshotResponse, void, void> {
  const policy = { ...localReadPolicy('snapshot'), isAnonymous: true };
  return streamChunks(caller, policy, options, (attempt) =>
    openChunks(MaintenanceService.snapshot, {}, attempt, options),
  );
}

function maintenanceApi(
  caller: Caller,
  reads: ReadQueue,
  snapshot: (options?: CallOptions) => AsyncIterable<SnapshotResponse>,
): MaintenanceApi {
  return {
    alarm: (request, options) => {
      const action = request.action ?? AlarmRequest_AlarmAction.GET;
      const policy =
        action === AlarmRequest_AlarmAction.GET ? quorumReadPolicy('alarm list') : writePolicy('alarm');
      return caller.callUnary(MaintenanceService.alarm, request, policy, options);
    },
    status: (options = {}) =>
      caller.call(
        { ...localReadPolicy('status'), inEveryEtcd: true, needsNoRaft: true, mayWorkWithoutLogin: true },
        options,
        async (attempt) => {
          const status = await readStatus(caller, attempt);
          reads.noteDatabaseSize(status.dbSize);
          return status;
        },
      ),
    defragment: (options) =>
      caller.callUnary(MaintenanceService.defragment, {}, localWritePolicy('defragment'), options),
    hash: (options) => caller.callUnary(MaintenanceService.hash, {}, localReadPolicy('hash'), options),
    hashKv: (revision, options) =>
      caller.callUnary(MaintenanceService.hashKV, { revision }, localReadPolicy('hashkv'), options),
    moveLeader: (targetID, options) =>
      caller.callUnary(MaintenanceService.moveLeader, { targetID }, writePolicy('move-leader'), options),
    downgrade: (request, options) =>
      caller.call(writePolicy('downgrade'), options ?? {}, (attempt) => sendDowngrade(request, attempt)),
    snapshot,
  };
}

/** A store without Raft sends an empty header, so its revision takes a read. */
async function readStatus(caller: Caller, attempt: Attempt): Promise<StatusResponse> {
  const status = await attemptUnaryCall(MaintenanceService.status, {}, attempt);
  if (status.header?.revision !== 0 || (await caller.readCapabilities(attempt)).hasRaft) {
    return status;
  }
  const { header } = await attemptUnaryCall(KVService.range, { key: toBytes('health') }, attempt);
  return { ...status, header };
}
