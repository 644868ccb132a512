import type { FileContents } from '../../../node-core/offline/open/file-contents.js';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { loadTls } from '../../../node-core/shared/lazy-builtins.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { readEnvironment } from '../../base/current-run.js';
import { debugLog } from '../../base/debug/debug-log.js';
import { userHome } from '../../base/files/user-home.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { MergeReport } from '../../etcd/backup-store/local-backup.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { checkOptions } from '../../etcd/client/check-options.js';
import { systemEnvironment } from '../../etcd/client/environment.js';
import { EtcdError, type EtcdErrorKind } from '../../etcd/client/errors.js';
import { ConnectionError } from '../../etcd/connect/connection-error.js';
import { contextsPath, readContexts } from '../../etcd/connect/contexts/contexts-file.js';
import { type ConnectOptions, localConnection } from '../../etcd/connect/options.js';
import { checkConnectionFlags, parseConnection } from '../../etcd/connect/parse-connection.js';
import { type Resolved, resolveConnection } from '../../etcd/connect/resolve-connection.js';
import { openHost } from '../../host/host-files.js';
import type { OpenHistory } from '../../keyspace/history/log/open-history.js';
import type { OpenKeyring } from '../../kubernetes/encryption/keyring.js';
import type { OwnMembers } from '../../local/cluster/own-members.js';
import { findMissingSudo, findSudo, formatOwnProgram } from '../../local/find-sudo.js';
import { setResolvedFlags } from '../../messages/caller.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { ReadHost } from '../../triage/probe.js';
import { createPasswordPrompt } from './ask-password.js';
import { clusterName } from './cluster-name.js';
import { type Invocation, UsageError } from './command.js';
import { commandFlagsOf, findAssignments, nameChosenCluster } from './command-flags.js';
import { discoverEndpoints } from './discover-endpoints.js';
import { fileFlag, identityFlag } from './file-flag.js';
import type { HistoryRequest } from './history/open.js';
import { createHistoryOpener } from './history/opener.js';
import { addHostKnowledge, hasStartFault } from './host-knowledge.js';
import { checkToken, createKeyringOpener, readKeyringFlags } from './keyring.js';
import { formatFileFlags, formatKeyringFlags } from './keyring-flags.js';
import { parseCountFlag } from './numbers.js';
import { writeHint } from './output/hint.js';
import { createPrinter } from './output/printer.js';
import { linesText } from './output/write.js';
import { acceptsConnections, probeLoopback } from './reachability.js';
import { backupsFlag } from './salvage-flags.js';
import type { FileRequest, ServedFile } from './served-file.js';
import { warnOfForeignCluster } from './warn-of-foreign-cluster.js';

/** The cluster that a command connects to, and how it was found. */
export interface ConnectionTarget {
  /** The saved context's name, else the first endpoint without the scheme; confirmations ask for it. */
  readonly contextName: string;
  /** `flags`, `context`, `kubeadm`, as the inspector shows it. */
  readonly source: string;
  readonly options: ConnectOptions;
  /** The flags that a suggested command needs to reach this cluster. */
  readonly commandFlags: CommandFlags;
  /** Sentences about choices that the program made for the operator, such as the client certificate. */
  readonly notes: readonly string[];
  readonly origin?: Resolved['origin'];
  /** Reads what this host's files say about its etcd. */
  readonly readHost?: ReadHost;
  /** The data directory of this host's member, when the endpoints are its own. */
  readonly dataDirectory?: string | undefined;
  /** That member's `--wal-dir`. */
  readonly walDirectory?: string | undefined;
  /** The kine on this host, when its files led to it. */
  readonly sqlStore?: Resolved['sqlStore'];
  readonly isOfInstance?: Resolved['isOfInstance'];
  /** The `--etcd-prefix` of this host's API server, when it is set. */
  readonly registryRoot?: Resolved['registryRoot'];
  readonly flagsByResource?: Resolved['flagsByResource'];
  /** Opens the keys of values that Kubernetes has encrypted. */
  readonly openKeyring: OpenKeyring;
  /** Opens the history in a member's WAL. */
  readonly openHistory?: OpenHistory;
  /** Set for a file that is shown in place of a cluster. */
  readonly file?: FileContents;
  /** Set if that file was merged from Gardener's deltas, which have times. */
  readonly merge?: MergeReport | undefined;
  /** Set if this program has started the members. */
  readonly ownMembers?: OwnMembers;
  /** Ends the server that was started for this command. Call it once the client is closed. */
  readonly close?: () => Promise<void>;
}

