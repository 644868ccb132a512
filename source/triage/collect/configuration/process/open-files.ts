/**
 * Finds a running etcd whose open files are not the files that its next start would read. etcd continues to serve from
 * files that were deleted, renamed or hidden by a mount.
 */

import { stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import {
  identifyFile,
  listPlacesAround,
  readDataDirectories,
} from '../../../../etcd/snapshots/older-data.js';
import { tryRead } from '../../../../host/failed-reads.js';
import { findFlagPath } from '../../../../host/host-path.js';
import { readKernelFile } from '../../../../host/kernel-files.js';
import { readManifests } from '../../../../host/manifests/directory.js';
import { selectRunning } from '../../../../host/manifests/manifest.js';
import { findProgram } from '../../../../host/manifests/pod.js';
import { listDescriptors } from '../../../../host/network/sockets.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { findVolume, hostCause, type Member, type Result } from '../member.js';
import { findDatabaseHolder, findListeningProcess, isMemberProcess } from './holders.js';

const databaseName = '/member/snap/db';

const readFileId = (path: string): Promise<string | undefined> =>
  tryRead(path, () => stat(path, { bigint: true }).then(identifyFile));

export async function checkOpenFiles(member: Member): Promise<Result | undefined> {
  // The lock shows that the configured database is open, without a search through all processes.
  const isLocked = (await findDatabaseHolder(member)) !== undefined;
  const holder = isLocked && member.hasWal !== false ? undefined : await findListeningProcess(member);
  if (holder === undefined || holder.isExiting) {
    return undefined;
  }
  const { host, etcd, hasWal } = member;
  const configured = await readFileId(await host.actualPath(`${etcd.dataDirectory}${databaseName}`));
  const isComparable = isDataDirectoryCertain(member) && (await isMemberProcess(member, holder));
  const open = (await listDescriptors(holder.pid)).filter(({ target }) =>
    /\/snap\/db(?: \(deleted\))?$/u.test(target),
  );
  const openIds = await Promise.all(open.map(({ path }) => readFileId(path)));
  const [database, openId] = [open[0], openIds[0]];
  const isOther = isComparable && !isLocked && !openIds.includes(configured);
  const deleted = holder.openFiles.find((path) => /\/(?:snap\/db|[\da-f-]+\.wal) \(deleted\)$/u.test(path));
  if (deleted !== undefined && (configured === undefined || hasWal === false || isOther)) {
    return reportDeleted(holder.pid, deleted);
  }
  if (!isOther || database === undefined || openId === undefined) {
    return undefined;
  }
  const ofCopy = await findManifestCopy(member, openId);
  return (
    ofCopy ??
    reportReplaced(member, holder.pid, await locateData(member, holder.pid, database.target, openId))
  );
}

/**
 * Finds a copy of the manifest that the kubelet runs, and that names the open database. The data directory was then not
 * replaced.
 */
async function findManifestCopy({ host, etcd }: Member, openId: string): Promise<StartCause | undefined> {
  const { dataDirectory } = etcd;
  const { manifest } = supervisorOf(etcd);
  const manifests = manifest === undefined ? [] : await readManifests(host);
  const own = manifests.find(({ path }) => path === manifest);
  const running = selectRunning(manifests.filter(({ id }) => id === own?.id));
  const live = findFlagPath(running && findProgram(running, 'etcd'), 'data-dir');
  if (
    own === undefined ||
    running === undefined ||
    (await readFileId(await host.actualPath(`${live}${databaseName}`))) !== openId
  ) {
    return undefined;
  }
  return hostCause('duplicate-manifest', {
    title: `it runs on ${live}, but ${posix.basename(own.path)} names ${dataDirectory}`,
    evidence: `the kubelet runs ${running.path} in place of ${own.path}`,
    details: { kind: 'running-copy', manifestName: posix.basename(own.path) },
  });
}

/** True if the files certainly name the directory of the host that etcd was started on. */
function isDataDirectoryCertain(member: Member): boolean {
  const { isLiteral, etcd, launch, settings } = member;
  const isInVolume = findVolume(member, settings.get('data-dir') ?? '')?.outside !== undefined;
  return isLiteral && etcd.dataDirectory !== undefined && (isInVolume || (launch?.mounts ?? []).length === 0);
}

/** Finds the directory of the host that has the open database. Undefined if no known path leads to it. */
async function locateData(
  { host, etcd }: Member,
  pid: number,
  target: string,
  openId: string,
): Promise<string | undefined> {
  // In a container, the file keeps its name, and only the root of its bind mount shows the new name.
  const mounts = await readKernelFile(`/proc/${pid}/mountinfo`);
  const roots = mounts.split('\n').flatMap((line) => {
    const [, , , root, point] = line.split(' ');
    return root !== undefined && target === `${point}${databaseName}` ? root : [];
  });
  const places = [
    posix.resolve(target, '../../../..'),
    ...roots,
    ...(await listPlacesAround(host, etcd.dataDirectory ?? '')),
  ];
  return (await readDataDirectories(host, places)).find(({ fileId }) => fileId === openId)?.path;
}

const reportDeleted = (pid: number, deleted: string): StartCause =>
  hostCause('missing-file', {
    title: 'its data files were deleted while it runs',
    evidence: `process ${pid} has ${deleted} open`,
    details: { kind: 'deleted-data' },
  });

function reportReplaced(
  { etcd: { dataDirectory } }: Member,
  pid: number,
  live: string | undefined,
): StartCause {
  const where =
    live ?? `a directory that was moved away, or that a later mount at or above ${dataDirectory} hides`;
  return hostCause('missing-file', {
    title: 'its data directory was replaced while it runs',
    evidence: `the database that process ${pid} has open is not ${dataDirectory}${databaseName}: its writes go to ${where}`,
    details: { kind: 'replaced-data', live },
  });
}
