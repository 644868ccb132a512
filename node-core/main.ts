/** The entry of `etcdscope node`: reads the settings, starts the member, and opens its client ports. */

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { jsonGateway } from './api/gateway/gateway.js';
import { controlAccess } from './api/http/access.js';
import { clientRoutes, metricsRoutes, replyNotFound } from './api/http/routes.js';
import { rpcError, toStatus } from './api/rpc/errors.js';
import { clientServices } from './api/rpc/services.js';
import { callMetrics } from './api/rpc/transport/call-metrics.js';
import { countCalls } from './api/rpc/transport/call-statistics.js';
import { type Listener, openListener } from './api/rpc/transport/listener.js';
import { logSlowCalls } from './api/rpc/transport/slow-calls.js';
import { loadTokenScheme } from './config/auth-token.js';
import { ConfigError } from './config/errors.js';
import { helpText } from './config/help.js';
import { loadSettings } from './config/load-settings.js';
import { type LogStreams, openLogOutputs } from './config/log-outputs.js';
import { createLogger } from './config/logger.js';
import { buildNodeConfig, type NodeConfig } from './config/node-config.js';
import { openTls } from './config/open-tls.js';
import type { Settings } from './config/setting.js';
import type { ListenUrl } from './config/urls.js';
import { Values } from './config/values.js';
import { type Confirm, type DataDirectories, openDataDirectories } from './data-directory.js';
import { hasWal } from './formats/wal/read.js';
import { chooseFoundation, openPeerSettings, requireFirstStart } from './peer-settings.js';
import type { PeerLinks } from './peers/peer-links.js';
import { hostNames, type NameService } from './ports/host-names.js';
import { ListenError } from './ports/listen-error.js';
import { realClock } from './ports/real-clock.js';
import { realDisk } from './ports/real-disk.js';
import { realEntropy } from './ports/real-entropy.js';
import type { TlsSource } from './ports/tls-source.js';
import { MemberRemovedError } from './server/errors.js';
import type { Logger } from './server/logger.js';
import type { Member } from './server/member.js';
import { messageOverheadBytes } from './server/member-assembly.js';
import { startMember } from './server/start-member.js';
import { etcdVersion } from './server/version.js';
import { type ServiceManager, serviceManager } from './service-manager.js';
import { errorMessage } from './shared/error-message.js';
import { waitForAbort } from './shared/wait-for-abort.js';
import { saveOrigin } from './storage/import/data-origin.js';

/** Output streams of a member, and the signal that stops it. */
export interface NodeIo extends LogStreams {
  /** Stops the member when it is aborted. */
  readonly signal: AbortSignal;
  /** Finds members by DNS. The default is this host's resolver. */
  readonly names?: NameService;
  /** Lets a test or a drill break the connections to other members. */
  readonly links?: PeerLinks;
  /** Asks the operator before new data is made next to earlier data. Without it, the member starts. */
  readonly confirm?: Confirm | undefined;
  /** Returns the sentence that explains the error that ends the member. The default is the error's message. */
  readonly explain?: (error: unknown) => string;
  /** The exit code when a port cannot be opened. The default is 1, as in etcd. */
  readonly listenFailureCode?: number | undefined;
}

/** Time for open calls to finish when the member stops. */
const drainMs = 1_000;

/**
 * Runs one member until it is stopped.
 * @returns the exit code: 0 after a clean stop or the member's removal, 1 after a failure, which stderr explains in one sentence
 */
export async function runNode(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  io: NodeIo,
): Promise<number> {
  try {
    const settings = await loadSettings(argv, environment, io.signal);
    const page = infoPage(settings);
    if (page !== undefined) {
      io.stdout.write(page);
      return 0;
    }
    const config = buildNodeConfig(settings);
    const outputs = openLogOutputs(config.log.outputs, io);
    try {
      const logger = createLogger(outputs.write, config.log, () => realClock.wallMs());
      logSettingNotes(settings, logger);
      const manager = serviceManager(environment, logger);
      const names = io.names ?? hostNames;
      const { signal, links, confirm } = io;
      await serve(config, { logger, manager, names, signal, links, confirm });
    } finally {
      outputs.close();
    }
    return 0;
  } catch (error) {
    if (io.signal.aborted && error === io.signal.reason) {
      // The member was stopped before it served, which is no failure.
      return 0;
    }
    io.stderr.write(`etcdscope node: ${(io.explain ?? errorMessage)(error)}\n`);
    if (error instanceof ListenError) {
      return io.listenFailureCode ?? 1;
    }
    // As in etcd. A service manager would restart a member that fails, and a removed one can never run again.
    return error instanceof MemberRemovedError ? 0 : 1;
  }
}

