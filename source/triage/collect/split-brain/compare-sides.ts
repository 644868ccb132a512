/** Groups members by the cluster that they run in, and compares each other cluster with this cluster. */

import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { compareNaturally } from '../../../base/text/natural-order.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { readLiveIdentities } from '../../../etcd/client/live-identity.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { chooseSide, hasNoKeys } from '../../../etcd/identity/choose-side.js';
import { type Comparison, compareClusters, type Rescue } from '../../../etcd/identity/compare-clusters.js';
import { bootstrap } from '../../../etcd/identity/history-sample.js';
import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import { Budget, defaultRates } from '../../../keyspace/tree/budget.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import { quorumSize } from '../../evidence/cluster/responding-members.js';
import type { ClusterSide, Rival, SplitEvidence } from '../../evidence/split-brain/evidence.js';
import { findFork } from '../cluster/find-fork.js';
import type { EarlierCluster } from './former-members.js';
import type { MemberResponse, ProbePorts } from './probe-member.js';

interface Ports extends Pick<ProbePorts, 'signal' | 'nowMs'> {
  readonly rescues: readonly Rescue[];
  readonly earlier: EarlierCluster | undefined;
}

interface Group {
  readonly side: ClusterSide;
  /** The member that is read: a member with a leader, if there is any. */
  readonly best: MemberResponse;
}

export async function compareSides(
  own: MemberResponse,
  all: readonly MemberResponse[],
  ports: Ports,
): Promise<SplitEvidence> {
  const ours = buildGroup(own, all);
  const rivals: Rival[] = [];
  for (const group of groupResponses([own, ...all], all).slice(1)) {
    const rival = await compareRival(ours, group, ports);
    rivals.push(...(rival === undefined ? [] : [rival]));
  }
  return rivals.length === 0 ? { rivals } : { own: ours.side, rivals };
}

/** Returns one group for each cluster that a member of `firsts` runs in. */
export const groupResponses = (
  firsts: readonly MemberResponse[],
  all: readonly MemberResponse[],
): readonly Group[] =>
  firsts
    .filter((each, at) => firsts.findIndex((first) => isSameSide(first, each)) === at)
    .map((first) => buildGroup(first, all));

const statusOf = ({ served }: MemberResponse) => (served.known ? served.value.status : undefined);

/**
 * True if both members run in one cluster. The id does not prove that, because `--force-new-cluster` keeps it and
 * removes the other members.
 */
function isSameSide(one: MemberResponse, other: MemberResponse): boolean {
  const lists = ({ members }: MemberResponse, { itself }: MemberResponse): boolean =>
    members.some(({ id }) => id === itself.id);
  if (one.clusterId !== other.clusterId) {
    return false;
  }
  // Restores without flags give the same ids to the members on all hosts.
  if (one.itself.id === other.itself.id) {
    return one === other || sharesUrl(one.itself.clientUrls, other.itself.clientUrls);
  }
  const leader = statusOf(one)?.leader;
  return (
    (lists(one, other) && lists(other, one)) || (leader !== undefined && leader === statusOf(other)?.leader)
  );
}

function buildGroup(first: MemberResponse, all: readonly MemberResponse[]): Group {
  const nameOf = ({ name, peerUrls }: KnownMember): string => name || peerUrls.join();
  // A member may have responded at two addresses.
  const responses = all
    .filter((each) => isSameSide(first, each))
    .filter((each, at, side) => side.findIndex(({ itself }) => itself.id === each.itself.id) === at)
    .sort((a, b) => compareNaturally(a.itself.name, b.itself.name));
  const voters = responses.filter(({ itself }) => !itself.isLearner);
  const led = voters.find((each) => statusOf(each)?.leader !== undefined);
  const best =
    led ??
    voters.find(({ served }) => served.known) ??
    voters.find(({ endpoint }) => endpoint !== undefined) ??
    first;
  const isSilent = ({ id, peerUrls }: KnownMember): boolean =>
    !all.some(({ asked, itself }) => itself.id === id || sharesUrl(asked.peerUrls, peerUrls));
  const side = {
    clusterId: best.clusterId,
    running: responses.map(({ asked, itself }) => {
      const isMisaddressed =
        itself.peerUrls.every(isLoopbackUrl) && !sharesUrl(itself.peerUrls, asked.peerUrls);
      const [peerUrl = ''] = (isMisaddressed ? asked : itself).peerUrls;
      return { name: nameOf(itself), peerUrl, misaddressedId: isMisaddressed ? itself.id : undefined };
    }),
    absent: best.members
      .filter(({ id }) => !responses.some(({ itself }) => itself.id === id))
      .map((each) => ({
        id: each.id ?? 0n,
        name: nameOf(each),
        peerUrls: each.peerUrls,
        isSilent: isSilent(each),
      })),
    // Enough members that run are about to elect a leader.
    hasQuorum:
      led !== undefined ||
      voters.length >= quorumSize(best.members.filter(({ isLearner }) => !isLearner).length),
    endpoint: best.endpoint,
    revision: statusOf(best)?.revision,
  };
  return { side, best };
}

