import { safeText } from '../../../base/text/safe-text.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { buildSubject, defineRule, type Verdict } from '../../finding.js';
import { hostCommand } from '../../typed-command.js';
import type { ClusterEvidence } from '../evidence.js';
import type { BrokenPath, PathFault } from '../path-evidence.js';
import { formatList } from '../responding-members.js';
import { hasQuorum } from './quorum.js';

const codeByStep = {
  moved: 'peer-urls-outdated',
  name: 'peer-name-unresolved',
  route: 'peer-without-route',
  tcp: 'peer-port-blocked',
  tls: 'peer-handshake-stalls',
} as const;
type Code = (typeof codeByStep)[PathFault['step']];

export const peerPathsRule = defineRule('peer-paths', 'members', Object.values(codeByStep), judgePeerPaths);

/** Reports the step at which the path from this host to a peer fails. */
export function judgePeerPaths(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const all = evidence.start?.brokenPaths ?? [];
  // The old addresses of members that have moved usually have no route either.
  const hasMoved = all.some(({ fault }) => fault.step === 'moved');
  const paths = all.filter(({ fault }) => !hasMoved || fault.step !== 'route');
  const isWorking = hasQuorum(evidence);
  return [...Map.groupBy(paths, ({ fault }) => fault.step)].map(([step, group]) => ({
    severity: isWorking || group.every(({ isLearner }) => isLearner) ? 'warning' : 'critical',
    code: codeByStep[step],
    ...buildSubject(group.map(({ name }) => safeText(name))),
    why: isWorking
      ? 'the cluster has a quorum, but the member of this host needs a path to each peer'
      : 'the other members may still run and have all data, so a recovery here could create a second cluster',
    evidence: group.map(describePath).join('; '),
    ...advise(step, group, isWorking),
  }));
}

function describePath({ name, url, fault }: BrokenPath): string {
  const peer = safeText(`${name} at ${url}`);
  switch (fault.step) {
    case 'name':
      return `${peer} does not resolve`;
    case 'route':
      return `${peer}: network is unreachable`;
    case 'tcp':
      return `${peer}: TCP does not connect, although port ${fault.otherPort} of that host responds`;
    case 'tls':
      return `${peer}: TCP connects and small packets arrive, but the TLS handshake does not`;
    case 'moved':
      return `${peer} is listed, but it responds at ${safeText(fault.to)}`;
  }
}

function advise(
  step: PathFault['step'],
  group: readonly BrokenPath[],
  isWorking: boolean,
): Pick<Verdict, 'title' | 'next' | 'commands'> {
  const names = formatList(group.map(({ name }) => safeText(name)));
  const addresses = group.flatMap(({ url }) => parseEndpointUrl(url) ?? []);
  const ports = formatList([...new Set(addresses.map(({ port }) => String(port)))]);
  const host = addresses[0]?.host ?? '';
  const then = 'The members then reconnect without a restart';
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
    case 'tcp':
      return {
        title: `this host cannot reach ${names} on port ${ports}`,
        next: `open TCP port ${ports} between the hosts of all members, in their firewalls and security groups. ${then}. If the port is open, check --listen-peer-urls on ${names}`,
      };
    case 'tls':
      return {
        title: `large packets are lost on the path to ${names}`,
        next: `find the largest packet that passes, and lower the MTU on the hosts of all members to that size. ${then}`,
        commands: [hostCommand('ping', '-c', '3', '-M', 'do', '-s', '1472', host)],
      };
    case 'moved':
      return {
        title: `the member list has the old ${group.length === 1 ? 'address' : 'addresses'} of ${names}`,
        next: isWorking
          ? 'give each of these members its new peer URL with etcdscope member update'
          : 'the member list changes only with a quorum. Return the hosts to their old addresses and flags, then move one member at a time with etcdscope member update. If that is impossible, stop etcd on all hosts, run etcdscope rescue on the host with the highest revision, and etcdscope rejoin on the others',
      };
  }
}
