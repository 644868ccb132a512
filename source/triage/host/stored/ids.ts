import { recordType } from '../../../../node-core/formats/wal/record.js';
import { findSegments } from '../../../../node-core/formats/wal/segment-name.js';
import { readSegment } from '../../../../node-core/formats/wal/segment-reader.js';
import { Metadata } from '../../../../proto/generated/etcdserverpb.js';
import type { HostFiles } from '../../../etcd/connect/discovery/host-files.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { waitAtMost } from '../wait-at-most.js';
import { withFile } from './read-file.js';

interface Ids {
  readonly clusterId: bigint;
  readonly memberId: bigint;
}

/** The ids are in the second record of each segment. */
const headBytes = 512;

/** Reads whose log this host has, without reading its entries. Undefined when that fails. */
export function readIds(
  host: HostFiles,
  { dataDirectory, walDirectory }: Pick<HostEtcd, 'dataDirectory' | 'walDirectory'>,
): Promise<Ids | undefined> {
  const directory = walDirectory ?? (dataDirectory && `${dataDirectory}/member/wal`);
  return directory ? waitAtMost(readHead(host, directory), undefined) : Promise.resolve(undefined);
}

async function readHead(host: HostFiles, directory: string): Promise<Ids | undefined> {
  const newest = findSegments(await host.list(directory)).at(-1);
  if (newest === undefined) {
    return undefined;
  }
  const path = await host.actualPath(`${directory}/${newest.file}`);
  let metadata: Metadata | undefined;
  await withFile(
    path,
    ({ size, read }) =>
      readSegment(
        { file: { size: async () => Math.min(size, headBytes), read }, path, newest: true },
        undefined,
        ({ type, data }) => {
          metadata ??= type === recordType.metadata ? Metadata.decode(data) : undefined;
        },
      ),
    // The head ends in the middle of a record.
  ).catch(() => undefined);
  return metadata && { clusterId: metadata.clusterID, memberId: metadata.nodeID };
}
