/** Finds data directories that may be meant to take the place of the member's data, such as a colleague's restore. */

import { posix } from 'node:path';
import { hourMs } from '../../../base/text/quantities.js';
import { ignoreUnreadable } from '../../../etcd/connect/discovery/optional-files.js';
import {
  findLocalCluster,
  listLocalMembers,
} from '../../../etcd/connect/discovery/running/local-clusters.js';
import { withConfigurationFile } from '../../../etcd/connect/discovery/settings-file.js';
import { listServices } from '../../../etcd/connect/discovery/system-service.js';
import { type HostEtcd, keyOf } from '../../../etcd/distributions/installation.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { isKeptData } from '../../../etcd/files/kept-data.js';
import { chooseSide } from '../../../etcd/identity/choose-side.js';
import { listNestedPlaces } from '../../../etcd/snapshots/nested-places.js';
import {
  type DataDirectory,
  listPlacesAround,
  type OlderData,
  readDataDirectories,
  readDataDirectory,
} from '../../../etcd/snapshots/older-data.js';
import { listProjectVolumes } from '../../../host/containers/docker.js';
import { expandPlace } from '../../../host/expand-place.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findFlagPath } from '../../../host/host-path.js';
import { readWriteTime } from '../../../host/logs/log-file.js';
import { readManifests } from '../../../host/manifests/directory.js';
import { readManifest } from '../../../host/manifests/manifest.js';
import { listMovedManifests } from '../../../host/manifests/moved-copies.js';
import { findProgram, type PodProgram } from '../../../host/manifests/pod.js';
import { readDatabase, readRaftSnapshot } from '../../../host/member-data/membership.js';
import { observe } from '../../../host/observe.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import type { NewerData } from '../../evidence/cluster/evidence.js';

interface DataSurvey {
  /** Undefined if the member has no readable database. */
  readonly own: OlderData | undefined;
  /** The latest write first, and copies last. */
  readonly newer: readonly NewerData[];
}

const timeoutMs = 10_000;
const shownMax = 3;
/** A restored directory counts as abandoned if the member has written for this long after the restore. */
const restoreAgeMaxMs = 24 * hourMs;

/** Reads the member's own data directory, and compares it with the directories around it. Never rejects. */
export async function surveyData(host: HostFiles, etcd: HostEtcd): Promise<ProbeResult<DataSurvey>> {
  const gap = { probe: 'the search for newer data', hides: 'membership' } as const;
  return etcd.dataDirectory === undefined
    ? buildProbeFailure('not-asked', "this host's files name no data directory")
    : observe(gap, compareData(host, etcd, posix.resolve(etcd.dataDirectory)), timeoutMs);
}

async function compareData(host: HostFiles, etcd: HostEtcd, dataDirectory: string): Promise<DataSurvey> {
  const read = (path: string) => readDataDirectory(host, path).catch(() => undefined);
  // A failed read of the member's own data leaves no gap, because a restore must be able to replace such data.
  const own = await read(dataDirectory);
  // A member that has just rejoined has no database yet. It gets its revision from the leader.
  const last = own ?? {
    path: dataDirectory,
    revision: Infinity,
    writtenAtMs: await readWriteTime(host, `${dataDirectory}/member`),
  };
  // An edit of a Compose file may have left the data behind in a volume.
  const project = own === undefined ? etcd.container?.compose?.project : undefined;
  const volumes = project === undefined ? [] : await listProjectVolumes(host, project);
  const places = [
    ...(await listPlacesAround(host, dataDirectory)),
    ...volumes.flatMap((volume) => [volume, `${volume}/*`]),
  ];
  const found = (await readDataDirectories(host, places, dataDirectory)).filter(
    ({ path, fileId }) => fileId !== own?.fileId && !isKeptData(path),
  );
  const ofOthers =
    found.length === 0 ? [] : await Promise.all((await listOtherEtcdData(host, etcd)).map(read));
  const nested = found.length === 0 ? [] : await listNestedPlaces(host, dataDirectory);
  const newer = new Map<string, NewerData>();
  for (const data of found.filter(({ fileId }) => !ofOthers.some((other) => other?.fileId === fileId))) {
    const { path, revision, writtenAtMs, fileId } = data;
    // A start on the wrong directory leaves a database without keys, which is newer than the member's data.
    const isMisplaced = nested.includes(path) && (own?.revision ?? 1) <= 1 && revision > 1;
    const sign = (await classifyDirectory(host, data, last)) ?? (isMisplaced ? 'later-revision' : undefined);
    if (sign !== undefined && !newer.has(fileId)) {
      newer.set(fileId, { path, revision, writtenAtMs, sign });
    }
  }
  return {
    own,
    newer: [...newer.values()]
      .toSorted(
        (one, other) =>
          Number(one.sign === 'copy') - Number(other.sign === 'copy') || other.writtenAtMs - one.writtenAtMs,
      )
      .slice(0, shownMax),
  };
}

