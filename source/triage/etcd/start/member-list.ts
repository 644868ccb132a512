/** Compares `--initial-cluster` with the member list, as etcd does at a join. etcd does not log the difference. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { message, setting } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../evidence.js';
import { findHostEtcd, findMemberOnHost, isManagedCluster, parseInitialCluster, sharesUrl } from '../host.js';
import { isUnstarted } from '../responding-members.js';
import type { Correction, StartCause } from './cause.js';
import { fatalMessages } from './messages/etcd.js';

/** Returns the cause if this host's member was added, has never started, and cannot join with its `--initial-cluster`. */
export function findJoinMismatch(
  evidence: ClusterEvidence,
  causes: readonly StartCause[],
): Correction | undefined {
  const [etcd, own] = [findHostEtcd(evidence), findMemberOnHost(evidence)];
  const canJoin = evidence.membership.known && evidence.quorumRead.known && !isManagedCluster(evidence);
  if (
    !canJoin ||
    own === undefined ||
    !isUnstarted(own) ||
    etcd?.settings?.get('initial-cluster-state') !== 'existing'
  ) {
    return undefined;
  }
  const logged = causes.find(({ id }) => id === 'member-list');
  const { size } = parseInitialCluster(etcd);
  // etcd resolves host names before it compares URLs, so without its log only the number of members is certain.
  if (size === 0 || (logged === undefined && size === evidence.members.length)) {
    return undefined;
  }
  const { wanted, differences } = compareLists(evidence, etcd);
  return {
    id: 'member-list',
    concerns: 'configuration',
    title: fatalMessages['member-list'].title,
    evidence: differences.length > 0 ? differences : 'its log says so, but the lists agree now',
    next: message`${differences.length === 0 ? '' : message`set ${setting('initial-cluster')} to ${wanted} and `}start the member. Or join it with the rejoin command, which needs no edit`,
    commands: [onExamined('rejoin')],
    isLastStep: true,
  };
}

/** Returns the value that etcd accepts, and how the present value differs. Safe text. */
function compareLists({ members }: ClusterEvidence, etcd: HostEtcd) {
  const entries = [...parseInitialCluster(etcd)];
  const configured = entries.flatMap(([name, urls]) => urls.map((url) => ({ name, url })));
  const listed = members.flatMap(({ name, peerUrls }) => {
    // A member has no name in the list until it has started.
    const ownName = sharesUrl(peerUrls, etcd.peerUrls) ? etcd.name : undefined;
    const given = entries.find(([, urls]) => sharesUrl(urls, peerUrls))?.[0];
    return peerUrls.map((url) => ({ name: name || ownName || given || 'NAME', url }));
  });
  const format = (list: typeof listed) => list.map(({ name, url }) => safeText(`${name}=${url}`));
  const subtract = (list: typeof listed, other: typeof listed) =>
    formatList(format(list.filter(({ url }) => !other.some((each) => each.url === url))));
  const [extra, missing] = [subtract(configured, listed), subtract(listed, configured)];
  const parts = [
    extra && `only --initial-cluster has ${extra}`,
    missing && `only the member list has ${missing}`,
  ];
  return { wanted: format(listed).join(), differences: parts.filter(Boolean) };
}
