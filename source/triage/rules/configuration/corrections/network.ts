import { safeText } from '../../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import { distributionOf, supervisorOf } from '../../../../etcd/distributions/registry.js';
import { controlUnits } from '../../../../etcd/distributions/steps/operations.js';
import { reloadUnits } from '../../../../etcd/distributions/supervisors/unit.js';
import { isLoopback } from '../../../../host/network/address-syntax.js';
import { formatUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { joinTexts, message, safeMessage, setting, type Text } from '../../../../messages/message.js';
import { hostCommand, onExamined, onOtherHost, onThisHost } from '../../../../messages/typed-command.js';
import type { ForeignAddress, LostAddress, NetworkDetails } from '../../../evidence/configuration/details.js';
import { listSteps, type Steps } from '../../../result/finding.js';
import type { CauseAdvice, CorrectionTable } from '../../start/cause-advice.js';
import { adviseFirewall } from '../../steps/firewall-advice.js';
import { adviseOnLostAddress } from '../../steps/move-obstacle.js';

const peerUrlsSetting = setting('initial-advertise-peer-urls');

const ifNew = (next: Text): Text =>
  message`if the member should have data, find it first. If it is new, ${next}`;

export const networkCorrections: CorrectionTable<NetworkDetails> = {
  'unserved-url': 'correct one of these flags, so that etcd listens on the URL that it advertises',
  'blocked-ports': ({ tools, ports }) => adviseFirewall(tools, `TCP port ${safeText(ports)}`),
  'full-port': ({ port, culprit }) => freeConnections(port, culprit),
  // Without data, nothing shows that the host ever had the address. Cloud hosts often get their public address by NAT.
  'absent-address': ({ address, unit }) => ({
    next: [
      safeMessage`put an address of this host in place of ${address} in ${setting('listen-client-urls')} and ${setting('listen-peer-urls')}. Keep ${address} in the other settings only if it leads to this host, as through NAT`,
      message`if the member has never run, start it with "${reloadUnits.command}" and "${controlUnits('restart', [unit])}". If it has run, its data is missing, so do not start it: ${onThisHost('repair', '--from', 'BACKUP')} restores it, and also moves it`,
    ],
    isLastStep: true,
  }),
  'lost-address': (lost, etcd) => {
    const { address, move } = lost;
    const change = describeChange(lost, etcd);
    const advice = adviseOnLostAddress(address, move, change);
    return isServed(lost)
      ? [advice, safeMessage`only if that host has nothing to do with this cluster, ${change}`]
      : advice;
  },
  'foreign-address': correctForeignAddress,
  'invalid-entry': ifNew('write each entry as NAME=https://HOST:2380'),
  'unlisted-name': ifNew('use the same name in both'),
  'repeated-url': ifNew('give each member its own peer URL'),
  'repeated-name': ifNew(
    message`give each member a unique ${setting('name')}, and use these names in ${setting('initial-cluster')} on every host. If all these URLs belong to this member, list them in ${peerUrlsSetting} instead`,
  ),
  'other-peer-urls': ({ listed, advertised }) =>
    ifNew(
      safeMessage`use the same URLs in both: ${setting('initial-cluster')} has ${listed.join()}, and ${setting('initial-advertise-peer-urls')} has ${advertised.join()}`,
    ),
  'other-address': ifNew('use the same URL in both settings, or correct the host name in DNS or /etc/hosts'),
  'no-srv-record': ifNew(
    message`add that record for each member, with its host name and peer port, or correct ${setting('discovery-srv')}`,
  ),
  'other-srv-records': ({ record }) =>
    ifNew(
      safeMessage`give ${record} a record with this member’s address and peer port, or correct ${peerUrlsSetting}`,
    ),
};

function freeConnections(port: number, culprit: string | undefined): CauseAdvice {
  const search =
    culprit === undefined
      ? message`see which clients hold the connections (${hostCommand('ss', '-tnp')}, on this host), and stop any client that leaks them`
      : safeMessage`on ${isLoopback(culprit) ? 'this host' : culprit}, find the process that holds these connections (${hostCommand('ss', '-tnp', 'dport', '=', `:${port}`)}), and stop it or make it close them`;
  return {
    next: [
      safeMessage`${search}. etcd then accepts connections again by itself`,
      'only if the clients need so many: raise LimitNOFILE in the unit of etcd or of the container runtime. It applies from the next start of etcd',
    ],
    isLastStep: true,
  };
}

function correctForeignAddress(
  { address, holder, flags, names, hasWal }: ForeignAddress,
  etcd: HostEtcd | undefined,
): Steps {
  if (holder.kind === 'twin') {
    return [
      `never start etcd here as ${safeText(holder.name)}${hasWal ? ', or on this data, which is a copy of its data' : ''}`,
      message`to make this host a member, ${hasWal ? 'move its data directory aside, and ' : ''}choose a name and a peer URL with its own address. ${onOtherHost('member', 'add', 'NAME', 'PEER_URL', '--wait')} on a healthy member prints its settings`,
    ];
  }
  const { flagsHint } = distributionOf(etcd?.installation);
  const own = holder.ownAddress ?? 'an address of this host';
  const wrong = safeText([address, ...names].join(' or '));
  const places = joinTexts(
    flags.map((flag) => message`${setting(flag)}`),
    ', ',
  );
  // The name of the other member must keep its address.
  const aliases = safeText(names.filter((name) => !holder.hosts.includes(name)).join(', '));
  const inDns =
    aliases && `. If ${aliases} is meant to be this host, correct it in DNS or /etc/hosts instead`;
  return listSteps(
    holder.hasItsName
      ? safeMessage`set ${setting('name')} to ${holder.ownName ?? 'the name of this host’s member'}`
      : undefined,
    safeMessage`put ${own} in place of ${wrong} in ${places}${inDns}`,
    flagsHint,
  );
}

/** `repair` refuses to move such a host. */
const isServed = ({ move }: LostAddress): boolean => 'reason' in move && move.kind === 'lost-is-served';

function describeChange(lost: LostAddress, etcd: HostEtcd | undefined): Text {
  const { move, entry, isAlone, hasCertificates } = lost;
  const { rancherProgram, canMove, canIssueCertificates } = distributionOf(etcd?.installation);
  if (rancherProgram !== undefined) {
    return isAlone
      ? message`correct node-ip if it is set, stop the service, and run "${hostCommand(rancherProgram, 'server', '--cluster-reset')}" once`
      : 'remove this server from the cluster, and join it again with an empty db directory';
  }
  if (canMove && !isServed(lost) && (canIssueCertificates || !hasCertificates)) {
    return message`move the member to the new address with ${onThisHost('repair')}. With --dry-run it prints each command`;
  }
  const address = 'reason' in move ? 'NEW_ADDRESS' : move.address;
  const peerUrl = parseUrls('', (entry ?? etcd)?.peerUrls.join() ?? '').find(
    ({ host }) => host === lost.address,
  );
  const certificates = hasCertificates
    ? ' and make new certificates for it (a renewal keeps the old SANs)'
    : '';
  const restart = supervisorOf(etcd).manifest !== undefined ? ', restart the kubelet' : '';
  const edit = `write ${safeText(address)} in those lines${certificates}${restart}`;
  if (peerUrl === undefined || lost.lacksWal) {
    return edit;
  }
  const name = entry?.name || (etcd?.name ?? 'MEMBER');
  const update = ['member', 'update', name, formatUrl({ ...peerUrl, host: address })];
  return isAlone
    ? message`${edit}; when etcd runs, type "${onThisHost(...update)}"`
    : message`${edit}, and type "${onOtherHost(...update)}" on a healthy member. If no quorum is left, then stop etcd and use ${onExamined('recover')}`;
}
