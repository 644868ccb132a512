/** Collects what a rescue and a rejoin must know about this host's member and the others. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Fetching } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { responseTimeoutMs } from '../../etcd/client/capture-result.js';
import { readPeerTls } from '../../etcd/client/peer-port.js';
import { findChosenKey } from '../../etcd/connect/discovery/chosen-member.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import { findLocalCluster } from '../../etcd/connect/discovery/running/local-clusters.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { listConfigured } from '../../etcd/connect/members/merge-members.js';
import { readHostData, readKnownMembers } from '../../etcd/connect/members/read-members.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import { readClusterBeforeRescue } from '../../etcd/files/kept-data.js';
import { compareClusters } from '../../etcd/identity/compare-clusters.js';
import type { MemberIdentity } from '../../etcd/identity/compare-members.js';
import { readRescues } from '../../etcd/identity/rescue-record.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { type HostFiles, openHost } from '../../host/host-files.js';
import { findValue } from '../../host/probe-result.js';
import { message } from '../../messages/message.js';
import { probeCluster, type ReadHost } from '../../triage/probe.js';
import { isActive } from '../plans/data-users.js';
import type { PlanHost } from '../plans/effects/host/context.js';
import { distributionAdvice } from '../recovery/steps.js';
import { nameClaimant } from './cluster-claim.js';
import { isDatabaseLocked, isDataInUse } from './data-in-use.js';
import { RescueError } from './errors.js';
import { findContainer } from './find-container.js';
import { findLocalMember, isManagedData, type LocalMember, type MemberOptions } from './local-member.js';
import {
  addBlockingRules,
  type CandidateMember,
  isRunning,
  isSameMember,
  isStillThere,
  joinMembers,
  type ProbedMember,
  probeMember,
} from './probe-members.js';
import { requireMountedVolumes } from './volume-checks.js';

export interface RescuePorts extends Task, Fetching {
  readonly client: EtcdClient;
  readonly readHost: ReadHost | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Wall time in milliseconds. */
  nowMs(): number;
  /** The time that names the kept data, if a repair has shown that name already. */
  readonly plannedAtMs?: number | undefined;
  /** Set if a repair starts etcd after the step. It is aborted when that repair ends. */
  readonly repairEnd?: AbortSignal | undefined;
}

export interface Situation {
  readonly member: LocalMember;
  readonly own: ProbedMember;
  /** True while an etcd uses the member's data or its ports. */
  readonly isInUse: boolean;
  readonly others: readonly ProbedMember[];
}

export const describeHost = (
  { etcd }: LocalMember,
  ports: Pick<RescuePorts, 'environment' | 'repairEnd'>,
): PlanHost => ({
  files: openHost(ports.environment),
  environment: ports.environment,
  etcd,
  hasChoice: true,
  leavesStopped: ports.repairEnd === undefined,
});

/** @throws RescueError */
export async function locateMember(
  ports: Pick<RescuePorts, 'environment'> & Partial<Pick<RescuePorts, 'readHost'>>,
  options: MemberOptions,
): Promise<LocalMember> {
  const host = openHost(ports.environment);
  const etcd = (await findMember(host)) ?? (await findContainer(host, ports.readHost, options));
  return findLocalMember(host, etcd, options);
}

/** A kubelet reads its manifests every 20 s, and gives a pod 30 s to end. */
const kubeletStopMs = 90_000;
const pollMs = 250;

/**
 * Finds the member whose data is to be replaced. If its manifest was moved away, this waits until the kubelet has
 * ended it.
 * @throws RescueError
 */
export async function locateStoppedMember(ports: RescuePorts, options: MemberOptions): Promise<LocalMember> {
  const host = openHost(ports.environment);
  const etcd = await findMember(host);
  if (etcd !== undefined && (await isManagedData(host, etcd, options.dataDirectory))) {
    throw new RescueError(
      message`${etcd.installation.kind} manages the data of etcd on this host, so nothing was done: ${distributionAdvice}`,
    );
  }
  const member = await findLocalMember(
    host,
    etcd ?? (await findContainer(host, ports.readHost, options)),
    options,
  );
  await requireMountedVolumes(member.directories);
  if (member.etcd?.parkedManifest === undefined) {
    return member;
  }
  const untilMs = performance.now() + kubeletStopMs;
  while (performance.now() < untilMs && (await isDatabaseLocked(member.directories))) {
    ports.onProgress('waiting until the kubelet has stopped etcd');
    await pause(pollMs, undefined, { signal: ports.signal });
  }
  // The WAL may have grown until etcd ended.
  return locateMember(ports, options);
}

const toHint = ({ id, name, peerUrls }: MemberIdentity): CandidateMember => ({
  id,
  name,
  peerUrls,
  clientUrls: [],
  isLearner: false,
  isHint: true,
});

/** Lists the members that this host's data, configuration and earlier runs name. The connection has no part in it. */
export async function listHostMembers(
  { etcd, stored }: LocalMember,
  ports: Pick<RescuePorts, 'environment'>,
): Promise<readonly CandidateMember[]> {
  const { environment } = ports;
  const rescue = (await readRescues(environment)).find(({ clusterId }) => clusterId === stored?.clusterId);
  const recorded = rescue?.previous.members.map(toHint) ?? [];
  if (etcd === undefined) {
    return joinMembers(stored?.members ?? [], recorded);
  }
  const host = openHost(ports.environment);
  const { members } = await readKnownMembers({ host, etcd, environment, canGuess: false });
  const former = [...listConfigured(etcd), ...((await readClusterBeforeRescue(host, etcd))?.members ?? [])];
  return joinMembers(stored?.members ?? [], members, recorded, former.map(toHint));
}