/** A command line, and the options that its command chooses for the connection. */
export interface ConnectionRequest extends Invocation, FileRequest, HistoryRequest {
  /** True if the command says why etcd does not start, and so also runs where that fault prevents a connection. */
  readonly isDiagnosis?: boolean;
  /** See `HostCheckInputs`. */
  readonly startsMember?: boolean;
  /** Replaces the prompt, for a command that connects several times. */
  readonly askPassword?: ((user: string) => Promise<string>) | undefined;
  /** True to connect as if no saved context were in use. */
  readonly ignoresCurrentContext?: boolean;
  /** True if the same command line also works with `--file`. The error of an unreachable cluster then says so. */
  readonly canReadFile?: boolean;
}

/** Another endpoint or certificate may cure these. */
const connectionFaults: readonly EtcdErrorKind[] = [
  'unreachable',
  'timeout',
  'tls',
  'not-etcd',
  'unauthenticated',
  'permission-denied',
];

/** Finds the cluster, connects, runs `use`, and closes the connection whatever happens. */
export async function withClient<T>(
  invocation: ConnectionRequest,
  use: (client: EtcdClient, target: ConnectionTarget) => Promise<T>,
): Promise<T> {
  const target = await findCluster(invocation);
  if ((['at', 'since'] as const).some((name) => invocation.flags.has(name))) {
    // Most times are compacted, so the thread that reads the WAL starts while the client connects.
    target.openHistory?.prepare?.();
  }
  try {
    const client = await openClient(target.options);
    let showsOrigin = invocation.isDiagnosis === true && invocation.flags.has('all');
    try {
      // A diagnosis must also work while etcd is down, and reports other clusters itself.
      if (invocation.isDiagnosis !== true) {
        warnOfForeignCluster(client, invocation.io);
        await checkToken(client, target.openKeyring, invocation);
      }
      const wrap = target.file === undefined ? invocation.wrapClient : undefined;
      return await use(wrap?.(client, target.commandFlags) ?? client, target);
    } catch (error) {
      showsOrigin ||= error instanceof EtcdError && connectionFaults.includes(error.kind);
      throw error;
    } finally {
      // Some commands report a failed connection themselves, and do not throw.
      if (showsOrigin || client.connection.kind === 'down') {
        await printOrigin(target, invocation);
      }
      await target.openHistory?.close?.();
      client.close();
    }
  } catch (error) {
    throw invocation.canReadFile === true
      ? await suggestOwnData(error, target.dataDirectory, invocation)
      : error;
  } finally {
    await target.close?.();
  }
}

/**
 * Finds the cluster, or opens the file of `--file`.
 * @param preload loads code that the caller needs next, if the check of the certificates would have to wait
 * @throws ConnectionError or EtcdError with a sentence that says why no connection is possible
 */
export async function findCluster(
  invocation: ConnectionRequest,
  preload?: () => Promise<unknown>,
): Promise<ConnectionTarget> {
  const file = findGivenFile(invocation);
  if (file !== undefined) {
    return openFile(file, invocation);
  }
  await readKeyringFlags(invocation);
  const target = await resolveTarget(invocation).catch(rethrowSafely);
  if (target.options.tls !== undefined) {
    // Node now parses its root certificates on another thread, and the first TLS context waits for them.
    loadTls();
    await preload?.();
  }
  checkOptions(target.options);
  return target;
}

/** Returns the file of `--file`. @throws UsageError if a cluster is named, too */
export function findGivenFile({ flags }: Invocation): string | undefined {
  const file = flags.get(fileFlag.name);
  if (typeof file !== 'string') {
    return undefined;
  }
  const other = (['endpoints', 'context', 'discovery-srv'] as const).find((name) => flags.has(name));
  if (other !== undefined) {
    throw new UsageError(`use only one of --file and --${other}`);
  }
  return file;
}

