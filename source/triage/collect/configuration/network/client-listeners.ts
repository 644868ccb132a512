/** Compares an endpoint of this host that refuses connections with the sockets of this host's etcd. */

import { lookup } from 'node:dns/promises';
import { parseEndpointUrl } from '../../../../etcd/connect/endpoint.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { readHostView } from '../../../../host/host-view.js';
import { canonicalHost, isWildcard } from '../../../../host/network/address-syntax.js';
import { type FlagUrl, formatUrl, isSameSocket } from '../../../../host/network/flag-urls.js';
import { isLocal } from '../../../../host/network/local-address.js';
import {
  findSocketHolders,
  type ListeningSocket,
  listListeningSockets,
} from '../../../../host/network/sockets.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type { MissedListener } from '../../../evidence/host/evidence.js';
import { listListeners, type Member, readMember } from '../member.js';
import { isMemberProcess } from '../process/holders.js';

/** Returns the first endpoint that leads to this host, but to another address than etcd has bound on that port. */
export async function findMissedListener(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  endpoints: readonly string[],
  nowMs: number,
): Promise<MissedListener | undefined> {
  if (!(await readHostView(host, etcd?.dataDirectory)).hasNetwork) {
    return undefined;
  }
  const sockets = await listListeningSockets();
  for (const endpoint of endpoints) {
    const url = parseEndpointUrl(endpoint);
    const atPort = sockets.filter(({ port }) => port === url?.port);
    if (url === undefined || atPort.length === 0 || atPort.some((each) => isWildcard(each.host))) {
      continue;
    }
    const addresses = await resolveHost(url.host);
    const [address] = addresses;
    const isBound = atPort.some((each) => addresses.includes(each.host));
    if (address === undefined || isBound || !addresses.every(isLocal)) {
      continue;
    }
    const member = etcd && (await readMember(host, etcd, nowMs).catch(() => undefined));
    const missed = { endpoint, address: { host: address, port: url.port } };
    const found = await describeSockets(atPort, missed.address, member);
    if (found !== undefined) {
      return { ...missed, ...found };
    }
  }
  return undefined;
}

const resolveHost = (name: string): Promise<readonly string[]> =>
  lookup(name, { all: true, order: 'ipv4first' }).then(
    (all) => all.map(({ address }) => canonicalHost(address)),
    () => [],
  );

/** Undefined unless one etcd has the sockets. If the files describe a member, it must be that member. */
async function describeSockets(
  sockets: readonly ListeningSocket[],
  address: MissedListener['address'],
  member: Member | undefined,
): Promise<Pick<MissedListener, 'sockets' | 'configured'> | undefined> {
  const holders = [...(await findSocketHolders(sockets.map(({ link }) => link))).values()];
  const [holder] = holders;
  if (holders.some(({ pid }) => pid !== holder?.pid)) {
    return undefined;
  }
  const bound = sockets.map(({ host, port }) => ({ host, port }));
  if (member === undefined) {
    return holder?.name === 'etcd' ? { sockets: bound } : undefined;
  }
  const urls = listListeners(member).filter(({ flag }) => flag === 'listen-client-urls');
  const isConfigured = (socket: Pick<FlagUrl, 'host' | 'port'>) =>
    urls.some((url) => isSameSocket(url, socket));
  // Without root, the process is not visible, and only the settings show whose sockets these are.
  const isOwn =
    holder === undefined
      ? sockets.some(isConfigured) && !isConfigured(address)
      : await isMemberProcess(member, holder);
  const configured = {
    urls: urls.map(formatUrl),
    source: describeSetting(member.sources, 'listen-client-urls'),
    hasAddress: isConfigured(address),
  };
  return isOwn ? { sockets: bound, configured } : undefined;
}
