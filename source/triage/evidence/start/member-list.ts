/** Compares `--initial-cluster` with the member list, as etcd does at a join. etcd does not log the difference. */

import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { parseInitialCluster, sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { findValue } from '../../../host/probe-result.js';
import { message, setting } from '../../../messages/message.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findHostEtcd, findLocal, isManagedCluster } from '../host/own-member.js';
import type { Correction, StartCause } from './cause.js';
import {
  type Addition,
  findAddition,
  findOtherInitialList,
  haveSameUrls,
  judgeMemberPast,
} from './member-past.js';
import { fatalMessages } from './messages/etcd.js';

export const isSetToJoin = ({ settings }: HostEtcd): boolean =>
  settings?.get('initial-cluster-state') === 'existing';

/** Returns the cause if this host's member was added, has never started, and cannot join with its `--initial-cluster`. */
export function findJoinMismatch(
  evidence: ClusterEvidence,
  causes: readonly StartCause[],
): Correction | undefined {
  const [etcd, addition] = [findHostEtcd(evidence), findAddition(evidence)];
  if (
    etcd === undefined ||
    addition === undefined ||
    judgeMemberPast(evidence) !== 'added' ||
    isManagedCluster(evidence)
  ) {
    return undefined;
  }
  // `rejoin` works with any settings, but needs a quorum.
  const canRejoin = evidence.quorumRead.known;
  if (!isSetToJoin(etcd)) {
    return canRejoin ? undefined : wrongState;
  }
  const logged = causes.find(({ id }) => id === 'member-list');
  const { size } = parseInitialCluster(etcd);
  // etcd resolves host names before it compares URLs, so without its log only the number of members is certain.
  if (size === 0 || (logged === undefined && size === addition.members.length)) {
    return undefined;
  }
  const { wanted, differences } = compareLists(addition, etcd);
  const edit = message`set ${setting('initial-cluster')} to ${wanted}`;
  const cause = {
    id: 'member-list',
    concerns: 'configuration',
    title: fatalMessages['member-list'].title,
    evidence: differences.length > 0 ? differences : 'its log says so, but the lists agree now',
  } as const;
  if (!canRejoin) {
    return { ...cause, next: edit };
  }
  return {
    ...cause,
    next: message`${differences.length === 0 ? '' : message`${edit} and `}start the member. Or join it with the rejoin command, which needs no edit`,
    commands: [onExamined('rejoin')],
    isLastStep: true,
  };
}

/** etcd derives the cluster id from `--initial-cluster`, so new members with different lists reject each other. */
export function findBootstrapMismatch(evidence: ClusterEvidence): Correction | undefined {
  const peer = findOtherInitialList(evidence);
  if (
    peer !== undefined &&
    haveSameUrls(peer.members, findValue(findLocal(evidence)?.stored)?.members ?? [])
  ) {
    return {
      id: 'initial-cluster',
      concerns: 'configuration',
      title: 'its first start had another token than the first start of a peer',
      evidence: [
        `${safeText(peer.peerUrls.join())} has the same members with other ids`,
        'neither has had a leader, and this host has no keys',
      ],
      next: [
        message`if the cluster should have data, find it first. If it is new, use the same ${setting('initial-cluster-token')} on every host`,
        'etcd keeps the token of its first start. So on each host that had another token at that start and has no keys, stop etcd, move the directory "member" out of its data directory, and start etcd',
      ],
      isLastStep: true,
    };
  }
  const format = (members: Addition['members'] = []): string =>
    safeText(
      members
        .flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`))
        .toSorted()
        .join(),
    );
  return (
    peer && {
      id: 'initial-cluster',
      concerns: 'configuration',
      title: 'its first start had other members than the first start of a peer',
      evidence: [
        `this host has ${format(findValue(findLocal(evidence)?.stored)?.members)}`,
        `${safeText(peer.peerUrls.join())} has ${format(peer.members)}`,
        'this host has no keys',
      ],
      next: [
        message`if the cluster should have data, find it first. If it is new, use the same ${setting('initial-cluster')} on every host`,
        'etcd keeps the members of its first start. So on each host that had a wrong list and has no keys, stop etcd, move the directory "member" out of its data directory, and start etcd',
      ],
      isLastStep: true,
    }
  );
}

const wrongState: Correction = {
  id: 'member-list',
  concerns: 'configuration',
  title: 'it was added, but is set to create a new cluster',
  evidence: 'the other members list it as unstarted',
  next: message`set ${setting('initial-cluster-state', 'existing')}`,
  isNoFailure: true,
};

/** Returns the value that etcd accepts, and how the present value differs. */
function compareLists({ members }: Addition, etcd: HostEtcd) {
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
