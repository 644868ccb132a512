/** Chooses between flags, variables, a saved context and discovery on this host. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import type { Sudo } from '../../base/sudo/add-sudo.js';
import { findValidityState } from '../../host/credentials/validity.js';
import { collectFailedReads } from '../../host/failed-reads.js';
import type { HostFiles } from '../../host/host-files.js';
import { findWorker, locateControlPlane } from '../../host/kubelet/worker.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import type { LocalRoutes, ReachedUrl } from '../../host/network/local-routes.js';
import { readCallerFlags, renderForCaller } from '../../messages/caller.js';
import { message } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { onThisHost, withoutCluster } from '../../messages/typed-command.js';
import { type HostEtcd, type HostSqlStore, keyOf } from '../distributions/installation.js';
import { supervisorOf } from '../distributions/registry.js';
import { observeUnit } from '../distributions/supervisors/unit.js';
import { avoidOtherHost, type HostCheckInputs } from './avoid-other-host.js';
import { ConnectionError } from './connection-error.js';
import { findContext, type SavedContexts, toConnectionDefaults } from './contexts/saved-context.js';
import { findRegistryPlaces, type RegistryPlaces } from './discovery/api-server.js';
import { findChosenKey } from './discovery/chosen-member.js';
import {
  type Attempt,
  type Discovery,
  type DiscoveryInputs,
  discover,
  type FoundEtcd,
  formatFlags,
} from './discovery/discover.js';
import type { CertificateFiles } from './discovery/disk-certificates.js';
import { mayHaveLocalPeers } from './discovery/local-peers.js';
import { findMemberOfFiles } from './discovery/place-list.js';
import { resolveMemberNames } from './discovery/places/api-server.js';
import { preferLoopback } from './discovery/prefer-loopback.js';
import type { ChosenInstance } from './discovery/running/connect-cluster.js';
import type { InstanceSearch } from './discovery/running/search.js';
import { parseEndpointUrl } from './endpoint.js';
import {
  type ConnectionDefaults,
  type ConnectionFlagName,
  type Environment,
  findSetting,
  ofCluster,
} from './flags.js';
import { hasGivenEndpoints, parseEndpoint } from './parse-connection.js';

/** The protocol of the server on 127.0.0.1:2379, if there is one. */
export type LoopbackState = 'plain' | 'tls' | 'silence';

export interface ResolveInputs extends HostCheckInputs {
  /** `--context` */
  readonly contextName: string | undefined;
  readonly ignoresCurrentContext?: boolean | undefined;
  /** True to take the first local member of a cluster even if it is down, so that each run reaches the same member. */
  readonly keepsMember?: boolean | undefined;
  /** The same command with sudo, for a user who may not read etcd's files. Undefined for root. */
  readonly sudoCommand?: string | undefined;
  /** Set for a caller without root. */
  readonly missingSudo?: Sudo | undefined;
  /** Wall time, to recognize expired certificates. */
  readonly nowMs: number;
  /** Opens this host's files. Each result shows them as they are at that time. */
  readonly openHost: () => HostFiles;
  readonly readContexts: () => Promise<SavedContexts>;
  /** Tries to connect to 127.0.0.1:2379 for a moment. */
  readonly probeLoopback: () => Promise<LoopbackState>;
}

/** The facts in this host's files about its etcd. */
export interface DiscoveredHost {
  /** The certificate files of etcd and its clients; undefined when the connection was not found by this host's files. */
  readonly certificateFiles: CertificateFiles | undefined;
  /** The member on this host. It may belong to a different cluster than the connected cluster. */
  readonly etcd: HostEtcd | undefined;
  /** The local members of that member's cluster, if there are several. The first is `etcd`. */
  readonly members?: readonly HostEtcd[] | undefined;
}

