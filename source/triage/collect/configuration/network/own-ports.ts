/** Finds out whether this host reaches the ports of its own etcd. */

import { isIP } from 'node:net';
import { sumOf } from '../../../../base/collections.js';
import { formatCount, formatNumber } from '../../../../base/text/quantities.js';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import { isPortBlocked } from '../../../../host/network/blocked-port.js';
import { connectPort } from '../../../../host/network/connect-port.js';
import { type FlagUrl, formatAddress, formatUrl, isSameSocket } from '../../../../host/network/flag-urls.js';
import { hasAddress } from '../../../../host/network/local-address.js';
import {
  type ClientConnections,
  countConnections,
  findSocketHolders,
  type ListeningSocket,
  listListeningSockets,
  readFileUse,
} from '../../../../host/network/sockets.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import { reservedFiles } from '../../../evidence/load/shortage.js';
import type { Firewall } from '../../../evidence/network/firewall.js';
import { listFirewalls } from '../../network/firewall.js';
import {
  configurationCause,
  hostCause,
  listListeners,
  listUrls,
  type Member,
  type Result,
  type Results,
} from '../member.js';
import { isMemberProcess } from '../process/holders.js';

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

/** Connections come and go while the kernel lists them, so a count can be a little too low. */
const fullRatio = 0.99;
const namedClientsMax = 3;

/**
 * Finds a client port at which etcd accepts no more connections. etcd logs nothing then, and serves no metrics there.
 * A port is full only if connections wait in its backlog, and the process is at its limit.
 */
async function checkConnectionLimit(
  member: Member,
  sockets: readonly ListeningSocket[],
): Promise<Result | undefined> {
  const urls = listListeners(member).filter(({ flag }) => flag.includes('client'));
  const waiting = sockets.filter(
    (socket) => socket.hasBacklog && urls.some((url) => isSameSocket(url, socket)),
  );
  const holders = await findSocketHolders(waiting.map(({ link }) => link));
  const counted = await Promise.all(
    waiting.map(async (socket) => {
      const clients = await countConnections(socket);
      return { socket, clients, accepted: sumOf(clients, (each) => each.accepted) };
    }),
  );
  const [fullest] = counted.toSorted((one, other) => other.accepted - one.accepted);
  const holder = fullest && holders.get(fullest.socket.link);
  const files = holder && (await isMemberProcess(member, holder)) ? await readFileUse(holder.pid) : undefined;
  if (fullest === undefined || files === undefined) {
    return undefined;
  }
  const { socket, clients, accepted } = fullest;
  const state = `new connections to ${formatAddress(socket)} wait in its backlog`;
  if (accepted >= fullRatio * (files.limit - reservedFiles)) {
    const limit = `its limit of ${formatNumber(files.limit)} open files allows ${formatNumber(files.limit - reservedFiles)}`;
    return reportFull(
      socket,
      clients,
      accepted,
      `${state}: etcd has accepted ${formatNumber(accepted)}, and ${limit}`,
    );
  }
  return files.open >= fullRatio * files.limit
    ? reportFull(
        socket,
        clients,
        files.open,
        `${state}: etcd has ${formatNumber(files.open)} of ${formatNumber(files.limit)} files open`,
      )
    : undefined;
}

/** @param used the connections or files that have reached the limit. A client is blamed only for most of them */
function reportFull(
  { port }: ListeningSocket,
  clients: readonly ClientConnections[],
  used: number,
  state: string,
): Result {
  const culprit = clients.find(({ accepted }) => accepted > used / 2);
  const named = clients
    .slice(0, namedClientsMax)
    .map(({ host, count }) => `${formatCount(count, 'connection')} from ${host}`);
  const more = clients.length - named.length;
  return hostCause('open-files', {
    title: `it accepts no more connections${culprit === undefined ? '' : `, and ${formatNumber(culprit.count)} come from ${culprit.host}`}`,
    evidence: [state, ...named, ...(more > 0 ? [formatCount(more, 'more address', 'more addresses')] : [])],
    details: { kind: 'full-port', port, culprit: culprit?.host },
    isOutOfConnections: true,
  });
}
