/** Finds addresses that etcd listens on, and that the host no longer has. */

import { isIP } from 'node:net';
import { filterAsync } from '../../../../base/collections.js';
import { formatList } from '../../../../base/text/format-list.js';
import { distributionOf, supervisorOf } from '../../../../etcd/distributions/registry.js';
import { reloadUnits } from '../../../../etcd/distributions/supervisors/unit.js';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import { readNetwork } from '../../../../host/network/addresses.js';
import { type FlagUrl, formatUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { canBind, hasAddress } from '../../../../host/network/local-address.js';
import type { Text } from '../../../../messages/message.js';
import { message, setting } from '../../../../messages/message.js';
import { hostCommand, onExamined, onOtherHost, onThisHost } from '../../../../messages/typed-command.js';
import { adviseOnMove } from '../../../rules/steps/move-obstacle.js';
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
    const next = adviseWithoutData(address, etcdUnit);
    return hostCause('address-missing', { title, evidence, next, isLastStep: true });
  }
  const move = await findMove(member.host, member.etcd, address);
  const change = await describeChange(
    member,
    address,
    'reason' in move ? 'NEW_ADDRESS' : move.address,
    certificates.length > 0,
  );
  return hostCause('address-missing', {
    title: `this host no longer has the address ${address}`,
    evidence,
    next:
      'reason' in move
        ? message`${adviseOnMove(move)}. No move is possible yet, because ${move.reason}. Once the host has moved, ${change}`
        : message`give the host ${address} again, if no other host has it${move.doubt === undefined ? '' : `: ${move.doubt}`}. Or ${change}`,
  });
}

/** Without data, nothing shows that the host ever had the address. Cloud hosts often get their public address by NAT. */
const adviseWithoutData = (address: string, unit: string): readonly Text[] => [
  message`put an address of this host in place of ${address} in ${setting('listen-client-urls')} and ${setting('listen-peer-urls')}. Keep ${address} in the other settings only if it leads to this host, as through NAT`,
  message`if the member has never run, start it with "${reloadUnits.command}" and "${hostCommand('systemctl', 'restart', unit)}". If it has run, its data is missing, so do not start it: ${onThisHost('repair', '--from', 'BACKUP')} restores it, and also moves it`,
];

async function describeChange(
  member: Member,
  old: string,
  address: string,
  hasCertificates: boolean,
): Promise<Text> {
  const { installation, name = 'MEMBER' } = member.etcd;
  const isAlone = !(await hasPeers(member));
  const { rancherProgram, canMove, canIssueCertificates } = distributionOf(installation);
  if (rancherProgram !== undefined) {
    return isAlone
      ? message`correct node-ip if it is set, stop the service, and run "${hostCommand(rancherProgram, 'server', '--cluster-reset')}" once`
      : 'remove this server from the cluster, and join it again with an empty db directory';
  }
  if (canMove && (canIssueCertificates || !hasCertificates)) {
    return message`move the member to the new address with ${onThisHost('repair')}. With --dry-run it prints each command`;
  }
  const entry = await readOwnEntry(member);
  const peerUrl = parseUrls('', (entry?.peerUrls ?? member.etcd.peerUrls).join()).find(
    ({ host }) => host === old,
  );
  const certificates = hasCertificates
    ? ' and make new certificates for it (a renewal keeps the old SANs)'
    : '';
  const restart = supervisorOf(member.etcd).manifest !== undefined ? ', restart the kubelet' : '';
  const edit = `write ${address} in those lines${certificates}${restart}`;
  if (peerUrl === undefined || member.hasWal === false) {
    return edit;
  }
  const update = ['member', 'update', entry?.name || name, formatUrl({ ...peerUrl, host: address })];
  return isAlone
    ? message`${edit}; when etcd runs, type "${onThisHost(...update)}"`
    : message`${edit}, and type "${onOtherHost(...update)}" on a healthy member. If no quorum is left, then stop etcd and use ${onExamined('recover')}`;
}