/** The connection to make, and how it was found. */
export interface Resolved {
  /** Values for flags that are neither given nor set by a variable. undefined when none are needed. */
  readonly defaults: ConnectionDefaults | undefined;
  /** The variables that apply to this connection. */
  readonly env: Environment;
  /** The name of the saved context. undefined when the cluster is called by its endpoint. */
  readonly contextName: string | undefined;
  /** The source as the inspector shows it: `flags`, `context`, `kubeadm`. */
  readonly source: string;
  /** Sentences about choices that the program made for the operator, and that may surprise. */
  readonly notes: readonly string[];
  /** Says how the cluster was found, if `notes` is empty. It matters only if the connection fails. */
  readonly origin?: string | undefined;
  /**
   * Other members, when this host's files led to the cluster. The client uses them while this host's member
   * is down. undefined: it uses only the endpoints.
   */
  readonly otherMembers?: readonly string[] | undefined;
  /** The member on this host, when the endpoints belong to it. */
  readonly ownMember?: HostEtcd | undefined;
  /** Set if several members of the cluster may run on this host. */
  readonly localRoutes?: LocalRoutes | undefined;
  /** See `CommandFlags`. */
  readonly hostSudo?: Sudo;
  /** See `CommandFlags`. */
  readonly mayBeClone?: boolean;
  /** Takes the place of `ownMember` for given endpoints, because most commands do not need that search. */
  readonly findOwnMember?: () => Promise<HostEtcd | undefined>;
  /** True if only a process or a container runtime led to the endpoints. */
  readonly isOfInstance?: boolean | undefined;
  /** True if `onLocalMember` has chosen a cluster that a command without flags would not open. */
  readonly needsEndpoints?: boolean | undefined;
  /** Replaces the endpoints in printed commands, if the chosen member has no address. Empty if no member has an address. */
  readonly typedEndpoints?: readonly string[] | undefined;
  /** The kine on this host, when its files led to it. */
  readonly sqlStore?: HostSqlStore | undefined;
  readonly readHost: (host?: HostFiles) => Promise<DiscoveredHost>;
  /**
   * The prefix under which this host's API server keeps its objects, `/k8s/`. undefined when it is not known.
   */
  readonly registryRoot?: string | undefined;
  /** The flags that connect to another etcd, by the resource that this host's API server keeps there. */
  readonly flagsByResource?: ReadonlyMap<string, string> | undefined;
}

/**
 * Finds the cluster to connect to. Uses the first of these that is set: --context, --endpoints,
 * ETCDCTL_ENDPOINTS, the current context, the files of this host, 127.0.0.1:2379 if it responds, the only cluster
 * among the processes and containers of etcd.
 * `--endpoints` overrides the endpoints of a `--context`.
 * @throws ConnectionError that lists everything that was tried, when nothing was found.
 */
export async function resolveConnection(inputs: ResolveInputs): Promise<Resolved> {
  const resolved = await chooseSource(inputs);
  if (resolved.ownMember === undefined) {
    await resolveMemberNames(inputs.openHost());
  }
  return resolved;
}

async function chooseSource(inputs: ResolveInputs): Promise<Resolved> {
  if (inputs.contextName !== undefined) {
    return resolveContext(inputs, inputs.contextName);
  }
  if (hasGivenEndpoints(inputs.flags, inputs.env)) {
    const source = inputs.flags.has('endpoints') ? 'flags' : 'environment';
    return {
      defaults: undefined,
      env: inputs.env,
      contextName: undefined,
      source,
      notes: [],
      ...createHostReaders(inputs, inputs.env),
    };
  }
  const saved = await inputs.readContexts();
  if (saved.current !== undefined && inputs.ignoresCurrentContext !== true) {
    const { current } = saved;
    const defaults = toConnectionDefaults(current, findContext(saved, current));
    return {
      defaults,
      env: inputs.env,
      contextName: current,
      source: 'context',
      notes: [`using the saved context ${current}`],
      ...createHostReaders(inputs, inputs.env, defaults),
    };
  }
  return searchHost(inputs);
}

/**
 * Uses the context that was typed, and ignores the shell's variables, because they belong to another cluster.
 */