function logSettingNotes({ notes, unknownVariables }: Settings, logger: Logger): void {
  for (const variable of unknownVariables) {
    logger('warn', 'unrecognized environment variable', { 'environment-variable': variable });
  }
  for (const note of notes) {
    logger('warn', note);
  }
}

function infoPage(settings: Settings): string | undefined {
  const values = new Values(settings);
  if (values.boolean('help')) {
    return helpText();
  }
  if (values.boolean('version')) {
    return `etcd Version: ${etcdVersion}\netcdscope node-core, compatible with etcd ${etcdVersion}\nNode.js Version: ${process.versions.node}\n`;
  }
  return undefined;
}

/**
 * Runs a member. Resolves after a clean stop.
 * @throws the error that prevented the start or stopped the member
 */
async function serve(config: NodeConfig, hostServices: HostServices): Promise<void> {
  // The clock's timers do not keep the process alive, and the ports are not open yet.
  const alive = setInterval(() => undefined, 60_000);
  try {
    const directories = await openDataDirectories(config, hostServices);
    try {
      await runMember(config, directories, hostServices);
    } finally {
      await directories.release();
    }
  } finally {
    clearInterval(alive);
  }
}

/** The services of the host that a member uses, and its stop signal. */
interface HostServices {
  readonly logger: Logger;
  readonly manager: ServiceManager;
  readonly names: NameService;
  /** Stops the member when it is aborted. */
  readonly signal: AbortSignal;
  readonly links: PeerLinks | undefined;
  readonly confirm: Confirm | undefined;
}

/**
 * Runs a member on its locked directories until it stops.
 * @throws the error that prevented the start or stopped the member
 */
async function runMember(
  config: NodeConfig,
  { directory, walDirectory, restored }: DataDirectories,
  { logger, manager, names, signal, links }: HostServices,
): Promise<void> {
  const peers =
    config.peers === undefined ? undefined : await openPeerSettings(config.peers, directory, logger, links);
  const memberDirectory = join(directory, 'member');
  const foundation = (await hasWal(realDisk, walDirectory ?? join(memberDirectory, 'wal')))
    ? undefined
    : await chooseFoundation(config, peers, { names, logger });
  if (foundation !== undefined) {
    await saveOrigin(realDisk, memberDirectory, foundation.origin);
  }
  if (restored !== undefined && peers !== undefined) {
    await requireFirstStart(restored, peers);
  }
  const tls = await openTls(config.tls, {
    dataDirectory: directory,
    use: 'client',
    wallMs: () => realClock.wallMs(),
    logger,
  });
  const tokens = await loadTokenScheme(config.auth.token, config.auth.simpleTokenTtlMs, signal);
  const failure = Promise.withResolvers<never>();
  failure.promise.catch(() => undefined);
  const { member, stop } = await startMember({
    dataDirectory: directory,
    founder: {
      name: config.name,
      peerUrls: config.advertisePeerUrls,
      clusterToken: config.clusterToken,
      ...foundation?.founder,
    },
    peers: peers === undefined ? undefined : { ...peers, contacts: foundation?.contacts ?? [] },
    clientUrls: config.advertiseClientUrls,
    quotaBytes: config.quotaBytes,
    maxRequestBytes: config.maxRequestBytes,
    snapshotCount: config.snapshotCount,
    walDirectory,
    forcesNewCluster: config.consent.forcesNewCluster,
    catchUpEntries: config.catchUpEntries,
    commitIntervalMs: config.commitIntervalMs,
    bootstrapDefragBytes: config.bootstrapDefragBytes,
    preVote: config.preVote,
    autoCompaction: config.autoCompaction,
    leaseCheckpoints: config.gates.LeaseCheckpoint,
    heartbeatMs: config.heartbeatMs,
    electionMs: config.electionMs,
    watchProgressMs: config.watchProgressMs,
    auth: {
      tokens,
      bcryptCost: config.auth.bcryptCost,
      trustCommonName: config.auth.trustCommonName,
    },
    clock: realClock,
    entropy: realEntropy,
    disk: realDisk,
    nextTurn: setImmediate,
    logger,
    signal,
    onFailure: (error) => failure.reject(error),
  });
  const listeners: Listener[] = [];
  let stopped: Promise<void> = Promise.resolve();
  try {
    listeners.push(...(await openListeners(config, member, tls, logger)));
    void manager.ready();
    await Promise.race([waitForAbort(signal), failure.promise]);
    logger('info', 'closing etcd server', { name: config.name });
  } finally {
    void manager.stopping();
    await closeListeners(listeners);
    stopped = stop();
    // A failed member may be unable to close its WAL. The first failure is reported.
    await stopped.catch(() => undefined);
  }
  await stopped;
  logger('info', 'closed etcd server', { name: config.name });
}