/**
 * Adds the members of the connection's cluster to the members that this host knows. A context or a variable
 * may lead to any cluster, so its members count only if it is this host's, or if this host knows no cluster.
 * @param keepsStrangers true to list the members of another cluster as hints
 */
export async function listKnownMembers(
  member: LocalMember,
  ports: RescuePorts,
  keepsStrangers = false,
): Promise<readonly CandidateMember[]> {
  ports.onProgress('probing the members');
  const { members, clusterId } = await probeCluster(ports);
  ports.signal.throwIfAborted();
  const ofHost = await listHostMembers(member, ports);
  const stored = member.stored?.members ?? [];
  const own = { clusterId: member.stored?.clusterId, members: stored };
  const isRelated =
    (stored.length === 0 && ofHost.length <= 1) ||
    members.some((each) => ofHost.some((known) => isSameMember(each, known))) ||
    compareClusters(own, { clusterId, members }, []).relation === 'same';
  return isRelated
    ? joinMembers(stored, members, ofHost)
    : joinMembers(ofHost, keepsStrangers ? members.map((each) => ({ ...each, isHint: true })) : []);
}

/** Adds the members of a snapshot. Without data, nothing else may name them. */
export function addSnapshotMembers(
  known: readonly CandidateMember[],
  listed: readonly MemberIdentity[],
  { peerUrls }: LocalMember,
): readonly CandidateMember[] {
  const isHint = !listed.some((each) => sharesUrl(each.peerUrls, peerUrls));
  const certain = known.filter((each) => each.isHint !== true);
  return joinMembers(
    certain,
    listed.map((each) => ({ ...toHint(each), isHint })),
    known,
  );
}

/** Probes this host's member and all others at the same time. */
export async function probeSituation(
  member: LocalMember,
  known: readonly CandidateMember[],
  ports: RescuePorts,
): Promise<Situation> {
  const { name, peerUrls, etcd, stored } = member;
  const configured: KnownMember = {
    id: stored?.memberId,
    name,
    peerUrls,
    clientUrls: etcd?.clientUrls ?? [],
    isLearner: false,
  };
  const earlierUrls = stored?.members.find(({ id }) => id === stored.memberId)?.peerUrls ?? [];
  const isOwn = (each: KnownMember): boolean =>
    isSameMember(each, configured) || sharesUrl(each.peerUrls, earlierUrls);
  const listed = known.filter(isOwn);
  const self = {
    ...configured,
    clientUrls: etcd?.clientUrls ?? listed.flatMap(({ clientUrls }) => clientUrls),
    isLearner: listed[0]?.isLearner === true,
  };
  const host = openHost(ports.environment);
  const probePorts = { ...ports, peerTls: await readPeerTls(host, etcd) };
  const neighbours = await listNeighbours(host);
  const probeOther = async (each: CandidateMember): Promise<readonly ProbedMember[]> => {
    if (each.isHint === true && !(await isStillThere(each, probePorts))) {
      return [];
    }
    const probed = await addLocalFacts(await probeMember(each, false, probePorts), neighbours, host);
    if (probed.claimant !== nameClaimant(member)) {
      return [probed];
    }
    // Its URL leads to this host, so it counts as it did while the peer port was closed.
    return each.isHint === true ? [] : [{ ...probed, claimant: undefined }];
  };
  const [own, others] = await Promise.all([
    probeMember(self, true, probePorts),
    Promise.all(known.filter((each) => !isOwn(each)).map(probeOther)),
  ]);
  return {
    member,
    own,
    others: await addBlockingRules(
      omitOldAddresses(others.flat(), stored?.clusterId),
      host,
      responseTimeoutMs(ports.client),
    ),
    isInUse: isRunning(own) || (await isDataInUse(member, host)),
  };
}

/** Lists the local members of this cluster, if the command has chosen one of them. */
async function listNeighbours(host: HostFiles): Promise<readonly HostEtcd[]> {
  const key = findChosenKey();
  return key === undefined ? [] : (await findLocalCluster(host, key)).slice(1);
}

/** The files of a local member say what it does not report. */
async function addLocalFacts(
  probed: ProbedMember,
  neighbours: readonly HostEtcd[],
  host: HostFiles,
): Promise<ProbedMember> {
  const local = neighbours.find(({ peerUrls }) => sharesUrl(peerUrls, probed.member.peerUrls));
  if (local === undefined) {
    return probed;
  }
  const revision = probed.revision ?? findValue(await readHostData(host, local))?.revision;
  // A container in a restart loop can form a quorum in any round.
  return { ...probed, local, revision, port: isActive(local) ? 'open' : probed.port };
}

/** After a move, the data lists a member at its old address, and the configuration at its new address. */
function omitOldAddresses(
  members: readonly ProbedMember[],
  clusterId: bigint | undefined,
): readonly ProbedMember[] {
  const moved = members.filter(
    (each) => each.member.isHint === true && clusterId !== undefined && each.clusterId === clusterId,
  );
  return members.flatMap((each) => {
    const isNamesake = (other: ProbedMember): boolean =>
      other.member.name !== '' && other.member.name === each.member.name;
    if (!moved.includes(each)) {
      return isRunning(each) || !moved.some(isNamesake) ? [each] : [];
    }
    const listed = members.find((other) => !isRunning(other) && isNamesake(other))?.member;
    const { peerUrls, clientUrls } = each.member;
    return [listed === undefined ? each : { ...each, member: { ...listed, peerUrls, clientUrls } }];
  });
}
