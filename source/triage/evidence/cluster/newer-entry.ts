/** etcd 3.4 panics on the WAL entries that newer members write, and again at each start. etcd 3.5 knows all of them. */

import { parseLooseVersion } from '../../../../node-core/shared/etcd-version.js';
import { formatList } from '../../../base/text/format-list.js';
import { findDownMember } from '../host/down-member.js';
import { isResponding } from '../peers/responses.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { findClusterVersion, findVersion } from './member-settings.js';
import { isDown } from './member-state.js';
import { findVoters, memberLabel } from './responding-members.js';

export interface NewerEntryCrash {
  /** True if the log of this host's member shows the panic. Otherwise only the versions suggest it. */
  readonly isSeen: boolean;
  /** The voters on other hosts that are down. */
  readonly others: readonly MemberEvidence[];
  /** Such as `the cluster version is 3.4, and m2 runs 3.6.4`. Empty if no newer member responds. */
  readonly versions: string;
}

const readMinor = (version = ''): number | undefined => parseLooseVersion(version)?.minor;

/** Undefined while a quorum serves reads. */
export function findNewerEntryCrash(evidence: ClusterEvidence): NewerEntryCrash | undefined {
  if (evidence.quorumRead.known) {
    return undefined;
  }
  const own = findDownMember(evidence);
  const isSeen = own?.causes.some(({ id }) => id === 'newer-entry') === true;
  const others = findVoters(evidence).filter(
    (member) => member !== own?.member && isDown(member) && !isResponding(evidence, member),
  );
  const versions = describeNewerMembers(evidence);
  return isSeen || (versions !== '' && others.length > 0) ? { isSeen, others, versions } : undefined;
}

/** Empty unless a member runs a version that writes such entries, in a cluster of 3.4. */
export function describeNewerMembers(evidence: ClusterEvidence): string {
  const newer = evidence.members.flatMap((member) => {
    const version = findVersion(evidence, member);
    return (readMinor(version) ?? 0) > 4 ? `${memberLabel(member)} runs ${version}` : [];
  });
  return newer.length > 0 && findClusterVersion(evidence) === '3.4'
    ? `the cluster version is 3.4, and ${formatList(newer)}`
    : '';
}
