import { totalmem } from 'node:os';
import { kineCapabilities } from '../../../etcd/client/capabilities.js';
import type { DiscoveredHost } from '../../../etcd/connect/resolve-connection.js';
import { type HostEtcd, keyOf } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import { settle } from '../../../host/observe.js';
import { findValue, type ProbeResult } from '../../../host/probe-result.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  HostEvidence,
  LocalInstallation,
} from '../../evidence/cluster/evidence.js';
import { isSilent } from '../../evidence/cluster/responding-members.js';
import type { ChangedFiles, ComparisonTask } from '../../evidence/configuration/changed-files.js';
import type { Services, SetupUrls } from '../../evidence/host/evidence.js';
import { addHostQuota, findLocal, findMemberOnHost, listLocalViews } from '../../evidence/host/own-member.js';
import type { HostLoadEvidence } from '../../evidence/load/evidence.js';
import type { PeerTraffic } from '../../evidence/load/stalls.js';
import type { LogEvidence } from '../../evidence/logs/evidence.js';
import type { PeerResponse, PeerTable } from '../../evidence/peers/evidence.js';
import type { SplitEvidence } from '../../evidence/split-brain/evidence.js';
import type { Examination, StartEvidence } from '../../evidence/start/cause.js';
import { addOwnFailure } from '../peers/peer-contact.js';

/** The facts in this host's files, and the probes that find out more. */
export interface HostReport extends DiscoveredHost, Pick<HostEvidence, 'sqlStore' | 'repair'>, HostProbes {
  /** Each etcd to examine. The first is `etcd`, which discovery has chosen. */
  readonly installations: readonly HostEtcd[];
}

export interface ExaminedHost {
  readonly host: HostEvidence;
  readonly installations: readonly LocalInstallation[];
}

/** @param nowMs the time at which the host was opened, because another probe may have read a file already */
export type ReadMember<T> = (host: HostFiles, etcd: HostEtcd, nowMs: number) => Promise<T>;

/** The port that `probes.ts` implements. Only `examineHost`, `findSplit`, `readLog` and `readMember` may reject. */
export interface HostProbes {
  /** Adds the state of the clock, the disks and the data to what the files say. */
  examineHost(evidence: ClusterEvidence, configured: ExaminedHost): Promise<ExaminedHost>;
  readDisks(etcd: HostEtcd): Promise<LocalInstallation['disks']>;
  findDefragmentationFile(etcd: HostEtcd): Promise<string | undefined>;
  readLog(etcd: HostEtcd): Promise<ProbeResult<LogEvidence>>;
  /** Runs the reader of a probe that `defineLocalProbe` has declared. */
  readMember<T>(etcd: HostEtcd, read: ReadMember<T>): Promise<T>;
  /** Returns the function that ends the measurement. */
  startHostLoad(etcd: HostEtcd, isThorough: boolean): Promise<() => Promise<HostLoadEvidence>>;
  /** Returns the function that measures the traffic since its previous call, and at first returns the totals. */
  startPeerTraffic(
    peerUrls: readonly string[],
    hasMember: boolean,
  ): Promise<() => Promise<readonly PeerTraffic[]>>;
  probePeers(
    etcd: HostEtcd,
    evidence: ClusterEvidence,
    earlier: PeerTable | undefined,
  ): Promise<PeerTable | undefined>;
  askPeerUrls(urls: readonly string[], evidence: ClusterEvidence): Promise<readonly PeerResponse[]>;
  findSplit(evidence: ClusterEvidence, signal: AbortSignal): Promise<SplitEvidence>;
  examineSetup(etcd: HostEtcd, urls: SetupUrls): Promise<Examination>;
  compareWithProcess(etcd: HostEtcd, task: ComparisonTask): Promise<ProbeResult<ChangedFiles | undefined>>;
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

/** Adds the installations and the certificates that this host's files describe to the evidence. */
export async function addHostReport(
  evidence: ClusterEvidence,
  previous: ClusterEvidence | undefined,
  read: ReadHost | undefined,
): Promise<ClusterEvidence> {
  if (read === undefined) {
    return evidence;
  }
  const hostFiles = { known: true, value: 'read' } as const;
  const { host, installations = [], certificateFiles } = previous ?? {};
  if (host !== undefined && isCurrent({ ...evidence, host, installations })) {
    return complete({ ...evidence, hostFiles, host, certificateFiles }, installations);
  }
  const examined = await settleHost(read().then((report) => examineHost(evidence, report)));
  if (!examined.known) {
    return { ...evidence, hostFiles: examined };
  }
  const { installations: found, ...ofMachine } = examined.value;
  return complete({ ...evidence, ...ofMachine, hostFiles }, found);
}

/** @param evidence the newest probe of the cluster, with an earlier reading of this host */
function isCurrent(evidence: ClusterEvidence & ExaminedHost): boolean {
  const { host, installations, probedAtMs } = evidence;
  const hasChanged = listLocalViews(evidence).some((view) => {
    const { etcd, stored } = findLocal(view) ?? {};
    return (etcd !== undefined && needsDataExamination(view)) !== (stored !== undefined);
  });
  const isTroubled =
    host.sqlStore !== undefined ||
    findValue(host.repair) !== undefined ||
    findValue(host.missedListener) !== undefined ||
    installations.some(mayChangeSoon);
  // The clock may have been set back.
  return !hasChanged && Math.abs(probedAtMs - host.readAtMs) < (isTroubled ? troubledAgeMaxMs : ageMaxMs);
}

/** While a member does not serve, the operator may move its manifest or its data at any time. */
const mayChangeSoon = (local: LocalInstallation): boolean =>
  local.stored !== undefined ||
  findValue(local.disks)?.some(isLow) === true ||
  (findValue(local.absentMounts) ?? []).length > 0 ||
  local.hungDisk !== undefined ||
  findValue(local.leftOver) !== undefined ||
  local.storedDowngradeTo !== undefined ||
  local.indexAheadOfLog !== undefined;

async function examineHost(evidence: ClusterEvidence, report: HostReport) {
  const { certificateFiles, sqlStore, repair } = report;
  const readAtMs = evidence.probedAtMs;
  const host = {
    sqlStore,
    repair,
    isSource: certificateFiles !== undefined,
    memoryBytes: totalmem(),
    readAtMs,
  };
  return {
    ...(await report.examineHost(evidence, { host, installations: listInstallations(report) })),
    certificateFiles: certificateFiles && { ...certificateFiles, readAtMs },
  };
}

function listInstallations({ installations, certificateFiles }: HostReport): readonly LocalInstallation[] {
  if (installations.length > 1) {
    return installations.map((etcd) => ({ key: keyOf(etcd), etcd }));
  }
  // Files that provide the connection belong to an etcd, even if its manifest cannot be parsed.
  const [etcd] = installations;
  return (etcd ?? certificateFiles) === undefined ? [] : [{ etcd }];
}

/** Adds the installations, and the conclusions that need both the probe of the cluster and this host's files. */
function complete(evidence: ClusterEvidence, found: readonly LocalInstallation[]): ClusterEvidence {
  // The later probes decide for themselves whether to reuse a result of the previous evidence.
  const installations = found.map((local) => {
    const { start, defragmentationFile, log, runs, checks } =
      evidence.installations?.find(({ key }) => key === local.key) ?? {};
    return { ...local, start, defragmentationFile, log, runs, checks };
  });
  return addStoppedSqlStore(addOwnFailure(addHostQuota({ ...evidence, installations })));
}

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
