/** Finds out whether a full disk keeps this host's member from starting. */

import { findSegments } from '../../../../node-core/formats/wal/segment-name.js';
import { walSegmentBytes } from '../../../../node-core/formats/wal/segment-size.js';
import { listDirectory } from '../../../../node-core/shared/list-directory.js';
import { locateWal } from '../../../../node-core/shared/wal-location.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { type HostFiles, statFile } from '../../../host/host-files.js';
import { observeOrDefault } from '../../../host/observe.js';
import type { DiskEvidence } from '../../evidence/cluster/evidence.js';
import { describeFreeSpace, isAlmostFull, usableBytes } from '../../evidence/disk/disk-space.js';
import type { Examination, StartCause } from '../../evidence/start/cause.js';
import { explainFullDisks, readDisks } from '../disk/data-disk.js';

/** A write that fails leaves less than this. One request may have 1.5 MiB. */
const commitBytes = 2_000_000;

/**
 * etcd starts on a disk that is only almost full. That is a matter for the rule `disk-space`.
 * @param hasRunOut true if etcd has failed for lack of space. It frees its next WAL segment when it exits
 */
export async function examineDisk(host: HostFiles, etcd: HostEtcd, hasRunOut = false): Promise<Examination> {
  if (etcd.dataDirectory === undefined) {
    return { causes: [], unchecked: ["free disk space: this host's files name no data directory"] };
  }
  const disks = await explainFullDisks(host, await readDisks(host, etcd));
  if (!disks.known) {
    return { causes: [], unchecked: [`free disk space: ${safeText(disks.why.message)}`] };
  }
  const walDirectory = locateWal(etcd.dataDirectory, etcd.walDirectory);
  const gap = { probe: 'measuring the WAL', hides: 'host' } as const;
  const walBytes = await observeOrDefault(gap, measureNextSegment(host, walDirectory), 0);
  return {
    causes: disks.value.flatMap((disk) => findCause(disk, walBytes, hasRunOut) ?? []).slice(0, 1),
    unchecked: [],
  };
}

function findCause(disk: DiskEvidence, walBytes: number, hasRunOut: boolean): StartCause | undefined {
  const neededBytes = Math.max(
    disk.holds === 'log' ? 0 : commitBytes,
    disk.holds === 'database' ? 0 : walBytes,
  );
  const isFull =
    usableBytes(disk) < neededBytes || (hasRunOut && isAlmostFull(disk) && disk.inodes?.free !== 0);
  // etcd creates a file at each start, to see whether it may write.
  if (!isFull && disk.inodes?.free !== 0) {
    return undefined;
  }
  const of = isFull ? 'bytes' : 'inodes';
  const subject = disk.holds === 'log' ? 'the disk of its WAL' : 'its disk';
  const title = isFull ? `${subject} is full` : `${subject} has no free inodes`;
  return {
    id: 'disk-full',
    concerns: 'host',
    title,
    evidence: describeFreeSpace(disk, of),
    details: { kind: 'disk-shortage', of },
  };
}

/** Returns the bytes that the WAL needs at once: a segment, if the newest segment is full and none is prepared. */
async function measureNextSegment(host: HostFiles, directory: string): Promise<number> {
  const names = await listDirectory(await host.actualPath(directory));
  const readStats = (name: string) => statFile(host, `${directory}/${name}`);
  const newest = findSegments(names).at(-1);
  // A segment has exactly this size until a write goes beyond it.
  if (newest !== undefined && (await readStats(newest.file)).size <= walSegmentBytes) {
    return 0;
  }
  const prepared = await Promise.all(names.filter((name) => /^[01]\.tmp$/u.test(name)).map(readStats));
  return Math.max(0, walSegmentBytes - Math.max(0, ...prepared.map(({ blocks }) => blocks * 512)));
}
