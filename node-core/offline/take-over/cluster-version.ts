import { ClusterVersionSetRequest } from '../../../proto/generated/membershippb.js';
import type { Entry } from '../../../proto/generated/raftpb.js';
import type { Database } from '../../formats/bbolt/reader.js';
import { unlessMalformed } from '../../formats/unless-malformed.js';
import { decodeLoggedRequest } from '../replay/logged-request.js';

function findSetVersion(entry: Entry): string | undefined {
  const request = unlessMalformed(() => decodeLoggedRequest(entry));
  return request?.kind === 'clusterVersionSet'
    ? ClusterVersionSetRequest.decode(request.body).ver
    : undefined;
}

/** Returns the version of the cluster, such as `3.6.0`. Empty if it was not decided yet. Hostile text. */
export async function readClusterVersion(database: Database, entries: readonly Entry[]): Promise<string> {
  const latest = entries.findLast((entry) => findSetVersion(entry) !== undefined);
  const cluster = await database.findBucket('cluster');
  const stored = Buffer.from((await cluster?.get(Buffer.from('clusterVersion'))) ?? []).toString();
  return (latest && findSetVersion(latest)) ?? stored;
}
