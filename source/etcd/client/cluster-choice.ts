import type { Client as GrpcClient } from '@grpc/grpc-js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { readCallerFlags } from '../../messages/caller.js';
import { renderText } from '../../messages/render.js';
import { onExamined } from '../../messages/typed-command.js';
import { formatEndpointUrl, parseEndpointUrl } from '../connect/endpoint.js';
import type { ConnectOptions } from '../connect/options.js';
import type { ForeignCluster } from '../identity/foreign-cluster.js';
import type { Endpoint } from './api.js';
import { electCluster, type ListedMember, listsEndpoint, type RespondingCluster } from './cluster-vote.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError, type EtcdErrorKind } from './errors.js';
import type { Identities, Identity } from './identities.js';
import type { Link, ReadyEndpoint } from './link.js';

export interface ClusterChoiceParts {
  readonly endpoints: readonly Endpoint[];
  /** Other members that this host's files name. */
  readonly otherMembers: readonly Endpoint[];
  /** Undefined unless the endpoints belong to this host's member. */
  readonly readKnownMembers: ConnectOptions['readKnownMembers'];
  readonly commandFlags?: ConnectOptions['commandFlags'];
  readonly identities: Identities;
  readonly environment: ClientEnvironment;
  /** Longest wait for endpoints that are still connecting, in milliseconds. */
  readonly graceMs: number;
  /** Reads the member list that the member has; empty when it cannot be read. */
  listMembers(at: ReadyEndpoint): Promise<readonly ListedMember[]>;
  /** Connects to a member outside the endpoints; undefined when it does not respond. */
  reach(endpoint: Endpoint): Promise<ReadyEndpoint | undefined>;
  onChange(): void;
}

/** A member that responds, and the connection to it. */
interface Responder {
  readonly at: ReadyEndpoint;
  readonly identity: Identity;
}

interface SurveyedCluster extends RespondingCluster {
  readonly revision: number;
  readonly hasLeader: boolean;
}

type KnownMembers = NonNullable<Awaited<ReturnType<NonNullable<ConnectOptions['readKnownMembers']>>>>;

const surveyIntervalMs = 2_000;

/**
 * Decides which cluster the client talks to, and keeps it from talking to any other.
 *
 * Calls that may go anywhere only go to members of the chosen cluster. Where the endpoints respond for one cluster it
 * is that one. Where they respond for several, `electCluster` decides, and where it cannot, `problem` says why and no
 * endpoint is asked. The choice stays for as long as the client lives: when the members start to run another cluster,
 * `findForeignCluster` says so, and a new client has to be made.
 */
export class ClusterChoice {
  readonly #parts: ClusterChoiceParts;
  #links: readonly Link[] = [];
  #clusterId: bigint | undefined;
  /** The member list that was read last, and its cluster. */
  #listing: { readonly clusterId: bigint; readonly members: readonly ListedMember[] } | undefined;
  /** The clusters of the last survey, when this host's member did not serve. Their lists lead to other members. */
  #surveyed: readonly SurveyedCluster[] = [];
  /** The members that this host knows. They are read once its own member is found not to serve. */
  #known: KnownMembers | undefined;
  #reading: Promise<void> | undefined;
  /** Clusters that respond at guessed URLs, and have nothing to do with this host's member. */
  readonly #unrelated = new Set<bigint>();
  /** The endpoints that were down, or have responded for the chosen cluster. Another cluster there is news. */
  readonly #watched = new Set<Endpoint>();
  /** The cluster of each connection's last response. A connection to a proxy outlasts the cluster behind it. */
  readonly #lastIds = new WeakMap<GrpcClient, bigint>();
  #problem: EtcdError | undefined;
  #isInGracePeriod = true;
  #isSurveying = false;
  #isClosed = false;
  #stopTimer: () => void = () => {};

  constructor(parts: ClusterChoiceParts) {
    this.#parts = parts;
    this.#beginWaiting();
  }

