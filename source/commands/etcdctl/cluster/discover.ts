import { ConnectionError } from '../../../etcd/connect/connection-error.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { ConnectionDefaults } from '../../../etcd/connect/flags.js';
import { resolveConnection } from '../../../etcd/connect/resolve-connection.js';
import { openHost } from '../../../host/host-files.js';
import type { LocalRoutes } from '../../../host/network/local-routes.js';
import type { CommandIo } from '../../shared/command.js';
import { acceptsConnections, probeLoopback } from '../../shared/reachability.js';

export interface HostEndpoint {
  readonly defaults: ConnectionDefaults;
  readonly registryRoot: string | undefined;
}

/**
 * Finds this host's etcd. A script must reach the member that it was written for, so saved contexts and other members
 * are never used, and an etcd that etcdctl would reach at its default address comes first.
 * @returns undefined if the default address is to be used
 */
export async function discoverOnHost(
  flags: ReadonlyMap<string, string | boolean>,
  io: Pick<CommandIo, 'env' | 'now'>,
): Promise<HostEndpoint | undefined> {
  try {
    const { defaults, registryRoot, localRoutes } = await resolveConnection({
      flags,
      env: {},
      contextName: undefined,
      keepsMember: true,
      nowMs: io.now(),
      openHost: () => openHost(io.env),
      readContexts: async () => ({ current: undefined, contexts: new Map() }),
      probeLoopback: async () => 'silence',
      acceptsConnections: async () => true,
    });
    const endpoints = defaults?.values.get('endpoints') ?? '';
    if (localRoutes !== undefined && (await mayBeOtherServer(endpoints, localRoutes))) {
      return undefined;
    }
    const isTlsAtDefault = /^https:\/\/(?:127\.0\.0\.1|localhost):2379$/u.test(endpoints);
    const isDefaultUsable =
      !isTlsAtDefault && (await probeLoopback()) === (flags.size === 0 ? 'plain' : 'tls');
    return defaults === undefined || isDefaultUsable ? undefined : { defaults, registryRoot };
  } catch (error) {
    if (error instanceof ConnectionError) {
      return undefined;
    }
    throw error;
  }
}

/** True if the member is down, and something else responds at its endpoint. */
async function mayBeOtherServer(endpoint: string, routes: LocalRoutes): Promise<boolean> {
  const address = parseEndpointUrl(endpoint);
  const route = address && (await routes.find(address));
  return route !== undefined && 'code' in route && acceptsConnections(endpoint);
}
