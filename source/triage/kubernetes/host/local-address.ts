import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';

export const isLoopback = (address: string): boolean => /^(?:127\.|::1$|localhost$)/u.test(address);

/** True if a connection to the address stays on this machine. For an address on a link that is down, ask `hasAddress`. */
export const isLocal = (address: string): boolean =>
  isLoopback(address) ||
  Object.values(networkInterfaces()).some((list) => list?.some((each) => each.address === address));

export const formatEndpoint = (address: string, port: number): string =>
  `${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
