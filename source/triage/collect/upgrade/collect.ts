/** Reads the files of this host that decide whether another version of etcd starts. It takes no lock, and writes nothing. */

import { findRefusedV2Method } from '../../../../node-core/formats/v2-store.js';
import { formatCount } from '../../../base/text/quantities.js';
import { findMember } from '../../../etcd/connect/discovery/discover.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { type HostFiles, machineHostFiles } from '../../../host/host-files.js';
import { findDataPaths, readMemberData } from '../../../host/member-data/member-data.js';
import type { WalOptions } from '../../../host/member-data/wal.js';
import { observe } from '../../../host/observe.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import type { Target, UpgradeData, UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import { readMember } from '../configuration/member.js';

export interface UpgradeInputs {
  readonly host: HostFiles;
  readonly target: Target;
  readonly cluster: ProbeResult<ClusterEvidence>;
  /** Directories that the operator named in place of those in this host's files. */
  readonly directories: Pick<HostEtcd, 'dataDirectory' | 'walDirectory'>;
  readonly nowMs: number;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** The WAL after a snapshot may have gigabytes, but a disk that hangs must not block the command forever. */
const readTimeoutMs = 10 * 60_000;

export const unread = (message: string): ProbeResult<never> => buildProbeFailure('failed', message);

export async function collectUpgradeEvidence(inputs: UpgradeInputs): Promise<UpgradeEvidence> {
  const { host, target, cluster, directories, nowMs } = inputs;
  const isElsewhere =
    cluster.known &&
    findRespondingMembers(cluster.value).length > 0 &&
    findHostEtcd(cluster.value) === undefined;
  const etcd = isElsewhere
    ? undefined
    : ((await findMember(host)) ?? (cluster.known ? findHostEtcd(cluster.value) : undefined));
  const absent = unread('no file that this user can read describes a member of this cluster on this host');
  const setup = etcd === undefined ? absent : await attempt(readMember(host, etcd, nowMs), "etcd's settings");
  const { dataDirectory, walDirectory } =
    directories.dataDirectory === undefined ? (etcd ?? {}) : directories;
  // A path that the operator typed is not below ETCDSCOPE_ROOT.
  const files = directories.dataDirectory === undefined ? host : machineHostFiles('/');
  const data =
    dataDirectory === undefined
      ? absent
      : await attempt(readData({ ...inputs, host: files }, dataDirectory, walDirectory), dataDirectory);
  inputs.signal.throwIfAborted();
  const installedVersion = setup.known
    ? findValue(await observe('reading the installed version', setup.value.readVersion(), 10_000))
    : undefined;
  return { target, cluster, setup, installedVersion, data: requireSameCluster(data, cluster) };
}

const attempt = <T>(reading: Promise<T>, subject: string): Promise<ProbeResult<T>> =>
  observe({ probe: `reading ${subject}`, hides: 'member' }, reading, readTimeoutMs);

function requireSameCluster(
  data: UpgradeEvidence['data'],
  cluster: UpgradeEvidence['cluster'],
): UpgradeEvidence['data'] {
  const clusterId = cluster.known ? cluster.value.clusterId : undefined;
  return data.known && clusterId !== undefined && clusterId !== data.value.log.clusterId
    ? unread(`${data.value.directory} has the data of another cluster than the one that responds`)
    : data;
}

async function readData(
  { host, signal, onProgress }: UpgradeInputs,
  directory: string,
  walDirectory: string | undefined,
): Promise<UpgradeData> {
  let requests: { readonly index: number; readonly method: string }[] = [];
  const onEntry: WalOptions['onEntry'] = (entry) => {
    const { index } = entry;
    // An entry whose index exists already replaces that entry and all after it.
    while ((requests.at(-1)?.index ?? -1) >= index) {
      requests.pop();
    }
    const method = findRefusedV2Method(entry);
    if (method !== undefined) {
      requests.push({ index, method });
    }
  };
  const onSegment = (left: number) => onProgress(`reading the WAL: ${formatCount(left, 'file')} left`);
  const data = await readMemberData(await findDataPaths(host, directory, walDirectory), () => {
    requests = [];
    return { segmentsMax: Infinity, signal, onEntry, onSegment };
  });
  const replayed = requests.filter(({ index }) => index > data.snapshot.index);
  const byMethod = [...Map.groupBy(replayed, ({ method }) => method)];
  return { ...data, directory, v2Requests: new Map(byMethod.map(([method, all]) => [method, all.length])) };
}
