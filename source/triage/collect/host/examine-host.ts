/** Examines the clock, the disks and the data of this host. The code that reads data is loaded when it is needed. */

import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { parseVersion } from '../../../../node-core/shared/etcd-version.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { readClusterBeforeRescue } from '../../../etcd/files/kept-data.js';
import { findAbsentMounts } from '../../../host/absent-mounts.js';
import { readClock } from '../../../host/clock/read-clock.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findSecondWal } from '../../../host/member-data/second-wal.js';
import { observe, observeOrDefault } from '../../../host/observe.js';
import { buildProbeFailure, findValue } from '../../../host/probe-result.js';
import { readLoadedState } from '../../../host/systemd/loaded-state.js';
import type { ClusterEvidence, HostEvidence, LocalInstallation } from '../../evidence/cluster/evidence.js';
import { isRunning, isUnstarted } from '../../evidence/cluster/member-state.js';
import { listUnreachedEndpoints } from '../../evidence/host/missed-listener.js';
import {
  changeLocal,
  findLocal,
  findMemberOnHost,
  hasSeveralLocal,
  listLocalViews,
} from '../../evidence/host/own-member.js';
import { explainFullDisks, readDisks } from '../disk/data-disk.js';
import { findHungDisk } from '../disk/hung-disk.js';
import { addResults, type ProbeFields, probeEachInstallation } from './each-installation.js';
import { type ExaminedHost, needsDataExamination } from './host-report.js';
import { findMemberAtClientUrl } from './related-host.js';

export interface ExaminationPorts {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly nowMs: () => number;
  acceptsConnections(endpoint: string): Promise<boolean>;
  isSwapInterrupted(host: HostFiles, etcd: HostEtcd): Promise<boolean>;
}

/** Longer than timedatectl may take. */
const clockTimeoutMs = 5_000;

export async function examineHost(
  host: HostFiles,
  evidence: ClusterEvidence & ExaminedHost,
  ports: ExaminationPorts,
): Promise<ExaminedHost> {
  const hung = await probeEachInstallation(evidence, undefined, (view) => examineHungDisk(host, view, ports));
  const checked = addResults(evidence, [hung]);
  const { installations = [] } = checked;
  const hungDisk = installations.some((each) => each.hungDisk !== undefined);
  const gap = { probe: 'checking the clock', hides: 'host' } as const;
  // The check of the clock reads the times of the members' files.
  const members = installations.flatMap(({ etcd }) => etcd ?? []);
  const clock = hungDisk ? undefined : observe(gap, readClock(host, members, ports.nowMs()), clockTimeoutMs);
  const examined = await Promise.all([
    probeEachInstallation(checked, undefined, (view) => examineInstallation(host, view, ports)),
    compareMembers(host, checked),
  ]);
  const missedListener = hungDisk ? undefined : await examineListeners(host, evidence, ports.nowMs());
  return {
    host: { ...evidence.host, ...(missedListener && { missedListener }), clock: await clock },
    installations: addResults(checked, examined).installations ?? [],
  };
}

async function compareMembers(host: HostFiles, evidence: ClusterEvidence): Promise<ProbeFields> {
  if (!hasSeveralLocal(evidence) || !listLocalViews(evidence).some(needsDataExamination)) {
    return {};
  }
  const { compareLocalData } = await import('../data-directories/compare-local.js');
  return { local: await compareLocalData(host, evidence) };
}

async function examineHungDisk(
  host: HostFiles,
  view: ClusterEvidence,
  ports: ExaminationPorts,
): Promise<Partial<LocalInstallation>> {
  const etcd = findLocal(view)?.etcd;
  const hungDisk =
    etcd && (await findHungDisk(host, etcd, needsDataExamination(view) || hasStalledRead(view)));
  if (etcd === undefined || hungDisk === undefined) {
    return {};
  }
  const stored = buildProbeFailure('timeout', `the disk of ${etcd.dataDirectory} does not respond`);
  const data = needsDataExamination(view) && { stored, isListening: await isListening(etcd, ports) };
  return { ...data, hungDisk };
}

