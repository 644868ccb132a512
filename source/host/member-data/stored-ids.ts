import { readSegmentOwner } from '../../../node-core/formats/wal/outline.js';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import type { MemberDirectories } from '../absent-mounts.js';
import type { HostFiles } from '../host-files.js';
import { observe } from '../observe.js';
import { findValue, type ProbeResult } from '../probe-result.js';
import { withFile } from '../read-file.js';
import type { WalChanges } from './wal.js';

type Ids = Pick<WalChanges, 'clusterId' | 'memberId'>;

/** Reads the ids of the member and its cluster from this host's WAL. Undefined when that fails. */
export async function readIds(host: HostFiles, etcd: MemberDirectories): Promise<Ids | undefined> {
  return findValue(await observeIds(host, etcd));
}

/** Like `readIds`, but tells a failed read from a member without a WAL. */
export function observeIds(host: HostFiles, etcd: MemberDirectories): Promise<ProbeResult<Ids | undefined>> {
  const directory = etcd.walDirectory ?? (etcd.dataDirectory && locateWal(etcd.dataDirectory));
  const gap = { probe: 'reading the head of the WAL', hides: 'member' } as const;
  return observe(
    gap,
    readHead(host, directory).catch((error: unknown) =>
      errorCode(error) === 'ENOENT' ? undefined : Promise.reject(error),
    ),
  );
}

async function readHead(host: HostFiles, directory: string | undefined): Promise<Ids | undefined> {
  const newest = directory ? findSegments(await host.list(directory)).at(-1) : undefined;
  if (newest === undefined) {
    return undefined;
  }
  const path = await host.actualPath(`${directory}/${newest.file}`);
  const metadata = await withFile(path, readSegmentOwner);
  return metadata && { clusterId: metadata.clusterID, memberId: metadata.nodeID };
}