async function resolveContext(inputs: ResolveInputs, name: string): Promise<Resolved> {
  const defaults = toConnectionDefaults(name, findContext(await inputs.readContexts(), name));
  const exported = ofCluster.flatMap((flag) => findSetting(flag, new Map(), inputs.env)?.source ?? []);
  const asksPassword = defaults.values.has('user') && !defaults.values.has('password-file');
  const ignored = new Set(asksPassword ? exported : [...exported, 'ETCDCTL_PASSWORD']);
  const env = Object.fromEntries(Object.entries(inputs.env).filter(([variable]) => !ignored.has(variable)));
  const isElsewhere = inputs.flags.has('endpoints');
  return {
    defaults,
    env,
    // Other endpoints may lead to another cluster, which a confirmation must not call by this context's name.
    contextName: isElsewhere ? undefined : name,
    source: isElsewhere ? `context ${name}, --endpoints` : 'context',
    ...createHostReaders(inputs, env, defaults),
    notes: exported.length === 0 ? [] : [`context ${name} is used, not ${exported.join(', ')}`],
  };
}

async function searchHost(inputs: ResolveInputs): Promise<Resolved> {
  const isGiven = (...names: readonly ConnectionFlagName[]): boolean =>
    names.some((name) => findSetting(name, inputs.flags, inputs.env) !== undefined);
  const given = {
    nowMs: inputs.nowMs,
    clientIsGiven: isGiven('cert', 'key'),
    authorityIsGiven: isGiven('cacert', 'insecure-skip-tls-verify'),
  };
  const discoverOn = (host: HostFiles) => discover({ ...given, host });
  const host = inputs.openHost();
  const [{ value: discovery, failed }, registry] = await Promise.all([
    collectFailedReads(() => discoverOn(host)),
    findRegistryPlaces(host),
  ]);
  // A diagnosis repeats a discovery with failed reads, so that they become its gaps.
  let latest: Discovery | undefined = failed.length === 0 ? discovery : undefined;
  const readHost = async (opened = inputs.openHost()): Promise<DiscoveredHost> => {
    // The first call returns what was just read.
    const { files, etcd } = latest ?? (await discoverOn(opened));
    latest = undefined;
    return { certificateFiles: files, etcd };
  };
  const found = {
    env: inputs.env,
    contextName: undefined,
    readHost,
    registryRoot: registry.root,
  };
  const named = await chooseNamedInstance(discovery, { ...given, host }, inputs);
  const ofNamed = named && (await resolveInstance(named, discovery, registry, inputs));
  if (named !== undefined && ofNamed !== undefined) {
    const isOfInstance = discovery.etcd === undefined;
    return {
      ...found,
      ...describeChosen(named, inputs),
      ...ofNamed,
      isOfInstance,
      ...named.pin,
    };
  }
  if (named?.withoutAddress !== undefined) {
    throw new ConnectionError(
      `${named.withoutAddress.evidence} is stopped and publishes no port, and another server listens at ${loopback}`,
      'other',
      `stop that server while you repair the container, or read the container's log: ${renderForCaller(supervisorOf(named.etcd).commands.log)}`,
    );
  }
  if (isOtherChosen(discovery.etcd)) {
    throw new ConnectionError(`${findChosenKey()} is gone, or its settings give no connection`);
  }
  if (discovery.found !== undefined) {
    const own = await preferLoopback(discovery.found, discovery.etcd, host);
    const probing = { ...inputs, acceptsConnections: probeOnce(inputs.acceptsConnections) };
    const check = await avoidOtherHost(own, discovery.etcd, host, probing);
    return {
      ...found,
      ownMember: discovery.etcd,
      sqlStore: discovery.sqlStore,
      mayBeClone: check === 'may-be-clone',
      ...(typeof check === 'object' ? check : await resolveEndpoints(own, discovery, registry, probing)),
    };
  }
  const wantsTls = isGiven('cacert', 'cert', 'insecure-skip-tls-verify', 'tls-server-name');
  const state = await inputs.probeLoopback();
  const unusable = state === 'plain' || wantsTls ? undefined : await resolveUnusable(discovery, inputs);
  if (unusable !== undefined) {
    return { ...found, ownMember: discovery.etcd, ...unusable };
  }
  const isConnected = state === (wantsTls ? 'tls' : 'plain');
  const { searchInstances } = await import('./discovery/running/search.js');
  const search = await searchInstances({ ...given, host }, discovery, { ...inputs, isConnected });
  const { chosen } = search;
  const own = chosen && describeChosen(chosen, inputs);
  if (isConnected) {
    return { ...found, ...own, ...resolveLoopback(discovery, wantsTls) };
  }
  const resolved = chosen && (await resolveInstance(chosen, discovery, registry, inputs));
  if (resolved !== undefined) {
    return { ...found, ...own, ...resolved, isOfInstance: true };
  }
  // The settings behind a shell are not checked for faults, but the dates of their certificates are.
  if (inputs.hasStartFault !== undefined && hasExpiredCertificate(discovery, inputs.nowMs)) {
    return { ...found, ownMember: discovery.etcd, ...resolveWithoutCertificates(discovery) };
  }
  throw await explainNoEtcd(host, discovery, search, { state, sudoCommand: inputs.sudoCommand });
}

