import type { Stats } from 'node:fs';
import { type HostFiles, listNames, statFile } from './host-files.js';

/** The files that etcd writes to: its database, and the last segment of its WAL. */
async function statWrittenFiles(host: HostFiles, member: string, wal = `${member}/wal`): Promise<Stats[]> {
  const segment = (await listNames(host, wal)).findLast((name) => name.endsWith('.wal'));
  const paths = [`${member}/snap/db`, ...(segment === undefined ? [] : [`${wal}/${segment}`])];
  const stats = await Promise.allSettled(paths.map((path) => statFile(host, path)));
  return stats.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
}

/**
 * Returns the latest mtime of a member's WAL and database. Undefined when there are no such files.
 * @param member the directory that contains `snap`
 */
export async function findLastWrite(
  host: HostFiles,
  member: string,
  wal?: string,
): Promise<number | undefined> {
  const files = await statWrittenFiles(host, member, wal);
  return files.length === 0 ? undefined : Math.max(...files.map(({ mtimeMs }) => mtimeMs));
}

/**
 * Returns a value that changes with each write of a member, whichever way the clock has moved. Undefined when the member
 * has neither a WAL nor a database.
 */
export async function readDataVersion(
  host: HostFiles,
  etcd:
    | { readonly dataDirectory?: string | undefined; readonly walDirectory?: string | undefined }
    | undefined,
): Promise<string | undefined> {
  if (etcd?.dataDirectory === undefined) {
    return undefined;
  }
  const files = await statWrittenFiles(host, `${etcd.dataDirectory}/member`, etcd.walDirectory);
  return files.length === 0 ? undefined : files.map(({ size, mtimeMs }) => `${size}@${mtimeMs}`).join(' ');
}
