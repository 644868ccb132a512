/**
 * Names the processes and clients that may cause a slowness, or says why they are not known. The texts go into the
 * evidence of a finding.
 */

import { formatList } from '../../../base/text/format-list.js';
import { byteSize, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Competitor } from '../../../host/load/competitors.js';
import type { Resource } from '../../../host/load/resources.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findLocalOf, findMemberOnHost, findViewOf } from '../../evidence/host/own-member.js';
import type { ClientTraffic, LimitOrigin } from '../../evidence/load/evidence.js';
import { findHostLoad, findOwnLoad } from '../../evidence/load/shortage.js';
import type { Advice } from '../../result/finding.js';

export const formatCores = (cores: number): string => `${cores.toFixed(2)} cores`;

const usages: Readonly<Record<Resource, { readonly noun: string; format(amount: number): string }>> = {
  cpu: { noun: 'CPU time', format: formatCores },
  io: { noun: 'disk I/O', format: (bytes) => `${byteSize(bytes)}/s` },
  memory: { noun: 'memory', format: byteSize },
};

const formatOwner = (owner: string | undefined): string => (owner === undefined ? '' : ` in ${owner}`);

function formatCompetitor({ name, pid, processes, owner }: Competitor): string {
  return `${name} (pid ${pid}${processes > 1 ? ` and ${processes - 1} more` : ''})${formatOwner(owner)}`;
}

export function describeCompetitors(evidence: ClusterEvidence, resource: Resource): readonly string[] {
  const competitors = findHostLoad(evidence)?.competitors?.[resource];
  const { noun, format } = usages[resource];
  if (competitors === undefined) {
    return [];
  }
  const named = competitors.map((each) => `${formatCompetitor(each)} with ${format(each.amount)}`);
  return named.length === 0
    ? [`no other process that is visible here uses much ${noun}`]
    : [`most ${noun} at the same time (a correlation): ${formatList(named)}`];
}

/** Says for which of these members a shortage of CPU time or memory cannot be ruled out. */
export function describeUnmeasuredHosts(
  evidence: ClusterEvidence,
  members: readonly MemberEvidence[],
): readonly string[] {
  const [own, host] = [findMemberOnHost(evidence), findOwnLoad(evidence)?.host];
  const remote = members.filter((member) => findLocalOf(evidence, member) === undefined).map(memberLabel);
  return [
    ...(own !== undefined && members.includes(own) && host?.known === false
      ? [`CPU and memory of ${memberLabel(own)} were not measured: ${safeText(host.why.message)}`]
      : []),
    ...(remote.length === 0
      ? []
      : [
          `a shortage of CPU or memory looks the same from here: to measure both, run triage on the host of ${formatList(remote)}`,
        ]),
  ];
}

/** @param otherwise the advice if no command removes the limit */
export function suggestLifting(origin: LimitOrigin | undefined, otherwise: string): Advice {
  if (origin?.property === undefined) {
    return { next: otherwise };
  }
  const { unit, name } = origin.property;
  return {
    next: 'lift the limit now, which needs no restart. Then raise or remove it where it is set, so that it does not return',
    // An empty value removes a limit until the next boot.
    commands: [hostCommand('systemctl', 'set-property', '--runtime', unit, `${name}=`)],
  };
}

const clientsMax = 2;

/** Names the clients with the most traffic in the direction of `bytesOf`, leaving out clients with little of it. */
export function describeClients(
  evidence: ClusterEvidence,
  member: MemberEvidence,
  heading: string,
  bytesOf: (client: ClientTraffic) => number,
): readonly string[] {
  const view = findViewOf(evidence, member);
  const clients = view && findOwnLoad(view)?.clients;
  if (view === undefined) {
    return [`only the host of ${memberLabel(member)} knows the clients: run triage there`];
  }
  if (clients?.known !== true) {
    return clients === undefined ? [] : [`the clients are not known: ${safeText(clients.why.message)}`];
  }
  const ranked = clients.value.toSorted((one, other) => bytesOf(other) - bytesOf(one)).slice(0, clientsMax);
  const mostBytes = Math.max(0, ...ranked.map(bytesOf));
  const named = ranked
    .filter((client) => bytesOf(client) > mostBytes / 10)
    .map(
      (client) =>
        `${client.name}${formatOwner(client.owner)} with ${byteSize(bytesOf(client))}/s on ${formatCount(client.connections, 'connection')}`,
    );
  return [named.length === 0 ? 'no open connection had traffic' : `${heading}: ${formatList(named)}`];
}