  #beginWaiting(): void {
    this.#isInGracePeriod = true;
    this.#stopTimer();
    this.#stopTimer = this.#parts.environment.after(this.#parts.graceMs, () => {
      this.#isInGracePeriod = false;
      this.#consider();
      this.#parts.onChange();
    });
  }

  /** Adds the members that this host knows to `otherUrls`, and reports that as a change. */
  readKnownMembers(): Promise<void> | undefined {
    this.#reading ??= this.#parts.readKnownMembers?.().then((known) => {
      this.#known = known;
      if (!this.#isClosed) {
        this.#beginWaiting();
        this.#parts.onChange();
      }
    });
    return this.#reading;
  }

  /** True while the members that this host knows are being read. */
  get isReading(): boolean {
    return this.#reading !== undefined && this.#known === undefined;
  }

  /** True while a member that is being looked for may turn out to serve. */
  get isSearching(): boolean {
    return this.isReading || (this.#known !== undefined && this.#isWaiting());
  }

  /** undefined until a cluster is chosen, and when members do not name theirs. */
  get clusterId(): bigint | undefined {
    return this.#clusterId;
  }

  /** The reason that no cluster can be used although members respond. */
  get problem(): EtcdError | undefined {
    return this.#problem;
  }

  /** URLs of other members, from the chosen cluster's member list and from this host's files. */
  get otherUrls(): readonly Endpoint[] {
    // The only member has no stand-in. If it is a clone, its advertised URL leads to the original.
    return this.#urlsToAsk(this.#members.length > 1 ? [{ members: this.#members }] : [], [
      ...this.#parts.otherMembers,
      ...(this.#known?.clientUrls ?? []),
    ]);
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer();
  }

  /** Call this whenever a connection was made or lost. */
  follow(links: readonly Link[]): void {
    this.#links = links;
    for (const { endpoint } of links.filter(({ state }) => state.kind === 'failed')) {
      this.#watched.add(endpoint);
    }
    for (const at of this.#ready()) {
      if (!this.#parts.identities.isSettled(at.client)) {
        void this.#parts.identities.requestIdentity(at).then(() => {
          this.#consider();
          this.#parts.onChange();
        });
      }
    }
    this.#consider();
  }

  /** Call this with every member list that was read for the caller. */
  learn(clusterId: bigint, members: readonly ListedMember[]): void {
    if (this.#clusterId === undefined || clusterId === this.#clusterId) {
      this.#listing = { clusterId, members };
    }
  }

  /** Call this with the cluster id of every response. */
  noteResponse(at: ReadyEndpoint, clusterId: bigint): void {
    const before = this.#findClusterId(at);
    this.#lastIds.set(at.client, clusterId);
    if (clusterId !== before) {
      this.#parts.onChange();
    }
  }

  /**
   * Finds another cluster at the endpoints. Unlike `problem`, this needs no majority: the one member that a rescue
   * leaves never has a majority of the earlier members.
   * @param isDown false to leave out the endpoints that have belonged to another cluster from the start
   */
  findForeignCluster(isDown: boolean): ForeignCluster | undefined {
    const ownId = this.#clusterId;
    const named = this.#ready().map((at) => ({ endpoint: at.endpoint, clusterId: this.#findClusterId(at) }));
    const isWatched = (endpoint: Endpoint): boolean =>
      this.#problem !== undefined || (this.#isOwn(endpoint) && (isDown || this.#watched.has(endpoint)));
    const others = named.filter(
      ({ endpoint, clusterId = ownId }) => clusterId !== ownId && isWatched(endpoint),
    );
    const clusterId = others[0]?.clusterId;
    if (ownId === undefined || clusterId === undefined) {
      return undefined;
    }
    return {
      clusterId,
      ownId,
      endpoints: others.filter((each) => each.clusterId === clusterId).map(({ endpoint }) => endpoint),
      isAlone: isDown || named.every((each) => each.clusterId !== ownId),
    };
  }

  #findClusterId({ client }: ReadyEndpoint): bigint | undefined {
    return this.#lastIds.get(client) ?? this.#parts.identities.findKnownIdentity(client)?.clusterId;
  }

  /** The members of the chosen cluster; empty until they were read. */
  get #members(): readonly ListedMember[] {
    const listings = [this.#listing, ...this.#surveyed];
    return listings.find((each) => each?.clusterId === this.#clusterId)?.members ?? [];
  }

  /** Returns true when calls without a fixed endpoint may go to this member. */
  serves({ endpoint, client }: ReadyEndpoint): boolean {
    if (this.#problem !== undefined) {
      return false;
    }
    const { identities, endpoints, otherMembers, readKnownMembers } = this.#parts;
    // A single endpoint is the cluster that was asked for, so its first call need not wait.
    const isAlone = endpoints.length === 1 && otherMembers.length === 0 && readKnownMembers === undefined;
    if (this.#clusterId === undefined && isAlone) {
      return true;
    }
    if (!identities.isSettled(client)) {
      return false;
    }
    const identity = identities.findKnownIdentity(client);
    // A member that does not name its cluster is checked by its responses.
    return identity === undefined ? !this.#isUnverified(endpoint) : identity.clusterId === this.#clusterId;
  }

  /** True for a URL that may be a wrong guess, as long as there is no cluster id to compare its responses with. */
  #isUnverified(endpoint: Endpoint): boolean {
    const { endpoints, otherMembers } = this.#parts;
    return this.#clusterId === undefined && !endpoints.includes(endpoint) && !otherMembers.includes(endpoint);
  }

  get isDeciding(): boolean {
    return this.#isSurveying && this.#clusterId === undefined;
  }

  /** The error for a member that belongs to another cluster than the chosen one; undefined for all others. */
  strayError({ endpoint, client }: ReadyEndpoint): EtcdError | undefined {
    const clusterId = this.#parts.identities.findKnownIdentity(client)?.clusterId;
    const isUnrecognized =
      clusterId === undefined ? this.#parts.identities.isSettled(client) : this.#unrelated.has(clusterId);
    if (isUnrecognized && this.#isUnverified(endpoint)) {
      const message = `${endpoint} does not respond as a member of this host's cluster, so it is not used: name it with --endpoints if it is one.`;
      return new EtcdError('unreachable', message, 'not recognized', endpoint);
    }
    if (clusterId === undefined || this.#clusterId === undefined || clusterId === this.#clusterId) {
      return undefined;
    }
    return strayError(endpoint, clusterId, this.#clusterId, this.#parts.commandFlags, 'unreachable');
  }

  #ready(): readonly ReadyEndpoint[] {
    return this.#links.flatMap(({ endpoint, state }) =>
      state.kind === 'ready' ? [{ endpoint, client: state.client }] : [],
    );
  }

  /** The endpoints that have named their cluster. */
  #responders(): readonly Responder[] {
    return this.#ready().flatMap((at) => {
      const identity = this.#parts.identities.findKnownIdentity(at.client);
      return identity === undefined || this.#isUnrelated(at.endpoint, identity) ? [] : [{ at, identity }];
    });
  }

  #isUnrelated(endpoint: Endpoint, { clusterId }: Identity): boolean {
    return (
      this.#unrelated.has(clusterId) &&
      clusterId !== this.#clusterId &&
      !this.#parts.endpoints.includes(endpoint)
    );
  }

  /** True for an endpoint that the operator gave, or an endpoint of this host's member. */
  #isOwn(endpoint: Endpoint): boolean {
    return this.#parts.endpoints.includes(endpoint) && !this.#parts.otherMembers.includes(endpoint);
  }

  /** True when this host's member cannot speak for its cluster, so that the others have to be asked. */
  #needsOthers(responders: readonly Responder[]): boolean {
    const isServing = responders.some(({ at, identity }) => identity.isServing && this.#isOwn(at.endpoint));
    return this.#parts.readKnownMembers !== undefined && !isServing;
  }

  /** True while an endpoint that is still connecting could change the choice. */
  #isWaiting(): boolean {
    const { identities } = this.#parts;
    return (
      this.#isInGracePeriod &&
      this.#links.some(
        ({ endpoint, state }) =>
          // Once the other members are searched for, this host's member is no longer waited for.
          (this.#known === undefined || !this.#isOwn(endpoint)) &&
          (state.kind === 'connecting' || (state.kind === 'ready' && !identities.isSettled(state.client))),
      )
    );
  }

  #consider(): void {
    if (this.#isClosed) {
      return;
    }
    const responders = this.#responders();
    const ids = new Set(responders.map(({ identity }) => identity.clusterId));
    const [only] = ids;
    if (only === undefined) {
      return;
    }
    if (ids.size === 1 && (only === this.#clusterId || this.#isObvious(responders))) {
      this.#settle(this.#clusterId === undefined ? only : this.#clusterId, undefined);
    } else {
      void this.#survey();
    }
  }

  /**
   * True when most endpoints name the same cluster, and no files name members that could belong to another.
   */
  #isObvious(responders: readonly Responder[]): boolean {
    const { endpoints, otherMembers } = this.#parts;
    return (
      this.#clusterId === undefined &&
      otherMembers.length === 0 &&
      2 * responders.length > endpoints.length &&
      !this.#needsOthers(responders)
    );
  }

  #settle(clusterId: bigint | undefined, problem: EtcdError | undefined): void {
    const isNews = clusterId !== this.#clusterId || problem?.message !== this.#problem?.message;
    this.#clusterId = clusterId;
    this.#problem = problem;
    for (const { at } of this.#responders().filter(({ identity }) => identity.clusterId === clusterId)) {
      this.#watched.add(at.endpoint);
    }
    if (isNews) {
      this.#parts.onChange();
    }
  }

  /** One survey at a time. When a response came in meanwhile, its result is dropped and everything is read again. */
  async #survey(): Promise<void> {
    if (this.#isSurveying) {
      return;
    }
    this.#isSurveying = true;
    const before = this.#responders();
    const clusters = await this.#readClusters(before);
    this.#isSurveying = false;
    if (this.#isClosed) {
      return;
    }
    const now = this.#responders();
    if (now.length !== before.length || now.some(({ at }, index) => at.client !== before[index]?.at.client)) {
      this.#consider();
      this.#parts.onChange();
      return;
    }
    this.#surveyed = this.#known === undefined ? [] : clusters;
    this.#judge(clusters);
    this.#parts.onChange();
    if (this.#problem !== undefined) {
      this.#surveyLater();
    }
  }

  /** A member outside the endpoints may come back without a change of any connection here. */
  #surveyLater(): void {
    this.#isInGracePeriod = false;
    this.#stopTimer();
    this.#stopTimer = this.#parts.environment.after(surveyIntervalMs, () => this.#consider());
  }

  /** Reads the clusters that respond at the endpoints and, when these leave a doubt, at all known members. */
  async #readClusters(given: readonly Responder[]): Promise<readonly SurveyedCluster[]> {
    if (this.#needsOthers(given)) {
      await this.readKnownMembers();
    }
    const clusters = await this.#groupByCluster(given);
    const known = [...clusters, { members: this.#members }];
    const unlisted = this.#parts.otherMembers.filter(
      (url) => !clusters.some((each) => listsEndpoint(each, url)),
    );
    const isServed = this.#known === undefined || given.some(({ identity }) => identity.isServing);
    const isPlain =
      clusters.length === 1 && this.#clusterId === undefined && unlisted.length === 0 && isServed;
    if (isPlain) {
      return clusters;
    }
    const probed = new Set(given.map(({ at }) => at.endpoint));
    const others = this.#urlsToAsk(known, [...unlisted, ...(this.#known?.clientUrls ?? [])]).filter(
      (url) => !probed.has(url),
    );
    const responders = await Promise.all(others.map((endpoint) => this.#probe(endpoint)));
    return this.#groupByCluster([...given, ...responders.flatMap((responder) => responder ?? [])]);
  }

  #judge(clusters: readonly SurveyedCluster[]): void {
    const [first, ...others] = clusters;
    const chosen = this.#clusterId;
    if (first === undefined) {
      return;
    }
    if (chosen === undefined && others.length === 0 && !this.#isDoubtful(first)) {
      if (!this.#isHeldUp(first)) {
        this.#settle(first.clusterId, undefined);
      }
      return;
    }
    const isBreakaway = others.length === 0 && this.#recognize(first) === 'breakaway';
    const elected = isBreakaway ? undefined : electCluster(clusters, this.#silent(clusters));
    if (chosen === undefined) {
      if (elected !== undefined) {
        this.#settle(elected, undefined);
      } else if (!this.#isWaiting()) {
        this.#settle(undefined, undecidedError(clusters, this.#unknownTo(first)));
      }
      return;
    }
    const isReplaced = elected !== undefined && elected !== chosen;
    this.#settle(chosen, isReplaced ? replacedError(chosen, elected) : undefined);
  }

  /** The endpoints that do not respond and that the cluster does not list. */
  #unknownTo(cluster: RespondingCluster): readonly Endpoint[] {
    const responding = new Set(this.#responders().map(({ at }) => at.endpoint));
    const urls = new Set([...this.#parts.endpoints, ...(this.#known?.clientUrls ?? [])]);
    return [...urls].filter((url) => !responding.has(url) && !listsEndpoint(cluster, url));
  }

  /**
   * True when the only cluster that responds may be the wrong one: most endpoints are silent, and it does not
   * list them. A member that was re-initialized as a cluster of its own looks like this while the others are
   * down.
   */
  #isDoubtful(cluster: SurveyedCluster): boolean {
    const isDoubtful =
      this.#known === undefined
        ? 2 * this.#unknownTo(cluster).length > this.#parts.endpoints.length
        : this.#recognize(cluster) === 'breakaway';
    return isDoubtful && !this.#isWaiting();
  }

  /**
   * True while the only cluster that responds may just be the quickest. That it lists the other endpoints is not
   * enough: a member that a restore left behind lists them too.
   */
  #isHeldUp(cluster: SurveyedCluster): boolean {
    const isMinority = 2 * cluster.responders.length < this.#parts.endpoints.length;
    const hasUnlisted = this.#unknownTo(cluster).some(
      (url) => this.#known === undefined || !this.#isOwn(url),
    );
    return this.#isWaiting() && (isMinority || !cluster.hasLeader || hasUnlisted);
  }

  /** Endpoints and members of the chosen cluster that do not respond. */
  #silent(clusters: readonly RespondingCluster[]): readonly Endpoint[] {
    const responding = new Set(
      clusters.flatMap(({ responders }) => responders.map(({ endpoint }) => endpoint)),
    );
    const members = this.#members.flatMap(({ isLearner, clientURLs: [url] }) =>
      isLearner || url === undefined ? [] : [url],
    );
    return [...new Set([...this.#parts.endpoints, ...members])].filter((url) => !responding.has(url));
  }

  /**
   * Lists the URLs to ask. A member list can hold any URL, so URLs without TLS are left out when endpoints
   * use TLS.
   */
  #urlsToAsk(
    clusters: readonly Pick<RespondingCluster, 'members'>[],
    others: readonly Endpoint[],
  ): readonly Endpoint[] {
    const isSecure = this.#parts.endpoints.some((url) => url.startsWith('https:'));
    // The loopback URL of a member on another host would lead to this host instead.
    const listed = clusters.flatMap(({ members }) =>
      members.flatMap(({ clientURLs, peerURLs }) =>
        peerURLs.every(isLoopbackUrl) ? clientURLs : clientURLs.filter((url) => !isLoopbackUrl(url)),
      ),
    );
    const urls = [...listed, ...others].flatMap((url) => {
      const address = parseEndpointUrl(url);
      return address === undefined || (isSecure && !address.secure) ? [] : [formatEndpointUrl(address)];
    });
    return [...new Set(urls)];
  }

  async #probe(endpoint: Endpoint): Promise<Responder | undefined> {
    const at = await this.#parts.reach(endpoint);
    const identity = at && (await this.#parts.identities.requestIdentity(at));
    return at && identity && { at, identity };
  }

  /** Compares a cluster with the members that this host knows, unless this host's member responds for it. */
  #recognize({
    clusterId,
    responders,
    members,
    revision,
    hasLeader,
  }: SurveyedCluster): ReturnType<KnownMembers['recognize']> {
    const endpoints = responders.map(({ endpoint }) => endpoint);
    if (
      this.#known === undefined ||
      clusterId === this.#clusterId ||
      endpoints.some((url) => this.#isOwn(url))
    ) {
      return 'own';
    }
    const peerUrls = members.flatMap(({ peerURLs }) => peerURLs);
    const recognition = this.#known.recognize({
      endpoint: endpoints[0] ?? '',
      clusterId,
      revision,
      hasLeader,
      peerUrls,
    });
    // Certificates vouch for the members that this host's files name.
    const isNamed = endpoints.some((url) => this.#parts.otherMembers.includes(url));
    return recognition === 'unrelated' && isNamed ? 'own' : recognition;
  }

  /** Reads the member list of each cluster that responds, and leaves out the unrelated clusters. */
  async #groupByCluster(responders: readonly Responder[]): Promise<readonly SurveyedCluster[]> {
    const ids = [...new Set(responders.map(({ identity }) => identity.clusterId))];
    const clusters = await Promise.all(
      ids.map(async (clusterId) => {
        const own = responders.filter(({ identity }) => identity.clusterId === clusterId);
        const [first] = own;
        return {
          clusterId,
          revision: Math.max(...own.map(({ identity }) => identity.revision)),
          hasLeader: own.some(({ identity }) => identity.isServing),
          members: first === undefined ? [] : await this.#parts.listMembers(first.at),
          responders: own.map(({ at, identity }) => ({ endpoint: at.endpoint, memberId: identity.memberId })),
        };
      }),
    );
    const unrelated = clusters.filter((cluster) =>
      ['unrelated', 'superseded'].includes(this.#recognize(cluster)),
    );
    for (const { clusterId } of unrelated) {
      this.#unrelated.add(clusterId);
    }
    return clusters.filter((cluster) => !unrelated.includes(cluster));
  }
}