async function openListeners(
  config: NodeConfig,
  member: Member,
  tls: TlsSource | undefined,
  logger: Logger,
): Promise<Listener[]> {
  const { services, methods } = countCalls(clientServices(member, config), {
    clock: realClock,
    hasDurations: config.extensiveMetrics,
    slowCalls: logSlowCalls(config.slowRequestMs, realClock, logger),
  });
  const grpc = {
    services,
    clock: realClock,
    maxReceiveBytes: config.maxRequestBytes + messageOverheadBytes,
    toStatus,
  };
  const routes = {
    describeFailure: (error: unknown) => toStatus(error).message,
    callMetrics: () => callMetrics(methods),
    gateway: config.grpcGateway ? jsonGateway(grpc) : undefined,
  };
  const handle = clientRoutes(member, routes);
  const createHttpHandler = ({ isSecure }: ListenUrl) => controlAccess(handle, config.access, isSecure);
  const listeners: Listener[] = [];
  try {
    const isBeside = config.listenClientHttpUrls.length === 0;
    for (const urls of groupByAddress(config.listenClientUrls)) {
      const selectHttpHandler = (url: ListenUrl) => (isBeside ? createHttpHandler(url) : replyNotFound);
      const secure = urls.find(({ isSecure }) => isSecure);
      const plain = urls.find(({ isSecure }) => !isSecure);
      const url = secure ?? plain;
      if (url !== undefined) {
        const httpWithoutTls =
          secure === undefined || plain === undefined ? undefined : selectHttpHandler(plain);
        listeners.push(await listen(url, tls, { grpc, http: selectHttpHandler(url), httpWithoutTls }));
        logServing(urls, listeners.at(-1)?.port ?? 0, logger);
      }
    }
    for (const url of config.listenClientHttpUrls) {
      listeners.push(await listen(url, tls, { grpc: undefined, http: createHttpHandler(url) }));
    }
    for (const url of config.listenMetricsUrls) {
      listeners.push(await listen(url, tls, { grpc: undefined, http: metricsRoutes(member, routes) }));
    }
  } catch (error) {
    await closeListeners(listeners);
    throw error;
  }
  logger('info', 'ready to serve client requests');
  return listeners;
}

/** Groups URLs by their address. As in etcd, one port may serve both with and without TLS. */
function groupByAddress(urls: readonly ListenUrl[]): ListenUrl[][] {
  const groups = new Map<string, ListenUrl[]>();
  urls.forEach((url, position) => {
    const { host, port, path } = url;
    // Port 0 stands for a different port each time.
    const address = path ?? `${host}:${port === 0 ? `any ${position}` : port}`;
    groups.set(address, [...(groups.get(address) ?? []), url]);
  });
  return [...groups.values()];
}

function logServing(urls: readonly ListenUrl[], port: number, logger: Logger): void {
  for (const { host, path, isSecure } of urls) {
    const manner = isSecure ? 'securely' : 'insecurely; this is strongly discouraged!';
    const address = path ?? `${host}:${port}`;
    logger('info', `serving client traffic ${manner}`, { address, traffic: 'grpc+http' });
  }
}

async function listen(
  { url, host, port, path, isSecure }: ListenUrl,
  tls: TlsSource | undefined,
  handlers: Pick<Parameters<typeof openListener>[0], 'grpc' | 'http' | 'httpWithoutTls'>,
): Promise<Listener> {
  if (isSecure && tls === undefined) {
    throw new ConfigError(`${url} needs --cert-file and --key-file, or --auto-tls`);
  }
  try {
    return await openListener({
      host,
      port,
      path,
      tls: isSecure ? tls : undefined,
      clock: realClock,
      ...handlers,
    });
  } catch (error) {
    throw new ListenError(url, error);
  }
}

async function closeListeners(listeners: readonly Listener[]): Promise<void> {
  await Promise.all(listeners.map((listener) => listener.drain(rpcError('stopped'), drainMs)));
  await Promise.all(listeners.map((listener) => listener.close()));
}

/**
 * Returns whether Node was started with this file. In a bundle the file is the bundle's, and does not count.
 */
function isEntry(): boolean {
  const own = fileURLToPath(import.meta.url);
  const started = process.argv[1];
  return started !== undefined && /node-core[\\/]main\.[jt]s$/.test(own) && realpathSync(started) === own;
}

if (isEntry()) {
  const stop = new AbortController();
  process.once('SIGTERM', () => stop.abort());
  process.once('SIGINT', () => stop.abort());
  const { stdout, stderr } = process;
  void runNode(process.argv.slice(2), process.env, { stdout, stderr, signal: stop.signal }).then((code) => {
    process.exitCode = code;
  });
}
