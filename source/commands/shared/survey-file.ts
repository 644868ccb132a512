import { formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { searchRegistry } from '../../keyspace/search/find-registry.js';
import type { KindStorage } from '../../keyspace/storage/kind-storage.js';
import { countKinds, type RegistryPorts } from '../../keyspace/storage/read-types.js';
import { surveyStorage, unlimitedBudget } from '../../keyspace/storage/survey.js';
import type { Keyring } from '../../kubernetes/encryption/keyring.js';
import type { CommandIo } from './command.js';
import { createPacedReads } from './paced-reads.js';

/**
 * Reads how the values in a served file are encrypted. It decodes none. Empty when the file has no registry.
 * @param likelyRoot the root of the cluster that the file may be of
 */
export async function surveyFile(
  client: EtcdClient,
  openKeyring: () => Promise<Keyring>,
  { io, signal, onProgress }: Task & { readonly io: CommandIo },
  likelyRoot?: string,
): Promise<readonly KindStorage[]> {
  const reads = createPacedReads(client, io);
  const root = await searchRegistry(client, reads, { likelyRoot, signal });
  if (root === undefined) {
    return [];
  }
  const ports: RegistryPorts = {
    ...reads,
    root,
    signal,
    keyring: await openKeyring(),
    skipsContent: true,
    progress: (step) =>
      onProgress(
        step.kind === 'reading'
          ? `reading the keys of ${formatNumber(step.keys)} values`
          : 'counting objects',
      ),
  };
  return (await surveyStorage(await countKinds(ports), unlimitedBudget, ports)).kinds;
}
