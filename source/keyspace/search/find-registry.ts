/** Finds Kubernetes below any `--etcd-prefix`. */

import { type ByteString, fromBytes, prefixEnd, rangeEnd, toBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isStoredObject, registryKey } from '../../kubernetes/codec/registry-key.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import { DirectoryListing, type ListingPorts } from '../tree/listing.js';
import { defaultSeparator } from '../tree/separator.js';

/** Number of directories to probe, the largest first. A registry is one of the largest. */
const directoriesMax = 16;

interface Directory {
  readonly path: ByteString;
  readonly firstKey: ByteString;
  keys: number;
}

/**
 * Finds the root below which an API server keeps its objects: at the likely places first, then anywhere.
 * @param likelyRoot the root that this host's API server names
 */
export async function searchRegistry(
  client: Pick<EtcdClient, 'kv'>,
  ports: ListingPorts,
  {
    likelyRoot,
    revision,
    signal,
  }: {
    readonly likelyRoot: ByteString | undefined;
    readonly revision?: number | undefined;
    readonly signal: AbortSignal;
  },
): Promise<ByteString | undefined> {
  return (
    (await findObjectsRoot(client, likelyRoots(likelyRoot), signal, revision)) ??
    (await findRegistry(revision, ports, signal, isStoredObject))
  );
}

/**
 * Finds the root of a Kubernetes registry that is not at a usual place, by the first value in each of the
 * largest directories. Costs a count of all keys and a few reads of one key.
 * @param revision undefined: the current revision
 * @param isEvidence a further test of that value; by default the name of a kind below a usual root is enough
 */
export async function findRegistry(
  revision: number | undefined,
  ports: ListingPorts,
  signal: AbortSignal | undefined,
  isEvidence: (key: ByteString, value: Uint8Array) => boolean = () => true,
): Promise<ByteString | undefined> {
  const largest = (await listDirectories(revision, ports, signal)).toSorted(
    (one, other) => other.keys - one.keys,
  );
  for (const { path, firstKey } of largest.slice(0, directoriesMax)) {
    await ports.budget.waitForRequest(signal);
    // The next key stands in for a past key whose value the write-ahead log lacks.
    const keys = {
      key: toBytes(firstKey),
      ...(revision && { rangeEnd: rangeEnd(prefixEnd(path)), limit: 1 }),
    };
    const request = { ...keys, serializable: true, revision: revision ?? 0 };
    const [kv] = (await ports.range(request, { signal })).kvs;
    const key = kv === undefined ? firstKey : fromBytes(kv.key);
    const found = kv && isEvidence(key, kv.value) ? registryKey(key, kv.value) : undefined;
    if (found !== undefined) {
      return found.root;
    }
  }
  return undefined;
}

/** Lists the directories at the root, with their first keys and sizes. */
async function listDirectories(
  revision: number | undefined,
  ports: ListingPorts,
  signal: AbortSignal | undefined,
): Promise<readonly Directory[]> {
  const directories = new Map<ByteString, Directory>();
  const start = { prefix: '', separator: defaultSeparator, revision, withFirstKeys: true };
  const listing = new DirectoryListing(start, ports);
  while (!listing.done) {
    for (const discovery of await listing.readDiscoveries(signal)) {
      if (discovery.kind === 'directory' && discovery.firstKey !== undefined) {
        const { path, firstKey, count = 0 } = discovery;
        directories.set(path, { path, firstKey, keys: count });
      } else if (discovery.kind === 'counted') {
        const directory = directories.get(discovery.path);
        if (directory !== undefined) {
          directory.keys = discovery.count;
        }
      }
    }
  }
  return [...directories.values()];
}