async function examineInstallation(
  host: HostFiles,
  view: ClusterEvidence,
  ports: ExaminationPorts,
): Promise<Partial<LocalInstallation>> {
  const { etcd, hungDisk } = findLocal(view) ?? {};
  if (etcd === undefined || hungDisk !== undefined) {
    return {};
  }
  const proven = { provenMemberId: await identifyLoopbackMember(host, view) };
  const loading = addReloadNeed(host, etcd);
  const ofMember = await examineMember(host, changeLocal(view, proven), etcd, ports);
  return { ...proven, ...ofMember, etcd: await loading };
}

/** Endpoints from this host's files are judged with its member. */
async function examineListeners(
  host: HostFiles,
  evidence: ClusterEvidence,
  nowMs: number,
): Promise<HostEvidence['missedListener']> {
  const endpoints = evidence.host?.isSource ? [] : listUnreachedEndpoints(evidence);
  if (endpoints.length === 0) {
    return undefined;
  }
  const { findMissedListener } = await import('../configuration/network/client-listeners.js');
  const search = findMissedListener(host, findLocal(evidence)?.etcd, endpoints, nowMs);
  return observe("the search for etcd's listeners", search);
}

/** All checks judge the files of the unit, so each start must use them too. */
async function addReloadNeed(host: HostFiles, etcd: HostEtcd): Promise<HostEtcd> {
  const { etcdUnit } = supervisorOf(etcd);
  const state = etcdUnit === undefined ? undefined : await readLoadedState(host, etcdUnit);
  return state?.needsReload ? { ...etcd, needsReload: true } : etcd;
}

/** A member that cannot write still responds with its status, but applies nothing, so linearizable reads wait. */
const hasStalledRead = ({ quorumRead, hasReadTimeout }: ClusterEvidence): boolean =>
  hasReadTimeout === true || (!quorumRead.known && quorumRead.why.reason === 'timeout');

async function examineMember(
  host: HostFiles,
  evidence: ClusterEvidence,
  etcd: HostEtcd,
  ports: ExaminationPorts,
): Promise<Partial<LocalInstallation>> {
  const data = needsDataExamination(evidence) ? await examineData(host, etcd, ports) : undefined;
  const [disks, absentMounts, oldWal] = await Promise.all([
    readDisks(host, etcd).then((read) => explainFullDisks(host, read)),
    observe({ probe: 'reading the mount tables', hides: 'host' }, findAbsentMounts(host, etcd)),
    examineWalDirectory(host, etcd),
  ]);
  const silentIds = listLeftOverCandidates(evidence);
  const isRescued = findRescuedRevision(evidence.clusterId) !== undefined;
  const kept = isRescued ? await readClusterBeforeRescue(host, etcd) : undefined;
  return {
    ...data,
    disks,
    absentMounts,
    oldWal,
    leftOver:
      silentIds.length > 0
        ? await (await import('../membership/left-over-members.js')).findLeftOverMembers(
            host,
            etcd,
            silentIds,
          )
        : undefined,
    ...(await examineRunningDatabase(host, evidence)),
    membersBeforeRescue: kept?.members,
    revisionBeforeRescue: kept?.revision,
    awaitedMembers: isRescued
      ? await (await import('../membership/awaited-members.js')).readAwaitedMembers(
          host,
          evidence,
          ports.environment,
        )
      : undefined,
  };
}

async function examineWalDirectory(
  host: HostFiles,
  { dataDirectory, walDirectory }: HostEtcd,
): Promise<LocalInstallation['oldWal']> {
  if (dataDirectory === undefined || walDirectory === undefined) {
    return undefined;
  }
  const read = async () =>
    (await findSecondWal(host, dataDirectory, walDirectory)) === undefined
      ? undefined
      : (await import('../../../host/member-data/old-wal.js')).findOldWal(host, dataDirectory, walDirectory);
  return observeOrDefault({ probe: 'the search for an old WAL', hides: 'host' }, read(), undefined);
}

