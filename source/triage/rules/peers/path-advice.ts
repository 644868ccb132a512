/** The title and the steps for each kind of broken path. */

import type { Group } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { markRestart, message, setting, type Text } from '../../../messages/message.js';
import { hostCommand, onExamined, onOtherHost } from '../../../messages/typed-command.js';
import { knownCauses } from '../../causes/catalogue.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import { findHostEtcd, findMemberOnHost, isManagedCluster } from '../../evidence/host/own-member.js';
import {
  type BrokenPath,
  isLoopbackSetting,
  listBrokenPaths,
  type PathFault,
} from '../../evidence/peers/broken-paths.js';
import type { DialError, MemberAccess, OwnRow } from '../../evidence/peers/evidence.js';
import { findPeerTable } from '../../evidence/peers/responses.js';
import { joinAdvice } from '../advice.js';
import { adviseOpening, formatPorts } from '../steps/firewall-advice.js';
import { appendRestart } from '../steps/member-commands.js';
import { adviseUnblocking } from '../steps/unblock-advice.js';
import { adviseOnCertificates, adviseOnHangUp, adviseOnSource } from './certificate-advice.js';
import type { PathAdvice, Subject } from './path-subject.js';

const updatePeerUrl = onExamined('member', 'update', 'NAME', 'PEER_URL');
const listenPeerUrls = setting('listen-peer-urls');
const reconnection = 'The members then reconnect without a restart';

export function adviseOnPaths(evidence: ClusterEvidence, group: Group<BrokenPath>): PathAdvice {
  const names = namesOf(group.map(({ member }) => member));
  const choose = (one: string, several: string): string => (group.length === 1 ? one : several);
  const subject = { evidence, group, names, choose, hosts: `the ${choose('host', 'hosts')} of ${names}` };
  const [{ fault, url }] = group;
  const host = parseEndpointUrl(url)?.host ?? '';
  switch (fault.step) {
    case 'name':
      return adviseOnNames(`this host cannot resolve the peer ${choose('URL', 'URLs')} of ${names}`, group);
    case 'shared-address':
      return adviseOnNames(
        `on this host, the ${choose('name', 'names')} of ${names} ${choose('resolves to another member', 'resolve to one address')}`,
        group,
      );
    case 'route':
      return {
        title: `this host has no route to ${names}`,
        next: `repair the network interface or the routes of this host. ${reconnection}`,
        commands: [hostCommand('ip', '-brief', 'address'), hostCommand('ip', 'route')],
      };
    case 'firewall': {
      const rules = group.flatMap((path) => (path.fault.step === 'firewall' ? path.fault.rule : []));
      const packets = fault.rule.direction === 'replies' ? 'the replies of' : 'its calls to';
      return {
        title: `the firewall of this host blocks ${packets} ${names}`,
        ...adviseUnblocking(rules, findAccess(subject)),
      };
    }
    case 'tcp':
      return adviseOnPort(subject, fault);
    case 'large-packets':
      return {
        title: `large packets are lost on the path to ${names}`,
        next: `find the largest packet that passes, and lower the MTU on the hosts of all members to that size. ${reconnection}`,
        commands: [hostCommand('ping', '-c', '3', '-M', 'do', '-s', '1472', host)],
      };
    case 'certificate':
      return adviseOnCertificates(subject, fault.refusal);
    case 'source':
      return adviseOnSource(subject, fault.source);
    case 'hang-up':
      return adviseOnHangUp(subject);
    case 'dial':
      return adviseOnDial(subject, fault.error);
    case 'own-port':
      return adviseOnOwnPort(subject, fault.closure);
    case 'no-calls':
      return adviseOnMissingCalls(subject);
    case 'other-cluster':
      return {
        title: `another cluster answers at the peer ${choose('URL', 'URLs')} of ${names}`,
        next: message`on ${subject.hosts}, run ${onOtherHost('triage')}, which compares the data of both clusters and shows how to join. A data directory keeps the cluster of its first start, so an edit of the settings alone does not help`,
      };
    default:
      return adviseOnListedUrl(subject, fault.step);
  }
}

