import { setMaxListeners } from 'node:events';
import { type ChannelOptions, Client as GrpcClient, logVerbosity, setLogVerbosity } from '@grpc/grpc-js';
import { debugLog } from '../../base/debug/debug-log.js';
import type { ConnectOptions } from '../connect/options.js';
import type { Endpoint, EtcdClient } from './api.js';
import { authApi } from './auth.js';
import { openBulkConnection } from './bulk-connection.js';
import { logCalls } from './call-log.js';
import { localReadPolicy } from './call-policy.js';
import { Caller, type CallerParts } from './caller.js';
import { etcdCapabilities } from './capabilities.js';
import { CapabilityProbe } from './capability-probe.js';
import { channelCredentials } from './channel-credentials.js';
import { checkOptions } from './check-options.js';
import { clusterApi } from './cluster.js';
import { connectError } from './connect-failure.js';
import { channelTarget, type EndpointAddress, parseEndpoint, socketAddress } from './endpoint-address.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError } from './errors.js';
import { Identities } from './identities.js';
import { kvApi } from './kv.js';
import { leaseApi } from './lease.js';
import { Link } from './link.js';
import { maintenanceApi } from './maintenance.js';
import { MemberProbes, type MemberProbesParts } from './member-probes.js';
import { readMetricsPage } from './metrics-page.js';
import { Pool } from './pool.js';
import { type ProbeOptions, probe } from './probe.js';
import { createSecureConnection, type SecureConnection } from './secure-connection.js';
import { readServedCertificate } from './served-certificate.js';
import { streamSnapshot } from './snapshot.js';
import { WatchHub } from './watch-hub.js';

/**
 * Largest response. A larger one fails with `too-large`, so that it cannot fill the memory of the operator's
 * machine. The default of grpc-js is 4 MB.
 */
const responseBytesMax = 256 * 1024 * 1024;

/**
 * Bytes that a server may send before the client has read those before them. With Node's 64 kB a large response waits again
 * and again, and takes twice the time.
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
  checkOptions(options);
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
  const pool = new Pool({
    endpoints,
    otherMembers,
    readKnownMembers: otherMembers && options.readKnownMembers,
    environment,
    identities,
    dialTimeoutMs,
    openLink: (endpoint, onChange) => dialer.createLink(endpoint, onChange),
    listMembers: (at) => probes.listMembers(at),
  });
  const caller = new Caller({
    pool,
    identities,
    probeCapabilities,
    user,
    certificate: options.tls?.certificate,
    commandTimeoutMs,
    environment,
    closed,
  });
  const kv = kvApi(caller);
  const hubParts = {
    pool,
    caller,
    kv,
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
    commandTimeoutMs,
    get connection() {
      return pool.connection;
    },
    onConnection: (listener) => pool.onConnection(listener),
    readCapabilities: (callOptions = {}) =>
      caller.call(
        { ...localReadPolicy('member list'), needsNoRaft: true },
        { anyCluster: true, ...callOptions },
        (attempt) => caller.readCapabilities(attempt),
      ),
    kv,
    lease: leaseApi(caller),
    cluster: clusterApi(caller, pool.cluster),
    maintenance: maintenanceApi(caller, (snapshotOptions) => streamSnapshot(caller, snapshotOptions)),
    auth: authApi(caller),
    watch: (watchOptions, listener) =>
      (watchOptions.isReplay === true ? replays : watches).watch(watchOptions, listener),
    servedCertificate: (endpoint, signal) => dialer.servedCertificate(endpoint, signal),
    openBulkConnection: async (endpoint, signal) => {
      const token = await caller.tokens.getToken(await pool.pick({ endpoint, signal }));
      return dialer.openBulkConnection(endpoint, token, signal);
    },
    metricsPage: (url, { timeoutMs = commandTimeoutMs, signal } = {}) =>
      dialer.metricsPage(url, timeoutMs, signal),
    findCutOffEndpoint: () => pool.findCutOffEndpoint(),
    connectedSinceMs: (endpoint) => pool.connectedSinceMs(endpoint),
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

  constructor(options: ConnectOptions, environment: ClientEnvironment) {
    this.#options = options;
    this.#environment = environment;
    this.#secure = createSecureConnection(options.tls, options.rereadTls);
  }

  /** @throws EtcdError `invalid-argument` */
  createLink(endpoint: Endpoint, onChange: () => void): Link {
    const address = this.#addressOf(endpoint);
    return new Link({
      address,
      dialTimeoutMs: this.#options.dialTimeoutMs,
      environment: this.#environment,
      open: () =>
        new GrpcClient(channelTarget(address), channelCredentials(address, this.#secure), {
          ...this.#channelOptions(),
          ...(address.socketPath !== undefined &&
            address.port > 0 && { 'grpc.default_authority': `${address.host}:${address.port}` }),
          ...(debugLog && { callInvocationTransformer: logCalls(debugLog, endpoint) }),
        }),
      diagnose: () => this.#diagnose(address),
      onChange,
    });
  }

  openBulkConnection(endpoint: Endpoint, token: string | undefined, signal: AbortSignal) {
    return openBulkConnection({ address: parseEndpoint(endpoint), secure: this.#secure, token }, signal);
  }

  async servedCertificate(endpoint: Endpoint, signal: AbortSignal | undefined) {
    const address = this.#addressOf(endpoint);
    if (!address.secure) {
      return undefined;
    }
    const certificate = await readServedCertificate(this.#probeOptions(address), signal);
    if (certificate !== undefined) {
      return certificate;
    }
    if (signal?.aborted === true) {
      throw new EtcdError('cancelled', 'The certificate check was cancelled.', 'aborted', endpoint);
    }
    throw (await this.#diagnose(address)) ?? connectError(address, { reason: 'closed' });
  }

  async metricsPage(url: string, timeoutMs: number, signal: AbortSignal | undefined): Promise<string> {
    return readMetricsPage({ address: parseEndpoint(url), secure: this.#secure, timeoutMs }, signal);
  }

  #addressOf(endpoint: Endpoint): EndpointAddress {
    const { socketPath } = this.#options;
    return socketPath === undefined ? parseEndpoint(endpoint) : socketAddress(endpoint, socketPath);
  }

  async #diagnose(address: EndpointAddress): Promise<EtcdError | undefined> {
    const failure = await probe(this.#probeOptions(address));
    // The next attempt uses renewed certificates. If they cannot be read, it uses the old ones.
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
