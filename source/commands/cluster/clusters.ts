/** Lets the inspector list other clusters and connect to them. */

import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { explainError } from '../../base/errors/explain-error.js';
import { userHome } from '../../base/files/user-home.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { ignoreDenied } from '../../etcd/client/read-failure.js';
import { contextsPath, readContexts } from '../../etcd/connect/contexts/contexts-file.js';
import { noContexts, type SavedContexts } from '../../etcd/connect/contexts/saved-context.js';
import {
  type ConnectionFlagName,
  type Environment,
  findSetting,
  ofCluster,
} from '../../etcd/connect/flags.js';
import type { ConnectOptions, UserCredentials } from '../../etcd/connect/options.js';
import { parseConnection } from '../../etcd/connect/parse-connection.js';
import { type Resolved, resolveConnection } from '../../etcd/connect/resolve-connection.js';
import { openHost } from '../../host/host-files.js';
import type { Clusters, OpenedCluster } from '../../inspector/contexts/effects/clusters.js';
import {
  type ClusterChoice,
  type ClusterChoices,
  startedId,
  urlIdPrefix,
} from '../../inspector/contexts/state.js';
import type { OpenHistory } from '../../keyspace/history/log/open-history.js';
import type { OpenKeyring } from '../../kubernetes/encryption/keyring.js';
import type { OwnMembers } from '../../local/cluster/own-members.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { ReadHost } from '../../triage/probe.js';
import { clusterName } from '../shared/cluster-name.js';
import type { CommandIo, FlagValues } from '../shared/command.js';
import { fullCommandFlags, replaceEndpoints, replaceUser } from '../shared/command-flags.js';
import { openClient } from '../shared/connection.js';
import { createHistoryOpener } from '../shared/history/opener.js';
import { addHostKnowledge, withUser } from '../shared/host-knowledge.js';
import { createKeyringOpener } from '../shared/keyring.js';
import { acceptsConnections, probeLoopback } from '../shared/reachability.js';

/** The cluster that a session started with, and everything needed to return to it. */
export interface StartedCluster {
  readonly contextName: string;
  readonly source: string;
  readonly options: ConnectOptions;
  readonly commandFlags: CommandFlags;
  readonly readHost?: ReadHost;
  readonly registryRoot?: Resolved['registryRoot'];
  /** The value of `--backups`. It belongs to the cluster of the start. */
  readonly backups?: string | undefined;
  readonly openKeyring: OpenKeyring;
  readonly openHistory?: OpenHistory;
  readonly ownMembers?: OwnMembers;
  readonly file?: OpenedCluster['file'];
}

/** The flags that also apply to other clusters. All others belong to the cluster that they were given for. */
const kept: readonly string[] = ['dial-timeout', 'command-timeout', 'keepalive-time', 'keepalive-timeout'];

const contextId = (name: string): string => `context:${name}`;
const hostId = 'host';

/**
 * The clusters that a session can switch to: its first cluster, saved contexts, and this host's cluster.
 */
export function createClusters(started: StartedCluster, flags: FlagValues, io: CommandIo): Clusters {
  const keptFlags: FlagValues = new Map([...flags].filter(([name]) => kept.includes(name)));
  const path = contextsPath(io.env, userHome());
  const resolveCluster = (
    contextName: string | undefined,
    env: Environment,
    given = keptFlags,
  ): Promise<Resolved> =>
    resolveConnection({
      flags: given,
      env,
      contextName,
      nowMs: io.now(),
      openHost: () => openHost(io.env),
      readContexts: () => (contextName === undefined ? Promise.resolve(noContexts) : readContexts(path)),
      probeLoopback,
      acceptsConnections,
    });
  const resolveHost = () => resolveCluster(undefined, removeClusterVariables(io.env));
  /** Any server may be behind a URL, so it gets no login and no certificate, from whatever source. */
  const resolveUrl = async (url: string): Promise<Resolved> => {
    const values = new Map([['endpoints', url]] as const);
    const resolved = await resolveCluster(undefined, {}, new Map([...keptFlags, ...values]));
    return { ...resolved, source: 'URL', notes: [], env: {}, defaults: { source: ':ctx', values } };
  };
  const resolveId = (id: string): Promise<Resolved> => {
    if (id.startsWith(urlIdPrefix)) {
      return resolveUrl(id.slice(urlIdPrefix.length));
    }
    return id === hostId ? resolveHost() : resolveCluster(id.slice(contextId('').length), io.env);
  };
  return {
    list: () => listClusters(started, path, resolveHost),
    open: async (id, askPassword, signal, login, appearedAt) => {
      const open = (target: Target) =>
        openCluster(appearedAt === undefined ? target : narrowTarget(target, appearedAt), login, signal);
      if (id === startedId) {
        return open({ ...started, source: nameShownSource(started.source), notes: [] });
      }
      const resolved = await resolveId(id);
      const parsed = await parseConnection({
        flags: keptFlags,
        env: resolved.env,
        defaults: resolved.defaults,
        otherMembers: resolved.otherMembers,
        readFile: (file) => readBoundedFile(file, smallFileBytesMax, signal),
        nowMs: io.now(),
        askPassword: async (user) => login?.password ?? askPassword(user),
      });
      return open({ ...describeTarget(resolved, parsed, keptFlags, io), choiceId: id });
    },
  };
}