/** True if `onLocalMember` has chosen a member that this host's files do not describe. */
function isOtherChosen(etcd: HostEtcd | undefined): boolean {
  const key = findChosenKey();
  return key !== undefined && (etcd === undefined || key !== keyOf(etcd));
}

interface NamedInstance extends ChosenInstance {
  /** Set if a command without flags would not open its cluster. */
  readonly pin?: Partial<Pick<Resolved, 'needsEndpoints' | 'typedEndpoints' | 'notes'>>;
}

/** Finds the member that `onLocalMember` has chosen, or the member of this host's files if it has local peers. */
async function chooseNamedInstance(
  { etcd }: Discovery,
  search: DiscoveryInputs,
  { openHost, acceptsConnections, probeLoopback }: ResolveInputs,
): Promise<NamedInstance | undefined> {
  const key = isOtherChosen(etcd) ? findChosenKey() : undefined;
  if (key === undefined && (etcd === undefined || !(await mayHaveLocalPeers(search.host, etcd)))) {
    return undefined;
  }
  const { chooseCluster, findClusterOfFiles } = await import('./discovery/running/connect-cluster.js');
  if (key === undefined) {
    const ofFiles = etcd && (await findClusterOfFiles(search.host, etcd));
    return ofFiles && chooseCluster(ofFiles, search, openHost);
  }
  const { findClusterOf } = await import('./discovery/running/local-clusters.js');
  const { isFoundWithoutFlags } = await import('./discovery/running/named-cluster.js');
  const cluster = await findClusterOf(search.host, key);
  if (cluster === undefined) {
    return undefined;
  }
  const chosen = await chooseCluster(cluster, search, openHost);
  const { explainPlaceholder, findOtherEndpoints } = await import('./discovery/running/typed-endpoints.js');
  const typedEndpoints = await findOtherEndpoints(cluster, acceptsConnections);
  // The server at the default address may be missing from the instances, for example if it is a tunnel.
  const isFound =
    (await isFoundWithoutFlags(search.host, etcd, cluster)) &&
    (typedEndpoints === undefined || (await probeLoopback()) === 'silence');
  if (isFound) {
    return chosen;
  }
  const notes = typedEndpoints?.length === 0 && explainPlaceholder(cluster.members[0].candidate.etcd);
  return { ...chosen, pin: { needsEndpoints: true, typedEndpoints, ...(notes && { notes }) } };
}

const describeChosen = (chosen: ChosenInstance, { openHost }: ResolveInputs) => ({
  ownMember: chosen.etcd,
  localRoutes: chosen.cluster?.routes,
  readHost: (opened = openHost()) => chosen.readHost(opened),
});

/** etcd logs each bare connection to a TLS port. */
function probeOnce(probe: ResolveInputs['acceptsConnections']): ResolveInputs['acceptsConnections'] {
  const results = new Map<string, Promise<boolean>>();
  return (endpoint) => {
    const result = results.get(endpoint) ?? probe(endpoint);
    results.set(endpoint, result);
    return result;
  };
}