type LastWrite = Pick<OlderData, 'path' | 'revision' | 'writtenAtMs'>;

/** Says why a directory may be meant to replace the member's data. Undefined if nothing suggests that. */
async function classifyDirectory(
  host: HostFiles,
  data: DataDirectory,
  own: LastWrite,
): Promise<NewerData['sign'] | undefined> {
  const madeAtMs = Math.max(data.writtenAtMs, data.createdAtMs);
  if (
    madeAtMs > own.writtenAtMs - restoreAgeMaxMs &&
    (await isUnstartedRestore(host, data.path).catch(() => false))
  ) {
    return 'restored';
  }
  // The WAL of neither directory was read.
  const other = { revision: data.revision, writtenAtMs: madeAtMs, mayHaveMore: true };
  if (['own', 'either'].includes(chooseSide({ ...own, mayHaveMore: true }, other).keep)) {
    return undefined;
  }
  if (data.revision > own.revision) {
    return 'later-revision';
  }
  return (await isCopy(host, data, own).catch(() => false)) ? 'copy' : 'later-write';
}

/** True if both databases have applied the same Raft entries for the same members. */
async function isCopy(host: HostFiles, data: DataDirectory, own: LastWrite): Promise<boolean> {
  const describe = async ({ path }: LastWrite): Promise<string> => {
    const { index, members } = await readDatabase(await host.actualPath(`${path}/member/snap/db`));
    return [index, ...members.map(({ id }) => id)].join();
  };
  return data.revision === own.revision && (await describe(data)) === (await describe(own));
}

/** A restore writes one WAL entry for each member, and a Raft snapshot after them. The first start applies more entries. */
async function isUnstartedRestore(host: HostFiles, directory: string): Promise<boolean> {
  const snap = `${directory}/member/snap`;
  const actual = await host.actualPath(snap);
  const { index, members } = await readRaftSnapshot(actual, await host.list(snap));
  return index > 0 && index <= members.length && (await readDatabase(`${actual}/db`)).index <= index;
}

/**
 * Lists the data directories of this host's other etcds, such as etcd-events. A copy of the member's manifest does not
 * count.
 */
async function listOtherEtcdData(host: HostFiles, etcd: HostEtcd): Promise<readonly string[]> {
  const { installation, parkedManifest, dataDirectory = '' } = etcd;
  const manifests = [
    ...(await readManifests(host)),
    ...(parkedManifest === undefined ? [] : await listMovedManifests(host, 'etcd')),
  ];
  const ownPath = parkedManifest ?? supervisorOf({ installation }).manifest;
  const ownId = ownPath && (await readManifest(host, ownPath)).id;
  const others: Pick<PodProgram, 'settings' | 'hostPath'>[] = manifests
    .filter(({ id }) => id !== ownId)
    .flatMap((manifest) => findProgram(manifest, 'etcd') ?? []);
  const addServices = async (): Promise<void> => {
    for await (const service of listServices(host, 'etcd')) {
      const { settings, path, hostPath } = service;
      others.push({ settings: await withConfigurationFile(settings, host, path, hostPath), hostPath });
    }
  };
  await ignoreUnreadable(addServices());
  const { isContainer, managedClusters, dataPlaces = [] } = distributionOf(installation);
  // Next to a unit, a process of another cluster may be somebody's trial of a restore.
  const instances =
    isContainer || etcd.pid !== undefined
      ? await listLocalMembers(host)
      : await findLocalCluster(host, keyOf(etcd));
  const managed = await Promise.all(
    (managedClusters ? dataPlaces : []).map((place) => expandPlace(host, place)),
  );
  return [
    ...others.flatMap((program) => findFlagPath(program, 'data-dir') ?? []),
    ...instances.flatMap((each) => each.dataDirectory ?? []),
    // Each cluster of kops has its own volume.
    ...managed.flat().filter((path) => posix.dirname(path) !== posix.dirname(dataDirectory)),
  ];
}