/** Reading much of a file from a slow disk takes a while. */
const fileTimeoutMs = 60_000;

/**
 * Opens a snapshot or a data directory as a cluster that cannot be changed.
 * @throws Error with a sentence that says why the file cannot be read
 */
export async function openFile(file: string, invocation: ConnectionRequest): Promise<ConnectionTarget> {
  await readKeyringFlags(invocation);
  const { describeContents, serveWholeFile } = await import('./served-file.js');
  const served = await serveWholeFile(file, invocation);
  const contents = await served.contents;
  const notes = describeContents(contents);
  if (contents.salvage !== undefined) {
    // A program that reads JSON gets no hints, but its user must not take this data for sound.
    const { warnOfSalvage } = await import('../../local/salvage/text.js');
    const flags = formatFileFlags([backupsFlag, identityFlag], invocation.flags);
    await writeHint(invocation.io, linesText(warnOfSalvage(contents.salvage, served.path, flags)));
  }
  await printNotes({ notes }, invocation);
  const target = fileTarget(served, invocation);
  setResolvedFlags(target.commandFlags);
  return { ...target, notes, file: contents, close: served.stop };
}

export const fileTarget = (
  { path, name, socketPath, file, contents }: ServedFile,
  invocation: ConnectionRequest,
): ConnectionTarget => ({
  contextName: name,
  source: 'file',
  merge: file.merge,
  options: { ...localConnection(path), commandTimeoutMs: fileTimeoutMs, socketPath },
  commandFlags: {
    etcdscope: [
      `--file=${path}`,
      ...(file.wasEncrypted === true ? formatFileFlags([identityFlag], invocation.flags) : []),
    ],
    withoutEndpoints: [],
    ...formatKeyringFlags(invocation.flags),
    etcdctl: {},
    variables: [],
    sudo: findSudo(invocation.io.env),
  },
  notes: [],
  openKeyring: createKeyringOpener(invocation),
  openHistory: createHistoryOpener({ kind: 'file', path, contents }, invocation),
});

/** Opens a client. Its code is loaded only here, because loading takes a good part of the start. */
export async function openClient(options: ConnectOptions): Promise<EtcdClient> {
  const { createEtcdClient } = await import('../../etcd/client/client.js');
  return createEtcdClient(options, systemEnvironment);
}

async function resolveTarget(given: ConnectionRequest): Promise<ConnectionTarget> {
  const invocation = { ...given, flags: await discoverEndpoints(given) };
  const { flags, io } = invocation;
  checkConnectionFlags(flags, io.env);
  const resolved = await resolveInvocation(invocation);
  await printNotes(resolved, invocation);
  const parsed = await parseConnection({
    flags,
    env: resolved.env,
    defaults: resolved.defaults,
    otherMembers: resolved.otherMembers,
    readFile: (path) => readBoundedFile(path, smallFileBytesMax, io.signal),
    nowMs: io.now(),
    acceptsExpiredCa:
      given.isDiagnosis === true &&
      resolved.ownMember !== undefined &&
      resolved.defaults?.values.has('cacert') === true &&
      !flags.has('cacert'),
    // Opening standard input takes time, and few commands need the prompt.
    get askPassword() {
      return given.askPassword ?? createPasswordPrompt(io);
    },
  }).catch(async (error: unknown) => {
    await printOrigin(resolved, invocation);
    throw error;
  });
  const [requestBytesMax, responseBytesMax] = (['max-request-bytes', 'max-recv-bytes'] as const).map((name) =>
    parseCountFlag(flags, name, 0),
  );
  const options = {
    ...parsed,
    ...(requestBytesMax ? { requestBytesMax } : {}),
    ...(responseBytesMax ? { responseBytesMax } : {}),
  };
  const contextName =
    resolved.contextName ??
    resolved.sqlStore?.distribution ??
    safeText(clusterName(options.endpoints[0] ?? ''));
  const { source, notes, origin, registryRoot, env, defaults } = resolved;
  debugLog?.event('resolved', { source, cert: defaults?.values.get('cert') });
  const missingSudo = findMissingSudo(io.env);
  const ofConnection = {
    ...commandFlagsOf({
      flags,
      // A command can hide variables from a connection, but the operator's shell still has them.
      shell: { ...readEnvironment(), ...io.env },
      env,
      defaults,
      contextName: resolved.contextName,
    }),
    ...findAssignments(resolved, io.env),
    ...(resolved.localRoutes && { reachedUrls: resolved.localRoutes.reachedUrls }),
    ...(resolved.mayBeClone && { mayBeClone: true as const }),
    ...(missingSudo && { programAsRoot: `sudo ${missingSudo.etcdscope}`, hostSudo: resolved.hostSudo }),
  };
  const commandFlags = resolved.needsEndpoints ? nameChosenCluster(ofConnection, resolved) : ofConnection;
  setResolvedFlags(commandFlags);
  return {
    contextName,
    source,
    commandFlags,
    notes,
    origin,
    registryRoot,
    flagsByResource: resolved.flagsByResource,
    dataDirectory: resolved.ownMember?.dataDirectory,
    walDirectory: resolved.ownMember?.walDirectory,
    sqlStore: resolved.sqlStore,
    isOfInstance: resolved.isOfInstance,
    openKeyring: createKeyringOpener(invocation),
    openHistory: createHistoryOpener({ kind: 'host' }, invocation),
    ...addHostKnowledge(resolved, { ...options, commandFlags }, io),
  };
}

