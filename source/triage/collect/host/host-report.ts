import { totalmem } from 'node:os';
import { kineCapabilities } from '../../../etcd/client/capabilities.js';
import type { DiscoveredHost } from '../../../etcd/connect/resolve-connection.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import { settle } from '../../../host/observe.js';
import { findValue, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, DiskEvidence, HostEvidence } from '../../evidence/cluster/evidence.js';
import { isSilent } from '../../evidence/cluster/responding-members.js';
import type { Services, SetupUrls } from '../../evidence/host/evidence.js';
import { addHostQuota, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { HostLoadEvidence } from '../../evidence/load/evidence.js';
import type { PeerTraffic } from '../../evidence/load/stalls.js';
import type { LogEvidence } from '../../evidence/logs/evidence.js';
import type { RunRecord } from '../../evidence/logs/runs.js';
import type { BrokenPath, PeerPaths } from '../../evidence/peers/evidence.js';
import type { SplitEvidence } from '../../evidence/split-brain/evidence.js';
import type { Examination, StartEvidence } from '../../evidence/start/cause.js';
import { addOwnFailure } from '../peers/peer-contact.js';

/** The facts in this host's files, and the probes that find out more. */
export type HostReport = DiscoveredHost & Pick<HostEvidence, 'sqlStore' | 'repair'> & HostProbes;

/** The port that `triage/host-probes/probes.ts` implements. Only `examineHost`, `findSplit`, `readLog` and `readRuns` may reject. */
export interface HostProbes {
  /** Adds the state of the clock, the disks and the data to what the files say. */
  examineHost(evidence: ClusterEvidence, configured: HostEvidence): Promise<HostEvidence>;
  readDisks(etcd: HostEtcd): Promise<HostEvidence['disks']>;
  findDefragmentationFile(etcd: HostEtcd): Promise<string | undefined>;
  readLog(etcd: HostEtcd): Promise<ProbeResult<LogEvidence>>;
  readRuns(etcd: HostEtcd): Promise<ProbeResult<RunRecord>>;
  /** Returns the function that ends the measurement. */
  startHostLoad(etcd: HostEtcd, isThorough: boolean): Promise<() => Promise<HostLoadEvidence>>;
  /** Returns the function that measures the traffic since its previous call, and at first returns the totals. */
  startPeerTraffic(
    peerUrls: readonly string[],
    hasMember: boolean,
  ): Promise<() => Promise<readonly PeerTraffic[]>>;
  probePeerPaths(
    etcd: HostEtcd,
    evidence: ClusterEvidence,
    earlier: readonly BrokenPath[],
  ): Promise<PeerPaths | undefined>;
  findSplit(evidence: ClusterEvidence, signal: AbortSignal): Promise<SplitEvidence>;
  examineSetup(etcd: HostEtcd, urls: SetupUrls): Promise<Examination>;
  examineServices(etcd: HostEtcd): Promise<ProbeResult<Services>>;
  examineStart(etcd: HostEtcd | undefined, task: ExaminationTask): Promise<ExaminedStart>;
}

export interface ExaminationTask {
  /** True to read all pages and records of the data when the quick checks find no cause. */
  readonly isThorough: boolean;
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
}

export type ExaminedStart = Omit<StartEvidence, 'isThorough' | 'examinedAtMs'>;

/** Reads this host's files. Pass `host` to reuse files that are already open. */
export type ReadHost = (host?: HostFiles) => Promise<HostReport>;

export const settleHost = <T>(reading: Promise<T>): Promise<ProbeResult<T>> =>
  settle({ probe: "reading this host's files", hides: 'host' }, reading);

/** The age at which the files are read again. They are a few dozen, and change about once a year. */
const ageMaxMs = 10 * 60_000;
const troubledAgeMaxMs = 10_000;
/** A disk with less free space may be full before `ageMaxMs` is over. */
const isLow = ({ freeBytes, inodes }: DiskEvidence): boolean =>
  freeBytes < 2e9 || (inodes?.free ?? Infinity) < 10_000;

/** Adds the etcd and the certificates that this host's files describe to the evidence. */
export async function addHostReport(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: ReadHost | undefined,
): Promise<ClusterEvidence> {
  if (read === undefined) {
    return evidence;
  }
  const before = previous?.host;
  // While the member does not serve, the operator may move its manifest or its data at any time, so the files are read
  // more often.
  const isTroubled = before?.etcd !== undefined && needsDataExamination({ ...evidence, host: before });
  const isDiskLow = before?.disks?.known === true && before.disks.value.some(isLow);
  const maxMs =
    isTroubled ||
    isDiskLow ||
    (findValue(before?.absentMounts) ?? []).length > 0 ||
    before?.hungDisk !== undefined ||
    before?.sqlStore !== undefined ||
    findValue(before?.repair) !== undefined ||
    findValue(before?.leftOver) !== undefined ||
    findValue(before?.missedListener) !== undefined ||
    before?.indexAheadOfLog !== undefined ||
    before?.stored !== undefined
      ? troubledAgeMaxMs
      : ageMaxMs;
  const isCurrent =
    before !== undefined &&
    isTroubled === (before.stored !== undefined) &&
    // The clock may have been set back.
    Math.abs(evidence.probedAtMs - before.readAtMs) < maxMs;
  const hostFiles = { known: true, value: 'read' } as const;
  if (isCurrent) {
    return complete({ ...evidence, hostFiles, host: before, certificateFiles: previous?.certificateFiles });
  }
  const host = await settleHost(read().then((report) => examineHost(evidence, report)));
  return host.known ? complete({ ...evidence, ...host.value, hostFiles }) : { ...evidence, hostFiles: host };
}

async function examineHost(
  evidence: ClusterEvidence,
  { certificateFiles, etcd, sqlStore, repair, ...probes }: HostReport,
): Promise<Pick<ClusterEvidence, 'host' | 'certificateFiles'>> {
  const readAtMs = evidence.probedAtMs;
  const isSource = certificateFiles !== undefined;
  const configured = { etcd, sqlStore, repair, isSource, memoryBytes: totalmem(), readAtMs };
  return {
    host: await probes.examineHost(evidence, configured),
    certificateFiles: certificateFiles && { ...certificateFiles, readAtMs },
  };
}

/** Adds the conclusions that need both the probe of the cluster and this host's files. */
const complete = (evidence: ClusterEvidence): ClusterEvidence =>
  addStoppedSqlStore(addOwnFailure(addHostQuota(evidence)));

/** Only this host's files show that an endpoint which does not respond is a kine. */
const addStoppedSqlStore = (evidence: ClusterEvidence): ClusterEvidence =>
  evidence.host?.sqlStore !== undefined && evidence.sqlStore === undefined && isSilent(evidence)
    ? { ...evidence, sqlStore: { name: kineCapabilities.name } }
    : evidence;

/**
 * True if this host's member belongs or belonged to the cluster, and does not follow its leader. Its data directory is
 * read only then.
 */
export function needsDataExamination(evidence: ClusterEvidence): boolean {
  const own = findMemberOnHost(evidence);
  return own === undefined
    ? evidence.host?.isSource === true
    : !own.status.known || own.status.value.leader === undefined || evidence.isUndecided;
}
