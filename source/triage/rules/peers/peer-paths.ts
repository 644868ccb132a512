import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { plainUrl } from '../../../etcd/connect/members/member-urls.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { message, setting } from '../../../messages/message.js';
import { hostCommand, onExamined, onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { quoteOwnLog } from '../../evidence/facts.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findPeerPaths,
  isManagedCluster,
} from '../../evidence/host/own-member.js';
import type { BrokenPath, PathFault } from '../../evidence/peers/evidence.js';
import { joinAdvice } from '../advice.js';
import { buildSubject, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { messageAdvice } from '../start/message-advice.js';
import { adviseOpening, formatPorts } from '../steps/firewall-advice.js';
import { commandsOf } from '../steps/member-commands.js';
import { isStarting } from './peer-connections.js';

const updatePeerUrl = onExamined('member', 'update', 'NAME', 'PEER_URL');

const codeByStep = {
  moved: 'peer-urls-outdated',
  scheme: 'peer-urls-outdated',
  name: 'peer-name-unresolved',
  route: 'peer-without-route',
  tcp: 'peer-port-blocked',
  tls: 'peer-handshake-stalls',
  certificate: 'peer-certificate-refused',
  dial: 'peer-dial-fails',
  inbound: 'own-peer-port-closed',
} as const;
type Code = (typeof codeByStep)[PathFault['step']];

const codes = [...new Set(Object.values(codeByStep))];
export const peerPathsRule = defineRule('peer-paths', 'members', codes, judgePeerPaths, {
  'peer-certificate-refused': ['about-certificate'],
  'peer-dial-fails': ['follows-restart'],
  'own-peer-port-closed': ['follows-restart'],
});

const lacksListener = ({ fault }: BrokenPath): boolean =>
  fault.step === 'inbound' && fault.reason === 'not-listening';

/** Reports the step at which the path from this host to a peer fails. */
export function judgePeerPaths(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const probed = findPeerPaths(evidence);
  const all = probed?.broken.filter((path) => isConfirmed(evidence, path)) ?? [];
  if (all.length === 0) {
    return probed === undefined ? [] : summarizePaths(evidence, probed.proven);
  }
  // The old addresses of members that have moved usually have no route either.
  const hasMoved = all.some(({ fault }) => fault.step === 'moved');
  const paths = all
    .filter(({ fault }) => !hasMoved || fault.step !== 'route')
    .toSorted((one, other) => Number(lacksListener(other)) - Number(lacksListener(one)));
  const isWorking = hasQuorum(evidence);
  const ownId = findMemberOnHost(evidence)?.id;
  const failsReads = evidence.memberReads?.some(({ id, result }) => id === ownId && !result.known) === true;
  const isHarmless = (group: readonly BrokenPath[]): boolean =>
    (isWorking && !failsReads) || group.every(({ isLearner }) => isLearner);
  return [...Map.groupBy(paths, ({ fault }) => fault.step)].map(([step, group]) => ({
    severity: isHarmless(group) ? 'warning' : 'critical',
    code: codeByStep[step],
    ...buildSubject(group.map(({ name }) => safeText(name))),
    why: isWorking
      ? 'the cluster has a quorum, so no data is at risk. But the member of this host needs a path to and from each peer'
      : 'the other members may still run and have all data, so a recovery here could create a second cluster',
    evidence: group.map(describePath),
    ...advise(step, group, evidence),
    ...blameProxy(evidence, group),
  }));
}

/**
 * etcd may see the network differently than this process, for example by the `/etc/hosts` of its container. So while
 * its member follows a leader, most faults count only if its metrics show no connection.
 */
function isConfirmed(evidence: ClusterEvidence, { name, fault }: BrokenPath): boolean {
  const own = findMemberOnHost(evidence);
  if (fault.step === 'inbound' && fault.reason === 'not-listening') {
    // A member that has stopped since its status listens nowhere, whatever its flags say.
    const read = evidence.memberReads?.find(({ id }) => id === own?.id)?.result;
    return read?.known !== false || read.why.reason !== 'unreachable';
  }
  if (fault.step === 'inbound') {
    return fault.reason !== 'no-callers' || (own?.metrics.known === true && !isStarting(own));
  }
  const peer = evidence.members.find((each) => each.name === name);
  const seen = own?.metrics.known === true ? own.metrics.value.peers : undefined;
  const isDisconnected =
    seen !== undefined && !seen.some(({ id, isConnected }) => id === peer?.id && isConnected !== false);
  return findLocal(evidence)?.start !== undefined || fault.step === 'tcp' || isDisconnected;
}

function summarizePaths(evidence: ClusterEvidence, proven: readonly string[]): readonly Verdict<Code>[] {
  const own = findMemberOnHost(evidence);
  const others = evidence.members.filter((each) => each !== own && each.name !== '').map(({ name }) => name);
  const formatNames = (names: readonly string[]): string => formatList(names.map((name) => safeText(name)));
  const silent = others.filter((name) => !proven.includes(name));
  if (silent.length > 0) {
    const reason = 'no member of this cluster responds to etcdscope at the peer URL';
    return [reportUnknown(`the path to ${formatNames(silent)}`, reason)];
  }
  return others.length === 0 ? [] : [reportOk(`peer URL of ${formatNames(others)} reached`)];
}

/** Returns a more specific title and advice if etcd dials its peers through a proxy from its environment. */
function blameProxy(
  evidence: ClusterEvidence,
  group: readonly BrokenPath[],
): Pick<Verdict, 'title' | 'evidence' | 'next'> | undefined {
  const fault = group[0]?.fault;
  if (fault?.step !== 'dial' || fault.proxy === undefined) {
    return undefined;
  }
  const { name, address, exemptions, place } = fault.proxy;
  const hosts = evidence.members.flatMap(({ peerUrls }) =>
    peerUrls.map((url) => parseEndpointUrl(url)?.host),
  );
  const { etcdUnit, manifest } = supervisorOf(findHostEtcd(evidence));
  const reload =
    etcdUnit !== undefined ? message`run ${hostCommand('systemctl', 'daemon-reload')}, and ` : '';
  // The kubelet restarts a pod whose manifest changes.
  const needsRestart = place === undefined || manifest === undefined;
  return {
    title: `etcd calls ${formatList(group.map((path) => safeText(path.name)))} through a proxy, which fails`,
    evidence: [
      `${name}=${address} is set in ${place ?? 'its process, but not in its files'}`,
      quoteOwnLog(fault.line),
    ],
    next: [
      `add ${safeText([...new Set(hosts)].join())} to ${exemptions} ${place === undefined ? 'of etcd' : 'in that file'}, or remove ${name}`,
      ...(needsRestart ? [message`${reload}restart etcd: ${commandsOf(evidence).restart}`] : []),
      'do the same on each other member that has the proxy',
    ],
  };
}

const inboundRows = {
  blocked: 'listens ✔  TCP ✖ blocked, even from this host',
  'not-listening': 'listens ✖ etcd does not listen there',
  'no-callers': 'listens ✔  TCP ✖ no peer has a connection to it',
} as const;

function describePath({ name, url, fault }: BrokenPath): string {
  return `${safeText(`${name}  ${plainUrl(url)}`)}  ${describeSteps(fault)}`;
}

function describeSteps(fault: PathFault): string {
  switch (fault.step) {
    case 'name':
      return 'name ✖ does not resolve';
    case 'route':
      return 'name ✔  route ✖ network is unreachable';
    case 'tcp':
      return `name ✔  TCP ✖ although port ${fault.otherPort} responds`;
    case 'tls':
      return 'TCP ✔  TLS ✖ only small packets arrive';
    case 'certificate':
      return `TCP ✔  TLS ✖ ${fault.error}`;
    case 'scheme':
      return `TCP ✔  scheme ✖ serves ${fault.served}, listed as ${fault.served === 'http' ? 'https' : 'http'}`;
    case 'dial':
      return `TCP ✔  etcd ✖ "${fault.line}"`;
    case 'inbound':
      return inboundRows[fault.reason];
    case 'moved':
      return `TCP ✖ it responds at ${safeText(fault.to)}`;
  }
}

/** These errors of Node are about the certificate that the peer has shown. */
const certificateFaults: Readonly<Record<string, readonly [one: string, many: string]>> = {
  ERR_TLS_CERT_ALTNAME_INVALID: ['lacks its address', 'lack their addresses'],
  CERT_HAS_EXPIRED: ['or its CA has expired', 'or their CA have expired'],
};

function blameCertificates(group: readonly BrokenPath[], names: string): string | undefined {
  const [error = '', other] = new Set(group.map(({ fault }) => ('error' in fault ? fault.error : '')));
  const [one, many] = (other === undefined && certificateFaults[error]) || [];
  return (
    one &&
    (group.length === 1
      ? `the peer certificate of ${names} ${one}`
      : `the peer certificates of ${names} ${many}`)
  );
}

function advise(
  step: PathFault['step'],
  group: readonly BrokenPath[],
  evidence: ClusterEvidence,
): Pick<Verdict, 'title' | 'next' | 'commands'> {
  const names = formatList(group.map(({ name }) => safeText(name)));
  const addresses = group.flatMap(({ url }) => parseEndpointUrl(url) ?? []);
  const ports = formatList([...new Set(addresses.map(({ port }) => String(port)))]);
  const host = addresses[0]?.host ?? '';
  const then = 'The members then reconnect without a restart';
  const blocked = [
    ...addresses.map(({ port }) => port),
    ...group.flatMap(({ fault }) => (fault.step === 'tcp' && fault.clientPort) || []),
  ];
  const access = findPeerPaths(evidence)?.access ?? { ports: blocked, filters: [] };
  switch (step) {
    case 'name':
      return {
        title: `this host cannot resolve the peer ${group.length === 1 ? 'URL' : 'URLs'} of ${names}`,
        next: `repair DNS or /etc/hosts on the hosts of all members. ${then}, unless etcd's container has its own copy of that file`,
        commands: [hostCommand('getent', 'hosts', host)],
      };
    case 'route':
      return {
        title: `this host has no route to ${names}`,
        next: `repair the network interface or the routes of this host. ${then}`,
        commands: [hostCommand('ip', '-brief', 'address'), hostCommand('ip', 'route')],
      };
    case 'tcp': {
      const opening = adviseOpening(access, 'each member’s host');
      const check = message`check ${setting('listen-peer-urls')} on ${names}`;
      return {
        title: `this host cannot reach ${names} on ${formatPorts(blocked)}`,
        // The hosts of a cluster usually get their settings from one template.
        ...(findPeerPaths(evidence)?.broken.some(lacksListener)
          ? {
              next: message`${check}, because it is wrong on this host. If it is right there, check their firewalls`,
            }
          : joinAdvice(opening, message`if the peer port is open, ${check}`)),
      };
    }
    case 'tls':
      return {
        title: `large packets are lost on the path to ${names}`,
        next: `find the largest packet that passes, and lower the MTU on the hosts of all members to that size. ${then}`,
        commands: [hostCommand('ping', '-c', '3', '-M', 'do', '-s', '1472', host)],
      };
    case 'certificate':
      return {
        title: blameCertificates(group, names) ?? `the TLS handshake with ${names} fails on port ${ports}`,
        next: [
          message`run ${onOtherHost('triage')} on ${names}`,
          message`compare the peer certificates and the ${setting('peer-trusted-ca-file')} of all members`,
        ],
      };
    case 'scheme':
      return {
        title: `the member list has another scheme than the peer port of ${names}`,
        next: hasQuorum(evidence)
          ? message`one member at a time, restart ${names} with the listed scheme in ${setting('listen-peer-urls')}, or change the list with ${updatePeerUrl}. For https, all members need their peer certificates first`
          : messageAdvice['peer-scheme'],
      };
    case 'dial':
      return {
        title: `etcd cannot reach ${names}, although this host can`,
        next: [
          'check the environment of etcd: with HTTP_PROXY or HTTPS_PROXY, NO_PROXY must name all members',
          'check DNS inside its container. Restart etcd after an edit',
        ],
      };
    case 'inbound':
      return {
        title: `the other members cannot connect to ${names} on port ${ports}`,
        ...(group.some(lacksListener)
          ? {
              next: message`add the peer URL of the member list to ${setting('listen-peer-urls')}, and restart etcd`,
            }
          : adviseOpening(access, 'this host')),
      };
    case 'moved':
      return {
        title: `the member list has the old ${group.length === 1 ? 'address' : 'addresses'} of ${names}`,
        next: hasQuorum(evidence)
          ? message`give each of these members its new peer URL with ${updatePeerUrl}`
          : message`the member list changes only with a quorum. Return the hosts to their old addresses and flags, then move one member at a time with ${updatePeerUrl}. If that is impossible, stop etcd on all hosts, ${isManagedCluster(evidence) ? message`and run ${onOtherHost('recover')} on the host with the highest revision` : message`run ${onOtherHost('rescue')} on the host with the highest revision, and ${onOtherHost('rejoin')} on the others`}`,
      };
  }
}