/** The header says where an address comes from, unless the operator has typed it. */
export const nameShownSource = (source: string): string =>
  source === 'flags' || source === 'URL' ? '' : source;

type Target = Omit<OpenedCluster, 'client'> & { readonly options: ConnectOptions };

function describeTarget(
  resolved: Resolved,
  parsed: ConnectOptions,
  flags: FlagValues,
  io: CommandIo,
): Target {
  const { options, readHost } = addHostKnowledge(resolved, parsed, io);
  const { source, notes, registryRoot, env, defaults } = resolved;
  return {
    options,
    readHost,
    source: nameShownSource(source),
    notes,
    registryRoot,
    contextName: resolved.contextName ?? clusterName(options.endpoints[0] ?? ''),
    commandFlags: {
      ...fullCommandFlags({ flags, shell: io.env, env, defaults }),
      ...(resolved.localRoutes && { reachedUrls: resolved.localRoutes.reachedUrls }),
    },
    openKeyring: createKeyringOpener({ flags, io }),
    openHistory: createHistoryOpener({ kind: 'host' }, { flags, io }),
  };
}

/**
 * Keeps the members of the earlier cluster out of the choice of the cluster: they could outvote the new cluster, also by
 * their silence. Credentials go to no address that the settings lack.
 */
function narrowTarget(target: Target, appearedAt: readonly string[]): Target {
  const all = target.options.endpoints;
  const responding = all.filter((endpoint) => appearedAt.includes(endpoint));
  if (responding.length === 0) {
    return target;
  }
  const options = { ...target.options, otherMembers: target.options.otherMembers && [] };
  return 2 * responding.length > all.length
    ? { ...target, options }
    : {
        ...target,
        options: { ...options, endpoints: responding },
        commandFlags: replaceEndpoints(target.commandFlags, responding),
      };
}

/** The shell's variables describe one cluster, so they must not apply to this host's own. */
function removeClusterVariables(env: Environment): Environment {
  const flags: readonly ConnectionFlagName[] = [...ofCluster, 'password'];
  const variables = new Set(flags.flatMap((name) => findSetting(name, new Map(), env)?.source ?? []));
  return Object.fromEntries(Object.entries(env).filter(([name]) => !variables.has(name)));
}

async function listClusters(
  started: StartedCluster,
  path: string,
  resolveHost: () => Promise<Resolved>,
): Promise<ClusterChoices> {
  const [contexts, host] = await Promise.allSettled([readContexts(path), resolveHost()]);
  const saved = contexts.status === 'fulfilled' ? contexts.value : noContexts;
  const problems = contexts.status === 'rejected' ? [explainError(contexts.reason)] : [];
  return {
    choices: [
      ...startedChoice(started, saved),
      ...savedChoices(saved),
      ...(host.status === 'fulfilled' ? hostChoice(host.value, started) : []),
    ],
    problems,
  };
}

/** Empty when the session started with a saved context, because that is in the list already. */
function startedChoice(started: StartedCluster, saved: SavedContexts): readonly ClusterChoice[] {
  const { contextName, source, options } = started;
  if (source === 'context' && saved.contexts.has(contextName)) {
    return [];
  }
  return [{ id: startedId, name: contextName, source, detail: options.endpoints.join(', ') }];
}

function savedChoices({ contexts }: SavedContexts): readonly ClusterChoice[] {
  return [...contexts].map(([name, { values }]) => ({
    id: contextId(name),
    name,
    source: 'saved',
    detail: [values.get('endpoints') ?? '', ...(values.has('user') ? [`as ${values.get('user')}`] : [])].join(
      ' ',
    ),
  }));
}

/** The cluster that this host's files describe. Empty when the session started with it. */
function hostChoice(
  { defaults, source, notes, origin }: Resolved,
  started: StartedCluster,
): readonly ClusterChoice[] {
  const endpoints = defaults?.values.get('endpoints') ?? '';
  const [first = ''] = endpoints.split(',');
  if (endpoints === '' || source === started.source || started.options.endpoints.includes(first)) {
    return [];
  }
  return [{ id: hostId, name: clusterName(first), source, detail: origin ?? notes[0] ?? endpoints }];
}

/** Connects, logs in and reads once. Closes the client if that fails. */
async function openCluster(
  { options, ...target }: Target,
  login: UserCredentials | undefined,
  signal: AbortSignal,
): Promise<OpenedCluster> {
  signal.throwIfAborted();
  const commandFlags = login ? replaceUser(target.commandFlags, login.name) : target.commandFlags;
  const client = await openClient({ ...(login ? withUser(options, login) : options), commandFlags });
  try {
    await probeCluster(client, signal);
    return {
      client,
      ...target,
      user: login ?? options.user,
      commandFlags,
    };
  } catch (error) {
    client.close();
    throw error;
  }
}

const probeKey = new TextEncoder().encode('health');

/** Reads one key. The read is serializable, so it needs no leader. "Permission denied" is a response, too. */
async function probeCluster({ kv }: EtcdClient, signal: AbortSignal): Promise<void> {
  const request = { key: probeKey, countOnly: true, serializable: true };
  await kv.range(request, { signal }).catch(ignoreDenied);
}