const adviseOnNames = (title: string, group: readonly BrokenPath[]): PathAdvice => ({
  title,
  next: `repair DNS or /etc/hosts on the hosts of all members. ${reconnection}, unless etcd's container has its own copy of that file`,
  commands: group.map(({ url }) => hostCommand('getent', 'ahosts', parseEndpointUrl(url)?.host ?? '')),
});

const listPorts = (group: readonly BrokenPath[]): readonly number[] =>
  group.flatMap(({ url, fault }) => [
    ...[parseEndpointUrl(url)?.port ?? []].flat(),
    ...[(fault.step === 'tcp' && fault.sign?.kind === 'port' && fault.sign.clientPort) || []].flat(),
  ]);

const findAccess = ({ evidence, group }: Subject): MemberAccess =>
  findPeerTable(evidence)?.access ?? { ports: listPorts(group), filters: [] };

function adviseOnPort(
  subject: Subject,
  { isRefused, sign }: Extract<PathFault, { step: 'tcp' }>,
): PathAdvice {
  const { evidence, group, names, hosts } = subject;
  const title = `this host cannot reach ${names} on ${formatPorts(listPorts(group))}`;
  const opening = adviseOpening(findAccess(subject), 'each member’s host');
  const check = message`check ${listenPeerUrls} on ${names}`;
  if (
    listBrokenPaths(evidence).some(
      ({ fault }) => fault.step === 'own-port' && fault.closure === 'not-listening',
    )
  ) {
    // The hosts of a cluster usually get their settings from one template.
    return {
      title,
      next: message`${check}, because it is wrong on this host. If it is right there, check their firewalls`,
    };
  }
  if (sign?.kind === 'client-url') {
    const addresses = formatList(group.map(({ url }) => safeText(url)));
    return {
      title: `this host cannot reach ${names} at the peer ${subject.choose('address', 'addresses')} ${addresses}`,
      next: message`on ${hosts}, run ${onOtherHost('triage')}. If that address is wrong, correct it with ${updatePeerUrl}. Otherwise check the route and the firewalls to it`,
    };
  }
  const listener = message`on ${hosts}, run ${onOtherHost('triage')}, which shows whether ${listenPeerUrls} has the listed URL. If it has, a firewall rejects the calls`;
  return {
    title,
    ...(isRefused
      ? joinAdvice(listener, opening)
      : joinAdvice(opening, message`if the peer port is open, ${check}`)),
  };
}

function describeOwnPort(evidence: ClusterEvidence): string {
  const own = findMemberOnHost(evidence);
  const port = parseEndpointUrl(findPeerTable(evidence)?.own?.url ?? '')?.port;
  return `${namesOf(own ? [own] : [])} on port ${port}`;
}

function adviseOnOwnPort(subject: Subject, closure: NonNullable<OwnRow['closure']>): PathAdvice {
  const { evidence, group, names } = subject;
  const title = `the other members cannot connect to ${describeOwnPort(evidence)}`;
  switch (closure) {
    case 'blocked':
      return { title, ...adviseOpening(findAccess(subject), 'this host') };
    case 'not-listening':
      return {
        title,
        next: message`add ${safeText(group[0].url)}, the peer URL in the member list, to ${listenPeerUrls}, and ${appendRestart('restart etcd', evidence)}`,
      };
    case 'other-address':
      return {
        title: `the member list has ${names} at ${safeText(group[0].url)}, an address that does not lead to this host`,
        next: message`give ${names} the peer URL on which it listens with ${updatePeerUrl}, and put that URL into ${setting('initial-advertise-peer-urls')}. If the listed address is meant to lead here, repair its NAT or proxy`,
      };
  }
}

function adviseOnMissingCalls(subject: Subject): PathAdvice {
  const { evidence, group, names, hosts } = subject;
  const isAll = group.length > 1 && group.length === evidence.members.length - 1;
  const title = `${isAll ? 'the other members' : names} cannot connect to ${describeOwnPort(evidence)}`;
  const access = findAccess(subject);
  const opening = adviseOpening(access, 'this host');
  const look = (lead: string): Text =>
    message`${lead}on ${hosts}, run ${onOtherHost('triage')}, which shows where the calls fail`;
  return {
    title,
    ...(isAll || access.filters.length > 0
      ? joinAdvice(opening, look('if the port is open, '))
      : { next: message`${look('')}: at a name, a firewall, a proxy or a certificate` }),
  };
}