function resolveInvocation(request: ConnectionRequest): Promise<Resolved> {
  const { flags, io, isDiagnosis, startsMember, ignoresCurrentContext } = request;
  const context = flags.get('context');
  return resolveConnection({
    flags,
    env: io.env,
    contextName: typeof context === 'string' ? context : undefined,
    sudoCommand: process.geteuid?.() === 0 ? undefined : formatSudoCommand(request),
    missingSudo: findMissingSudo(io.env),
    nowMs: io.now(),
    openHost: () => openHost(io.env),
    readContexts: () => readContexts(contextsPath(io.env, userHome())),
    ignoresCurrentContext,
    startsMember,
    probeLoopback,
    acceptsConnections,
    hasStartFault:
      isDiagnosis === true ? (etcd, isListening) => hasStartFault(etcd, isListening, io) : undefined,
  });
}

function formatSudoCommand({ name = '', rest, flags, io }: Invocation): string {
  const mayHaveSecret = name === 'put' || name === 'user' || flags.has('user') || flags.has('password');
  const words = [...(name === '' ? [] : [name]), ...(mayHaveSecret ? [] : rest)].map(shellWord);
  const line = ['sudo', formatOwnProgram(io.env), ...words].join(' ');
  return mayHaveSecret ? `${line}, with the same arguments` : line;
}

const printNotes = ({ notes }: Pick<Resolved, 'notes'>, invocation: Invocation): Promise<void> =>
  createPrinter(invocation).hint(linesText(notes.map((note) => safeText(note))));

const printOrigin = ({ origin }: Pick<Resolved, 'origin'>, invocation: Invocation): Promise<void> =>
  printNotes({ notes: origin === undefined ? [] : [origin] }, invocation);

/** Escapes control characters, because the message may quote files of the host. */
function rethrowSafely(error: unknown): never {
  if (error instanceof ConnectionError) {
    const escapeLines = (text: string): string => text.split('\n').map(safeText).join('\n');
    const { messageWithoutAdvice, fault, advice } = error;
    throw new ConnectionError(escapeLines(messageWithoutAdvice), fault, advice && escapeLines(advice));
  }
  throw error;
}

/** Adds `--file` to the error of an unreachable cluster. Returns any other error as it is. */
async function suggestOwnData(
  error: unknown,
  dataDirectory: string | undefined,
  { io }: Invocation,
): Promise<unknown> {
  const isDown = error instanceof EtcdError && error.kind === 'unreachable';
  if (!isDown || dataDirectory === undefined) {
    return error;
  }
  const path = safeText(shellWord(await openHost(io.env).actualPath(dataDirectory)));
  const message = `${dropPeriod(error.message)}. While this host's etcd is stopped, add --file ${path} to read its data.`;
  return new EtcdError(error.kind, message, error.detail, error.endpoint);
}