/**
 * Finds this host's member when its files have only loopback URLs, as Debian's do. A tunnel to another cluster may have
 * the same port, and every etcd with default flags has the same ids, so both must agree.
 */
async function identifyLoopbackMember(
  host: HostFiles,
  evidence: ClusterEvidence,
): Promise<bigint | undefined> {
  const etcd = findLocal(evidence)?.etcd;
  if (etcd === undefined || findMemberOnHost(evidence) !== undefined) {
    return undefined;
  }
  const member = findMemberAtClientUrl(evidence, etcd);
  const ids = member && (await (await import('../../../host/member-data/stored-ids.js')).readIds(host, etcd));
  return ids?.clusterId === evidence.clusterId && ids?.memberId === member?.id ? member?.id : undefined;
}

/**
 * Lists the silent members that a restore may have left in the database. Only etcd 3.6 is affected: 3.5 does not list
 * such members, and 3.7 makes them voters.
 */
function listLeftOverCandidates(evidence: ClusterEvidence): readonly bigint[] {
  const status = findMemberOnHost(evidence)?.status;
  return status?.known === true && (parseVersion(status.value.version)?.minor ?? 0) === 6
    ? evidence.members.flatMap((member) =>
        isRunning(member) || isUnstarted(member) ? [] : (member.id ?? []),
      )
    : [];
}

/**
 * Reads what the status of a running member does not show. A follower's database is ahead of its WAL while it catches
 * up, but a leader's never is. etcd 3.5 stores a downgrade, and does not report it.
 */
async function examineRunningDatabase(
  host: HostFiles,
  evidence: ClusterEvidence,
): Promise<Pick<LocalInstallation, 'indexAheadOfLog' | 'storedDowngradeTo'>> {
  const status = findValue(findMemberOnHost(evidence)?.status);
  const directory = findLocal(evidence)?.etcd?.dataDirectory;
  if (status === undefined || directory === undefined) {
    return {};
  }
  const isLeader = status.leader === status.memberId;
  const hidesDowngrade = parseVersion(status.version)?.minor === 5;
  if (!isLeader && !hidesDowngrade) {
    return {};
  }
  const { readRunningDatabase } = await import('../membership/running-database.js');
  const { index = 0, downgradeTo } = (await readRunningDatabase(host, directory)) ?? {};
  return {
    indexAheadOfLog: isLeader && index > status.raftIndex ? index : undefined,
    storedDowngradeTo: hidesDowngrade ? downgradeTo : undefined,
  };
}

async function examineData(
  host: HostFiles,
  etcd: HostEtcd,
  ports: ExaminationPorts,
): Promise<Partial<LocalInstallation>> {
  const gap = { probe: 'the search for an interrupted swap', hides: 'member' } as const;
  const message = `a swap of ${etcd.dataDirectory} was interrupted: finish it with the same command, rescue or rejoin`;
  // The files are then a mix of the old data and the new, and must not be taken for either.
  const stored = (await observeOrDefault(gap, ports.isSwapInterrupted(host, etcd), false))
    ? buildProbeFailure('failed', message)
    : await (await import('../../../etcd/connect/members/read-members.js')).readHostData(host, etcd);
  const survey = await (await import('../data-directories/newer-data.js')).surveyData(host, etcd);
  return {
    stored,
    newerData: survey.known ? { known: true, value: survey.value.newer } : survey,
    isListening: await isListening(etcd, ports),
  };
}

/** Another program may have the published port or the address of a container that does not run. */
async function isListening(
  { clientUrls: [url], container }: HostEtcd,
  ports: ExaminationPorts,
): Promise<boolean> {
  if (container !== undefined && container.state !== 'running') {
    return container.state === 'paused';
  }
  return url !== undefined && ports.acceptsConnections(url);
}
