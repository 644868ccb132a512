import { InternalRaftRequest, Request } from '../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import type { Database } from '../../formats/bbolt/reader.js';

/** Longer entries do not set the version. */
const versionEntryBytesMax = 256;

/** Returns the version that an entry gives to the cluster, such as `3.5.0`. etcd up to 3.5 uses its first API for that. */
export function findSetVersion({ type, data }: Entry): string | undefined {
  if (type !== EntryType.EntryNormal || data.length === 0 || data.length > versionEntryBytesMax) {
    return undefined;
  }
  try {
    const { method, path, val } = Request.decode(data);
    if (method !== '') {
      return path === '/0/version' ? val : undefined;
    }
  } catch {
    // It is a request of the present API.
  }
  return InternalRaftRequest.decode(data).clusterVersionSet?.ver;
}

/** Returns the version of the cluster, such as `3.6.0`. Empty if it was not decided yet. Hostile text. */
export async function readClusterVersion(database: Database, entries: readonly Entry[]): Promise<string> {
  const latest = entries.findLast((entry) => findSetVersion(entry) !== undefined);
  const cluster = await database.findBucket('cluster');
  const stored = Buffer.from((await cluster?.get(Buffer.from('clusterVersion'))) ?? []).toString();
  return (latest && findSetVersion(latest)) ?? stored;
}
