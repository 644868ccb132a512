/** Finds addresses that etcd listens on, and that the host no longer has. */

import { isIP } from 'node:net';
import { filterAsync } from '../../../../base/collections.js';
import { formatList } from '../../../../base/text/format-list.js';
import { distributionOf, supervisorOf } from '../../../../etcd/distributions/registry.js';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import { readNetwork } from '../../../../host/network/addresses.js';
import { type FlagUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { canBind, hasAddress } from '../../../../host/network/local-address.js';
import { findMove } from '../../network/judge-move.js';
import { hasPeers, listListeners, type Member, readOwnEntry } from '../member.js';
import { hostCause, type Result } from '../result.js';
import { findMentions, listEtcdFiles } from './address-mentions.js';

export async function checkAddresses(member: Member): Promise<readonly Result[]> {
  return Promise.all((await listLostAddresses(member)).map((address) => reportMissing(member, address)));
}

export async function listLostAddresses(member: Member): Promise<readonly string[]> {
  const urls = await listNeededUrls(member);
  // With `ip_nonlocal_bind`, etcd may wait for clients on a virtual address that another host holds.
  const isOfPeers = (address: string) =>
    urls.some(({ host, flag }) => host === address && !/client|metrics/u.test(flag));
  // ::1 is checked, because a host that has turned IPv6 off lacks that address.
  const addresses = [...new Set(urls.map(({ host }) => host))].filter(
    (host) => isIP(host) !== 0 && !isWildcard(host) && !host.startsWith('127.'),
  );
  return filterAsync(
    addresses,
    async (each) => !(await (isOfPeers(each) ? hasAddress(each) : canBind(each))),
  );
}

/** k3s and RKE2 write the present address into etcd's settings, and then refuse data that has another address. */
async function listNeededUrls(member: Member): Promise<readonly FlagUrl[]> {
  return distributionOf(member.etcd.installation).rancherProgram !== undefined
    ? parseUrls('', (await readOwnEntry(member))?.peerUrls.join() ?? '')
    : [...listListeners(member), ...parseUrls('', member.outdatedPeerUrls?.join() ?? '')];
}

async function reportMissing(member: Member, address: string): Promise<Result> {
  const present = (await readNetwork()).addresses.map((each) => each.address);
  const { places, certificates } = await findMentions(member.host, listEtcdFiles(member), address);
  const named = [
    ...places.map(({ path, lines }) => `${path}:${lines.slice(0, 20).join()}`),
    ...certificates.map((path) => `${path} (SAN)`),
  ];
  const evidence = [
    `it has ${present.length === 0 ? 'only loopback addresses' : formatList(present.slice(0, 8))}`,
    `${address} is in ${formatList(named) || "the member's data"}`,
  ];
  const { etcdUnit } = supervisorOf(member.etcd);
  if (member.hasWal === false && etcdUnit !== undefined) {
    const title = `this host does not have the address ${address}`;
    return hostCause('address-missing', {
      title,
      evidence,
      details: { kind: 'absent-address', address, unit: etcdUnit },
    });
  }
  const move = await findMove(member.host, member.etcd, address);
  const entry = await readOwnEntry(member);
  return hostCause('address-missing', {
    title: `this host no longer has the address ${address}`,
    evidence,
    details: {
      kind: 'lost-address',
      address,
      move,
      hasCertificates: certificates.length > 0,
      isAlone: !(await hasPeers(member)),
      lacksWal: member.hasWal === false,
      entry: entry && { name: entry.name, peerUrls: entry.peerUrls },
    },
  });
}
