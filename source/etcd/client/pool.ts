/** Failover between endpoints. */

import { isDeepStrictEqual } from 'node:util';
import type { ConnectOptions } from '../connect/options.js';
import type { ConnectionState, Endpoint } from './api.js';
import { ClusterChoice } from './cluster-choice.js';
import type { ListedMember } from './cluster-vote.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError, type EtcdErrorKind } from './errors.js';
import type { Identities } from './identities.js';
import type { Link, LinkState, ReadyEndpoint } from './link.js';

export interface PickOptions {
  /** Allows only this endpoint. */
  readonly endpoint?: Endpoint | undefined;
  /** Endpoints that are used only when there is no other. */
  readonly avoid?: ReadonlySet<Endpoint>;
  readonly signal: AbortSignal;
}

export interface PoolParts {
  readonly endpoints: readonly Endpoint[];
  /**
   * Other members that this host's files name. When they are given, even an empty list, the client goes to other
   * members of the cluster while none of the endpoints serves.
   */
  readonly otherMembers: readonly Endpoint[] | undefined;
  readonly readKnownMembers: ConnectOptions['readKnownMembers'];
  readonly commandFlags?: ConnectOptions['commandFlags'];
  readonly environment: ClientEnvironment;
  readonly identities: Identities;
  readonly dialTimeoutMs: number;
  openLink(endpoint: Endpoint, onChange: () => void): Link;
  /** Reads the member list that the member has; empty when it cannot be read. */
  listMembers(at: ReadyEndpoint): Promise<readonly ListedMember[]>;
}

/** The error to show first, when the endpoints fail for different reasons. */
const reportOrder: readonly EtcdErrorKind[] = ['other-cluster', 'tls', 'not-etcd', 'unreachable'];

/** Keeps the links to the cluster's endpoints, and chooses the endpoint that calls go to. */
export class Pool {
  readonly commandFlags: PoolParts['commandFlags'];
  readonly #parts: PoolParts;
  readonly #choice: ClusterChoice;
  /** Links to the endpoints and, once none of them serves, to other members. */
  #links: readonly Link[];
  /** Links to members outside the endpoints, opened when asked for and forgotten when they fail. */
  readonly #extraLinks = new Map<Endpoint, Link>();
  readonly #waiting = new Set<() => void>();
  /** The longest time that a call has waited in vain for a link that is still connecting. */
  readonly #vainWaitsMs = new WeakMap<LinkState, number>();
  readonly #listeners = new Set<(state: ConnectionState) => void>();
  readonly #silenceListeners = new Set<(endpoint: Endpoint) => void>();
  #current: Link | undefined;
  #state: ConnectionState = { kind: 'connecting' };
  #closed = false;
  /** True once this host's member has failed to serve, which may be found out only by a call. */
  #needsOthers = false;
  readonly #stopTimer: (() => void) | undefined;