/** True if the member list of one cluster has a member that runs in the other. */
const claimsMember = ({ best }: Group, { side }: Group): boolean =>
  side.running.some(({ peerUrl }) => best.members.some(({ peerUrls }) => sharesUrl(peerUrls, [peerUrl])));

const isRescued = ({ side }: Group): boolean => findRescuedRevision(side.clusterId) !== undefined;

/** The id alone is no proof, because a first member that starts empty derives the same id again. */
const continuesCluster = ({ side, best }: Group, earlier: EarlierCluster | undefined): boolean =>
  side.clusterId === earlier?.clusterId &&
  (side.revision === undefined || side.revision >= (earlier.revision ?? 0)) &&
  (earlier.members ?? []).some(({ peerUrls }) => sharesUrl(peerUrls, best.itself.peerUrls));

/**
 * Compares another cluster with this cluster. Undefined for an unrelated cluster that merely runs at the address of a
 * former member.
 */
async function compareRival(own: Group, rival: Group, ports: Ports): Promise<Rival | undefined> {
  const { asked, itself } = rival.best;
  const hasSameId = own.side.clusterId === rival.side.clusterId;
  const isLinked = claimsMember(own, rival) || claimsMember(rival, own);
  // A removed member keeps running for a moment with its old list.
  if ((hasSameId && !rival.side.hasQuorum) || (!isLinked && asked.name !== itself.name)) {
    return undefined;
  }
  const compared = await readBoth(own, rival, (...clients) => compareHistories(clients, ports));
  const { relation, rescuedRevision } = compared.known ? compared.value : {};
  const isEmpty = hasNoKeys(rival.side);
  // After a removal, neither cluster lists a member of the other.
  const wasLeft = !isLinked && !isEmpty && continuesCluster(rival, ports.earlier);
  const isKnown = isLinked || isEmpty || wasLeft;
  if (!isKnown && relation === 'unrelated') {
    return undefined;
  }
  const read = await readBoth(own, rival, (one, other) =>
    findFork([createReads(one, ports), createReads(other, ports)], rescuedRevision, ports.signal),
  );
  const common = read.known ? read.value.revision : undefined;
  const isRelated = isKnown || hasSameId || common !== undefined || isRescued(rival);
  // Two bootstraps can begin with the same writes, so the samples of a host that started again may look related.
  const wentBack = wasLeft && (own.side.revision ?? 0) < (ports.earlier?.revision ?? 0);
  // The samples can miss a common past that the list of all keys shows.
  const isDisjoint =
    (relation === 'unrelated' || wentBack) && read.known && (common ?? 0) <= bootstrap.revisionsMax;
  const fork = read.known ? read.value : { reason: read.why.message };
  return isRelated
    ? { ...rival.side, wiped: findWiped(own, rival, { isDisjoint, wasLeft }), fork }
    : undefined;
}

function findWiped(
  own: Group,
  rival: Group,
  { isDisjoint, wasLeft }: { readonly isDisjoint: boolean; readonly wasLeft: boolean },
): Rival['wiped'] {
  const isWiped = (one: Group, other: Group): boolean =>
    !claimsMember(one, other) &&
    !isRescued(one) &&
    (hasNoKeys(one.side) || (isDisjoint && chooseSide(one.side, other.side, 'disjoint').keep === 'other'));
  return !wasLeft && isWiped(rival, own) ? 'rival' : isWiped(own, rival) ? 'own' : undefined;
}

async function readBoth<T>(
  { best: { served: own } }: Group,
  { best: { served: rival } }: Group,
  read: (own: EtcdClient, rival: EtcdClient) => Promise<T>,
): Promise<ProbeResult<T>> {
  if (!own.known) {
    return own;
  }
  return rival.known ? captureResult(read(own.value.client, rival.value.client)) : rival;
}

async function compareHistories(
  clients: readonly [EtcdClient, EtcdClient],
  { signal, rescues }: Ports,
): Promise<Comparison> {
  const [one, other] = await readLiveIdentities(...clients, { signal });
  const isLater = chooseSide({ clusterId: one.clusterId }, { clusterId: other.clusterId }).keep === 'own';
  return isLater ? compareClusters(other, one, rescues) : compareClusters(one, other, rescues);
}

const createReads = ({ kv }: EtcdClient, { nowMs }: Ports): ListingPorts => ({
  range: (request, options) => kv.range(request, options),
  batch: new RangeBatch(kv),
  budget: new Budget(defaultRates, { nowMs, sleep: (ms, signal) => sleep(ms, undefined, { signal }) }),
  pause: () => setImmediate(),
  nowMs,
});
