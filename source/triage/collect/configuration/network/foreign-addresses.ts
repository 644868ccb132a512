/** Reports the settings of this host that have the address of another member. */

import { isIP } from 'node:net';
import { filterAsync } from '../../../../base/collections.js';
import { isLoopback, isWildcard } from '../../../../host/network/address-syntax.js';
import type { FlagUrl } from '../../../../host/network/flag-urls.js';
import { hasAddress } from '../../../../host/network/local-address.js';
import { listListeningSockets } from '../../../../host/network/sockets.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import { type HoldingMember, isMember, type Twin } from '../../../evidence/network/move.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { findHolder, findListedHolder, resolveOnHost } from '../../network/address-holder.js';
import { configurationCause, listListeners, listUrls, type Member } from '../member.js';

const [peerFlag, clientFlag] = ['initial-advertise-peer-urls', 'advertise-client-urls'];

/**
 * Checks the advertised URLs that etcd uses. It reads the peer URL only at a first start, and a wrong client URL does
 * not prevent a start.
 * @param reported the addresses that have a cause already
 */
export async function checkAdvertised(
  member: Member,
  reported: readonly string[],
): Promise<StartCause | undefined> {
  const { host, etcd, hasWal, isServing } = member;
  const flags = [...(hasWal === false ? [peerFlag] : []), ...(isServing ? [clientFlag] : [])];
  // Another port of that host may be forwarded to this host.
  const urls = flags
    .flatMap((flag) => listUrls(member, flag))
    .filter((url) => listListeners(member).some(({ port }) => port === url.port));
  for (const url of urls) {
    const address = await findRemoteAddress(member, url);
    if (address === undefined || reported.includes(address)) {
      continue;
    }
    // Through NAT, this host's own etcd would respond.
    const canAsk =
      url.flag === peerFlag && !(await listListeningSockets()).some(({ port }) => port === url.port);
    const holder = await (canAsk ? findHolder : findListedHolder)(host, etcd, address);
    if (isMember(holder)) {
      return reportForeign(member, address, holder, url.flag === peerFlag);
    }
  }
  return undefined;
}

async function findRemoteAddress({ host }: Member, url: FlagUrl): Promise<string | undefined> {
  const addresses = isLoopback(url.host) || isWildcard(url.host) ? [] : await resolveOnHost(host, url.host);
  return (await filterAsync(addresses, hasAddress)).length === 0 ? addresses[0] : undefined;
}

/** @param isFailure false if etcd starts with these settings */
export async function reportForeign(
  member: Member,
  address: string,
  holder: HoldingMember | Twin,
  isFailure: boolean,
): Promise<StartCause> {
  const { sources, settings } = member;
  const all = [...listListeners(member), ...listUrls(member, peerFlag), ...listUrls(member, clientFlag)];
  const urls = await filterAsync(all, async (url) => (await findRemoteAddress(member, url)) === address);
  const flags = [...new Set(urls.map(({ flag }) => flag))];
  const [first = "etcd's configuration", ...others] = flags.map((flag) => describeSetting(sources, flag));
  const isCopy = holder.kind === 'twin' || holder.hasItsName;
  const names = [...new Set(urls.map(({ host }) => host))].filter((host) => isIP(host) === 0);
  return configurationCause('address-missing', {
    title: `${first} has the address of ${holder.name}${isCopy ? ', like a copy of its settings' : ''}`,
    evidence: [
      ...names.map((name) => `${name} resolves to ${address}`),
      `${holder.reason}, and this host does not have that address`,
      ...others.map((place) => `${place} has it too`),
      ...(isCopy && settings.has('name')
        ? [`${describeSetting(sources, 'name')} is ${member.etcd.name}`]
        : []),
    ],
    flags,
    details: { kind: 'foreign-address', address, holder, flags, names, hasWal: member.hasWal !== false },
    ...(!isFailure && { isNoFailure: true }),
    ...((isCopy || flags.includes(peerFlag)) && {
      realName: (holder.kind === 'member' && holder.ownName) || 'etcd',
    }),
  });
}
