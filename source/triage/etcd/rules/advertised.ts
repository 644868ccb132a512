import { safeText } from '../../../base/text/safe-text.js';
import { buildSubject, type Verdict } from '../../finding.js';
import type { ClusterEvidence } from '../evidence.js';
import { commandsOf, findHostEtcd } from '../host.js';
import { advertisesLoopback, formatList, memberLabel } from '../responding-members.js';

/** Reports members that advertise a loopback URL: it leads every client to the client's own host. */
export function judgeAdvertised(evidence: ClusterEvidence): readonly Verdict<'loopback-client-url'>[] {
  const { members } = evidence;
  const wrong = members.filter((member) => advertisesLoopback(member, members));
  // k0s keeps etcd's client port to each controller by design.
  if (wrong.length === 0 || findHostEtcd(evidence)?.installation.kind === 'k0s') {
    return [];
  }
  const names = wrong.map(memberLabel);
  const urls = [...new Set(wrong.flatMap(({ clientUrls }) => clientUrls))].map((url) => safeText(url));
  const isOne = wrong.length === 1;
  return [
    {
      severity: 'warning',
      code: 'loopback-client-url',
      ...buildSubject(names),
      title: `${formatList(names)} ${isOne ? 'advertises' : 'advertise'} ${formatList(urls)}, which points each client to its own host`,
      why: 'clients that use the member list, such as etcdscope, cannot reach members on other hosts',
      evidence: 'client URLs in the member list',
      next: `set --advertise-client-urls to the address of the member’s own host and restart it, one member at a time: ${commandsOf(evidence).restart}. Until then, name every member with --endpoints`,
    },
  ];
}