  constructor(parts: PoolParts) {
    this.commandFlags = parts.commandFlags;
    const { endpoints, otherMembers = [], readKnownMembers, environment, identities, dialTimeoutMs } = parts;
    this.#parts = parts;
    this.#choice = new ClusterChoice({
      endpoints,
      otherMembers,
      readKnownMembers,
      commandFlags: parts.commandFlags,
      identities,
      environment,
      graceMs: dialTimeoutMs / 2,
      listMembers: (at) => parts.listMembers(at),
      reach: (endpoint) => this.#reach(endpoint),
      onChange: () => this.#choiceChanged(),
    });
    this.#links = endpoints.map((endpoint) => parts.openLink(endpoint, () => this.#linkChanged()));
    for (const link of this.#links) {
      link.start();
    }
    // A frozen member accepts connections and says nothing. Calls would time out before its link has failed.
    this.#stopTimer =
      readKnownMembers &&
      environment.after(dialTimeoutMs / 4, () => this.#current === undefined && this.#tryOtherMembers());
  }

  /** The cluster that calls go to. */
  get cluster(): ClusterChoice {
    return this.#choice;
  }

  get connection(): ConnectionState {
    return this.#state;
  }

  onConnection(listener: (state: ConnectionState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Calls `listener` when an endpoint gives no response, but others may. Its connection can still look healthy.
   */
  onSilence(listener: (endpoint: Endpoint) => void): void {
    this.#silenceListeners.add(listener);
  }

  /**
   * Picks an endpoint. Waits while endpoints are connecting, and rejects with the reason when none can be
   * reached.
   */
  pick(options: PickOptions): Promise<ReadyEndpoint> {
    return new Promise((resolve, reject) => {
      const settle = (found: ReadyEndpoint | EtcdError) =>
        found instanceof EtcdError ? reject(found) : resolve(found);
      const foundAtOnce = this.#find(options);
      if (foundAtOnce !== undefined) {
        settle(foundAtOnce);
        return;
      }
      const check = () => {
        const found = this.#find(options);
        if (found !== undefined) {
          this.#waiting.delete(check);
          options.signal.removeEventListener('abort', check);
          settle(found);
        }
      };
      this.#waiting.add(check);
      options.signal.addEventListener('abort', check);
    });
  }

  /** Waits until the endpoints have named their clusters and one is chosen, or none can be. */
  waitUntilSettled(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const check = () => {
        const isOpen = this.#state.kind === 'connecting' || this.#choice.isDeciding;
        if (isOpen && !signal.aborted && !this.#closed) {
          return;
        }
        this.#waiting.delete(check);
        signal.removeEventListener('abort', check);
        resolve();
      };
      this.#waiting.add(check);
      signal.addEventListener('abort', check);
      check();
    });
  }

  connectedSinceMs(endpoint: Endpoint): number | undefined {
    return this.#findLink(endpoint)?.connectedSinceMs;
  }

  /** Call this when a call has spent its whole timeout waiting for a connection to this endpoint. */
  noteVainWait(endpoint: Endpoint, waitedMs: number): void {
    const state = this.#findLink(endpoint)?.state;
    if (state?.kind === 'connecting' && !this.isOverdue(endpoint, waitedMs)) {
      this.#vainWaitsMs.set(state, waitedMs);
    }
  }

  /** True if a call has already waited this long for the connection that is still being made. */
  isOverdue(endpoint: Endpoint, timeoutMs: number): boolean {
    const state = this.#findLink(endpoint)?.state;
    const waitedMs = state && this.#vainWaitsMs.get(state);
    return waitedMs !== undefined && waitedMs >= timeoutMs;
  }

  #findLink(endpoint: Endpoint): Link | undefined {
    return this.#links.find((each) => each.endpoint === endpoint) ?? this.#extraLinks.get(endpoint);
  }

  listConnected(): readonly Endpoint[] {
    return this.#links.filter(({ state }) => state.kind === 'ready').map(({ endpoint }) => endpoint);
  }

  /** Moves calls that may go anywhere to this endpoint, if it belongs to the chosen cluster. */
  prefer(endpoint: Endpoint): void {
    this.#current =
      this.#links.find((link) => link.endpoint === endpoint && this.#isUsable(link)) ?? this.#current;
    this.#announce();
  }

  /** True when there is no other member to try. */
  get isOne(): boolean {
    return this.#links.length === 1 && !this.#choice.isReading;
  }

  hasOtherReady(tried: ReadonlySet<Endpoint>): boolean {
    return this.#firstReady(tried) !== undefined;
  }

  /** Moves calls that may go anywhere from an endpoint that does not serve to the next endpoint that may serve. */
  demote(endpoint: Endpoint): void {
    const index = this.#links.findIndex((link) => link.endpoint === endpoint);
    if (this.#current?.endpoint === endpoint) {
      const others = [...this.#links.slice(index + 1), ...this.#links.slice(0, index)];
      const next = others.find((link) => this.#isUsable(link));
      this.#current = next ?? this.#current;
      if (next === undefined) {
        this.#tryOtherMembers();
      }
      this.#announce();
    }
  }

  /** Like `demote`, for an endpoint that did not respond in time, and tells the watches to leave it, too. */
  leaveSilent(endpoint: Endpoint): void {
    this.demote(endpoint);
    if (!this.hasOtherReady(new Set([endpoint]))) {
      this.#tryOtherMembers();
      return;
    }
    for (const listener of this.#silenceListeners) {
      listener(endpoint);
    }
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer?.();
    this.#choice.close();
    for (const link of [...this.#links, ...this.#extraLinks.values()]) {
      link.close();
    }
    this.#wake();
    this.#listeners.clear();
    this.#silenceListeners.clear();
  }

  #find(options: PickOptions): ReadyEndpoint | EtcdError | undefined {
    if (this.#closed) {
      return new EtcdError('cancelled', 'The client was closed.', 'client closed');
    }
    if (options.signal.aborted) {
      return new EtcdError(
        'cancelled',
        'The call was cancelled before it was sent.',
        'aborted',
        options.endpoint,
      );
    }
    return options.endpoint === undefined
      ? this.#findAny(options.avoid ?? new Set())
      : this.#findPinned(options.endpoint);
  }

  #findAny(avoid: ReadonlySet<Endpoint>): ReadyEndpoint | EtcdError | undefined {
    const current =
      this.#current !== undefined && !avoid.has(this.#current.endpoint) ? this.#current : undefined;
    if (this.#current === undefined && this.#choice.isSearching) {
      return this.#state.kind === 'down' ? this.#state.error : undefined;
    }
    const link = current ?? this.#firstReady(avoid) ?? this.#firstReady(new Set());
    if (link?.state.kind === 'ready' && this.#isUsable(link)) {
      return { endpoint: link.endpoint, client: link.state.client };
    }
    return this.#state.kind === 'down' ? this.#state.error : undefined;
  }

  #findPinned(endpoint: Endpoint): ReadyEndpoint | EtcdError | undefined {
    const link = this.#findLink(endpoint) ?? this.#openExtraLink(endpoint);
    switch (link.state.kind) {
      case 'ready':
        return { endpoint, client: link.state.client };
      case 'failed':
        return link.state.error;
      case 'connecting':
        return undefined;
    }
  }

  #openExtraLink(endpoint: Endpoint): Link {
    const link = this.#parts.openLink(endpoint, () => this.#extraLinkChanged(link));
    this.#extraLinks.set(endpoint, link);
    link.start();
    return link;
  }

  #extraLinkChanged(link: Link): void {
    this.#wake();
    if (link.state.kind === 'failed') {
      link.close();
      this.#extraLinks.delete(link.endpoint);
    }
  }

  #linkChanged(): void {
    this.#choice.follow(this.#links);
    this.#choiceChanged();
  }

  #choiceChanged(): void {
    if (
      this.#needsOthers ||
      this.#links.every((link) => this.#errorOf(link) !== undefined || this.#isIdle(link))
    ) {
      this.#tryOtherMembers();
    }
    this.#current = this.#chooseLink();
    this.#announce();
    this.#wake();
  }

  /** Keeps the link in use, unless another member serves and this one does not. */
  #chooseLink(): Link | undefined {
    const usable = [this.#current, ...this.#links].filter(
      (link) => link !== undefined && this.#isUsable(link),
    );
    const mayWait = this.#choice.isSearching && usable[0] !== this.#current;
    return (
      usable.find((link) => link !== undefined && !this.#isIdle(link)) ?? (mayWait ? undefined : usable[0])
    );
  }

  /** True for a learner or a member without a leader, if the client may choose among all members. */
  #isIdle({ state }: Link): boolean {
    const { identities, readKnownMembers } = this.#parts;
    const identity = state.kind === 'ready' ? identities.findKnownIdentity(state.client) : undefined;
    return readKnownMembers !== undefined && identity?.isServing === false;
  }

  /** True for a connection to a member of the chosen cluster. */
  #isUsable({ endpoint, state }: Link): boolean {
    return state.kind === 'ready' && this.#choice.serves({ endpoint, client: state.client });
  }

  #firstReady(avoid: ReadonlySet<Endpoint>): Link | undefined {
    return this.#links.find((link) => this.#isUsable(link) && !avoid.has(link.endpoint));
  }

  /** Connects to members that are not among the endpoints, if the client may use them. */
  #tryOtherMembers(): void {
    if (this.#parts.otherMembers === undefined || this.#closed) {
      return;
    }
    this.#needsOthers = this.#choice.readKnownMembers() !== undefined;
    const known = new Set(this.#links.map((link) => link.endpoint));
    const added = this.#choice.otherUrls
      .filter((url) => !known.has(url))
      .map((url) => this.#parts.openLink(url, () => this.#linkChanged()));
    this.#links = [...this.#links, ...added];
    for (const link of added) {
      link.start();
    }
    if (added.length > 0) {
      this.#choice.follow(this.#links);
    }
  }

  /** Connects to any member; undefined when that fails. */
  async #reach(endpoint: Endpoint): Promise<ReadyEndpoint | undefined> {
    const ending = new AbortController();
    const boundMs = this.#parts.dialTimeoutMs / 2;
    const stopTimer = this.#parts.environment.after(boundMs, () => ending.abort());
    try {
      return await this.pick({ endpoint, signal: ending.signal });
    } catch {
      return undefined;
    } finally {
      stopTimer();
    }
  }

  #wake(): void {
    for (const check of [...this.#waiting]) {
      check();
    }
  }

  #announce(): void {
    const next = this.#addForeignCluster(this.#nextState());
    if (isSameState(this.#state, next) && isDeepStrictEqual(this.#state.foreign, next.foreign)) {
      return;
    }
    this.#state = next;
    for (const listener of [...this.#listeners]) {
      listener(next);
    }
  }

  #addForeignCluster({ foreign: _, ...state }: ConnectionState): ConnectionState {
    const foreign =
      state.kind === 'connecting' ? undefined : this.#choice.findForeignCluster(state.kind === 'down');
    return foreign === undefined ? state : { ...state, foreign };
  }

  #nextState(): ConnectionState {
    if (this.#current?.state.kind === 'ready') {
      return { kind: 'ready', endpoint: this.#current.endpoint };
    }
    const errors = this.#links.flatMap((link) => this.#errorOf(link) ?? []);
    const [first] = errors;
    if (first === undefined || errors.length < this.#links.length || this.#choice.isReading) {
      // A member that is back, but has not named its cluster yet, does not change the state.
      const isAsking = this.#links.every(({ state }) => state.kind !== 'connecting');
      return this.#state.kind === 'down' && isAsking ? this.#state : { kind: 'connecting' };
    }
    const sinceMs = this.#state.kind === 'down' ? this.#state.sinceMs : this.#parts.environment.nowMs();
    return { kind: 'down', error: this.#choice.problem ?? summarizeErrors(first, errors), sinceMs };
  }

  /** The reason that no call can use this link. undefined while it may become ready at any moment. */
  #errorOf({ endpoint, state }: Link): EtcdError | undefined {
    switch (state.kind) {
      case 'connecting':
        return undefined;
      case 'failed':
        return state.error;
      case 'ready':
        return this.#choice.problem ?? this.#choice.strayError({ endpoint, client: state.client });
    }
  }
}

/**
 * Makes one error of many. When any endpoint may only be down, its kind is `unreachable`, whatever the
 * message says.
 */
function summarizeErrors(first: EtcdError, errors: readonly EtcdError[]): EtcdError {
  if (errors.length === 1) {
    return first;
  }
  const ranked = reportOrder.flatMap((kind) => errors.filter((error) => error.kind === kind));
  const { kind: firstKind, message, detail, endpoint } = ranked[0] ?? first;
  const kind = errors.some((error) => error.kind === 'unreachable') ? 'unreachable' : firstKind;
  return new EtcdError(kind, `None of ${errors.length} endpoints responds; ${message}`, detail, endpoint);
}

function isSameState(a: ConnectionState, b: ConnectionState): boolean {
  if (a.kind === 'ready' && b.kind === 'ready') {
    return a.endpoint === b.endpoint;
  }
  if (a.kind === 'down' && b.kind === 'down') {
    return a.error.message === b.error.message;
  }
  return a.kind === b.kind;
}
