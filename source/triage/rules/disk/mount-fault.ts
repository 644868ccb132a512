/** Decides whether a volume that is not mounted explains the state of this host's member. */

import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findReplacement } from '../../evidence/data-directories/earlier-data.js';
import { createMountCause, isOfContainer } from '../../evidence/disk/mounts.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import type { StartCause } from '../../evidence/start/cause.js';
import type { Finding } from '../../result/finding.js';

/**
 * Undefined if nothing suggests that the member has the wrong data, because the entry in fstab may then be obsolete.
 */
export function findMountFault(evidence: ClusterEvidence): StartCause | undefined {
  const absent = findValue(findLocal(evidence)?.absentMounts) ?? [];
  if (findServingOnHost(evidence) === undefined) {
    return findDownMember(evidence)?.causes.find(({ id }) => id === 'unmounted-directory');
  }
  const sign = absent.every(isOfContainer) ? undefined : describeOtherData(evidence);
  return sign === undefined ? undefined : createMountCause(absent, sign);
}

function describeOtherData(evidence: ClusterEvidence): string | undefined {
  const { seenBefore, split, isUndecided } = evidence;
  const replacement = seenBefore && findReplacement(evidence, seenBefore);
  if (replacement === 're-initialized' || replacement === 'older') {
    return 'etcd runs without the data that this cluster had before';
  }
  const isApart = split?.rivals.some(({ wiped }) => wiped !== 'rival') ?? isUndecided;
  return isApart ? 'etcd runs as another cluster than the other members' : undefined;
}

/** Puts the mount first. Findings that follow from it lose their advice, which would replace data. */
export function putMountFirst(findings: readonly Finding[]): readonly Finding[] {
  const mount = findings.find(({ code }) => code === 'unmounted-directory');
  if (mount === undefined) {
    return findings;
  }
  const next = 'first follow the steps for the disk that is not mounted';
  const follows = ({ link, code }: Finding): boolean =>
    link === 'membership' || code === 'member-without-data' || code === 'data-ahead-of-cluster';
  const others = findings.filter((each) => each !== mount);
  return [mount, ...others.map((each) => (follows(each) ? { ...each, next, commands: [] } : each))];
}
