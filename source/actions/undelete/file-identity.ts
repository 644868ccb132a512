import type { FileContents } from '../../../node-core/offline/open/file-contents.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { readLiveIdentities } from '../../etcd/client/live-identity.js';
import type { ClusterIdentity } from '../../etcd/identity/compare-clusters.js';

/** Reads the identities of a served file and of the cluster. Both clients must deliver the stored bytes. */
export async function readFileAndCluster(
  file: Pick<FileContents, 'members' | 'salvage'> & { readonly client: EtcdClient },
  cluster: EtcdClient,
  signal: AbortSignal,
): Promise<readonly [ClusterIdentity, ClusterIdentity]> {
  const [{ revision, history }, live] = await readLiveIdentities(file.client, cluster, { signal });
  // The ids that the file's server reports are its own, and the revisions of a salvage may be estimates.
  return [{ members: file.members, ...(file.salvage?.isRenumbered !== true && { revision, history }) }, live];
}
