/** Finds out whether this host reaches the ports of its own etcd. */

import { isIP } from 'node:net';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import { isPortBlocked } from '../../../../host/network/blocked-port.js';
import { connectPort } from '../../../../host/network/connect-port.js';
import { type FlagUrl, formatAddress, formatUrl, isSameSocket } from '../../../../host/network/flag-urls.js';
import { hasAddress } from '../../../../host/network/local-address.js';
import { listListeningSockets } from '../../../../host/network/sockets.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type { Firewall } from '../../../evidence/network/firewall.js';
import { listFirewalls } from '../../network/firewall.js';
import { listListeners, listUrls, type Member } from '../member.js';
import { configurationCause, hostCause, type Result, type Results } from '../result.js';
import { checkConnectionLimit } from './connection-limit.js';

const timeoutMs = 1_000;

/**
 * Checks the ports for clients and metrics. A port that listens and cannot be reached is full, or behind a firewall.
 * @param provenUrls respond already. They are left alone, because etcd logs each bare connection to a TLS port
 */
export async function checkOwnPorts(member: Member, provenUrls: readonly string[] = []): Promise<Results> {
  const sockets = await listListeningSockets();
  const isListening = (url: FlagUrl): boolean => sockets.some((socket) => isSameSocket(url, socket));
  const listeners = listListeners(member).filter((url) => !url.flag.includes('peer') && isListening(url));
  // An advertised address that is not on this host may lead here through NAT, which this host cannot try.
  const advertised = provenUrls.length === 0 ? [] : listUrls(member, 'advertise-client-urls');
  const urls = new Map([...advertised, ...listeners].map((url) => [formatUrl(url), url]));
  const probes = [...urls].map(async ([text, url]) => {
    const isOwn = isIP(url.host) !== 0 && !isWildcard(url.host) && (await hasAddress(url.host));
    const outcome = isOwn && !provenUrls.includes(text) ? await connectPort(url, timeoutMs) : 'open';
    return outcome === 'open' ? [] : [{ url, outcome, isBlocked: await isPortBlocked(url) }];
  });
  const failed = (await Promise.all(probes)).flat();
  const blocked = failed.filter(({ isBlocked }) => isBlocked);
  const unserved = failed.find(({ url }) => !isListening(url));
  return [
    await checkConnectionLimit(member, sockets),
    blocked.length === 0 ? undefined : reportBlocked(blocked, await listFirewalls(member.host)),
    unserved && reportUnserved(member, unserved.url),
  ];
}

function reportBlocked(
  blocked: readonly { readonly url: FlagUrl; readonly outcome: string }[],
  tools: readonly Firewall[],
): Result {
  const addresses = blocked.map(({ url }) => formatAddress(url));
  const ports = [...new Set(blocked.map(({ url }) => url.port))].join(', ');
  const fate = blocked.some(({ outcome }) => outcome === 'timeout') ? 'dropped' : 'rejected';
  return hostCause('port-blocked', {
    title: `a firewall on this host blocks ${addresses.length === 1 ? addresses.join() : `port ${ports}`}`,
    evidence: `etcd listens on ${addresses.join(', ')}, but connections from this host are ${fate}`,
    details: { kind: 'blocked-ports', ports, tools },
  });
}

const reportUnserved = ({ sources }: Member, url: FlagUrl): Result =>
  configurationCause('port-blocked', {
    title: `it advertises ${formatAddress(url)}, but does not listen there`,
    evidence: [describeSetting(sources, url.flag), describeSetting(sources, 'listen-client-urls')],
    details: { kind: 'unserved-url' },
  });