/** The id of a cluster as etcdctl prints it. */
const idText = (clusterId: bigint): string => clusterId.toString(16);

function undecidedError(clusters: readonly RespondingCluster[], unknown: readonly Endpoint[]): EtcdError {
  const [first, second] = clusters.map(({ clusterId, responders }) => ({
    id: idText(clusterId),
    at: responders[0]?.endpoint ?? '',
  }));
  const message =
    second === undefined
      ? `Only ${first?.at} responds, and its cluster (${first?.id}) does not know ${unknown.join(' and ')}: it may have been re-initialized. Start the other members, or name ${first?.at} alone with --endpoints to inspect it anyway.`
      : `${first?.at} and ${second.at} belong to two clusters (${first?.id} and ${second.id}): name the endpoints of one cluster only.`;
  return new EtcdError('two-clusters', message, 'endpoints of two clusters', first?.at);
}

/** The error for a member that is not asked, because it belongs to another cluster. */
export function strayError(
  endpoint: Endpoint,
  clusterId: bigint,
  chosen: bigint,
  flags = readCallerFlags(),
  kind: EtcdErrorKind = 'other-cluster',
): EtcdError {
  const message = `${endpoint} belongs to another cluster (${idText(clusterId)}) than the one in use (${idText(chosen)}), so it is not used: see ${renderText(onExamined('triage'), flags)}.`;
  return new EtcdError(kind, message, 'another cluster', endpoint);
}

function replacedError(before: bigint, now: bigint): EtcdError {
  const message = `The members run another cluster now (${idText(now)} instead of ${idText(before)}): start etcdscope again to inspect it.`;
  return new EtcdError('other-cluster', message, 'cluster replaced');
}