async function resolveInstance(
  chosen: ChosenInstance,
  { attempts }: Discovery,
  registry: RegistryPlaces,
  inputs: ResolveInputs,
): Promise<(BareEndpoint & Pick<Resolved, 'otherMembers'>) | undefined> {
  const { found, cluster } = chosen;
  if (found !== undefined && cluster !== undefined) {
    // Another server may have the port of a stopped member.
    const acceptsConnections = async (url: string) =>
      inputs.keepsMember === true || (cluster.isOwnRunning && inputs.acceptsConnections(url));
    const resolved = await resolveEndpoints(found, { ...chosen, attempts }, registry, {
      ...inputs,
      acceptsConnections,
    });
    // While the own member serves, the routes lead to the others at the URLs that they advertise.
    const tried = resolved.defaults?.values.get('endpoints')?.split(',') ?? [];
    return { ...resolved, otherMembers: found.otherEndpoints.filter((url) => tried.includes(url)) };
  }
  if (chosen.withoutAddress === undefined) {
    return chosen.found === undefined
      ? resolveUnusable(chosen, inputs)
      : resolveEndpoints(chosen.found, { ...chosen, attempts }, registry, inputs);
  }
  const { source, evidence, setup } = chosen.withoutAddress;
  const isSecure = setup?.settings.get('listen-client-urls')?.startsWith('https:');
  // The client needs an endpoint, and it must fail, because any server there would be another etcd.
  const endpoint = `${isSecure ? 'https' : 'http'}://${loopback}`;
  if (await inputs.acceptsConnections(endpoint)) {
    return undefined;
  }
  return {
    defaults: { source, values: new Map([['endpoints', endpoint]]) },
    source,
    notes: [
      `found ${evidence}, which is stopped and publishes no port; once it runs, run etcdscope again`,
      `  its log: ${renderForCaller(supervisorOf(chosen.etcd).commands.log)}`,
    ],
  };
}

function resolveLoopback({ attempts }: Discovery, wantsTls: boolean) {
  const endpoint = `${wantsTls ? 'https' : 'http'}://${loopback}`;
  const defaults: ConnectionDefaults = { source: loopback, values: new Map([['endpoints', endpoint]]) };
  const origin = `found an etcd that responds at ${endpoint}`;
  const obstacles = attempts.filter(({ isThere }) => isThere).flatMap(({ problems }) => problems);
  const told = obstacles.length > 0 ? { notes: [...obstacles, origin] } : { notes: [], origin };
  return { defaults, source: 'loopback', ...told, otherMembers: [] };
}

async function explainNoEtcd(
  host: HostFiles,
  discovery: Discovery,
  search: InstanceSearch,
  { state, sudoCommand }: { readonly state: LoopbackState } & Pick<ResolveInputs, 'sudoCommand'>,
): Promise<ConnectionError> {
  const forbidden = discovery.attempts.find(({ isForbidden }) => isForbidden);
  if (forbidden !== undefined && sudoCommand !== undefined) {
    return new ConnectionError(
      `this user may not read etcd's files on this host (${forbidden.source}), so run with sudo: ${sudoCommand}`,
    );
  }
  const hasTrace =
    state !== 'silence' || discovery.etcd !== undefined || discovery.attempts.some(({ isThere }) => isThere);
  const worker = hasTrace ? undefined : await findWorker(host);
  if (worker !== undefined) {
    return new ConnectionError(
      'this host is a worker',
      'worker',
      `run this on a master, or add --endpoints.\nIts control plane ${locateControlPlane(worker)}. Check this host: ${renderForCaller(onThisHost('triage'))}`,
    );
  }
  const problems = await search.describe();
  if (search.hasSeveral) {
    const advice = ['choose one with --endpoints, or read stopped data with --file:', ...problems].join(
      '\n  ',
    );
    return new ConnectionError('found several instances of etcd', 'other', advice);
  }
  const attempts = [...discovery.attempts, { source: 'processes', isThere: false, problems }];
  const advice = describeSearch(
    { ...discovery, attempts },
    describeLoopbackProblem(state),
    await describeRoot(host),
  );
  return new ConnectionError(
    `found no etcd${attempts.some(isObstacle) ? ' that can be used' : ''}`,
    'other',
    advice,
  );
}

/** True if the host has this installation, so that its problem is the likely cause. */
const isObstacle = ({ isThere, isUnconfigured }: Attempt): boolean => isThere && !isUnconfigured;

const hasExpiredCertificate = ({ etcd, files }: Discovery, nowMs: number): boolean =>
  etcd !== undefined &&
  files.certificates.some((each) => !each.isUnused && findValidityState(each, nowMs) === 'expired');

type BareEndpoint = Pick<Resolved, 'defaults' | 'source' | 'notes'>;

const findOwnEndpoint = ({ etcd }: Discovery): string => etcd?.clientUrls[0] ?? `https://${loopback}`;

