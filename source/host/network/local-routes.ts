/** Redirects the URLs that local members advertise, because this host may resolve them to nothing, or to another server. */

import { oncePerRun } from '../../base/current-run.js';

export interface SocketTarget {
  readonly host: string;
  readonly port: number;
}

export interface OpenRoute extends SocketTarget {
  /** A name in the certificate that the member shows to clients. */
  readonly serverName?: string | undefined;
}

/** Nothing may be dialled. `ECONNREFUSED`: the member does not run. `EHOSTUNREACH`: this host has no way to it. */
interface ClosedRoute {
  readonly code: 'ECONNREFUSED' | 'EHOSTUNREACH';
}

export type LocalRoute = OpenRoute | ClosedRoute;

/** The form of a member's advertised URL that works in a shell of this host. */
export interface ReachedUrl {
  readonly url: string;
  /** Set if the member's certificate is not for that URL. */
  readonly serverName?: string | undefined;
}

/** The ways to the local members of one cluster. They follow the starts and stops of the members, and never reject. */
export interface LocalRoutes {
  /** Undefined for an address that is dialled as it is. */
  find(address: SocketTarget): Promise<LocalRoute | undefined>;
  /** Finds a client URL that leads to the local member with one of these peer URLs. Its advertised URL comes first. */
  findClientUrl(peerUrls: readonly string[]): Promise<string | undefined>;
  /** By advertised URL. It has the members that have been read so far. */
  readonly reachedUrls: ReadonlyMap<string, ReachedUrl>;
}

const current = oncePerRun((): { routes?: LocalRoutes | undefined } => ({}));

/** Sets the routes of the probes that have no client. Call it whenever the run turns to a cluster. */
export function setProbeRoutes(routes: LocalRoutes | undefined): void {
  current().routes = routes;
}

export const findProbeRoute = async ({ host, port }: SocketTarget): Promise<LocalRoute> =>
  (await current().routes?.find({ host, port })) ?? { host, port };
