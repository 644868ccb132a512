/** The way back for this host's member, if its cluster has continued without it. */

import { hexId } from '../../base/text/quantities.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { describeNewHost } from '../../etcd/distributions/new-member.js';
import { type ProcedureStep, peerHostOf } from '../../etcd/distributions/procedures/script.js';
import { onOtherHost, onThisHost } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers, namesOf } from '../../triage/evidence/cluster/responding-members.js';
import { findDownMember } from '../../triage/evidence/host/down-member.js';
import {
  findHostEtcd,
  findMemberOnHost,
  isManagedCluster,
  listOwnPeerUrls,
} from '../../triage/evidence/host/own-member.js';
import {
  describeSide,
  findSurvivingSide,
  listNames,
  nameSide,
} from '../../triage/evidence/split-brain/sides.js';
import { describeLocalJoin, findViewCalled } from './local-steps.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';

/** The guide for a member that has started empty, while the other members still have the data. */
export function describeLeftCluster(
  evidence: ClusterEvidence,
): Pick<RecoveryGuide, 'title' | 'first' | 'ways'> | undefined {
  const [own, surviving] = [evidence.split?.own, findSurvivingSide(evidence)];
  if (own === undefined || surviving === undefined) {
    return undefined;
  }
  const there = `On the host of ${listNames(surviving)[0]}`;
  const regainQuorum = {
    text: `${there}: bring back the quorum of that cluster first`,
    lines: [onOtherHost('recover')],
  };
  const ownUrls = own.running.map(({ peerUrl }) => peerUrl);
  // `rejoin` removes the old entry itself.
  const removals = surviving.absent
    .filter(({ peerUrls }) => isManagedCluster(evidence) && sharesUrl(peerUrls, ownUrls))
    .map(({ id }) => ({
      text: `${there}: remove the member that has lost its data`,
      lines: [onOtherHost('member', 'remove', hexId(id))],
    }));
  const peerUrl = surviving.running[0]?.peerUrl;
  const views = listNames(own).flatMap((label) => findViewCalled(evidence, label) ?? []);
  const joins =
    views.length === 0
      ? [describeJoin(evidence, peerUrl)]
      : views.map((view) => describeLocalJoin(view, peerUrl ?? 'PEER_URL'));
  return {
    title: `${nameSide(own)} started without the data of the cluster, which still runs on ${nameSide(surviving)}`,
    first: [
      `Restore nothing: the data is on ${describeSide(surviving)}.`,
      `The join gives up the writes of ${describeSide(own)}.`,
      ...(own.running.length > 1 ? [`Each of ${nameSide(own)} has to join in this way.`] : []),
    ],
    ways: [
      {
        title: `Join the cluster of ${nameSide(surviving)}`,
        steps: [...(surviving.hasQuorum ? [] : [regainQuorum]), ...removals, ...joins],
      },
    ],
  };
}

/** Undefined unless this host's member is down, and a working cluster whose distribution manages etcd does not list it. */
export function describeManagedRejoin(evidence: ClusterEvidence): RecoveryProcedure | undefined {
  const down = findDownMember(evidence);
  const others = findRespondingMembers(evidence).map(({ member }) => member);
  return down?.data === 'unlisted' && down.member === undefined && isManagedCluster(evidence)
    ? {
        title: `Join the cluster of ${namesOf(others)}`,
        steps: [describeJoin(evidence, others[0]?.peerUrls[0])],
      }
    : undefined;
}

/** @param peerUrl the URL of a member of the cluster to join */
export function describeJoin(evidence: ClusterEvidence, peerUrl = 'PEER_URL'): ProcedureStep {
  const etcd = findHostEtcd(evidence);
  if (etcd === undefined || !isManagedCluster(evidence)) {
    return {
      text: `${etcd === undefined ? `On the host of ${namesOf(evidence.members)}` : 'Here'}: join that cluster. This compares the data of both sides, and says how to stop etcd first`,
      lines: [(etcd === undefined ? onOtherHost : onThisHost)('rejoin', peerUrl)],
    };
  }
  const { name = 'NAME', peerUrls } = findMemberOnHost(evidence) ?? {
    ...etcd,
    peerUrls: listOwnPeerUrls(etcd),
  };
  const member = { name, peerUrls, clientUrls: etcd.clientUrls };
  const otherHost = peerHostOf({ ...member, peerUrls: [peerUrl] });
  return {
    text: 'On the hosts that the comments name: have this host join that cluster',
    lines: describeNewHost(etcd, { member, otherHost, cluster: [], version: undefined }),
  };
}
