/**
 * Decides whether an address belongs to this machine. A floating address counts while this machine holds it. The
 * results are about the network namespace of this process, even if `ETCDSCOPE_ROOT` leads to the files of another host.
 */

import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { readEnvironment } from '../../base/current-run.js';
import { readKernelFile } from '../kernel-files.js';
import { readOutput } from '../programs.js';
import { canonicalHost, isLoopback } from './address-syntax.js';
import { resolveHost } from './resolve-host.js';

/** True if a connection to the host stays on this machine: it is loopback, or the address of a link that is up. */
export const isLocal = (host: string): boolean => isLoopback(host) || isOnInterface(host);

/** Like `isLocal`, but also for a name. */
export const leadsHere = async (host: string): Promise<boolean> =>
  isLocal(host) || (await resolveHost(host)).some(isLocal);

/** Unlike the negation of `leadsHere`, this is false for a name that cannot be resolved. */
export async function leadsElsewhere(host: string): Promise<boolean> {
  const addresses = isLocal(host) ? [] : await resolveHost(host);
  return addresses.length > 0 && !addresses.some(isLocal);
}

/** The addresses of the links that are up. */
export const listOwnAddresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address));

const isOnInterface = (host: string): boolean => listOwnAddresses().includes(canonicalHost(host));

/** True if the IP address is assigned to this machine, even on a link that is down. Use it to find a lost address. */
export async function hasAddress(address: string): Promise<boolean> {
  const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
  // With `ip_nonlocal_bind`, which is usual next to keepalived, any address can be bound.
  if ((await readKernelFile(`/proc/sys/net/${family}/ip_nonlocal_bind`)).trim() !== '1') {
    return canBind(address);
  }
  // The kernel has a local route for each address of this host, also on a link that is down.
  const routes = await readOutput(
    ['ip', `-${family.at(-1)}`, 'route', 'show', 'table', 'local', 'type', 'local', 'match', address],
    readEnvironment(),
    3_000,
  );
  return routes === undefined ? isOnInterface(address) : routes.trim() !== '';
}

/**
 * True if a server can listen on the IP address. The kernel decides, because a list of interfaces misses local routes
 * and links that are down. The test binds a free UDP port, so it takes no port from etcd.
 */
export function canBind(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
    socket.once('error', (error) =>
      socket.close(() => resolve(!['EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(errorCode(error) ?? ''))),
    );
    socket.bind({ address, port: 0, exclusive: true }, () => socket.close(() => resolve(true)));
  });
}