function adviseOnDial({ evidence, names }: Subject, { proxy, refusal }: DialError): PathAdvice {
  const title = `etcd cannot reach ${names}, although this host can`;
  const restart = appendRestart('restart etcd', evidence);
  if (refusal !== undefined) {
    return {
      title: `etcd fails the TLS handshake with ${names}, although the certificate files of this host pass it`,
      next: message`etcd reads its settings and ${setting('peer-trusted-ca-file')} only at its start, so ${restart}`,
    };
  }
  if (proxy === undefined) {
    return {
      title,
      next: [
        'check the environment of etcd: with HTTP_PROXY or HTTPS_PROXY, NO_PROXY must name all members',
        message`check DNS inside its container. Restart etcd after an edit${markRestart()}`,
      ],
    };
  }
  const { name, exemptions, place } = proxy;
  const hosts = evidence.members.flatMap(({ peerUrls }) =>
    peerUrls.map((url) => parseEndpointUrl(url)?.host),
  );
  const { etcdUnit, manifest } = supervisorOf(findHostEtcd(evidence));
  const reload = etcdUnit !== undefined ? message`run ${controlUnits('daemon-reload', [])}, and ` : '';
  // The kubelet restarts a pod whose manifest changes.
  const needsRestart = place === undefined || manifest === undefined;
  return {
    title: `etcd calls ${names} through a proxy, which fails`,
    next: [
      `add ${safeText([...new Set(hosts)].join())} to ${exemptions} ${place === undefined ? 'of etcd' : 'in that file'}, or remove ${name}`,
      ...(needsRestart ? [message`${reload}${restart}`] : []),
      'do the same on each other member that has the proxy',
    ],
  };
}

/** The member list does not fit the member's port. */
function adviseOnListedUrl(
  { evidence, group, names, hosts, choose }: Subject,
  step: 'loopback' | 'moved' | 'scheme' | 'no-peer-port',
): PathAdvice {
  const isWorking = hasQuorum(evidence);
  switch (step) {
    case 'loopback':
      if (group.every(isLoopbackSetting)) {
        return {
          title: `this host’s settings have a loopback peer URL for ${names}, which leads to this host`,
          next: [
            message`on ${hosts}, run ${onOtherHost('triage')}, which shows how to correct the member list if it has that URL too`,
            message`here, put the right URL into ${setting('initial-cluster')}`,
          ],
        };
      }
      return {
        title: `the member list has a loopback peer URL for ${names}, which no other host can reach`,
        next: message`on ${hosts}, run ${onOtherHost('triage')}, which shows how to correct it`,
      };
    case 'no-peer-port':
      return {
        title: `the peer ${choose('URL', 'URLs')} of ${names} ${choose('leads', 'lead')} to another port than the peer port`,
        next: message`find the right port in ${listenPeerUrls} on ${hosts}, and correct the member list with ${updatePeerUrl}. Put the same URL into ${setting('initial-advertise-peer-urls')} there`,
      };
    case 'scheme':
      return {
        title: `the member list has another scheme than the peer port of ${names}`,
        next: isWorking
          ? message`one member at a time, restart ${names}${markRestart(group.map(({ member }) => memberLabel(member)))} with the listed scheme in ${listenPeerUrls}, or change the list with ${updatePeerUrl}. For https, all members need their peer certificates first`
          : knownCauses['peer-scheme'].correction,
      };
    case 'moved':
      return {
        title: `the member list has the old ${choose('address', 'addresses')} of ${names}`,
        next: isWorking
          ? message`give each of these members its new peer URL with ${updatePeerUrl}`
          : message`the member list changes only with a quorum. If no other host has the old addresses, return the hosts to them and to their old flags, then move one member at a time with ${updatePeerUrl}. If that is impossible, stop etcd on all hosts, ${isManagedCluster(evidence) ? message`and run ${onOtherHost('recover')} on the host with the highest revision` : message`run ${onOtherHost('rescue')} on the host with the highest revision, and ${onOtherHost('rejoin')} on the others`}`,
      };
  }
}
