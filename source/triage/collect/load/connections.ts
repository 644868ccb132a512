/** Measures the traffic of each client of this host's member. etcd has no metric for that, but the kernel counts it. */

import { isIP } from 'node:net';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findProcessOwner } from '../../../host/load/process-owner.js';
import { type FlagUrl, isSameSocket, parseUrls } from '../../../host/network/flag-urls.js';
import { observe } from '../../../host/observe.js';
import { findValue } from '../../../host/probe-result.js';
import { type ClientTraffic, compareClients } from '../../evidence/load/evidence.js';
import { formatEnds, parseSockets, runSs, type Socket } from './socket-counters.js';

/** One connection. Its bytes are counted at etcd's end, since it was opened. */
interface Connection extends Omit<ClientTraffic, 'connections'> {
  /** True for a connection of this process. */
  readonly isOwn: boolean;
}

export interface ConnectionSample {
  /** Monotonic time in milliseconds. */
  readonly atMs: number;
  /** By the addresses of both ends. */
  readonly connections: ReadonlyMap<string, Connection>;
  /** The name of the process that has accepted the connections. Undefined if this user does not see that process. */
  readonly serverName?: string | undefined;
  /** Why there is no sample, such as `ss is not installed`. */
  readonly problem?: string;
}

/** Further processes are shown without their pod or unit. */
const ownersMax = 500;

/** Takes one sample of the connections to a member's client ports. Never rejects. */
export async function readConnections(
  etcd: Pick<HostEtcd, 'clientUrls' | 'settings'> | undefined,
  host: HostFiles,
): Promise<ConnectionSample> {
  const fail = (problem: string) => ({ atMs: performance.now(), connections: new Map(), problem });
  const listeners = etcd === undefined ? [] : listClientListeners(etcd);
  if (listeners.length === 0) {
    return fail(
      etcd === undefined ? 'no member runs on this host' : 'the member has no TCP port for clients',
    );
  }
  const output = await runSs('-tinp', listeners);
  const atMs = performance.now();
  if (typeof output !== 'string') {
    return fail(output.problem);
  }
  const sockets = parseSockets(output);
  const accepted = sockets.filter(({ local }) => listeners.some((url) => isSameSocket(url, local)));
  if (accepted.length === 0) {
    return fail(`ss shows no connection to port ${listeners[0]?.port} in this network namespace`);
  }
  if (!output.includes(' bytes_acked:')) {
    return fail('this kernel or this version of ss does not count the bytes of a connection');
  }
  const serverName = accepted.find(({ holder }) => holder !== undefined)?.holder?.name;
  return { atMs, connections: await nameClients(accepted, sockets, host), serverName };
}

/**
 * Without `--listen-client-urls`, a listener counts as a wildcard, because `clientUrls` has only some of its addresses.
 */
function listClientListeners({ clientUrls, settings }: Pick<HostEtcd, 'clientUrls' | 'settings'>): FlagUrl[] {
  const flag = 'listen-client-urls';
  const listed = settings?.get(flag);
  return parseUrls(flag, listed || clientUrls.join()).map((url) =>
    listed && isIP(url.host) !== 0 ? url : { ...url, host: '::' },
  );
}

/** A local client is named by the process at the other end of its connection, and any other client by its address. */
async function nameClients(
  accepted: readonly Socket[],
  all: readonly Socket[],
  host: HostFiles,
): Promise<ConnectionSample['connections']> {
  const holders = new Map(all.map(({ local, remote, holder }) => [formatEnds(remote, local), holder]));
  const pids = [...new Set(all.flatMap(({ holder }) => holder?.pid ?? []))].slice(0, ownersMax);
  const finding = pids.map(async (pid) => [pid, await findProcessOwner(pid, host)] as const);
  const owners = new Map(findValue(await observe('naming the clients', Promise.all(finding))));
  return new Map(
    accepted.map(({ local, remote, holder: server, sentBytes, receivedBytes }) => {
      const ends = formatEnds(local, remote);
      const client = holders.get(ends);
      const name = client === undefined ? safeText(remote.host) : nameProcess(client, server);
      const owner = client && owners.get(client.pid);
      return [ends, { name, owner, isOwn: client?.pid === process.pid, sentBytes, receivedBytes }];
    }),
  );
}

function nameProcess({ name, pid }: NonNullable<Socket['holder']>, server: Socket['holder']): string {
  if (pid === process.pid) {
    return 'etcdscope (this process)';
  }
  // k3s also connects to itself, but because it contains the API server.
  return pid === server?.pid && name === 'etcd' ? "etcd's HTTP gateway" : `${safeText(name)} (pid ${pid})`;
}

/**
 * Returns the clients with the most traffic first, and no client if a sample has a problem. Bytes include TLS and
 * HTTP/2 framing. Connections that were closed before the later sample are missing. A request to etcd's HTTP gateway
 * counts twice: for its client, and for the gateway.
 */
export function measureClients(
  earlier: ConnectionSample,
  later: ConnectionSample,
  { includesOwn = false } = {},
): readonly ClientTraffic[] {
  const seconds = (later.atMs - earlier.atMs) / 1000;
  if (earlier.problem !== undefined || seconds <= 0) {
    return [];
  }
  const clients = new Map<string, ClientTraffic>();
  for (const [ends, now] of later.connections) {
    if (now.isOwn && !includesOwn) {
      continue;
    }
    const found = earlier.connections.get(ends);
    // Lower counters belong to a new connection from the same port.
    const isSame = found && found.sentBytes <= now.sentBytes && found.receivedBytes <= now.receivedBytes;
    const then = isSame ? found : { sentBytes: 0, receivedBytes: 0 };
    const sum = clients.get(now.name);
    clients.set(now.name, {
      name: now.name,
      owner: now.owner,
      connections: (sum?.connections ?? 0) + 1,
      sentBytes: (sum?.sentBytes ?? 0) + (now.sentBytes - then.sentBytes) / seconds,
      receivedBytes: (sum?.receivedBytes ?? 0) + (now.receivedBytes - then.receivedBytes) / seconds,
    });
  }
  return [...clients.values()].toSorted(compareClients);
}