/** Returns the endpoint of a member that does not serve, and whose files give no connection, without certificates. */
async function resolveUnusable(
  discovery: Discovery,
  { acceptsConnections, hasStartFault }: ResolveInputs,
): Promise<BareEndpoint | undefined> {
  const hasFault = await hasStartFault?.(
    discovery.etcd,
    await acceptsConnections(findOwnEndpoint(discovery)),
  );
  return hasFault ? resolveWithoutCertificates(discovery) : undefined;
}

function resolveWithoutCertificates(discovery: Discovery): BareEndpoint {
  // Without its manifests, a kubeadm host has no file that discovery recognizes.
  const source = discovery.attempts.find(({ isThere }) => isThere)?.source ?? 'kubeadm';
  const notes = [
    `found ${source}, whose files give no connection; once they are corrected, run etcdscope again`,
  ];
  return {
    defaults: { source, values: new Map([['endpoints', findOwnEndpoint(discovery)]]) },
    source,
    notes,
  };
}

function createHostReaders(
  inputs: ResolveInputs,
  env: Environment,
  defaults?: ConnectionDefaults,
): Pick<Resolved, 'readHost' | 'findOwnMember' | 'localRoutes'> {
  const readFlag = (name: ConnectionFlagName) =>
    findSetting(name, inputs.flags, env)?.value ?? defaults?.values.get(name);
  const find = async (host: HostFiles) => {
    const { findEndpointMember } = await import('./discovery/endpoint-member.js');
    const ofFiles = await findMemberOfFiles(host);
    return { ofFiles, named: await findEndpointMember(host, ofFiles, { ...inputs, readFlag }) };
  };
  return {
    async readHost(host = inputs.openHost()) {
      const { ofFiles, named } = await find(host);
      return named ?? describeUnusedHost(ofFiles);
    },
    findOwnMember: async () => (await find(inputs.openHost())).named?.etcd,
    localRoutes: deferRoutes(readFlag('endpoints') ?? '', async (reachedUrls) => {
      const { createEndpointRoutes } = await import('./discovery/endpoint-member.js');
      return createEndpointRoutes({ ...inputs, readFlag }, inputs.openHost, reachedUrls);
    }),
  };
}

/** Most commands dial only the given endpoints, which are never redirected, and so need no search for containers. */
function deferRoutes(
  endpoints: string,
  create: (reachedUrls: Map<string, ReachedUrl>) => Promise<LocalRoutes | undefined>,
): LocalRoutes {
  const reachedUrls = new Map<string, ReachedUrl>();
  let creating: Promise<LocalRoutes | undefined> | undefined;
  const load = () => {
    creating ??= create(reachedUrls).catch(() => undefined);
    return creating;
  };
  const listGiven = () =>
    endpoints
      .split(',')
      .flatMap(
        (text) => (text.trim() && parseEndpointUrl(parseEndpoint(text.trim(), '--endpoints', false))) || [],
      );
  return {
    reachedUrls,
    find: async (target) =>
      listGiven().some(({ host, port }) => host === target.host && port === target.port)
        ? undefined
        : (await load())?.find(target),
    findClientUrl: async (peerUrls) => (await load())?.findClientUrl(peerUrls),
  };
}

/**
 * Describes the member on this host when the connection does not come from this host's files. It may belong to
 * another cluster, so its name and loopback URLs are left out: they could match a member there.
 */
function describeUnusedHost(etcd: HostEtcd | undefined): DiscoveredHost {
  return {
    certificateFiles: undefined,
    etcd: etcd && {
      ...etcd,
      name: undefined,
      peerUrls: etcd.peerUrls.filter((url) => !isLoopbackUrl(url)),
    },
  };
}

/**
 * Adds the other members to the endpoints when this host's member is down, because that is when operators
 * look.
 */
async function resolveEndpoints(
  { source, settings, sentence, isExpiring, passedOver, endpoints, otherEndpoints }: FoundEtcd,
  { etcd, sqlStore, attempts }: Discovery,
  { elsewhere }: RegistryPlaces,
  { acceptsConnections, missingSudo, env }: ResolveInputs,
): Promise<
  Pick<Resolved, 'defaults' | 'source' | 'notes' | 'origin' | 'otherMembers' | 'flagsByResource' | 'hostSudo'>
