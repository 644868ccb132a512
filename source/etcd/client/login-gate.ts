import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { parseEndpointUrl } from '../connect/endpoint.js';
import { type ConnectOptions, leavesTls, usesVerifiedTls } from '../connect/options.js';
import type { Endpoint } from './api.js';
import { type ListedMember, normalizeUrl } from './cluster-vote.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError } from './errors.js';
import type { Route, RoutePorts } from './route.js';

export interface LoginGateParts extends Pick<RoutePorts, 'readMetricsPage'> {
  readonly options: ConnectOptions;
  readonly environment: ClientEnvironment;
  isConnected(endpoint: Endpoint): boolean;
  /** Reads the member list at a named endpoint. Empty if that fails. */
  listMembers(endpoint: Endpoint, signal: AbortSignal): Promise<readonly ListedMember[]>;
}

/** A route that is not proven to be direct is examined again, because a probe may have failed by chance. */
const routeLastsMs = { direct: Infinity, loopback: Infinity, tunnel: 30_000, unknown: 2_000 };

/**
 * Decides where a client with a password may connect. Behind a tunnel, a member's URL can lead to any host of the
 * operator's own network. A member list may also have URLs without TLS. Each link asks before it dials, so no call can
 * take a password or a token past the gate.
 */
export class LoginGate {
  readonly #parts: LoginGateParts;
  #hasReachedEndpoint = false;
  #route: { readonly found: Promise<Route>; untilMs: number } | undefined;

  constructor(parts: LoginGateParts) {
    this.#parts = parts;
  }

  /** Call this whenever a connection was made or lost. */
  noteConnections(): void {
    const { options, isConnected } = this.#parts;
    this.#hasReachedEndpoint ||= options.endpoints.some(isConnected);
  }

  /** False if the endpoint may be used without asking `findRefusal`. */
  guards(endpoint: Endpoint): boolean {
    const { user, tls, requiresTls, endpoints, otherMembers = [], socketPath } = this.#parts.options;
    if (leavesTls(endpoint, endpoints)) {
      return user !== undefined || requiresTls === true;
    }
    const isNamed = socketPath !== undefined || includesUrl([...endpoints, ...otherMembers], endpoint);
    return user !== undefined && !usesVerifiedTls(endpoint, { tls }) && !isNamed;
  }

  /** Returns the reason why a guarded endpoint must not be used. It sends credentials only to the named endpoints. */
  async findRefusal(endpoint: Endpoint): Promise<EtcdError | undefined> {
    const { endpoints, requiresTls } = this.#parts.options;
    if (leavesTls(endpoint, endpoints)) {
      const reason = requiresTls
        ? '--insecure-transport=false forbids that'
        : 'the password would travel in the clear: to allow that, add the URL to --endpoints';
      const message = `${endpoint} has no TLS, and is not probed because ${reason}.`;
      return new EtcdError('unencrypted', message, 'no TLS', endpoint);
    }
    if (await this.#permits(endpoint)) {
      return undefined;
    }
    const message = `${endpoint} is not probed, because the login may leave a tunnel only over verified TLS: add it to --endpoints if it leads to the member from here.`;
    return new EtcdError('withheld', message, 'login withheld', endpoint);
  }

  async #permits(endpoint: Endpoint): Promise<boolean> {
    const { readKnownMembers, localRoutes } = this.#parts.options;
    const address = parseEndpointUrl(endpoint);
    // The route ends at a member on this host.
    if (address !== undefined && (await localRoutes?.find(address)) !== undefined) {
      return true;
    }
    // While this host's member is down, all URLs come from this host's files, and none through a tunnel.
    if (
      !this.#hasReachedEndpoint &&
      (await readKnownMembers?.()) !== undefined &&
      !this.#hasReachedEndpoint
    ) {
      return true;
    }
    const route = await this.#readRoute();
    if (route === 'direct' || (route === 'loopback' && isLoopbackUrl(endpoint))) {
      return true;
    }
    const known = await readKnownMembers?.();
    return known !== undefined && includesUrl([...known.ownClientUrls, ...known.clientUrls], endpoint);
  }

  #readRoute(): Promise<Route> {
    const { environment } = this.#parts;
    if (this.#route === undefined || environment.nowMs() >= this.#route.untilMs) {
      const route = { found: this.#findRoute(), untilMs: Infinity };
      this.#route = route;
      void route.found.then((kind) => {
        route.untilMs = environment.nowMs() + routeLastsMs[kind];
      });
    }
    return this.#route.found;
  }

  async #findRoute(): Promise<Route> {
    const { options, listMembers, readMetricsPage } = this.#parts;
    const { endpoints, dialTimeoutMs } = options;
    const connecting = AbortSignal.timeout(dialTimeoutMs);
    const lists = endpoints.map(async (endpoint) => {
      const list = await listMembers(endpoint, connecting);
      return list.length > 0 ? list : Promise.reject();
    });
    const members = await Promise.any(lists).catch(() => undefined);
    if (members === undefined) {
      return 'unknown';
    }
    const { findRoute } = await import('./route.js');
    return findRoute(endpoints, members, { readMetricsPage, timeoutMs: dialTimeoutMs });
  }
}

const includesUrl = (urls: readonly string[], url: string): boolean =>
  urls.some((each) => normalizeUrl(each) === normalizeUrl(url));