> {
  const [own] = endpoints;
  const others = otherEndpoints.filter((endpoint) => !endpoints.includes(endpoint));
  const isDown = own !== undefined && (etcd ?? sqlStore) !== undefined && !(await acceptsConnections(own));
  const tried = isDown ? [...endpoints, ...others] : endpoints;
  const { status, log } = (sqlStore ? observeUnit(sqlStore.unit, {}) : supervisorOf(etcd)).commands;
  const flagsByResource = new Map(
    elsewhere.map((each) => [each.resource, formatFlags(settings, each.endpoints)]),
  );
  // etcd's own user has the member's files, and usually no sudo.
  const isOwner = [env['USER'], String(missingSudo?.uid)].includes(etcd?.user ?? 'root');
  const hostSudo = isOwner ? undefined : missingSudo;
  const remarks = [
    ...passedOver.map((reason) => `  not used: ${reason}`),
    ...(isDown
      ? [
          renderText(message`  ${own} accepts no connections; see why: ${status}; its log: ${log}`, {
            ...readCallerFlags(),
            hostSudo,
          }),
        ]
      : []),
    ...(isDown && others.length > 0 ? [`  so other members are used: ${others.join(', ')}`] : []),
    ...[...flagsByResource].map(
      ([resource, flags]) =>
        `  ${resource} are in another etcd: ${renderForCaller(withoutCluster())} ${flags}`,
    ),
  ];
  // Another installation on this host may be the one that the operator expects.
  const isSurprising = remarks.length > 0 || isExpiring || attempts.some(({ isThere }) => isThere);
  return {
    defaults: { source, values: new Map([...settings, ['endpoints', tried.join(',')]]) },
    source,
    flagsByResource,
    ...(hostSudo && { hostSudo }),
    // A server name belongs to one member, so no other member can be verified with it.
    otherMembers: settings.has('tls-server-name') ? undefined : others,
    ...(isSurprising ? { notes: [sentence, ...remarks] } : { notes: [], origin: sentence }),
  };
}

const loopback = '127.0.0.1:2379';

function describeLoopbackProblem(state: LoopbackState): string {
  switch (state) {
    case 'plain':
      return 'it does not use TLS, but certificates were given: leave them out to use it.';
    case 'tls':
      return 'it speaks TLS: give --cacert, --cert and --key.';
    case 'silence':
      return 'no etcd responds.';
  }
}

/** Says where the files were searched if that is not `/`, or that a node's debug pod has them elsewhere. */
async function describeRoot(host: HostFiles): Promise<readonly string[]> {
  const root = await host.actualPath('/');
  if (root !== '/') {
    const problem = (await host.exists('/')) ? '' : ', which does not exist';
    return [`These paths were searched below ETCDSCOPE_ROOT=${shellWord(root)}${problem}.`];
  }
  return (await host.exists('/host/etc'))
    ? ["If /host is the host's disk, as in kubectl debug node/NAME, set ETCDSCOPE_ROOT=/host."]
    : [];
}

function describeSearch({ attempts }: Discovery, ofLoopback: string, ofRoot: readonly string[]): string {
  const given: readonly Attempt[] = [
    { source: '--endpoints', isThere: false, problems: ['not given, and no ETCDCTL_ENDPOINTS.'] },
    { source: '--context', isThere: false, problems: ['not given, and no saved context is in use.'] },
  ];
  const last: Attempt = { source: loopback, isThere: false, problems: [ofLoopback] };
  const obstacle = attempts.find(isObstacle);
  const tried = [...given, ...attempts.filter((each) => each !== obstacle), last].flatMap(
    ({ source, problems }) =>
      problems.map(
        (problem, index) => `  ${(index === 0 ? source : '').padEnd(loopback.length)}  ${problem}`,
      ),
  );
  return [
    ...(obstacle === undefined
      ? ['these sources were tried, in this order:']
      : [obstacle.problems.join('\n  '), 'These sources were also tried:']),
    ...tried,
    ...ofRoot,
    `Name it: ${renderForCaller(withoutCluster('--endpoints', 'https://HOST:PORT'))}. To try etcdscope without a cluster: etcdscope local --demo`,
  ].join('\n');
}
